import { clusterTable, progressTable } from "@holdfast/domain/kernel";
import { StepMeter, tablesOf } from "@holdfast/domain/store";
import { expect, it } from "vitest";
import { QueryRows } from "./query-rows.ts";

function setUp() {
  const stored = new Map<string, Uint8Array>();
  const view = {
    get: (key: Uint8Array) => stored.get(key.join()),
    set: (key: Uint8Array, value: Uint8Array) => void stored.set(key.join(), value),
    delete: (key: Uint8Array) => void stored.delete(key.join()),
  };
  const apply = (appliedIndex: number, clusterId: string): void => {
    const tables = tablesOf(view);
    tables.set(clusterTable, [], { clusterId, chunkSizeBytes: 1, replication: 3 });
    tables.set(progressTable, [], { appliedIndex, atMs: 0, stateHash: new Uint8Array(), leadTerm: 1, leadSequence: 1 });
  };
  const rows = new QueryRows(view, new StepMeter());
  return { apply, read: () => rows.current().get(clusterTable, []) };
}

it("decodes a row once, and again after the next log entry", () => {
  const { apply, read } = setUp();
  expect(read()).toBeUndefined();
  apply(1, "first");
  expect(read()?.clusterId).toBe("first");
  expect(read()).toBe(read());
  apply(2, "second");
  expect(read()?.clusterId).toBe("second");
});

it("keeps no more than its limit", () => {
  const { apply, read } = setUp();
  apply(1, "x".repeat(2 ** 20));
  expect(read() === read()).toBe(false);
});
