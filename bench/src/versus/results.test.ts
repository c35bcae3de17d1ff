import { expect, test } from "vitest";
import { type Measure, rowsOf, type Runs } from "./results.ts";
import { summaryTable, whereBehind } from "./tables.ts";
import type { StoreRun } from "./turns.ts";

/** Three sample runs. For these tests, it does not matter which of a store's figures is compared. */
const runs: Runs = [
  [120, 100, 150],
  [900, 90, 160],
  [110, 110, 10],
].map((values) =>
  ["Holdfast", "SeaweedFS", "MinIO"].map((name, position) => ({ name, processCount: values[position] }) as StoreRun),
);
const read: Measure["read"] = ({ processCount }) => processCount;

test("medians are compared with the faster peer, or with the one that the row names", () => {
  const rows = rowsOf(runs, [
    { what: "down", unit: "MB/s", goal: 1.1, read },
    { what: "up", unit: "MB/s", goal: 1.1, peer: "SeaweedFS", read },
    { what: "without its peer", unit: "MB/s", goal: 1.1, peer: "Ceph", read },
    { what: "memory", unit: "MiB", goal: 119, isCost: true, read },
    { what: "not measured", unit: "MiB", read: () => undefined },
  ]);
  expect(summaryTable(runs, rows).split("\n").slice(2)).toEqual([
    "| down, MB/s | 120 | 100 | 150 | **0.80** | 1.1: **missed** |",
    "| up, MB/s | 120 | 100 | 150 | **1.20** to SeaweedFS | 1.1: met |",
    "| without its peer, MB/s | 120 | 100 | 150 |  |  |",
    "| memory, MiB | 120 | 100 | 150 |  | at most 119: **missed** |",
  ]);
  expect(whereBehind(runs, rows)).toContain("- up: MinIO has 150 MB/s to our 120.");
  expect(whereBehind(runs, rows)).toContain("- memory: SeaweedFS has 100 MiB to our 120.");
});
