/** Decides when the jobs of off-site targets are created, who runs them, and when they end. */
import { minuteMs, ok, secondMs, type ErrorKind, type Result } from "@holdfast/base";
import type { EndJobRequest, JobLease } from "@holdfast/proto/master/v1/offsite";
import { JobKind, JobState } from "@holdfast/proto/offsite/v1/model";
import type { PlainOf } from "@holdfast/proto/plain";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult, Refusal } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { decided, invalid, refuse, refuseVerbatim, unchanged, type Refused } from "../../kernel/refusals.ts";
import { idFloorCounter, readCounter } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { backupKeyTable } from "../machines/state.ts";
import { checkCandidate, checkMachine, decideStoreTarget, noSuchTarget } from "./decide-targets.ts";
import { findJob, isBlocked, isJobKind, isOpen, listOpenJobs, rulesOfJob, type JobRow } from "./jobs.ts";
import { findTarget, isWritable, type TargetRow } from "./targets.ts";

/** How long a job may run without a sign of life. Its chunk hold ends with its lease. */
export const leaseMs = 30 * secondMs;
/** A lease is extended in the log only after this time, although the gateway reports more often. */
const renewAfterMs = 10 * secondMs;
const attemptsMax = 5;
const openJobsMax = 32;
const opaqueBytesMax = 64 * 1024;
const errorLengthMax = 2000;

type Lease = PlainOf<JobLease>;

/** The refusal for a job that is unknown. */
export const noSuchJob = refuse("notFound", "The job does not exist, or it ended a long time ago.");

function asTarget(candidate: JobRow["candidate"]): TargetRow | undefined {
  return candidate?.settings && { ...candidate, settings: candidate.settings };
}

/** Returns the target that a job works on. */
export function targetOfJob(tables: TableReader, job: JobRow): TargetRow | undefined {
  return asTarget(job.candidate) ?? findTarget(tables, job.targetName);
}

/** Creates a job. Errors: `notFound`, `invalidArgument`, `nameTaken`, `precondition`, `tooBusy`. */
export function decideStartJob(
  tables: TableReader,
  { jobId, targetName, jobKind, candidate, input }: CommandOf<"startOffsiteJob">,
  { actor }: Pick<DecideContext, "actor">,
): DecideResult {
  if (!/^[\da-f]{32}$/.test(jobId) || !isJobKind(jobKind) || input.length > opaqueBytesMax)
    return invalid("The id, the kind or the input of the job is invalid.");
  if (findJob(tables, jobId) !== undefined) return unchanged;
  const isConnect = jobKind === JobKind.CONNECT;
  const target = isConnect ? asTarget(candidate) : findTarget(tables, targetName);
  if (target?.settings.name !== targetName) return noSuchTarget(tables);
  const refusal = isConnect
    ? checkCandidate(tables, target)
    : (checkMachine(tables, target.settings) ?? checkWritable(tables, target, jobKind));
  if (refusal !== undefined) return refusal;
  if (listOpenJobs(tables).length >= openJobsMax)
    return refuse("tooBusy", "Too many off-site jobs are waiting. Try again when some of them have finished.");
  return decided({
    kind: "offsiteJobQueued",
    jobId,
    targetName,
    jobKind,
    actor,
    input,
    ...(isConnect && { candidate: target }),
  });
}

/** Whether a job is waiting for the cluster's first backup key. A cluster without automatic backups has none. */
export function lacksBackupKey(tables: TableReader): boolean {
  return tables.get(backupKeyTable, []) === undefined && listOpenJobs(tables).length > 0;
}

function checkWritable(tables: TableReader, target: TargetRow, jobKind: JobKind): Refused | undefined {
  if (!rulesOfJob(jobKind).mustWrite || isWritable(tables, target)) return undefined;
  const { name } = target.settings;
  return refuse(
    "precondition",
    target.isReadOnly
      ? `The target ${name} is read-only, because it was added with a key that is not this cluster's backup key. Add an empty location for new backups.`
      : `The target ${name} has been suspended since the cluster was restored or copied. If no other cluster writes to it, resume it with \`holdfast admin offsite resume ${name}\`.`,
  );
}

/** Returns the event that ends a job without a result from a machine. */
export function jobEnded(
  { jobId }: JobRow,
  state: JobState,
  errorKind: ErrorKind,
  error: string,
): EventOf<"offsiteJobEnded"> {
  return {
    kind: "offsiteJobEnded",
    jobId,
    state,
    recordsCheck: true,
    result: { errorKind, error, affectedFiles: [], affectedFileCount: 0, lockFailure: "", output: new Uint8Array() },
  };
}

/** Cancels a job, unless it has ended. Errors: `notFound`. */
export function decideCancelJob(tables: TableReader, { jobId }: CommandOf<"cancelOffsiteJob">): DecideResult {
  const job = findJob(tables, jobId);
  if (job === undefined) return noSuchJob;
  return isOpen(job)
    ? decided(jobEnded(job, JobState.CANCELLED, "cancelled", "An administrator cancelled the job."))
    : unchanged;
}

/** Removes a target, and cancels its jobs. Errors: `notFound`. */
export function decideRemoveTarget(tables: TableReader, { name }: CommandOf<"removeOffsiteTarget">): DecideResult {
  if (findTarget(tables, name) === undefined) return noSuchTarget(tables);
  const cancelled = listOpenJobs(tables)
    .filter(({ targetName }) => targetName === name)
    .map((job) => jobEnded(job, JobState.CANCELLED, "cancelled", "An administrator removed the target."));
  return ok({ events: [...cancelled, { kind: "offsiteTargetRemoved", name }], outcome: {} });
}

/** Returns why an open job must not continue, or undefined if it may. */
export function findObstacle(tables: TableReader, job: JobRow): string | undefined {
  if (job.idFloor !== readCounter(tables, idFloorCounter)) return "The cluster was restored or recovered.";
  const target = targetOfJob(tables, job);
  if (target === undefined) return "The target was removed.";
  return checkWritable(tables, target, job.kind) && "The target is read-only or suspended.";
}

/** Returns the job that runs under a lease id, or undefined if there is none. */
export function findLeased(tables: TableReader, leaseId: string): JobRow | undefined {
  return listOpenJobs(tables).find((job) => job.state === JobState.RUNNING && job.leaseId === leaseId);
}

/** Gives the oldest job that a machine may run to that machine. It decides nothing if the lease is already in use. */
export function decideClaim(
  tables: TableReader,
  { machine, leaseId }: { readonly machine: string; readonly leaseId: string },
  { atMs }: Pick<DecideContext, "atMs">,
): DecideResult {
  if (!/^[\da-f]{32}$/.test(leaseId)) return invalid("The id of a lease must be 32 hex digits.");
  const open = listOpenJobs(tables);
  const job = open.find(
    (each) =>
      each.state === JobState.WAITING &&
      !isBlocked(open, each) &&
      findObstacle(tables, each) === undefined &&
      ["", machine].includes(targetOfJob(tables, each)?.settings.machine ?? ""),
  );
  if (job === undefined || lacksBackupKey(tables) || findLeased(tables, leaseId) !== undefined) return unchanged;
  return decided({ kind: "offsiteJobClaimed", jobId: job.jobId, machine, leaseId, leaseEndsAtMs: atMs + leaseMs });
}

/** Returns the job of a lease. Errors: `precondition` (the job has ended or was given to another machine). */
export function leasedJob(tables: TableReader, lease: Lease | undefined): Result<JobRow, Refusal> {
  const job = findLeased(tables, lease?.leaseId ?? "");
  if (job !== undefined && job.jobId === lease?.jobId) return ok(job);
  return refuseVerbatim("precondition", "The job is no longer running, or was given to another machine.");
}

/** Extends a lease if it is due. Errors: `invalidArgument`, and those of `leasedJob`. */
export function decideRenew(
  tables: TableReader,
  { lease, checkpoint }: { readonly lease?: Lease | undefined; readonly checkpoint?: Uint8Array | undefined },
  { atMs }: Pick<DecideContext, "atMs">,
): DecideResult {
  const job = leasedJob(tables, lease);
  if (!job.ok) return job;
  if ((checkpoint?.length ?? 0) > opaqueBytesMax) return invalid("The checkpoint of the job is too large.");
  const { jobId, leaseEndsAtMs } = job.value;
  if (leaseEndsAtMs - atMs > leaseMs - renewAfterMs) return unchanged;
  return decided({ kind: "offsiteLeaseRenewed", jobId, leaseEndsAtMs: atMs + leaseMs, checkpoint });
}

/** Returns the event that lets another machine resume a job, or that ends the job after too many attempts. */
export function interruption(job: JobRow, reason: string): DomainEvent {
  if (job.attemptCount < attemptsMax) return { kind: "offsiteJobInterrupted", jobId: job.jobId, reason };
  return jobEnded(job, JobState.FAILED, "unavailable", `The job was interrupted ${attemptsMax} times. ${reason}`);
}

/** Records a machine's result. A connection test that has succeeded stores its target. Errors: see `leasedJob`. */
export function decideEndJob(tables: TableReader, request: PlainOf<EndJobRequest>): DecideResult {
  const leased = leasedJob(tables, request.lease);
  if (!leased.ok) return leased;
  const job = leased.value;
  if (request.result === undefined || request.result.output.length > opaqueBytesMax)
    return decided(jobEnded(job, JobState.FAILED, "internal", "The result of the job is missing or too large."));
  const result = { ...request.result, error: request.result.error.slice(0, errorLengthMax).toWellFormed() };
  if (request.isInterrupted) return decided(interruption(job, result.error));
  const { contents } = request;
  const state = result.errorKind === "" ? JobState.SUCCEEDED : JobState.FAILED;
  const ended = { kind: "offsiteJobEnded", jobId: job.jobId, state, result, recordsCheck: true } as const;
  const candidate = asTarget(job.candidate);
  if (candidate === undefined) return decided({ ...ended, contents });
  if (state === JobState.FAILED) return decided(ended);
  const { sealedRepositoryKey, isReadOnly } = request;
  const stored = decideStoreTarget(tables, { ...candidate, sealedRepositoryKey, isReadOnly });
  if (!stored.ok) return decided(jobEnded(job, JobState.FAILED, stored.error.kind, stored.error.message));
  return ok({ events: [...stored.value.events, { ...ended, contents }], outcome: {} });
}

/** Returns how long a job may wait for a machine. An administrator is waiting for the result of a connection test. */
export function waitMsMax({ kind }: JobRow): number {
  return kind === JobKind.CONNECT ? 15 * secondMs : 2 * minuteMs;
}
