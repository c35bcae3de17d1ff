/** The commands that list off-site targets and their snapshots. */
import { counted, formatBytes, hourMs, minuteMs, spanText } from "@holdfast/base";
import { JobKind, type TargetSettings } from "@holdfast/proto/offsite/v1/model";
import { followJob, requireSuccess } from "../../admin/offsite-jobs.ts";
import {
  newestSnapshotOf,
  onlyTargetName,
  optionalTarget,
  placeText,
  progressText,
  readTarget,
  readTargets,
  snapshotDocument,
  targetArgument,
  targetDocument,
  type TargetView,
} from "../../admin/offsite-view.ts";
import { defineCommand } from "../../command.ts";
import { formatTable, formatTime } from "../../output.ts";
import { openSession } from "../../session.ts";

/** Enough of a snapshot's id to tell it from all others. */
const shownIdLength = 12;

function scheduleText({ intervalMinutes, bytesPerSecondMax }: TargetSettings): string {
  const intervalMs = intervalMinutes * minuteMs;
  const interval =
    intervalMs % hourMs === 0 ? counted(intervalMs / hourMs, "hour") : counted(intervalMinutes, "minute");
  const limit = bytesPerSecondMax === 0n ? "" : `, at most ${formatBytes(Number(bytesPerSecondMax))}/s`;
  return `${intervalMinutes === 0 ? "off" : `every ${interval}`}${limit}`;
}

function stateText({ status, isReadOnly, isSuspended, isOverdue }: TargetView): string {
  const states = [
    isReadOnly && "read-only",
    isSuspended && "suspended",
    isOverdue && "overdue",
    status.failure !== "" && "the last backup failed",
    status.checkFailure !== "" && "the last check failed",
    (status.contents?.missingSnapshotIds.length ?? 0) > 0 && "snapshots have disappeared",
    status.damagedSnapshotIds.length > 0 && counted(status.damagedSnapshotIds.length, "damaged snapshot"),
    status.contents?.isOnDataDisk === true && "on the same disk as the data",
  ].filter((state) => state !== false);
  return states.length === 0 ? "" : ` (${states.join(", ")})`;
}

function oldestCheckText({ settings, status, isVerificationOverdue }: TargetView): string {
  const atMs = Number(status.verification?.coverage?.oldestCheckAtMs ?? 0n);
  const age = atMs === 0 ? "unknown" : `${spanText(Math.max(0, Date.now() - atMs))} ago`;
  return `${age}${isVerificationOverdue ? ", overdue" : ""} (the period is ${counted(settings.verificationDays ?? 0, "day")})`;
}

function targetLines(target: TargetView): string {
  const { settings, status, jobs, nextBackupAtMs } = target;
  const { contents, verification, pruning } = status;
  const newest = newestSnapshotOf(target);
  const age = newest && spanText(Math.max(0, Date.now() - Number(newest.createdAtMs)));
  const stored = contents?.storedBytes === undefined ? "" : `, ${formatBytes(Number(contents.storedBytes))}`;
  const finding = verification?.problems.length === 0 ? "no problems" : verification?.problems[0];
  const facts = {
    "Newest snapshot": newest
      ? `${formatTime(newest.createdAtMs)} (${age} ago${newest.missingChunkCount > 0n ? ", incomplete" : ""})`
      : target.isSuspended
        ? "unknown"
        : "none",
    Stored: contents && !target.isSuspended ? `${counted(contents.snapshotCount, "snapshot")}${stored}` : "unknown",
    Verified: verification
      ? `${formatTime(verification.atMs)} (${verification.isFull ? "all data" : "a part"}): ${finding}`
      : "never",
    "Oldest check": oldestCheckText(target),
    Schedule: `${scheduleText(settings)}${nextBackupAtMs === 0n ? "" : `, next at ${formatTime(nextBackupAtMs)}`}`,
    Retention: `${settings.keepDaily} daily, ${settings.keepWeekly} weekly, ${settings.keepMonthly} monthly`,
    "Not pruned": pruning?.obstacle ?? "",
    Error: status.failure || status.checkFailure,
    Now: jobs.map(progressText).join("; "),
  };
  const lines = Object.entries(facts).flatMap(([label, text]) =>
    text === "" ? [] : [`  ${`${label}:`.padEnd(17)}${text}`],
  );
  return [`${settings.name}: ${placeText(settings)}${stateText(target)}`, ...lines].join("\n");
}

export const backupLs = defineCommand({
  name: "backup ls",
  summary: "list the off-site targets, with their newest snapshots and running jobs",
  arguments: { name: { ...targetArgument, isOptional: true, help: "show only this target" } },
  examples: ["holdfast backup ls"],
  async run({ name }, { output, signal }) {
    const session = await openSession();
    const targets =
      name === undefined ? (await readTargets(session, signal)).targets : [await readTarget(session, name, signal)];
    output.document({ targets: targets.map(targetDocument) });
    if (targets.length > 0) output.line(targets.map(targetLines).join("\n\n"));
    else if (!output.isJson) output.note("There are no off-site targets. Add one with `holdfast backup add`.");
  },
});

export const backupSnapshots = defineCommand({
  name: "backup snapshots",
  summary: "list the snapshots in a target",
  details:
    "The list shows the newest 200 snapshots that the last job found, so it also works while the target is offline.",
  arguments: { name: optionalTarget },
  options: { refresh: { help: "read the list from the target first" } },
  examples: ["holdfast backup snapshots usb"],
  async run({ name: named, refresh }, context) {
    const { output, signal } = context;
    const session = await openSession();
    const name = named ?? (await onlyTargetName(session, signal));
    // After a restore, the stored list is older than the snapshot that was restored.
    if (refresh || (await readTarget(session, name, signal)).isSuspended) {
      const { jobId } = await session.offsite.startJob({ targetName: name, kind: JobKind.REFRESH }, { signal });
      requireSuccess(await followJob(session, jobId, context));
    }
    const { contents, damagedSnapshotIds } = (await readTarget(session, name, signal)).status;
    const { snapshots = [], unreadableSnapshotIds = [], snapshotCount } = contents ?? {};
    const listed = snapshots.map((snapshot) => ({
      ...snapshotDocument(snapshot),
      isDamaged: damagedSnapshotIds.includes(snapshot.snapshotId),
    }));
    output.document({ snapshots: listed, snapshotCount, unreadableSnapshotIds });
    if (contents === undefined) return output.note("The target has not been read yet. Add --refresh to read it now.");
    const rows = listed.map(({ isComplete, isDamaged, isDiverged, isForeign, ...snapshot }) => [
      snapshot.snapshotId.slice(0, shownIdLength),
      formatTime(Date.parse(snapshot.createdAt)),
      String(snapshot.fileCount),
      formatBytes(Number(snapshot.fileBytes)),
      formatBytes(Number(snapshot.uploadedBytes)),
      [!isComplete && "incomplete", isDamaged && "damaged", isDiverged && "diverged", isForeign && "never expires"]
        .filter((note) => note !== false)
        .join(", "),
    ]);
    const unreadable = unreadableSnapshotIds.map((id) => [
      id.slice(0, shownIdLength),
      "unknown",
      "",
      "",
      "",
      "damaged",
    ]);
    if (rows.length + unreadable.length === 0) return output.line(`${name} has no snapshots yet.`);
    output.line(formatTable(["ID", "TIME", "FILES", "SIZE", "UPLOADED", "NOTES"], [...rows, ...unreadable]));
    if (contents.snapshotCount > rows.length)
      output.note(`Only the newest ${rows.length} of the ${contents.snapshotCount} snapshots are listed.`);
  },
});
