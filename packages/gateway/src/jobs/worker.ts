import type { Logger } from "@holdfast/observability";
import type { Clock, Random, Timers } from "@holdfast/runtime";
import type { Masters } from "../fs/ports.ts";

/** What a gateway needs to run jobs. */
export interface JobDeps {
  readonly masters: Masters;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
  /** Aborts when the gateway stops. */
  readonly signal: AbortSignal;
}

/** A job that this gateway has claimed. A report is the plain form of the kind's case of `JobReport`. */
export interface RunningJob {
  /** The worker passes this id to the query that returns the job's details. */
  readonly leaseId: string;
  /** Aborts when the job is cancelled, loses its lease or stalls, and when the gateway stops. */
  readonly signal: AbortSignal;
  /** Sets the function that returns the job's progress. It is called for each heartbeat, and after an interruption. */
  trackProgress(read: () => object | Promise<object>): void;
  /** Stores the progress in the log. Errors: `precondition` (the lease is lost), `unavailable`, `cancelled`. */
  saveProgress(): Promise<void>;
  /**
   * Whether no other gateway can get the job in the next 15 seconds. Check this before each request to an outside
   * service, because the signal aborts too late in a process that was paused or cut off from the leader.
   */
  isLeaseFresh(): boolean;
}

/** How a job has finished. */
export interface JobResult {
  readonly report?: object;
  /** Set this if an outside service has failed, so that other gateways get the first chance at the next such job. */
  readonly hasFailed?: boolean;
}

/** A gateway's part of a kind of job. The masters' part is a `JobRules` with the same name. */
export interface JobWorker {
  readonly name: string;
  /** The number of these jobs that the gateway runs at a time. By default, there is no limit. */
  readonly runningMax?: number;
  /** Whether the gateway on the leader's machine lets the others claim first, because every write waits for the leader. */
  readonly avoidsLeader?: boolean;
  /** Runs a job. If it throws, the job is released for another attempt, and administrators see the error's message. */
  readonly run: (job: RunningJob) => Promise<JobResult>;
}
