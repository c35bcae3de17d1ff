/** Decides when the jobs of off-site targets are created, when they may run, and how they end. */
import { equalBytes, minuteMs, must, ok, secondMs, type ErrorKind, type Result } from "@holdfast/base";
import type { OffsiteReport } from "@holdfast/proto/master/v1/offsite";
import { isOpen } from "@holdfast/proto/offsite-jobs";
import { JobKind, JobState } from "@holdfast/proto/offsite/v1/model";
import type { PlainOf } from "@holdfast/proto/plain";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult, Refusal } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { decided, invalid, refuse, unchanged, type Refused } from "../../kernel/refusals.ts";
import { clusterEpoch } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { decideCancelWork } from "../jobs/decide.ts";
import { leasedWork, parseJobId, type JobRules } from "../jobs/state.ts";
import { backupKeyTable } from "../machines/state.ts";
import { checkCandidate, checkMachine, decideStoreTarget, noSuchTarget } from "./decide-targets.ts";
import { findJob, isBlocked, isJobKind, listOpenJobs, rulesOfJob, type JobRow } from "./jobs.ts";
import { findTarget, isWritable, type TargetRow } from "./targets.ts";

const openJobsMax = 32;
const opaqueBytesMax = 64 * 1024;
const errorLengthMax = 2000;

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
      : `The target ${name} has been suspended since the cluster was restored or copied. If no other cluster writes to it, resume it with \`holdfast backup resume ${name}\`.`,
  );
}

/** Returns the event that ends a job without a result from a machine. */
export function jobEnded(
  { jobId }: Pick<JobRow, "jobId">,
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
  return isOpen(job) ? decideCancelWork(tables, offsiteJobs, jobId) : unchanged;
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
  if (job.idFloor !== clusterEpoch(tables)) return "The cluster was restored or recovered.";
  const target = targetOfJob(tables, job);
  if (target === undefined) return "The target was removed.";
  return checkWritable(tables, target, job.kind) && "The target is read-only or suspended.";
}

/** Every open job of a target is work for a gateway. The subject is the job's id. */
export const offsiteJobs: JobRules = {
  name: "offsite",
  listWork: (tables) =>
    listOpenJobs(tables).map((job, _position, open) => ({
      subject: job.jobId,
      dueAtMs: isBlocked(open, job) || findObstacle(tables, job) !== undefined || lacksBackupKey(tables) ? Infinity : 0,
      machine: targetOfJob(tables, job)?.settings.machine,
      actor: job.actor,
    })),
  describe(tables, jobId) {
    const job = findJob(tables, jobId);
    return job === undefined ? "An off-site job" : `Off-site ${rulesOfJob(job.kind).noun} (${job.targetName})`;
  },
  record(tables, { jobId, isCancelled }, report) {
    const job = findJob(tables, parseJobId(jobId).subject);
    if (job === undefined || report.case !== "offsite") return [];
    // The administrator has been told that the target of a cancelled connection test was not stored.
    return isCancelled && job.kind === JobKind.CONNECT
      ? [cancelledEvent(job.jobId)]
      : eventsOfReport(tables, job, report.value);
  },
  abandon: (_tables, jobId, failure) =>
    failure === undefined ? cancelledEvent(jobId) : jobEnded({ jobId }, JobState.FAILED, "unavailable", failure),
};

function cancelledEvent(jobId: string): DomainEvent {
  return jobEnded({ jobId }, JobState.CANCELLED, "cancelled", "An administrator cancelled the job.");
}

/** Returns the job of a lease. Errors: `precondition` (the lease is lost). */
export function leasedJob(tables: TableReader, leaseId: string): Result<JobRow, Refusal> {
  const leased = leasedWork(tables, [offsiteJobs], leaseId);
  return leased.ok ? ok(must(findJob(tables, leased.value.subject), "an open job exists")) : leased;
}

/** Records a new checkpoint, or a result. A connection test that has succeeded stores its target. */
function eventsOfReport(tables: TableReader, job: JobRow, report: PlainOf<OffsiteReport>): readonly DomainEvent[] {
  const { checkpoint = job.checkpoint, contents, encryptedRepositoryKey, isReadOnly } = report;
  if (Math.max(checkpoint.length, report.result?.output.length ?? 0) > opaqueBytesMax)
    return [jobEnded(job, JobState.FAILED, "internal", "The checkpoint or the result of the job is too large.")];
  if (report.result === undefined)
    return equalBytes(checkpoint, job.checkpoint)
      ? []
      : [{ kind: "offsiteCheckpointSaved", jobId: job.jobId, checkpoint }];
  const result = { ...report.result, error: report.result.error.slice(0, errorLengthMax).toWellFormed() };
  const state = result.errorKind === "" ? JobState.SUCCEEDED : JobState.FAILED;
  const ended = { kind: "offsiteJobEnded", jobId: job.jobId, state, result, recordsCheck: true } as const;
  const candidate = asTarget(job.candidate);
  if (candidate === undefined) return [{ ...ended, contents }];
  if (state === JobState.FAILED) return [ended];
  const stored = decideStoreTarget(tables, { ...candidate, encryptedRepositoryKey, isReadOnly });
  if (!stored.ok) return [jobEnded(job, JobState.FAILED, stored.error.kind, stored.error.message)];
  return [...stored.value.events, { ...ended, contents }];
}

/** Returns how long a job may wait for a machine. An administrator is waiting for the result of a connection test. */
export function waitMsMax({ kind }: JobRow): number {
  return kind === JobKind.CONNECT ? 15 * secondMs : 2 * minuteMs;
}
