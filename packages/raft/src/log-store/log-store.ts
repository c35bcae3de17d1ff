import type { DurableState } from "../core/config.ts";
import type { Entry, SnapshotMeta } from "../core/log/entries.ts";
import type { PersistRequest, ReadRange } from "../core/output.ts";

/**
 * The content of the log when it was opened, which the Raft core needs to start. The applied index comes from the state
 * machine.
 */
export type LogBoot = Omit<DurableState, "appliedIndex">;

/**
 * An atomic change to the log. A crash never leaves a change partly applied, although an unsynced change may be lost
 * entirely. `snapshot` deletes all entries, `repair` restores missing entries, and `append` replaces all entries from
 * the index of the first appended entry onwards.
 */
export type LogChange = Pick<PersistRequest, "snapshot" | "repair" | "append" | "hardState" | "mustSync"> & {
  /** Replaces the stored promises of the other members. */
  readonly promises?: Uint8Array;
};

/**
 * Durable storage for a node's log. Calls may overlap, and the changes take effect in call order. All changes that
 * arrive during one sync are written together by the next sync. After a write or sync has failed, every later call
 * fails with the same error, because the contents of the disk are then unknown.
 */
export interface LogStore {
  /** The content when it was opened. */
  readonly boot: LogBoot;
  /**
   * The snapshot whose installation was interrupted by a crash, if the log does not start at that snapshot yet. Only
   * the state machine knows whether it has installed the snapshot.
   */
  readonly intent: SnapshotMeta | undefined;
  /** The stored promises of the other members, as opaque bytes. */
  readonly promises: Uint8Array | undefined;
  /** The approximate size of the log on disk. */
  readonly sizeBytes: number;
  /** Looks for one of the log's files, taking them in turn. Returns its path if it is gone. Disk errors are passed on. */
  findMissingFile(): Promise<string | undefined>;
  /**
   * Writes a change. If `mustSync` is set, the promise resolves when this change and all earlier changes are durable.
   * Otherwise it resolves when the earlier changes are durable. Throws `diskFailed` or `noSpace`, or `precondition` if
   * the log is closed.
   */
  append(change: LogChange): Promise<void>;
  /**
   * Reads durable entries from `fromIndex` up to `toIndex`. Reading stops early once `bytesMax` is reached, but at
   * least one entry is always returned. Returns "compacted" if the entry at `fromIndex` has been deleted. Throws
   * `dataLoss` if a record is damaged, and `diskFailed` if the disk fails.
   */
  read(range: ReadRange): Promise<readonly Entry[] | "compacted">;
  /**
   * Durably records that the snapshot is about to replace the state machine's state. If the node crashes before the
   * snapshot is appended to the log, the snapshot is reported in `intent` when the log is next opened. Errors: see
   * `append`.
   */
  intend(snapshot: SnapshotMeta): Promise<void>;
  /**
   * Deletes the entries up to `start`, which becomes the new start of the log. Resolves when the change is durable.
   * Throws the same errors as `append`.
   */
  compact(start: SnapshotMeta): Promise<void>;
  /**
   * Call this method periodically. If nothing has been written since the last call, it appends a record confirming that
   * all earlier records are durable. That record prevents later damage to the last entries from being mistaken for a
   * torn write. Errors: see `append`.
   */
  mark(): Promise<void>;
  /** Whether `mark` has nothing to do until the next write. */
  readonly isMarked: boolean;
  /** Closes the log when all appended changes are durable. Idempotent. */
  close(): Promise<void>;
}
