import type { Entry, EntryId, HardState, SnapshotMeta } from "./log/entries.ts";
import type { Message } from "./messages.ts";
import type { Role } from "./role.ts";
import type { LogIndex, PeerId, Term } from "./types.ts";

/**
 * Data to write to disk. The order is snapshot, entries, hard state. The caller sends `persisted` when this and all
 * earlier writes are durable.
 */
export interface PersistRequest {
  /** Increases by one with every write. */
  readonly token: number;
  /** Replaces the whole log and the state machine. */
  readonly snapshot?: SnapshotMeta;
  /** The entries to append. Any existing entries at or after the first new index must be removed. */
  readonly append: readonly Entry[];
  /** Restored entries for gaps in the log; written before `append`, without removing others. */
  readonly repair?: readonly Entry[];
  readonly hardState?: HardState;
  /**
   * If true, the caller must fsync the write before it sends `persisted`. Otherwise, it only has to keep the writes in
   * order.
   */
  readonly mustSync: boolean;
  /** The last entry that this write makes durable, and the term of the write. Only the etcd test scripts use this. */
  readonly acknowledges?: { readonly term: Term; readonly last?: EntryId };
}

/** The answer to a request. Each `ref` gets exactly one. */
export type Reply =
  /** The proposal or configuration change was committed as this entry. */
  | { readonly ref: number; readonly kind: "committed"; readonly id: EntryId }
  /** The read is up to date once the state machine has applied `index`. */
  | { readonly ref: number; readonly kind: "readable"; readonly index: LogIndex }
  /** The transfer succeeded: there is another leader. */
  | { readonly ref: number; readonly kind: "transferred" }
  /**
   * The request had no effect because this node is not the leader. Send it to `leader` instead, which is undefined if
   * the leader is unknown.
   */
  | { readonly ref: number; readonly kind: "notLeader"; readonly leader: PeerId | undefined }
  /** Nothing was done: too many uncommitted entries or waiting reads, or a leadership transfer is in progress. */
  | { readonly ref: number; readonly kind: "overloaded" }
  /** Nothing was done: the change or the target of the transfer is invalid. */
  | { readonly ref: number; readonly kind: "refused"; readonly reason: string }
  /** The entry was overwritten by another leader and will never be committed. */
  | { readonly ref: number; readonly kind: "superseded" }
  /**
   * Leadership was lost, and the entry may still be committed. For a read or a transfer, this means that no answer
   * arrived in time.
   */
  | { readonly ref: number; readonly kind: "unknown" };

/** A range of entries to read. */
export interface ReadRange {
  /** First index. */
  readonly fromIndex: LogIndex;
  /** Last index; the answer may contain fewer entries. */
  readonly toIndex: LogIndex;
  /** Maximum size; the answer contains at least one entry. */
  readonly bytesMax: number;
}

/**
 * Requests entries that are no longer in memory from the log store. The caller responds with a `fetched` input that has
 * the same `ref`.
 */
export interface FetchRequest extends ReadRange {
  readonly ref: number;
}

/** Events for logs, metrics and tests. */
export type CoreEvent =
  | { readonly kind: "roleChanged"; readonly role: Role; readonly term: Term }
  | { readonly kind: "leaderChanged"; readonly leader: PeerId | undefined; readonly term: Term }
  /** The leader has applied the first entry of its term. */
  | { readonly kind: "readyToLead"; readonly term: Term }
  | { readonly kind: "committed"; readonly index: LogIndex }
  | { readonly kind: "configurationChanged"; readonly index: LogIndex }
  /** The oldest write has been pending for `ticks`. A leader steps down, and a follower does not start elections. */
  | { readonly kind: "diskStalled"; readonly ticks: number }
  | { readonly kind: "diskFailed" }
  /**
   * All lost entries have been restored and are durable. `configurations` lists the applied configuration entries, some
   * of which may have been missing until now.
   */
  | { readonly kind: "logRepaired"; readonly entries: number; readonly configurations: readonly Entry[] }
  /** An invalid input was dropped. */
  | { readonly kind: "inputDropped"; readonly reason: string };

/** Everything that the caller must do. */
export interface Output {
  readonly persist?: PersistRequest;
  /** Messages that can be sent immediately. They must stay in order for each peer, but may be lost. */
  readonly send: readonly Message[];
  /** Messages that must be sent, in order, once the write with the given `token` is durable. */
  readonly sendAfter: readonly { readonly token: number; readonly message: Message }[];
  /** The next entries for the state machine, without gaps. Answered by `applied`. */
  readonly apply: readonly Entry[];
  readonly fetch: readonly FetchRequest[];
  readonly replies: readonly Reply[];
  /** The new start of the log. Once the caller has stored it, the entries up to this position may be deleted. */
  readonly compact?: SnapshotMeta;
  readonly events: readonly CoreEvent[];
}
