/** Describes the jobs of off-site targets. */
import { formatBytes } from "@holdfast/base";
import type { FolderRestoreReport } from "@holdfast/proto/offsite/v1/folder_restore";
import {
  JobKind,
  JobProgress_Phase as Phase,
  JobState,
  type JobResult,
  type Pruning,
  type Verification,
} from "@holdfast/proto/offsite/v1/model";
import type { Job } from "@holdfast/proto/offsite/v1/offsite";
import { formatDuration, formatItems, formatRate } from "../../../lib/format.ts";
import type { Tone } from "../model/headline.ts";

const jobNames: Readonly<Partial<Record<JobKind, string>>> = {
  [JobKind.REFRESH]: "Refresh",
  [JobKind.BACKUP]: "Backup",
  [JobKind.VERIFY]: "Verification",
  [JobKind.VERIFY_FULL]: "Full verification",
  [JobKind.PRUNE]: "Pruning",
  [JobKind.RESTORE]: "Restore",
};

const phaseNames: Readonly<Partial<Record<Phase, string>>> = {
  [Phase.OPENING]: "Connecting to the target",
  [Phase.METADATA]: "Copying the metadata",
  [Phase.COPYING]: "Uploading",
  [Phase.VERIFYING]: "Verifying",
  [Phase.PRUNING]: "Deleting old data",
  [Phase.RESTORING]: "Restoring files",
};

/** Returns the name of a job's kind, such as "Full verification". */
export function jobName({ kind }: Pick<Job, "kind">): string {
  return jobNames[kind] ?? "Job";
}

/** Returns a target's jobs, without the connection tests and listings, whose results appear in their dialogs. */
export function jobsOfTarget(jobs: readonly Job[], name: string): readonly Job[] {
  return jobs.filter(
    ({ targetName, kind }) => targetName === name && kind !== JobKind.CONNECT && kind !== JobKind.BROWSE,
  );
}

/** Returns the progress of an unfinished job's current phase. `share` is from 0 to 1, or undefined if it is unknown. */
export function progressOf({ state, progress, machine }: Job): {
  readonly text: string;
  readonly share: number | undefined;
} {
  if (state === JobState.WAITING) return { text: "Waiting to start.", share: undefined };
  if (progress === undefined)
    return { text: `Running on ${machine}. No progress has been reported yet.`, share: undefined };
  const { phase, doneBytes, totalBytes = 0n, bytesPerSecond, remainingMs } = progress;
  const done = formatBytes(Number(doneBytes));
  const figures = [
    totalBytes > 0n ? `${done} of ${formatBytes(Number(totalBytes))}` : doneBytes > 0n && done,
    bytesPerSecond !== undefined && formatRate(Number(bytesPerSecond)),
    remainingMs !== undefined && `about ${formatDuration(Number(remainingMs))} left`,
  ].filter((figure) => figure !== false);
  return {
    text: `${phaseNames[phase] ?? "Running"} on ${machine}${figures.length === 0 ? "" : `: ${figures.join(", ")}`}.`,
    share: totalBytes > 0n ? Math.min(1, Number(doneBytes) / Number(totalBytes)) : undefined,
  };
}

/** The result of a job that has ended. */
export interface Outcome {
  readonly tone: Tone;
  /** Continues the job's name, as in "Backup finished with warnings". */
  readonly word: string;
  readonly sentences: readonly string[];
}

/** Describes a job that has ended. `report` is the report of a restore. A job that left anything out is never "ok". */
export function outcomeOf({ state, result }: Job, report?: FolderRestoreReport): Outcome {
  const sentences = [
    ...(result === undefined ? [] : resultSentences(result)),
    ...(report === undefined ? [] : reportSentences(report)),
  ];
  if (state === JobState.FAILED) return { tone: "crit", word: "failed", sentences };
  if (state === JobState.CANCELLED) return { tone: "unknown", word: "cancelled", sentences };
  const hasWarnings = (result !== undefined && hasProblems(result)) || (report?.failureCount ?? 0n) > 0n;
  return hasWarnings
    ? { tone: "warn", word: "finished with warnings", sentences }
    : { tone: "ok", word: "finished", sentences };
}

function hasProblems({ snapshot, verification, pruning }: JobResult): boolean {
  const damageCount =
    verification === undefined ? 0 : verification.problems.length + verification.damagedSnapshotIds.length;
  return damageCount > 0 || (snapshot?.missingChunkCount ?? 0n) > 0n || (pruning?.obstacle ?? "") !== "";
}

function resultSentences({ error, snapshot, verification, pruning }: JobResult): readonly string[] {
  const sentences = error === "" ? [] : [error];
  if (snapshot !== undefined) {
    const { fileCount, fileBytes, uploadedBytes, missingChunkCount } = snapshot;
    sentences.push(
      `The snapshot has ${formatItems(Number(fileCount), "file")} (${formatBytes(Number(fileBytes))}). The backup uploaded ${formatBytes(Number(uploadedBytes))} of new contents and metadata.`,
    );
    if (missingChunkCount > 0n)
      sentences.push("Some files are missing from it, because the cluster could not read them.");
  }
  if (verification !== undefined) sentences.push(verificationText(verification));
  if (pruning !== undefined) sentences.push(pruningText(pruning));
  return sentences;
}

/** Says what a verification read and what it found. */
export function verificationText({ isFull, readBytes, problems, damagedSnapshotIds }: Verification): string {
  const read = `${isFull ? "All file contents were" : "Some of the file contents were"} read back (${formatBytes(Number(readBytes))} as stored)`;
  if (damagedSnapshotIds.length > 0)
    return [
      `${read}, and ${formatItems(damagedSnapshotIds.length, "snapshot is", "snapshots are")} damaged.`,
      ...problems,
    ].join(" ");
  return problems.length === 0
    ? `${read}, and no damage was found.`
    : [`${read}, and damage was found.`, ...problems].join(" ");
}

function pruningText({ deletedSnapshotCount, freedBytes, obstacle }: Pruning): string {
  if (obstacle !== "") return obstacle;
  if (deletedSnapshotCount === 0 && freedBytes === 0n) return "Nothing had to be deleted.";
  return `${formatItems(deletedSnapshotCount, "snapshot was", "snapshots were")} deleted, and ${formatBytes(Number(freedBytes))} was freed.`;
}

function reportSentences(report: FolderRestoreReport): readonly string[] {
  const { receiver, folderName, restoredFileCount, restoredBytes, presentFileCount, failureCount } = report;
  const size = formatBytes(Number(restoredBytes));
  return [
    `${formatItems(Number(restoredFileCount), "file")} (${size}) ${restoredFileCount === 1n ? "was" : "were"} restored to the folder “${folderName}” of ${receiver}.`,
    presentFileCount > 0n && `${formatItems(Number(presentFileCount), "file was", "files were")} already there.`,
    failureCount > 0n &&
      `${formatItems(Number(failureCount), "item")} could not be restored. A text file in that folder has the full list.`,
  ].filter((sentence) => sentence !== false);
}
