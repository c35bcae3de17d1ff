import type { Defect } from "@holdfast/tests-defects";

function defect(name: string, file: string, find: string, replace: string): Defect {
  return { name, patches: [{ file: `packages/domain/src/history/rewind/${file}`, find, replace }] };
}

/** Mistakes in the rewind engine. `rewind-model.defect.test.ts` must find each of them. */
export const rewindDefects: readonly Defect[] = [
  defect("rewindDisplacesLaterWork", "actions.ts", "isAtHome && !fate.isUnwanted", "false"),
  defect(
    "rewindTrashesEditedNewFile",
    "fate.ts",
    'hasNoVersion || creation === "undone"',
    'isFile || creation === "undone"',
  ),
  defect("rewindLeavesLaterWorkInTrash", "bring-back.ts", "mayBeNeeded(step, found.entryId)", "false"),
  defect("rewindTrashesFolderWithLaterWork", "clear-out.ts", "fate.hasKept || isMisplaced", "isMisplaced"),
  defect(
    "rewindMissesConcurrentWork",
    "step.ts",
    "checkedRevisionOf(tables, rewind.cursors) !== rewind.checkedRevision",
    "false",
  ),
  defect("rewindListsNothingInTrash", "clear-out.ts", "folder !== undefined && isInScope(step, folder)", "true"),
  defect("rewindForgetsModificationTime", "actions.ts", "modificationTimeOf(version)", "0"),
];
