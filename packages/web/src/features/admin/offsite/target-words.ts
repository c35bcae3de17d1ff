/** Describes off-site targets and their snapshots. */
import { listWords, minuteMs } from "@holdfast/base";
import type { Snapshot, TargetSettings, TargetStatus } from "@holdfast/proto/offsite/v1/model";
import type { Target } from "@holdfast/proto/offsite/v1/offsite";
import { formatDuration } from "../../../lib/format.ts";
import type { Tone } from "../model/headline.ts";
import { momentText } from "../model/state-words.ts";

/** A state and the words for it. */
export interface Verdict {
  readonly tone: Tone;
  readonly text: string;
}

export const minutesPerDay = 24 * 60;

/** Whether a location is an S3 bucket rather than a directory. */
export function isBucket(location: string): boolean {
  return location.startsWith("s3://");
}

/** Says where a target is, as in "/mnt/usb on attic". */
export function placeText({ location, endpoint, machine }: TargetSettings): string {
  if (isBucket(location)) return `${location} at ${endpoint || "Amazon S3"}`;
  return machine === "" ? location : `${location} on ${machine}`;
}

/** Formats the time between backups, as in "Every day". */
export function intervalText(intervalMinutes: number): string {
  const names: Record<number, string> = {
    0: "Only when started manually",
    60: "Every hour",
    [minutesPerDay]: "Every day",
    [7 * minutesPerDay]: "Every week",
  };
  // `formatDuration` rounds long durations to whole days.
  const isRounded = intervalMinutes > 2 * minutesPerDay && intervalMinutes % minutesPerDay !== 0;
  return (
    names[intervalMinutes] ??
    `Every ${isRounded ? `${intervalMinutes} min` : formatDuration(intervalMinutes * minuteMs)}`
  );
}

/** Formats minutes after midnight as "02:00". */
export function clockText(minute: number): string {
  return [Math.floor(minute / 60), minute % 60].map((part) => String(part).padStart(2, "0")).join(":");
}

/** Describes a target's schedule, as in "Every day at 02:00 UTC". */
export function scheduleText({ intervalMinutes, startMinute }: TargetSettings): string {
  const interval = intervalText(intervalMinutes);
  if (intervalMinutes === 0) return interval;
  return `${interval}${intervalMinutes % minutesPerDay === 0 ? " at" : ", starting at"} ${clockText(startMinute)} UTC`;
}

/** Describes a target's retention, as in "7 daily and 5 weekly snapshots". */
export function retentionText({ keepDaily, keepWeekly, keepMonthly }: TargetSettings): string {
  const counts = Object.entries({ daily: keepDaily, weekly: keepWeekly, monthly: keepMonthly });
  const kept = counts.filter(([, count]) => count > 0).map(([period, count]) => `${count} ${period}`);
  return `${listWords(kept)} ${keepDaily + keepWeekly + keepMonthly === 1 ? "snapshot" : "snapshots"}`;
}

/** Says whether a snapshot can be restored completely, as far as that is known. */
export function snapshotVerdict(
  { snapshotId, missingChunkCount }: Snapshot,
  status: TargetStatus | undefined,
): Verdict {
  if (status?.damagedSnapshotIds.includes(snapshotId) === true) return { tone: "crit", text: "damaged" };
  return missingChunkCount > 0n ? { tone: "warn", text: "incomplete" } : { tone: "ok", text: "complete" };
}

/** Explains why the list of snapshots is empty or incomplete. A restored cluster knows only the list in its snapshot. */
export function snapshotListNote(status: TargetStatus | undefined, isSuspended: boolean): string | undefined {
  if (isSuspended)
    return "The cluster was restored, so the newest snapshots may be missing here. To see them, select Refresh the list.";
  if (status?.contents === undefined) return "The snapshots have not been listed yet.";
  const { snapshots, unreadableSnapshotIds } = status.contents;
  return snapshots.length + unreadableSnapshotIds.length === 0 ? "This target has no snapshots yet." : undefined;
}

/** Says whether a target protects the cluster's files. The tone is "ok" only if it has a recent, complete snapshot. */
export function targetVerdict(target: Target, nowMs: number): Verdict {
  const { status, isReadOnly, isSuspended, isOverdue } = target;
  if (isReadOnly)
    return {
      tone: "unknown",
      text: "This target is read-only, because it belongs to another backup key. You can restore files from it.",
    };
  const newest = status?.contents?.snapshots.find(({ isForeign }) => !isForeign);
  const last =
    newest === undefined
      ? "This cluster has not created a snapshot here yet."
      : `Last backup: ${momentText(Number(newest.createdAtMs), nowMs)}.`;
  const warn = (lead: string): Verdict => ({ tone: "warn", text: `${lead} ${last}` });
  if (isSuspended)
    return { tone: "warn", text: "Backups have been suspended since the cluster was restored or copied." };
  if ((status?.failure ?? "") !== "") return warn("The last attempt failed.");
  if (isOverdue) return warn("The backup is overdue.");
  const doubt = doubtAbout(target);
  if (newest === undefined)
    return doubt === undefined ? { tone: "unknown", text: last } : { tone: "warn", text: doubt };
  const { tone, text } = snapshotVerdict(newest, status);
  if (tone !== "ok") return { tone, text: `The newest snapshot is ${text}. ${last}` };
  if (doubt !== undefined) return warn(doubt);
  return status?.contents?.isOnDataDisk === true
    ? warn("This target is on the same disk as your files.")
    : { tone, text: last };
}

/** Returns why the snapshots in a target may not be intact, or undefined if the checks have found nothing. */
function doubtAbout({ status, isVerificationOverdue }: Target): string | undefined {
  if (status === undefined) return undefined;
  if (status.checkFailure !== "") return "The target could not be checked.";
  if ((status.contents?.missingSnapshotIds.length ?? 0) > 0) return "Snapshots have disappeared from the target.";
  if (status.damagedSnapshotIds.length + (status.verification?.problems.length ?? 0) > 0)
    return "A verification has found damage.";
  return isVerificationOverdue ? "The verification is overdue." : undefined;
}

/** Says how long ago the least recently verified data of a target was read back. */
export function oldestCheckText(status: TargetStatus | undefined, nowMs: number): string {
  const atMs = Number(status?.verification?.coverage?.oldestCheckAtMs ?? 0n);
  return atMs === 0
    ? "Some data has not been verified yet."
    : `All data was verified within the last ${formatDuration(Math.max(0, nowMs - atMs))}.`;
}
