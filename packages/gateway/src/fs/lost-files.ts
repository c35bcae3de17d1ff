import type { Change } from "@holdfast/proto/master/v1/watch";

/**
 * Returns the id of the owner whose files a change may have deleted or transferred. Returns "anybody" if it could be
 * any owner, and undefined if the change removes no files. The feed does not name the files in a deleted folder or an
 * emptied trash, so a cache has to check all of that owner's files with the masters.
 */
export function whoMayHaveLostFiles({ change }: Change): number | "anybody" | undefined {
  if (change.case === "entryGone" || change.case === "trashGone") return Number(change.value.ownerId);
  if (change.case === "account") return Number(change.value.userId);
  // An ownership transfer, or the removal of an account or team folder, gives files new owners, but the change does not
  // say which files or owners are affected.
  return change.case === "access" && change.value.granteeId === 0n ? "anybody" : undefined;
}
