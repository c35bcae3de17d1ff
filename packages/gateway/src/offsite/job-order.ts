/** What a gateway and the worker that runs an off-site job tell each other. It is plain data, which can cross processes. */
import type { GetOffsiteOrderResponse } from "@holdfast/proto/master/v1/offsite";
import type {
  JobProgress_Phase,
  JobResult,
  S3Credentials,
  StoredJob,
  TargetContents,
  TargetSettings,
} from "@holdfast/proto/offsite/v1/model";
import type { PlainOf } from "@holdfast/proto/plain";

/** A job that this gateway has claimed, with its target's decrypted secrets. It must never be logged. */
export interface JobOrder extends Omit<PlainOf<GetOffsiteOrderResponse>, "job" | "target"> {
  readonly leaseId: string;
  readonly job: PlainOf<StoredJob>;
  readonly settings: PlainOf<TargetSettings>;
  /** Whether the job must leave the target unchanged. */
  readonly isReadOnly: boolean;
  readonly repositoryKey: Uint8Array;
  /** Undefined for a directory. */
  readonly credentials: PlainOf<S3Credentials> | undefined;
}

/** How far a job has come. */
export interface JobStatus {
  readonly phase: JobProgress_Phase;
  readonly doneBytes: number;
  readonly totalBytes: number | undefined;
  /** See `StoredJob.checkpoint`. */
  readonly checkpoint: Uint8Array | undefined;
}

/** How a job has ended. For the fields, see `OffsiteReport`. */
export interface JobOutcome {
  readonly result: Partial<PlainOf<JobResult>>;
  readonly contents?: PlainOf<TargetContents> | undefined;
  /** Whether the job should be resumed, because it was interrupted for a reason other than its target. */
  readonly isInterrupted?: boolean;
  /** The repository that a connection test has opened. */
  readonly connected?: { readonly repositoryKey: Uint8Array; readonly isReadOnly: boolean } | undefined;
}

/** The port that runs jobs. */
export interface OffsiteWorker {
  /** Returns the current name of this machine in the cluster. */
  readonly machineName: () => string;
  /** Runs a job to its end, or until the signal is aborted. A failure is part of the outcome. */
  readonly run: (order: JobOrder, onStatus: (status: JobStatus) => void, signal: AbortSignal) => Promise<JobOutcome>;
}

/** Returns the outcome of a job that another attempt should resume. `reason` is a sentence. */
export function interrupted(reason: string): JobOutcome {
  return { result: { errorKind: "unavailable", error: reason }, isInterrupted: true };
}
