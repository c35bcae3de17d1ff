import type { Logger } from "@holdfast/observability";
import type { Clock, Disk, Random, RestState, Timers } from "@holdfast/runtime";
import type { InventoryListener } from "./chunk-store.ts";

export interface FileChunkStoreOptions {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly rest?: RestState | undefined;
  readonly random: Random;
  readonly logger: Logger;
  readonly dataDirectory: string;
  /** Returns the id of the node's cluster, or an empty string until the node has joined one. */
  readonly clusterId: () => string;
  /** While this returns false, existing files keep their legacy names. See `NodeIdentity.hasCurrentFormat`. */
  readonly hasCurrentFormat?: () => boolean;
  readonly listener: InventoryListener;
  readonly limits: ChunkStoreLimits;
  /**
   * Returns the trash retention period that the leader announced. If there is none, `limits.trashRetentionMs` applies.
   */
  readonly leaderTrashRetentionMs?: () => number | undefined;
  /** Called repeatedly during the start, with the number of replicas that were loaded since the previous call. */
  readonly onLoaded?: (replicaCount: number) => void;
  /** Called once, when the disk fails. */
  readonly onFailed?: () => void;
  /** Returns whether the data directory is now on another disk than the one that the store has opened. */
  readonly isSwapped?: (dataDirectory: string) => Promise<boolean>;
}

export interface ChunkStoreLimits {
  /** The space that chunk files may use; undefined if only the file system limits it. */
  readonly capacityBytesMax: number | undefined;
  readonly activeWritesMax: number;
  readonly activeReadsMax: number;
  /** The number of replica files per disk that stay open after a read. Additional ones are closed immediately. */
  readonly keptFilesMax: number;
  /** The maximum amount of data, across all writes, that may be queued for the disk before senders have to wait. */
  readonly bufferedBytesMax: number;
  readonly concurrentSyncsMax: number;
  readonly directorySyncDelayMs: number;
  readonly spaceCheckIntervalMs: number;
  readonly trashRetentionMs: number;
}
