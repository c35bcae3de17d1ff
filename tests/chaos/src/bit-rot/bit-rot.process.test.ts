import { expect, inject, test } from "vitest";
import { unknownFiles } from "./file-kinds.ts";
import type { Outcome } from "./run-case.ts";
import { runSweep, sweepTable } from "./run-sweep.ts";

/** A few cheap cases, which share one fixture. `npm run soak` has them all. */
const expected: Readonly<Record<string, Outcome>> = {
  "raft-log/flip/1": "healed",
  "leveldb-journal/flip/1": "healed",
  "leveldb-table/flip/1": "healed",
  "backup/cut/1/restore": "wayOut",
};

test("a damaged file costs no byte: it heals, or a message names the way out", async () => {
  const filter = new RegExp(`^(${Object.keys(expected).join("|")})$`);
  const results = await runSweep({ filter, seed: inject("seed"), report: console.log });
  console.log(sweepTable(results));
  expect(Object.fromEntries(results.map(({ sweepCase, outcome }) => [sweepCase.name, outcome]))).toEqual(expected);
});

test("a new kind of file does not escape the sweep", () => {
  expect(unknownFiles(["join.secret", "master-1/novelty"])).toEqual(["master-1/novelty"]);
});
