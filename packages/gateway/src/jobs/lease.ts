import { toBinary } from "@bufbuild/protobuf";
import { equalBytes, errorMessageOf, hourMs, isHoldfastError, minuteMs, secondMs, stackOf } from "@holdfast/base";
import { JobReportSchema, ReportJobRequestSchema, ReportPurpose, type JobReport } from "@holdfast/proto/master/v1/jobs";
import { messageOf } from "@holdfast/proto/plain";
import { linkAbort } from "@holdfast/runtime";
import type { JobDeps, JobWorker, RunningJob } from "./worker.ts";

const heartbeatIntervalMs = secondMs / 2;
/** A lease that the leader confirms has at least 20 seconds left. */
const freshMsMax = 5 * secondMs;
/** A job is stopped if no leader has confirmed its lease for this long. By then, another gateway may be running it. */
const unconfirmedMsMax = minuteMs;
/** A job is stopped if it makes no progress for this long, so that a job that hangs cannot keep its lease forever. */
const stallMsMax = 6 * hourMs;
/** How long a stopping gateway tries to hand a job back. */
const handBackMsMax = 2 * secondMs;

/** A claim that has succeeded. */
export interface Claim {
  readonly jobId: string;
  readonly leaseId: string;
  /** The monotonic time at which the claim was sent. */
  readonly sentAtMs: number;
}

/** Runs a job that this gateway has claimed, and keeps its lease while the job makes progress. */
export class Lease implements RunningJob {
  readonly leaseId: string;
  readonly signal: AbortSignal;
  readonly #deps: JobDeps;
  readonly #worker: JobWorker;
  readonly #jobId: string;
  readonly #work: ReturnType<typeof linkAbort>;
  #readProgress: (() => object | Promise<object>) | undefined;
  /** The monotonic time at which the last call that the leader confirmed was sent. */
  #confirmedAtMs: number;
  /** Why the job was stopped. It stays empty if the job was cancelled or the gateway is stopping. */
  #failure = "";

  constructor(deps: JobDeps, worker: JobWorker, { jobId, leaseId, sentAtMs }: Claim) {
    this.#deps = deps;
    this.#worker = worker;
    this.#jobId = jobId;
    this.#work = linkAbort(deps.signal);
    this.#confirmedAtMs = sentAtMs;
    this.leaseId = leaseId;
    this.signal = this.#work.signal;
  }

  trackProgress(read: () => object | Promise<object>): void {
    this.#readProgress = read;
  }

  async saveProgress(): Promise<void> {
    await this.#renew(ReportPurpose.SAVE);
  }

  isLeaseFresh(): boolean {
    return !this.signal.aborted && this.#deps.clock.monotonicMs() - this.#confirmedAtMs < freshMsMax;
  }

  /** Runs the job, and reports its end to the leader. Returns whether it has succeeded, and never rejects. */
  async run(): Promise<boolean> {
    const [{ logger }, jobId] = [this.#deps, this.#jobId];
    const heartbeats = this.#sendHeartbeats();
    const result = await this.#worker.run(this).catch((error: unknown) => {
      if (!isHoldfastError(error) && !this.signal.aborted)
        logger.error("job.crashed", { jobId, stack: stackOf(error) });
      this.#stop(errorMessageOf(error));
      logger.info("job.interrupted", { jobId, reason: this.#failure });
      return undefined;
    });
    this.#work.abort();
    this.#work.release();
    await heartbeats;
    try {
      if (result === undefined) await this.#end(ReportPurpose.RELEASE, await this.#readProgress?.());
      else await this.#end(ReportPurpose.FINISH, result.report);
    } catch (error) {
      // If the leader has not learnt of the end, the lease expires and the job runs again.
      logger.info("job.end_not_recorded", { jobId, reason: errorMessageOf(error) });
    }
    return result !== undefined && result.hasFailed !== true;
  }

  async #sendHeartbeats(): Promise<void> {
    const { clock, timers } = this.#deps;
    let last = { progress: new Uint8Array(), sinceMs: clock.monotonicMs() };
    while (!this.signal.aborted)
      try {
        await timers.sleep(heartbeatIntervalMs, this.signal);
        const progress = toBinary(JobReportSchema, await this.#renew(ReportPurpose.HEARTBEAT));
        if (!equalBytes(progress, last.progress)) last = { progress, sinceMs: clock.monotonicMs() };
        if (clock.monotonicMs() - last.sinceMs > stallMsMax) this.#stop("The job made no progress for six hours.");
      } catch (error) {
        if (clock.monotonicMs() - this.#confirmedAtMs > unconfirmedMsMax) this.#stop(errorMessageOf(error));
      }
  }

  /** Sends the progress and returns it. The work is stopped if it was cancelled or has lost its lease. */
  async #renew(purpose: ReportPurpose): Promise<JobReport> {
    const { masters, clock } = this.#deps;
    const report = this.#reportOf(await this.#readProgress?.());
    const request = messageOf(ReportJobRequestSchema, { leaseId: this.leaseId, purpose, report });
    const sentAtMs = clock.monotonicMs();
    const { isCancelled } = await masters.jobs.reportJob(request, { signal: this.signal }).catch((error: unknown) => {
      if (isHoldfastError(error, "precondition")) this.#stop(error.message);
      throw error;
    });
    this.#confirmedAtMs = Math.max(this.#confirmedAtMs, sentAtMs);
    if (isCancelled) this.#stop("");
    return report;
  }

  /** Ends the lease. A stopping gateway still tries briefly, so that the next gateway need not wait for its expiry. */
  async #end(purpose: ReportPurpose, value: object | undefined): Promise<void> {
    const { masters, signal } = this.#deps;
    const fields = { leaseId: this.leaseId, purpose, report: this.#reportOf(value), failure: this.#failure };
    const request = messageOf(ReportJobRequestSchema, fields);
    try {
      await masters.jobs.reportJob(request, { signal, timeoutMs: unconfirmedMsMax });
    } catch (error) {
      if (!signal.aborted) throw error;
      await masters.jobs.reportJob(request, { timeoutMs: handBackMsMax });
    }
  }

  #reportOf(value: object | undefined): JobReport {
    return messageOf(JobReportSchema, { of: value && { case: this.#worker.name, value } });
  }

  #stop(failure: string): void {
    if (!this.signal.aborted) this.#failure = failure;
    this.#work.abort();
  }
}
