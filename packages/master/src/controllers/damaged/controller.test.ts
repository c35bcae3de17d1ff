import { chunkTable, corruptTable } from "@holdfast/domain/cluster";
import { clusterTable } from "@holdfast/domain/kernel";
import { StepMeter, tableKey, type Table, type TableReader } from "@holdfast/domain/store";
import { createMemoryStore } from "@holdfast/runtime/sim";
import { expect, test } from "vitest";
import type { Submission } from "../../application/submission.ts";
import { createDamagedController } from "./controller.ts";

const damagedCount = 700;

test("checks all damaged chunks in turn, even if many of them stay damaged", async () => {
  const store = createMemoryStore();
  const ids = Array.from({ length: damagedCount }, (_, index) => index + 1);
  await store.write(
    ids.map((chunkId) => ({ key: tableKey(corruptTable, [chunkId]), value: corruptTable.value.encode({}) })),
  );
  const checks: number[][] = [];
  const submitter = {
    submit: async (submission: Submission) => {
      const seen: number[] = [];
      const tables: TableReader = {
        meter: new StepMeter(),
        get: <K extends readonly unknown[], V>(table: Table<K, V>, key: K): V | undefined => {
          if (table.name === chunkTable.name) seen.push(Number(key[0]));
          return table.name === clusterTable.name ? ({ replication: 3 } as V) : undefined;
        },
      };
      submission.decide(tables, { atMs: 1, term: 1, actor: "t", writeCopiesMin: 2, nodes: new Map() }, 1);
      checks.push(seen);
      return { index: 1, outcome: {}, events: [] };
    },
  };
  const controller = createDamagedController({ intervalMs: 1000, store, submitter });
  for (let step = 0; step < 3; step++) await controller.step(() => true);
  expect(checks.slice(0, 2).flat()).toEqual(ids);
  expect(checks[2]?.[0], "and begins anew").toBe(1);
  await controller.step(() => false);
  expect(checks).toHaveLength(3);
});
