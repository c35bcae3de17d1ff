import {
  adviceText,
  copyAdvice,
  describeSuspension,
  hourMs,
  utcMinuteText,
  type RecoveredCounts,
  type RestoredAccess,
} from "@holdfast/base";
import type { BackupHeader } from "@holdfast/proto/master/v1/backup";
import { helpPages } from "./help-pages.ts";

/** The result of `restoreMaster` in packages/master. */
export type Restored = BackupHeader & RecoveredCounts & RestoredAccess & { readonly restoredAtMs: number };

/** Returns the lines that tell the administrator what a restore has recovered, and what it could not recover. */
export function describeRestore(restored: Restored, hasRecoveryRecords: boolean): readonly string[] {
  const lines = [describeFiles(restored), describeAccess(restored), ...warnAboutClock(restored)];
  if (hasRecoveryRecords) return lines;
  return [
    ...lines,
    `This machine has no recovery records, so uploads, moves and deletions made after the backup were not restored. Other machines may have these records. See ${helpPages.recovery}.`,
  ];
}

/** Returns a warning if the backup is dated in the future. */
export function warnAboutClock({ madeAtMs, restoredAtMs }: Restored): readonly string[] {
  if (madeAtMs <= restoredAtMs + hourMs) return [];
  return [
    `Warning: This backup is dated ${utcMinuteText(Number(madeAtMs))} UTC, but this machine's clock shows ${utcMinuteText(restoredAtMs)} UTC. If this clock is wrong, correct it and repeat the restore. Otherwise, the cluster's clock was ahead, and a backup with an earlier date may be more recent.`,
  ];
}

function describeFiles(restored: Restored): string {
  const { index, madeAtMs, fileCount, replacedCount, movedCount, deletedCount, damagedCount } = restored;
  const origin =
    restored.accessThroughMs === undefined
      ? "Restored without a backup, so no account has a password. Use --recover-account to set one."
      : "Restored from the recovery records alone, without a backup.";
  const sentences = [
    index > 0n ? `Restored the backup of ${new Date(Number(madeAtMs)).toISOString()}.` : origin,
    fileCount > 0 &&
      `Files found on the nodes: ${fileCount}. They are back in their folders, or in "Recovered" if a folder is unknown.`,
    replacedCount + movedCount + deletedCount > 0 &&
      `Changes made after the backup were reapplied: ${replacedCount} replaced, ${movedCount} moved, ${deletedCount} deleted.`,
    damagedCount > 0 &&
      "Some recovery records on this machine are damaged, so some files may be missing, and deleted files were put in the trash. Other machines have their own records.",
    "Omit --restore from now on.",
  ];
  return sentences.filter((sentence) => sentence !== false).join(" ");
}

function describeAccess({ suspension, accessThroughMs }: Restored): string {
  const repeated =
    accessThroughMs === undefined
      ? "Changes to accounts, shares, links and keys after the backup are unknown."
      : `Changes to accounts, shares, links and keys were reapplied up to ${new Date(accessThroughMs).toISOString()}, the last change that this machine recorded.`;
  const advice = suspension && describeSuspension(suspension);
  const suspended = advice === undefined ? "" : ` ${adviceText(advice)}`;
  return `${repeated} Unused join tokens were revoked. ${copyAdvice}${suspended}`;
}
