import { withPlanted } from "@holdfast/tests-defects";
import { expect, test } from "vitest";
import { comparePast } from "./compare-past.ts";
import { pastDefects } from "./past-defects.ts";

test.each(pastDefects)("the comparison with snapshots detects $name", async ({ name }) => {
  const comparing = withPlanted(name, () => {
    for (let seed = 0; seed < 200; seed++) comparePast(seed);
  });
  await expect(comparing).rejects.toThrow(/ is not .*\(seed \d+, step/);
});
