import { withPlanted } from "@holdfast/tests-defects";
import { expect, it } from "vitest";
import { runSeed } from "../run/run-seed.ts";
import { mixedDefects } from "./defects.ts";

const seed = 1200;

it("a mixed run passes without a defect, and is replayed exactly", async () => {
  const report = await runSeed(seed);
  expect(report.violations).toEqual([]);
  expect(await runSeed(seed)).toEqual(report);
});

it.each(mixedDefects)("a mixed run detects $name", async ({ name, violation }) => {
  const { violations } = await withPlanted(name, () => runSeed(seed));
  expect(violations[0]).toMatch(violation);
});
