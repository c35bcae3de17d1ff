import { expect, inject, test } from "vitest";
import { unknownFiles } from "./file-kinds.ts";
import type { Outcome } from "./run-case.ts";
import { runSweep, sweepTable } from "./run-sweep.ts";

/**
 * This test runs one case, and `npm run soak` runs them all. CI also covers damaged rows in
 * damaged-tables.defect.test.ts, a damaged Raft log in log-damage.io.test.ts, and a truncated backup in
 * losses.process.test.ts.
 */
const expected: Readonly<Record<string, Outcome>> = {
  "leveldb-journal/flip/1": "healed",
};

test("a damaged file loses no data: the cluster repairs it, or a message explains how to recover", async () => {
  const filter = new RegExp(`^(${Object.keys(expected).join("|")})$`);
  const results = await runSweep({ filter, seed: inject("seed"), report: console.log });
  console.log(sweepTable(results));
  expect(Object.fromEntries(results.map(({ sweepCase, outcome }) => [sweepCase.name, outcome]))).toEqual(expected);
});

test("the sweep notices an unknown kind of file", () => {
  expect(unknownFiles(["join.secret", "master-1/novelty"])).toEqual(["master-1/novelty"]);
});
