import { withPlanted } from "@holdfast/tests-defects";
import { expect, test } from "vitest";
import { runHostileCommands } from "./hostile-run.ts";

const seedCount = 600;

// The search tries every seed if necessary, but begins with the one that found the defect last time. If this test becomes
// slow after a change to the commands, update `firstSeed` from the test's output.
test.each([
  { defect: "moveIgnoresSubtreeHeight", violation: /nested too deeply/, firstSeed: 23 },
  { defect: "moveDropsOldSource", violation: /was destroyed/, firstSeed: 319 },
  { defect: "editorMovesRestrictedFolder", violation: /without permission/, firstSeed: 71 },
  { defect: "restrictedPathIsForgotten", violation: /opened the restricted path/, firstSeed: 85 },
  { defect: "vaultAcceptsPlainFiles", violation: /accepted the plain item/, firstSeed: 3 },
])("hostile accounts find the planted defect $defect", async ({ defect, violation, firstSeed }) => {
  let seed = firstSeed;
  const hunt = () => {
    for (let count = 0; count < seedCount; count++, seed = (seed + 1) % seedCount) runHostileCommands(seed, 300);
  };
  await expect(withPlanted(defect, hunt)).rejects.toThrow(violation);
  if (seed !== firstSeed) console.log(`Seed ${seed} found ${defect}.`);
});
