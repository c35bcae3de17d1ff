/** Describes what a rewind changes, for people and for `--json`. */
import { counted } from "@holdfast/base";
import { RewindAction, RewindState, SkipReason } from "@holdfast/proto/rewind/v1/model";
import type { Rewind, RewindChange, RewindCounts } from "@holdfast/proto/rewind/v1/model";
import type { PreviewRewindResponse } from "@holdfast/proto/rewind/v1/rewind";
import { isoTime, isoTimeIfSet, printable } from "../output.ts";
import { changerDocument } from "./changers.ts";

/** The names of the states, which `--json` prints too. */
export const stateNames: Readonly<Record<RewindState, string>> = {
  [RewindState.UNSPECIFIED]: "unknown",
  [RewindState.RUNNING]: "running",
  [RewindState.DONE]: "done",
  [RewindState.CANCELLED]: "cancelled",
  [RewindState.FOLDER_GONE]: "stopped",
  [RewindState.EXPIRED]: "expired",
  [RewindState.SIGNED_OUT]: "stopped",
};

const actionNames: Readonly<Partial<Record<RewindAction, string>>> = {
  [RewindAction.MOVE]: "move",
  [RewindAction.RESTORE]: "restore",
  [RewindAction.REVERT]: "revert",
  [RewindAction.TRASH]: "trash",
  [RewindAction.SKIP]: "skip",
};

/** The name of each reason for `--json`, and its explanation. */
const skipReasons: Readonly<Partial<Record<SkipReason, readonly [string, string]>>> = {
  [SkipReason.LOCKED]: ["locked", "it is locked"],
  [SkipReason.OBJECT_LOCK]: ["objectLock", "Object Lock protects it"],
  [SkipReason.CONTENT_MISSING]: ["contentMissing", "no version from that time is left"],
  [SkipReason.FOLDER_GONE]: ["folderGone", "its former folder was deleted permanently or has another owner"],
  [SkipReason.CONTAINS_FOLDER]: ["containsFolder", "it now contains this folder; rewind the folder above instead"],
  [SkipReason.CHANGED_LATER]: ["changedLater", "it was changed later, and that change is kept"],
  [SkipReason.DENIED]: ["denied", "you are not allowed to change it"],
  [SkipReason.PUBLISHING]: ["publishing", "it would become public; add --yes to confirm that"],
  [SkipReason.LIMIT]: ["limit", "putting it back would exceed a limit"],
};

function reasonOf(reason: SkipReason): readonly [string, string] {
  return skipReasons[reason] ?? ["unknown", "it can't be put back"];
}

/** Returns the number of entries that are changed. */
export function changedCount(counts: RewindCounts | undefined): number {
  return counts === undefined ? 0 : counts.moved + counts.restored + counts.reverted + counts.trashed;
}

/** Returns a summary such as "2 restored from the trash, 1 moved back". */
export function countsText(counts: RewindCounts | undefined): string {
  const parts = [
    [counts?.restored, "restored from the trash"],
    [counts?.moved, "moved or renamed back"],
    [counts?.reverted, "reverted to earlier content"],
    [counts?.trashed, "moved to the trash"],
    [counts?.skipped, "skipped"],
  ] as const;
  return parts.flatMap(([count = 0, words]) => (count === 0 ? [] : `${count} ${words}`)).join(", ") || "no changes";
}

/** Returns a warning if some files get an older version than the one from the chosen time. */
export function inexactWarning(counts: RewindCounts | undefined): readonly string[] {
  if (!counts?.inexact) return [];
  const files = counts.inexact === 1 ? "1 file" : `${counts.inexact} files`;
  return [`For ${files}, the version from that time may have been deleted, so the newest earlier version is used.`];
}

/** Returns a warning if some files can't be brought back. */
export function lossWarning({ lostCount, isLostCountPartial }: PreviewRewindResponse): readonly string[] {
  if (lostCount === 0)
    return isLostCountPartial ? ["Too many files were deleted permanently to tell whether any are missing here."] : [];
  const files = `${isLostCountPartial ? "At least " : ""}${counted(lostCount, "file")}`;
  return [
    `${files} can't be brought back, because ${lostCount === 1 ? "it was" : "they were"} deleted or overwritten permanently.`,
  ];
}

/** Returns one line of a list of changes, such as "move     /b.txt -> /a.txt". */
export function changeLine({ action, path, targetPath, isFolder, isInexact, skipReason }: RewindChange): string {
  const shown = (text: string) => printable(text) + (isFolder ? "/" : "");
  const target = targetPath === "" || targetPath === path ? "" : ` -> ${shown(targetPath)}`;
  const reason = action === RewindAction.SKIP ? `: ${reasonOf(skipReason)[1]}` : "";
  return `${(actionNames[action] ?? "change").padEnd(7)}  ${shown(path)}${target}${reason}${isInexact ? " (an earlier version)" : ""}`;
}

/** Returns the lines that show a preview. At most `changesMax` changes are listed. */
export function previewLines(preview: PreviewRewindResponse, changesMax = Infinity): readonly string[] {
  const { counts, changes, isPartial } = preview;
  const listed = changes.slice(0, changesMax);
  const unlistedCount = changedCount(counts) + (counts?.skipped ?? 0) - listed.length;
  return [
    ...listed.map(changeLine),
    ...(unlistedCount > 0 ? [`... and ${unlistedCount} more`] : []),
    `Preview: ${isPartial ? "at least " : ""}${countsText(counts)}.`,
    ...lossWarning(preview),
    ...inexactWarning(counts),
    ...sideEffectLines(preview),
  ];
}

/** Returns the lines that say who gains or loses access to which items, and what else the rewind affects. */
export function sideEffectLines(preview: PreviewRewindResponse): readonly string[] {
  const lines = preview.accessChanges.flatMap(({ name, isGained, entryCount, paths }) => [
    `${printable(name) || "The public"} ${isGained ? "gains" : "loses"} access to ${counted(entryCount, "item")}:`,
    ...paths.map((path) => `  ${printable(path)}`),
    ...(entryCount > paths.length ? [`  ... and ${entryCount - paths.length} more`] : []),
  ]);
  if (preview.pausesRules) lines.push("The lifecycle rules that deleted these files will be paused.");
  if (preview.revertsVaultPassword) lines.push("A Cryptomator vault will get its earlier password back.");
  return lines;
}

/** Returns the `--json` form of a preview. */
export function previewDocument({
  counts,
  changes,
  accessChanges,
  isPartial,
  pausesRules,
  revertsVaultPassword,
  lostCount,
  isLostCountPartial,
}: PreviewRewindResponse): object {
  return {
    isDryRun: true,
    counts: countsDocument(counts),
    isPartial,
    ...(pausesRules && { pausesRules }),
    ...(revertsVaultPassword && { revertsVaultPassword }),
    ...(lostCount > 0 && { lostCount }),
    ...(isLostCountPartial && { isLostCountPartial }),
    changes: changes.map(changeDocument),
    accessChanges: accessChanges.map(({ name, isGained, entryCount, paths }) => ({
      name,
      isGained,
      entryCount,
      paths,
    })),
  };
}

/** Returns the `--json` form of a rewind. */
export function rewindDocument(rewind: Rewind): object {
  const { terms, changer, startedBy } = rewind;
  return {
    rewindId: String(rewind.rewindId),
    path: rewind.path,
    to: isoTimeIfSet(terms?.fromMs),
    by: changer && changerDocument(changer),
    keepsNew: terms?.keepsNew,
    undoesRewindId: rewind.undoesRewindId === 0n ? undefined : String(rewind.undoesRewindId),
    startedBy: startedBy?.email,
    startedAt: isoTime(rewind.startedAtMs),
    endedAt: isoTimeIfSet(rewind.endedAtMs),
    state: stateNames[rewind.state],
    counts: countsDocument(rewind.counts),
    canUndo: rewind.canUndo,
  };
}

/** Returns the `--json` form of a change. */
export function changeDocument(change: RewindChange): object {
  const { action, path, isFolder, isInexact } = change;
  return {
    action: actionNames[action],
    entryId: String(change.entryId),
    path,
    isFolder,
    ...(change.targetPath !== "" && { targetPath: change.targetPath }),
    ...(isInexact && { isInexact }),
    ...(action === RewindAction.SKIP && { reason: reasonOf(change.skipReason)[0] }),
  };
}

function countsDocument(counts: RewindCounts | undefined): object {
  const { moved = 0, restored = 0, reverted = 0, trashed = 0, skipped = 0, inexact = 0 } = counts ?? {};
  return { moved, restored, reverted, trashed, skipped, inexact };
}
