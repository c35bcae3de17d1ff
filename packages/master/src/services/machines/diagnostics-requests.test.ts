import { create } from "@bufbuild/protobuf";
import { mebibyte } from "@holdfast/base";
import { DiagnosticsRequestSchema } from "@holdfast/proto/support/v1/support";
import type { Timers } from "@holdfast/runtime";
import { expect, test } from "vitest";
import { DiagnosticsRequests } from "./diagnostics-requests.ts";

const requestOf = (byte: number) => create(DiagnosticsRequestSchema, { pseudonymKey: new Uint8Array(32).fill(byte) });

function setUp(): { readonly requests: DiagnosticsRequests; readonly expire: () => void } {
  const due = new Set<() => void>();
  const after: Timers["after"] = (_ms, run) => {
    due.add(run);
    return { cancel: () => void due.delete(run) };
  };
  return { requests: new DiagnosticsRequests({ after }), expire: () => due.forEach((run) => run()) };
}

test("each machine is asked until it answers, and an answer that is too large is dropped", () => {
  const { requests } = setUp();
  const request = requestOf(1);
  requests.answer(1, request.pseudonymKey, Uint8Array.of(9));
  expect(requests.collect(request, [])).toEqual([]);
  requests.answer(1, request.pseudonymKey, Uint8Array.of(7));
  requests.answer(2, request.pseudonymKey, new Uint8Array(mebibyte + 1));
  expect([1, 2, 3].map((id) => requests.pendingFor(id))).toEqual([undefined, undefined, request]);
  expect(requests.collect(request, []).map(({ files }) => [...files])).toEqual([[7], []]);
  expect(requests.collect(request, [1, 2])).toEqual([]);
  expect(requests.pendingFor(1)).toBeUndefined();
});

test("the number of collections is limited, and abandoned ones are forgotten", () => {
  const { requests, expire } = setUp();
  for (const byte of [1, 2, 3, 4]) requests.collect(requestOf(byte), []);
  expect(() => requests.collect(requestOf(5), [])).toThrow("Too many support bundles");
  expire();
  expect(requests.pendingFor(1)).toBeUndefined();
  expect(requests.collect(requestOf(5), [])).toEqual([]);
});
