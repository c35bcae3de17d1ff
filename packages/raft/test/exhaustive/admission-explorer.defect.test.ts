import { withPlanted } from "@holdfast/tests-defects";
import { describe, expect, inject, it } from "vitest";
import { exploreAdmission } from "./admission-explorer.ts";

describe("founding and joining, for every order of questions and answers", () => {
  it.each([
    { size: 3, serving: 1, lossesMax: 0 },
    { size: 4, serving: 2, lossesMax: 0 },
    { size: 3, serving: inject("isSoak") ? 0 : 2, lossesMax: 1 },
  ])(
    "nobody founds where there was a group before it: $size members, $serving serving, $lossesMax lost",

    (bounds) => {
      const report = exploreAdmission({ ...bounds, statesMax: 150_000 });
      expect(report).toMatchObject({ violation: undefined, isComplete: true });
      expect(report.states).toBeGreaterThan(200);
    },
  );

  it.each(["welcomeIsEnough", "joinersVouch"])("a member founds a second group with %s", async (defect) => {
    const bounds = { size: 3, serving: 1, lossesMax: 0, statesMax: 10_000 };
    expect((await withPlanted(defect, async () => exploreAdmission(bounds))).violation).toBeDefined();
  });
});
