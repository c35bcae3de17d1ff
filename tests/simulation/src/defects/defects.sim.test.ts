import { expect, it } from "vitest";
import { huntDefects } from "./hunt.ts";

/** Defects that are found only with rare combinations of faults are left to `npm run sim -- --defects`. */
const seedsMax = 10;
const caughtMin = 11;

it(`finds most planted defects within ${seedsMax} seeds each`, async () => {
  const results = await huntDefects({ workers: 2, seedsMax });
  const missed = results.filter(({ caught }) => caught === undefined).map(({ defect }) => defect.name);
  console.log(`not caught within ${seedsMax} seeds: ${missed.join(", ") || "none"}`);
  expect(missed).not.toContain("sharedChunkFreed");
  expect(results.length - missed.length).toBeGreaterThanOrEqual(caughtMin);
});
