import type { ConfigurationChange, Entry } from "./log/entries.ts";
import type { Message } from "./messages.ts";
import type { LogIndex, PeerId, Term } from "./types.ts";

/**
 * A command for the state machine. The caller chooses a unique number as `ref`, and `Output.replies` will contain
 * exactly one reply with that number.
 */
export interface Proposal {
  readonly ref: number;
  readonly data: Uint8Array;
}

/** Time has passed. All timeouts in `Config` are in ticks. */
export interface Tick {
  readonly kind: "tick";
  /** True while this node has promised a lease-holding leader that it will not start an election. */
  readonly isBound?: boolean;
  /** The number of ticks to add to the timeouts that detect an unresponsive member or a slow disk. Defaults to 0. */
  readonly extensionTicks?: number;
}

/** Inputs of the core. A step is synchronous and never throws because of data from peers or clients. */
export type Input =
  | Tick
  /** A message from a peer. Invalid ones are dropped with an event. */
  | { readonly kind: "receive"; readonly message: Message }
  /**
   * Appends proposals if this node is the leader. The whole batch causes only one round of messages, and its proposals
   * are committed in the given order.
   */
  | { readonly kind: "propose"; readonly proposals: readonly Proposal[] }
  /** Appends a configuration change if this node leads and no other change is in progress. */
  | { readonly kind: "changeConfiguration"; readonly ref: number; readonly change: ConfigurationChange }
  /** Requests an index for a linearizable read (§6.4): a majority must answer the leader after the request. */
  | { readonly kind: "read"; readonly ref: number }
  /**
   * Names the followers that may be answering reads under a lease. As the leader, this node commits an entry only when
   * a majority and all of these followers have it.
   */
  | { readonly kind: "leaseHolders"; readonly peers: readonly PeerId[] }
  /** Transfers the leadership to another member (§3.10). */
  | { readonly kind: "transfer"; readonly ref: number; readonly to: PeerId }
  /** Starts an election now. */
  | { readonly kind: "campaign" }
  /**
   * Makes the node a follower in the given term, provided that the term is later than the current term. The next leader
   * then has a higher term.
   */
  | { readonly kind: "skipToTerm"; readonly term: Term }
  /** Makes a follower forget its leader, so that it can grant pre-votes immediately. */
  | { readonly kind: "forgetLeader" }
  /**
   * The write with this token and all earlier ones are durable. Tokens are reported in order; repeated ones are
   * ignored.
   */
  | { readonly kind: "persisted"; readonly token: number }
  /** A write has failed. The core stops permanently, because the content of the disk is now unknown. */
  | { readonly kind: "persistFailed"; readonly token: number }
  /**
   * The state machine has applied all entries up to this index. Any configuration changes among them take effect now,
   * unless `configurationReached` has already activated them.
   */
  | { readonly kind: "applied"; readonly index: LogIndex }
  /**
   * Optionally reports that the state machine has reached this configuration entry, so that the configuration takes
   * effect before the `applied` input arrives.
   */
  | { readonly kind: "configurationReached"; readonly index: LogIndex }
  /**
   * Optionally tells the core that a snapshot at this index is available, before the `applied` input reports the index.
   */
  | { readonly kind: "snapshotAvailable"; readonly index: LogIndex }
  /**
   * The response to `Output.fetch`: at least one entry starting at `fromIndex`, or "compacted" if the log no longer has
   * the entries.
   */
  | { readonly kind: "fetched"; readonly ref: number; readonly entries: readonly Entry[] | "compacted" }
  /** The log up to this applied index may be deleted. The core answers with `Output.compact`. */
  | { readonly kind: "compact"; readonly throughIndex: LogIndex }
  /** Sending a snapshot to this peer has ended. After a failure the core may send another one. */
  | { readonly kind: "snapshotSent"; readonly peer: PeerId; readonly isOk: boolean }
  /** Sets the current election timeout, for replaying scripts. */
  | { readonly kind: "pinElectionTimeout"; readonly ticks: number }
  /** The last message to this peer could not be delivered. */
  | { readonly kind: "unreachable"; readonly peer: PeerId };
