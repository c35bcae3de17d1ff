/** Decides when a job is queued, who runs it, and when its lease ends. */
import { minuteMs, ok, secondMs } from "@holdfast/base";
import { ReportPurpose, type ClaimJobRequest, type ReportJobRequest } from "@holdfast/proto/master/v1/jobs";
import type { PlainOf } from "@holdfast/proto/plain";
import type { DecideResult } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { decided, invalid, unchanged } from "../../kernel/refusals.ts";
import { clusterEpoch } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import {
  isRunning,
  jobIdOf,
  leasedWork,
  listAllWork,
  noLease,
  readJob,
  readJobs,
  type Job,
  type JobRules,
  type KnownWork,
} from "./state.ts";

/** A lease outlasts an election. Gateways rely on this value and the next: see `packages/gateway/src/jobs/lease.ts`. */
export const leaseMs = 30 * secondMs;
/** A lease is renewed in the log only after this time, although its gateway reports more often. */
const renewAfterMs = 10 * secondMs;
/** A job is given up after this many interruptions, because it may be the reason why its gateways crash. */
const failuresMax = 5;
/** The delay before a new job for work that cannot be given up. */
const retryDelayMs = minuteMs;
const failureLengthMax = 500;

function mustStop({ isCancelled, failureCount }: Job): boolean {
  return isCancelled || failureCount >= failuresMax;
}

/** Returns the state of a job. Only a waiting job can be claimed. See `holdfast.jobs.v1.GatewayJob`. */
export function stateOfWork({ job, dueAtMs }: KnownWork): "waiting" | "delayed" | "running" | "cancelling" {
  if (job === undefined) return "delayed";
  if (isRunning(job)) return job.isCancelled ? "cancelling" : "running";
  return mustStop(job) || dueAtMs === Infinity ? "delayed" : "waiting";
}

/** Grants the lease on a waiting job. A repeated claim renews it. Errors: `precondition`, `invalidArgument`. */
export function decideClaim(
  tables: TableReader,
  kinds: readonly JobRules[],
  { jobId, machine, leaseId }: PlainOf<ClaimJobRequest>,
): DecideResult {
  if (!/^[\da-f]{32}$/.test(leaseId)) return invalid("The id of a lease must be 32 hex digits.");
  const leased = leasedWork(tables, kinds, leaseId);
  if (leased.ok) return leased.value.jobId === jobId ? decided({ kind: "jobLeaseRenewed", jobId }) : noLease;
  const work = listAllWork(tables, kinds).find((each) => each.jobId === jobId);
  if (work === undefined || stateOfWork(work) !== "waiting" || !["", machine].includes(work.machine ?? ""))
    return noLease;
  return decided({ kind: "jobClaimed", jobId, machine, leaseId });
}

/** Stores a gateway's report, and renews or ends its lease. Errors: `precondition` (the lease is lost). */
export function decideJobReport(
  tables: TableReader,
  kinds: readonly JobRules[],
  request: PlainOf<ReportJobRequest>,
  atMs: number,
): DecideResult {
  const leased = leasedWork(tables, kinds, request.leaseId);
  if (!leased.ok) return leased;
  const { job, rules } = leased.value;
  if (request.purpose === ReportPurpose.HEARTBEAT && atMs < job.renewedAtMs + renewAfterMs) return unchanged;
  const recorded = request.report && rules.record?.(tables, job, request.report.of, atMs);
  return ok({ events: [...(recorded ?? []), leaseEventOf(job, request)], outcome: {} });
}

function leaseEventOf({ jobId }: Job, { purpose, failure }: PlainOf<ReportJobRequest>): DomainEvent {
  if (purpose === ReportPurpose.RELEASE) return { kind: "jobReleased", jobId, failure: shortFailure(failure) };
  return { kind: purpose === ReportPurpose.FINISH ? "jobEnded" : "jobLeaseRenewed", jobId };
}

/** Shortens a failure that a gateway has reported, so that it can be stored. */
export function shortFailure(failure: string): string {
  return failure.slice(0, failureLengthMax).toWellFormed();
}

/** Cancels unfinished work. A running job ends only when its lease does, so that nothing is written after its end. */
export function decideCancelWork(tables: TableReader, rules: JobRules, subject: string): DecideResult {
  const jobId = jobIdOf(rules, subject);
  const job = readJob(tables, jobId);
  if (!isRunning(job) && rules.abandon !== undefined) return decided(rules.abandon(tables, subject, undefined));
  return job?.isCancelled === true ? unchanged : decided({ kind: "jobCancelled", jobId });
}

/** Something that the leader does at a certain leader time, unless the tables change before that. */
interface Step {
  readonly dueAtMs: number;
  readonly events: readonly DomainEvent[];
}

/** Returns the leader's step that is due first, or undefined if there is none. */
export function nextJobStep(tables: TableReader, kinds: readonly JobRules[]): Step | undefined {
  const all = listAllWork(tables, kinds);
  const obsolete = readJobs(tables).find(({ jobId }) => !all.some((work) => work.jobId === jobId));
  if (obsolete !== undefined) return { dueAtMs: 0, events: [{ kind: "jobEnded", jobId: obsolete.jobId }] };
  return all.flatMap((work) => stepOf(tables, work) ?? []).sort((one, other) => one.dueAtMs - other.dueAtMs)[0];
}

function stepOf(tables: TableReader, { jobId, job, rules, subject, dueAtMs = 0 }: KnownWork): Step | undefined {
  if (job === undefined) return { dueAtMs, events: [{ kind: "jobQueued", jobId }] };
  if (isRunning(job)) {
    if (job.epoch !== clusterEpoch(tables))
      return { dueAtMs: 0, events: [{ kind: "jobReleased", jobId, failure: "" }] };
    const failure = `${job.machine} stopped responding.`;
    return { dueAtMs: job.renewedAtMs + leaseMs, events: [{ kind: "jobReleased", jobId, failure }] };
  }
  const ended = { kind: "jobEnded", jobId } as const;
  // Blocked work is queued again later, which wakes the gateways.
  if (!mustStop(job)) return dueAtMs === Infinity ? { dueAtMs: 0, events: [ended] } : undefined;
  if (rules.abandon === undefined) return { dueAtMs: job.sinceMs + retryDelayMs, events: [ended] };
  const failure = job.isCancelled ? undefined : `The job was interrupted ${failuresMax} times. ${job.failure}`;
  return { dueAtMs: 0, events: [rules.abandon(tables, subject, failure), ended] };
}
