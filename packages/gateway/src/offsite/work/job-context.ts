import { errorMessageOf, HoldfastError, isHoldfastError } from "@holdfast/base";
import type { MasterClient } from "@holdfast/client";
import type { Logger } from "@holdfast/observability";
import type { Repository, RepositoryOptions } from "@holdfast/offsite";
import type { JobProgress_Phase, JobResult } from "@holdfast/proto/offsite/v1/model";
import type { PlainOf } from "@holdfast/proto/plain";
import type { Network } from "@holdfast/rpc";
import type { Clock, Random, Timers } from "@holdfast/runtime";
import type { FileBytes } from "../../fs/ports.ts";
import type { JobOrder } from "../job-order.ts";

/** A job's target, as the machine that runs the job reaches it. */
export interface OpenedTarget extends Pick<RepositoryOptions, "target" | "cache" | "objectBytes"> {
  /** Whether the target is on a disk that also holds data of the cluster. */
  readonly isOnDataDisk: boolean;
}

/** The ports through which a job reaches the cluster and its target. */
export interface JobPorts {
  readonly masters: MasterClient;
  readonly bytes: FileBytes;
  readonly network: Network;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
  /** An existing folder on a real disk, for temporary files. */
  readonly temporaryFolder: string;
  /** Throws `invalidArgument` if this machine does not allow the target's location. */
  readonly openTarget: (order: JobOrder) => Promise<OpenedTarget>;
}

type Mutable<T> = { -readonly [K in keyof T]?: T[K] };

/** Everything that the task of a job works with. */
export interface JobContext
  extends
    Omit<JobPorts, "openTarget">,
    Pick<
      JobOrder,
      | "job"
      | "leaseId"
      | "settings"
      | "clusterId"
      | "recipient"
      | "isReadOnly"
      | "coverage"
      | "verificationDays"
      | "damagedSnapshotIds"
      | "knownContents"
      | "ownRunIds"
    > {
  readonly repository: Repository;
  /** Identifies this history of the cluster. See `Snapshot.writerId`. */
  readonly writerId: string;
  /** See `TargetContents`. */
  readonly missingSnapshotIds: readonly string[];
  /** Aborts when the job is cancelled or has lost its lease. */
  readonly signal: AbortSignal;
  /** The task fills in its result as it goes, so that the result is kept even if a later step throws. */
  readonly result: Mutable<PlainOf<JobResult>>;
  /** What the task has found out about the target. See `TargetContents`. */
  readonly found: { storedBytes?: number; recipient?: string };
  readonly reportProgress: (phase: JobProgress_Phase, doneBytes?: number, totalBytes?: number) => void;
  /** Stores what another attempt needs in order to resume. It reaches the log within about ten seconds. */
  readonly saveCheckpoint: (checkpoint: Uint8Array) => void;
}

/** The masters or the nodes have failed, rather than the target. The job is then resumed instead of failing. */
export class ClusterError extends HoldfastError {
  constructor(cause: unknown, message = `The cluster could not be read: ${errorMessageOf(cause)}`) {
    super("unavailable", message, { cause });
  }
}

/** Rethrows an error from the masters or the nodes as a `ClusterError`. */
export function blameCluster(error: unknown): never {
  throw isHoldfastError(error) ? new ClusterError(error) : error;
}
