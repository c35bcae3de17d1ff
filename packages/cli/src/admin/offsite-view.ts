/** Reads off-site targets, and describes them and their jobs for people and for `--json`. */
import type { DescEnum } from "@bufbuild/protobuf";
import { formatBytes, HoldfastError, listWords, must, secondMs } from "@holdfast/base";
import { isOpen } from "@holdfast/proto/offsite-jobs";
import {
  JobKindSchema,
  JobProgress_Phase,
  JobProgress_PhaseSchema,
  JobState,
  JobStateSchema,
  type JobResult,
  type Snapshot,
  type TargetSettings,
  type TargetStatus,
  type Verification,
} from "@holdfast/proto/offsite/v1/model";
import type { Job, ListTargetsResponse, Target } from "@holdfast/proto/offsite/v1/offsite";
import { UsageError } from "../exit-code.ts";
import { formatDuration, isoTime, isoTimeIfSet } from "../output.ts";
import type { Session } from "../session.ts";
import { withRetries } from "../transfer/retry.ts";
import { anyText } from "../values.ts";

/** The argument of every command that acts on one target. */
export const targetArgument = { value: anyText("NAME"), help: "the name of a target" } as const;
/** The argument of commands that use the only target by default. Resolve it with `onlyTargetName`. */
export const optionalTarget = {
  ...targetArgument,
  isOptional: true,
  help: "the name of a target, if there are several",
} as const;

/** A target with its jobs that are waiting or running. */
export type TargetView = Target & {
  readonly settings: TargetSettings;
  readonly status: TargetStatus;
  readonly jobs: readonly Job[];
};

/** Returns all targets, and the settings to suggest for a new one. */
export async function readTargets(
  session: Session,
  signal: AbortSignal,
): Promise<Pick<ListTargetsResponse, "defaults"> & { readonly targets: readonly TargetView[] }> {
  const { targets, jobs, defaults } = await withRetries(() => session.offsite.listTargets({}, { signal }), signal);
  return { targets: targets.map((target) => viewOf(target, jobs)), defaults };
}

/** Adds a target's open jobs to it. */
export function viewOf(target: Target | undefined, jobs: readonly Job[] = []): TargetView {
  const { settings, status, ...rest } = must(target, "the response has a target");
  const own = jobs.filter((job) => job.targetName === settings?.name && isOpen(job));
  return {
    ...rest,
    settings: must(settings, "a target has settings"),
    status: must(status, "a target has a status"),
    jobs: own,
  };
}

/** Returns the target with this name. Throws `notFound`. */
export async function readTarget(session: Session, name: string, signal: AbortSignal): Promise<TargetView> {
  const { targets } = await readTargets(session, signal);
  const target = targets.find(({ settings }) => settings.name === name);
  if (target !== undefined) return target;
  const names = targets.map(({ settings }) => settings.name);
  const hint = names.length === 0 ? "Add one with `holdfast backup add`." : `The cluster has ${listWords(names)}.`;
  throw new HoldfastError("notFound", `There is no off-site target "${name}". ${hint}`);
}

/** Returns the name of the cluster's only target. Errors: `notFound` if it has none, `UsageError` if it has several. */
export async function onlyTargetName(session: Session, signal: AbortSignal): Promise<string> {
  const names = (await readTargets(session, signal)).targets.map(({ settings }) => settings.name);
  if (names.length > 1) throw new UsageError(`Specify a target. The cluster has ${listWords(names)}.`);
  if (names[0] !== undefined) return names[0];
  throw new HoldfastError("notFound", "There is no off-site target. Add one with `holdfast backup add`.");
}

/** Describes where a target is, such as "/mnt/usb/holdfast on attic". */
export function placeText({ location, endpoint, machine }: TargetSettings): string {
  return `${location}${endpoint && ` at ${endpoint}`}${machine && ` on ${machine}`}`;
}

/** Converts the name of an enum's value, such as VERIFY_FULL, to the form that `--json` uses. */
function wordOf(schema: DescEnum, value: number): string {
  return (schema.value[value]?.localName ?? "unknown")
    .toLowerCase()
    .replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
}

const phaseTexts: Readonly<Partial<Record<JobProgress_Phase, string>>> = {
  [JobProgress_Phase.OPENING]: "opening the target",
  [JobProgress_Phase.METADATA]: "copying the metadata",
  [JobProgress_Phase.COPYING]: "copying files",
  [JobProgress_Phase.VERIFYING]: "verifying",
  [JobProgress_Phase.PRUNING]: "pruning",
  [JobProgress_Phase.RESTORING]: "restoring files",
};

/** Describes what an open job is doing, such as "copying files on attic, 1 GB of 4 GB (25%), 20 MB/s, 2:30 left". */
export function progressText({ state, machine, progress }: Job): string {
  if (state === JobState.WAITING) return "waiting to start";
  const { phase = 0, doneBytes = 0n, totalBytes, bytesPerSecond, remainingMs } = progress ?? {};
  const total = totalBytes ? ` of ${formatBytes(Number(totalBytes))} (${(100n * doneBytes) / totalBytes}%)` : "";
  return [
    `${phaseTexts[phase] ?? "running"} on ${machine}`,
    ...(doneBytes > 0n || total !== "" ? [`${formatBytes(Number(doneBytes))}${total}`] : []),
    ...(bytesPerSecond === undefined ? [] : [`${formatBytes(Number(bytesPerSecond))}/s`]),
    ...(remainingMs === undefined ? [] : [`${formatDuration(Number(remainingMs) / secondMs)} left`]),
  ].join(", ");
}

/** Describes a job for `--json`. */
export function jobDocument({ jobId, targetName, kind, state, machine, progress }: Job) {
  const { doneBytes, totalBytes, bytesPerSecond, remainingMs } = progress ?? {};
  const phase = progress && wordOf(JobProgress_PhaseSchema, progress.phase);
  return {
    jobId,
    target: targetName,
    kind: wordOf(JobKindSchema, kind),
    state: wordOf(JobStateSchema, state),
    machine,
    phase,
    doneBytes,
    totalBytes,
    bytesPerSecond,
    remainingMs,
  };
}

/** Describes a snapshot for `--json`. */
export function snapshotDocument({ $typeName: _type, createdAtMs, ...snapshot }: Snapshot) {
  return { ...snapshot, createdAt: isoTime(createdAtMs), isComplete: snapshot.missingChunkCount === 0n };
}

function datedDocument<T extends { readonly $typeName: string; readonly atMs: bigint }>(record: T | undefined) {
  if (record === undefined) return undefined;
  const { $typeName: _type, atMs, ...rest } = record;
  return { at: isoTime(atMs), ...rest };
}

function verificationDocument(verification: Verification | undefined) {
  if (verification === undefined) return undefined;
  const { coverage, ...rest } = verification;
  return datedDocument({ ...rest, oldestCheckAt: isoTimeIfSet(coverage?.oldestCheckAtMs ?? 0n) });
}

/** Describes a job's result for `--json`. */
export function resultDocument({ snapshot, verification, pruning, affectedFiles, affectedFileCount }: JobResult) {
  return {
    snapshot: snapshot && snapshotDocument(snapshot),
    verification: verificationDocument(verification),
    pruning: datedDocument(pruning),
    affectedFiles: affectedFiles.map(({ $typeName: _type, ...file }) => file),
    affectedFileCount,
  };
}

/** Returns the newest snapshot of this cluster in a target, if there is one. */
export function newestSnapshotOf({ status, isReadOnly }: TargetView): Snapshot | undefined {
  const snapshots = status.contents?.snapshots ?? [];
  return (isReadOnly ? undefined : snapshots.find(({ isForeign }) => !isForeign)) ?? snapshots[0];
}

/** Describes a target for `--json`. */
export function targetDocument(target: TargetView) {
  const {
    settings: { $typeName: _type, ...settings },
    status,
    jobs,
    isReadOnly,
    isSuspended,
    isOverdue,
  } = target;
  const newest = newestSnapshotOf(target);
  return {
    ...settings,
    isReadOnly,
    isSuspended,
    isOverdue,
    isOnDataDisk: status.contents?.isOnDataDisk,
    nextBackupAt: isoTimeIfSet(target.nextBackupAtMs),
    failure: status.failure || undefined,
    checkFailure: status.checkFailure || undefined,
    isVerificationOverdue: target.isVerificationOverdue,
    snapshotCount: status.contents?.snapshotCount,
    storedBytes: status.contents?.storedBytes,
    newestSnapshot: newest && snapshotDocument(newest),
    damagedSnapshotIds: status.damagedSnapshotIds,
    verification: verificationDocument(status.verification),
    fullVerification: verificationDocument(status.fullVerification),
    pruning: datedDocument(status.pruning),
    jobs: jobs.map(jobDocument),
  };
}
