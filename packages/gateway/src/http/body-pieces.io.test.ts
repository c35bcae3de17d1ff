import { randomBytes } from "node:crypto";
import { IncomingMessage, ServerResponse } from "node:http";
import { Socket } from "node:net";
import { PassThrough, Readable } from "node:stream";
import { mebibyte } from "@holdfast/base";
import { isHold, releaseBuffer } from "@holdfast/runtime";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { piecesOf } from "./body-pieces.ts";
import { bodyOf, type BareExchange } from "./exchange.ts";
import { endUnreadBody } from "./unread-body.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] }));
afterEach(() => void vi.useRealTimers());

it.each([0, 7])("joins a fast body with %i bytes of framing per piece into full buffers", async (framingBytes) => {
  const sent = Array.from({ length: 70 }, () => randomBytes(50_000));
  const push = (piece: Uint8Array) => [piece.subarray(framingBytes)];
  const expected = Buffer.concat(sent.flatMap(push));
  const received: Uint8Array[] = [];
  for await (const piece of piecesOf(Readable.from(sent), { push, hash: undefined })) {
    received.push(Buffer.from(piece));
    releaseBuffer(piece);
  }
  expect(Buffer.concat(received)).toEqual(expected);
  expect(received.filter(({ length }) => length === mebibyte)).toHaveLength(2);
});

it("passes on a slow client's bytes without a buffer, and ends when the connection breaks", async () => {
  const stream = new PassThrough();
  const pieces = piecesOf(stream);
  stream.write(new Uint8Array(200_000));
  await pieces.next();
  const next = pieces.next();
  stream.write("abc");
  await vi.advanceTimersByTimeAsync(100);
  const piece = (await next).value as Uint8Array;
  expect([piece.length, isHold(piece)]).toEqual([3, false]);
  const last = pieces.next();
  stream.destroy();
  expect((await last).done).toBe(true);
});

it("keeps discarding a body that was refused while a read was pending", async () => {
  const request = new IncomingMessage(new Socket());
  const response = new ServerResponse(request);
  const pieces = bodyOf({ request, response } as BareExchange);
  const pending = pieces.next();
  endUnreadBody(request, response);
  request.push("abc");
  await pending;
  await pieces.return(undefined);
  expect(request.isPaused()).toBe(false);
});
