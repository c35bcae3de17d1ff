import type { DurableState } from "../core/config.ts";
import type { Entry, SnapshotMeta } from "../core/entries.ts";
import type { PersistRequest, ReadRange } from "../core/output.ts";

/**
 * The content of the log when it was opened, which the Raft core needs to start. The applied index comes from the state
 * machine.
 */
export type LogBoot = Omit<DurableState, "appliedIndex">;

/**
 * An atomic change to the log. After a crash, the change is either complete or, if it was not synced, absent.
 * `snapshot` deletes all entries, `repair` restores missing entries, and `append` replaces all entries at or after its
 * first index.
 */
export type LogChange = Pick<PersistRequest, "snapshot" | "repair" | "append" | "hardState" | "mustSync"> & {
  /** Replaces the stored promises of the other members. */
  readonly promises?: Uint8Array;
};

/**
 * Durable storage of a node's log. Changes take effect in the order of the calls and may overlap: everything that waits
 * during a sync is covered by the next one. After a failed write or sync every later call fails with the same error,
 * because the content of the disk is unknown.
 */
export interface LogStore {
  /** The content when it was opened. */
  readonly boot: LogBoot;
  /**
   * A snapshot whose installation had begun before the log was opened, but which is not yet the start of the log. Only
   * the state machine knows whether the installation completed.
   */
  readonly intent: SnapshotMeta | undefined;
  /** The stored promises of the other members, as opaque bytes. */
  readonly promises: Uint8Array | undefined;
  /** The approximate size of the log on disk. */
  readonly sizeBytes: number;
  /**
   * Writes a change. If `mustSync` is set, the promise resolves when this change and all earlier changes are durable.
   * Otherwise it resolves when the earlier changes are durable. Throws `diskFailed` or `noSpace`, or `precondition` if
   * the log is closed.
   */
  append(change: LogChange): Promise<void>;
  /**
   * Reads durable entries from `fromIndex` to at most `toIndex`: at least one, and no more after `bytesMax` is reached.
   * Returns "compacted" when the first one was deleted. Errors: `dataLoss` when a record is damaged, `diskFailed`.
   */
  read(range: ReadRange): Promise<readonly Entry[] | "compacted">;
  /**
   * Records durably that this snapshot is about to replace the state machine's state. After a crash before the snapshot
   * is appended to the log, the next start finds it as `intent`. Errors: see `append`.
   */
  intend(snapshot: SnapshotMeta): Promise<void>;
  /**
   * Deletes the entries up to `start` and makes this the start of the log. Resolves when durable. Errors: see `append`.
   */
  compact(start: SnapshotMeta): Promise<void>;
  /**
   * Call this periodically. If nothing has been written since the last call, it adds a record that confirms that all
   * earlier records are durable. Later damage to the last entries is then not mistaken for a torn write. Errors: see
   * `append`.
   */
  mark(): Promise<void>;
  /** Whether `mark` has nothing to do until the next write. */
  readonly isMarked: boolean;
  /** Closes the log when all appended changes are durable. Idempotent. */
  close(): Promise<void>;
}
