import { expect, test } from "vitest";
import { type Goal, judge, type Measure, namesOf, rowsOf } from "./results.ts";
import type { Runs, StoreRun } from "./runs.ts";
import { comparisonTable, goalTable, whereBehind } from "./tables.ts";

/** Three sample runs. For these tests, it does not matter which of a store's figures is compared. */
const runs: Runs = [
  [120, 100, 150],
  [900, 90, 160],
  [110, 110, 10],
].map((values) =>
  ["Holdfast", "earlier", "MinIO"].map((name, position) => ({ name, processCount: values[position] }) as StoreRun),
);
const rate: Measure = { what: "GET", unit: "MB/s", read: ({ processCount }) => processCount };
const cost: Measure = { ...rate, what: "memory", unit: "MiB", isCost: true };

test("medians are compared with each other store, and a missing figure does not shift the columns", () => {
  const rows = rowsOf(runs, [
    rate,
    cost,
    { ...rate, what: "partly", read: (run) => (run.name === "earlier" ? undefined : 1) },
    { ...rate, what: "not measured", read: () => undefined },
  ]);
  expect(comparisonTable("", namesOf(runs), rows).split("\n").slice(2)).toEqual([
    "| GET, MB/s | 120 | 100 | 150 | 1.20 | 0.80 |",
    "| memory, MiB | 120 | 100 | 150 | 1.20 | 0.80 |",
    "| partly, MB/s | 1.0 | - | 1.0 | - | 1.00 |",
  ]);
  expect(whereBehind(namesOf(runs), rows).split("\n").slice(1)).toEqual([
    "- GET: MinIO has 150 MB/s, and Holdfast has 120.",
    "- memory: earlier has 100 MiB, and Holdfast has 120.",
  ]);
});

test("a goal is met, missed, or not measured if the store that it refers to did not run", () => {
  const lineOf = (goal: Goal, hasEarlierBuild = true) => goalTable([judge(runs, goal, hasEarlierBuild)]).split("\n")[2];
  expect(lineOf({ measure: rate, relativeTo: "MinIO", limit: 0.8 })).toBe(
    "| GET: rate relative to MinIO | 0.80 | 0.80, 5.63, 11.00 | at least 0.8 | met |",
  );
  expect(lineOf({ measure: rate, relativeTo: "MinIO", limit: 0.81 })).toContain("missed");
  expect(lineOf({ measure: cost, relativeTo: "earlier build", limit: 1.1 })).toContain("| at most 1.1 | **missed** |");
  expect(lineOf({ measure: cost, relativeTo: "earlier build", limit: 9 }, false)).toContain("not measured");
  expect(lineOf({ measure: cost, limit: 120 })).toBe("| memory, MiB | 120 | 120, 900, 110 | at most 120 | met |");
});
