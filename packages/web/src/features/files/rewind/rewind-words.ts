import { RewindState, SkipReason, type Rewind, type RewindCounts } from "@holdfast/proto/rewind/v1/model";
import { formatExactDate, formatFolderPath } from "../../../lib/format.ts";
import { t } from "../../../lib/i18n.ts";
import { changerName } from "../history/model/changers.ts";

/** Returns the number of changes that a rewind makes. */
export function changedCountOf(counts: RewindCounts | undefined): number {
  return counts === undefined ? 0 : counts.restored + counts.reverted + counts.moved + counts.trashed;
}

/** Explains why an item can't be put back, and what the user can do. */
export function skipText(reason: SkipReason): string {
  const texts: Partial<Record<SkipReason, string>> = {
    [SkipReason.LOCKED]: t("It is locked. Break the lock, and rewind again."),
    [SkipReason.OBJECT_LOCK]: t("Object Lock protects it from changes."),
    [SkipReason.CONTENT_MISSING]: t("No version of this file from that time or earlier has been kept."),
    [SkipReason.FOLDER_GONE]: t("Its former folder was deleted permanently, or now belongs to somebody else."),
    [SkipReason.CONTAINS_FOLDER]: t("It now contains this folder. Rewind the folder above it instead."),
    [SkipReason.CHANGED_LATER]: t("It was changed again later, and that change is kept."),
    [SkipReason.DENIED]: t("You don’t have permission to change it."),
    [SkipReason.PUBLISHING]: t("It would have become public. To put it back, rewind again and allow public items."),
    [SkipReason.LIMIT]: t("Putting it back would exceed a limit, such as the maximum depth of folders."),
  };
  return texts[reason] ?? t("It can’t be put back.");
}

/** Returns the headline for the state of a rewind. */
export function stateTitle({ state, undoesRewindId, terms }: Rewind): string {
  if (terms?.filter !== undefined && state === RewindState.RUNNING) return t("Undoing the change…");
  if (terms?.filter !== undefined && state === RewindState.DONE) return t("The undo is complete");
  const isUndo = undoesRewindId !== 0n;
  if (state === RewindState.RUNNING) return isUndo ? t("Undoing the rewind…") : t("Rewinding…");
  if (state === RewindState.DONE) return isUndo ? t("The rewind was undone") : t("The rewind is complete");
  return state === RewindState.CANCELLED ? t("The rewind was cancelled") : t("The rewind stopped early");
}

/** Explains why a rewind did not finish. Returns undefined if it finished or is still running. */
export function stopText({ state }: Rewind): string | undefined {
  if (state === RewindState.CANCELLED)
    return t("The changes that were already made have been kept. You can undo them.");
  if (state === RewindState.FOLDER_GONE)
    return t("The folder was deleted or transferred, or you no longer have access to it.");
  if (state === RewindState.SIGNED_OUT) return t("The device that started the rewind was signed out.");
  return state === RewindState.EXPIRED ? t("The history no longer goes back to the selected time.") : undefined;
}

/** Says which folder a rewind affects, and which changes it undoes. */
export function describeRewind({ path, terms, changer, undoesRewindId }: Rewind, ownEmail: string): string {
  if (undoesRewindId !== 0n) return t("Undo of an earlier rewind");
  const folder = path === "" ? t("Deleted folder") : formatFolderPath(path);
  const time = formatExactDate(Number(terms?.fromMs ?? 0));
  if (terms?.filter !== undefined) return t("Undo of a change that was made on {time}", { time });
  return terms?.changer === undefined
    ? t("{folder}: all changes since {time}", { folder, time })
    : t("{folder}: changes since {time} ({name})", { folder, time, name: changerName(changer, ownEmail) });
}

/** Says that some files are beyond the reach of a rewind. */
export function lossText(count: number): string {
  return t(
    "{count, plural, one {# file was deleted or overwritten permanently, so a rewind can’t bring it back.} other {# files were deleted or overwritten permanently, so a rewind can’t bring them back.}}",
    { count },
  );
}
