import type { Change } from "@holdfast/proto/master/v1/watch";

/**
 * The id of the owner who may have lost files by a change; undefined if nobody has. The feed does not name the files in a
 * deleted folder or an emptied trash, so whoever keeps something of that owner's files has to ask the masters about all.
 */
export function whoMayHaveLostFiles({ change }: Change): number | "anybody" | undefined {
  if (change.case === "entryGone" || change.case === "trashGone") return Number(change.value.ownerId);
  if (change.case === "account") return Number(change.value.userId);
  // Transfers, and the removal of an account or a team folder, give files new owners without naming them.
  return change.case === "access" && change.value.granteeId === 0n ? "anybody" : undefined;
}
