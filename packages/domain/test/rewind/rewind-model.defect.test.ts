import { withPlanted } from "@holdfast/tests-defects";
import { expect, test } from "vitest";
import { checkRewindOfSeed } from "./check-rewind.ts";

// The search starts at a seed that is known to find the defect, and goes on if a change has made that seed harmless.
test.each([
  { defect: "rewindDisplacesLaterWork", firstSeed: 13, violation: /was moved, although/ },
  { defect: "rewindTrashesEditedNewFile", firstSeed: 9, violation: /lost later work|did not go back/ },
  { defect: "rewindLeavesLaterWorkInTrash", firstSeed: 117, violation: /still in the trash/ },
  { defect: "rewindTrashesFolderWithLaterWork", firstSeed: 9, violation: /lost later work/ },
  { defect: "rewindMissesConcurrentWork", firstSeed: 286, violation: /during the rewind/ },
  { defect: "rewindListsNothingInTrash", firstSeed: 51, violation: /is not listed|skipped an entry|after the rewind/ },
  { defect: "rewindForgetsModificationTime", firstSeed: 3, violation: /after the rewind|content back/ },
])("the model finds the planted defect $defect", async ({ defect, firstSeed, violation }) => {
  const hunt = () => {
    for (let seed = firstSeed; seed < firstSeed + 3000; seed++) checkRewindOfSeed(seed);
  };
  await expect(withPlanted(defect, hunt)).rejects.toThrow(violation);
});
