/** Runs a job that this gateway has claimed, and keeps its lease while the job makes progress. */
import {
  errorMessageOf,
  hourMs,
  ignoringKinds,
  isHoldfastError,
  minuteMs,
  must,
  secondMs,
  stackOf,
} from "@holdfast/base";
import {
  ClaimJobResponseSchema,
  EndJobRequestSchema,
  RenewLeaseRequestSchema,
  type ClaimJobResponse,
} from "@holdfast/proto/master/v1/offsite";
import { JobKindSchema, JobProgress_Phase, S3CredentialsSchema } from "@holdfast/proto/offsite/v1/model";
import { messageOf, plainOf } from "@holdfast/proto/plain";
import { linkAbort } from "@holdfast/runtime";
import type { OffsiteDeps } from "./deps.ts";
import { Estimate } from "./estimate.ts";
import { interrupted, type JobOrder, type JobOutcome, type JobStatus, type OffsiteWorker } from "./job-order.ts";
import { seal, unseal } from "./secrets.ts";

const renewIntervalMs = secondMs;
/** A job is stopped if no leader has confirmed its lease for this long. By then, another machine may be running it. */
const unconfirmedMsMax = minuteMs;
/** A job is stopped if it makes no progress for this long, so that a job that hangs cannot hold chunks forever. */
const stallMsMax = 6 * hourMs;
const endTimeoutMs = { running: 30 * secondMs, stopping: 2 * secondMs };

type Lease = { readonly jobId: string; readonly leaseId: string };

/** Runs a claimed job and reports its outcome to the leader. Returns whether the job succeeded, and never rejects. */
export async function runLeasedJob(
  deps: OffsiteDeps,
  worker: OffsiteWorker,
  claim: ClaimJobResponse,
): Promise<boolean> {
  const { logger, signal } = deps;
  const { jobId, leaseId, targetName: target, kind } = must(claim.job, "a claim has a job");
  const lease = { jobId, leaseId };
  const fields = { jobId, target, kind: JobKindSchema.value[kind]?.localName };
  logger.info("offsite.job_started", fields);
  const work = linkAbort(signal);
  let status: JobStatus = {
    phase: JobProgress_Phase.OPENING,
    doneBytes: 0,
    totalBytes: undefined,
    checkpoint: undefined,
  };
  const keeping = keepLease(deps, lease, () => status, work.signal).finally(() => work.abort());
  const outcome = await orderOf(deps, claim)
    .then((order) => worker.run(order, (newer) => (status = newer), work.signal))
    .catch((error: unknown): JobOutcome => {
      if (isHoldfastError(error, "precondition")) return { result: { errorKind: error.kind, error: error.message } };
      if (!isHoldfastError(error)) logger.error("offsite.job_crashed", { ...fields, stack: stackOf(error) });
      return interrupted(errorMessageOf(error));
    });
  const wasStopped = work.signal.aborted && outcome.result.errorKind !== undefined;
  work.abort();
  work.release();
  const reason = (await keeping) ?? `The gateway on ${worker.machineName()} was stopped.`;
  const final = wasStopped ? interrupted(reason) : outcome;
  logger.info("offsite.job_ended", { ...fields, reason: final.result.error ?? "" });
  // If the leader does not learn of the end, the lease expires and the job runs again.
  await report(deps, claim, final).catch((error: unknown) =>
    logger.info("offsite.end_not_recorded", { ...fields, reason: errorMessageOf(error) }),
  );
  return final.result.errorKind === undefined;
}

async function orderOf({ encryptor, signal }: OffsiteDeps, claim: ClaimJobResponse): Promise<JobOrder> {
  const { repositoryKey, credentials } = await unseal(encryptor, must(claim.target, "a claim has a target"), signal);
  const { job, target, ...cluster } = plainOf(ClaimJobResponseSchema, claim);
  return {
    ...cluster,
    job: must(job, "a claim has a job"),
    settings: must(target?.settings, "a target has settings"),
    isReadOnly: target?.isReadOnly === true,
    repositoryKey,
    credentials: credentials && plainOf(S3CredentialsSchema, credentials),
  };
}

/** Renews a lease until the signal is aborted. It returns earlier, with a reason, if the job must be stopped. */
async function keepLease(
  { masters, clock, timers }: OffsiteDeps,
  lease: Lease,
  statusNow: () => JobStatus,
  signal: AbortSignal,
): Promise<string | undefined> {
  const estimate = new Estimate();
  let confirmedAtMs = clock.monotonicMs();
  let last = { status: statusNow(), sinceMs: confirmedAtMs };
  while (!signal.aborted) {
    const [status, nowMs] = [statusNow(), clock.monotonicMs()];
    if (status !== last.status) last = { status, sinceMs: nowMs };
    if (nowMs - last.sinceMs > stallMsMax)
      return "The job made no progress for six hours. Check the target's disk or connection.";
    const request = messageOf(RenewLeaseRequestSchema, {
      lease,
      progress: estimate.update(status, nowMs),
      checkpoint: status.checkpoint,
    });
    try {
      await masters.offsite.renewLease(request, { signal });
      confirmedAtMs = clock.monotonicMs();
    } catch (error) {
      const isLost = isHoldfastError(error, "precondition") || clock.monotonicMs() - confirmedAtMs > unconfirmedMsMax;
      if (isLost && !signal.aborted) return errorMessageOf(error);
    }
    await timers.sleep(renewIntervalMs, signal).catch(ignoringKinds("cancelled"));
  }
  return undefined;
}

async function report(
  { masters, encryptor, signal }: OffsiteDeps,
  { job, target }: ClaimJobResponse,
  { connected, ...outcome }: JobOutcome,
): Promise<void> {
  const settings = must(target?.settings, "a target has settings");
  const sealed = connected && (await seal(encryptor, settings, { ...connected, credentials: undefined }, signal));
  const lease = { jobId: job?.jobId, leaseId: job?.leaseId };
  const request = messageOf(EndJobRequestSchema, { ...outcome, ...connected, ...sealed, lease });
  await masters.offsite.endJob(request, { timeoutMs: signal.aborted ? endTimeoutMs.stopping : endTimeoutMs.running });
}
