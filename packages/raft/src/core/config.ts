import { assert } from "@holdfast/base";
import type { Entry, HardState, SnapshotMeta, TermRun } from "./log/entries.ts";
import type { IndexRanges } from "./log/index-ranges.ts";
import type { LogIndex, PeerId, Term } from "./types.ts";

/** Optional behaviour, for tests and for replaying scripts of other implementations. The product uses the defaults. */
export interface Switches {
  /** Hold a pre-vote before increasing the term (§9.6). Default true. */
  readonly preVote: boolean;
  /**
   * A leader steps down if it does not hear from a quorum, and votes are refused while a leader is active (§4.2.3).
   * Default true.
   */
  readonly checkQuorum: boolean;
  /** Followers forward proposals instead of answering `notLeader`. Default false. */
  readonly forwardProposals: boolean;
  /** Followers forward reads instead of answering `notLeader`. Default false. */
  readonly forwardReads: boolean;
  /**
   * Whether the leader steps down once a configuration change has removed it or made it a learner. Defaults to true.
   */
  readonly stepDownOnRemoval: boolean;
  /**
   * Refuse a configuration change if it is invalid, or if the previous change has not been applied yet. Default true.
   */
  readonly validateChanges: boolean;
  /** Apply committed entries before they are durable on this node. Default false. */
  readonly applyUndurable: boolean;
  /**
   * If true (the default), vote messages contain the sender's commit index, so that candidates and voters can advance
   * their own commit indexes.
   */
  readonly commitByVote: boolean;
  /**
   * If true (the default), heartbeats contain the leader's full commit index. If false, the index is capped at the last
   * entry that the follower is known to have.
   */
  readonly commitInHeartbeats: boolean;
  /** Whether an elected candidate may lead before its own term and vote are durable. Defaults to false. */
  readonly leadBeforeOwnVote: boolean;
  /**
   * A node's messages to itself go through `sendAfter` and `receive` instead of being handled in `persisted`. Default
   * false.
   */
  readonly deliverOwnMessages: boolean;
}

/** Parameters of a core. Sizes are measured by `entryBytes`. */
export interface Config {
  readonly id: PeerId;
  /**
   * The election timeout. A follower starts an election if it has not heard from a leader for between `electionTicks`
   * and twice that many ticks. The value must be at least 2, and greater than `heartbeatTicks`.
   */
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  /** The maximum total size of the entries in one append. A single larger entry is sent alone. */
  readonly appendBytesMax: number;
  /** Maximum number of unacknowledged appends per follower. */
  readonly inflightAppendsMax: number;
  /** Maximum size of unacknowledged appends per follower. */
  readonly inflightBytesMax: number;
  /**
   * The maximum size of the proposals that have been appended but not applied on this node. Additional proposals are
   * refused as `overloaded`.
   */
  readonly uncommittedBytesMax: number;
  /** Maximum size of entries that were handed to the state machine but are not applied yet. */
  readonly applyBytesMax: number;
  /** Maximum size of durable, applied entries that are kept in memory. Older ones are fetched from the log store. */
  readonly windowBytesMax: number;
  /** Maximum number of reads that wait for a heartbeat round. */
  readonly waitingReadsMax: number;
  /** The disk is considered stalled if a write takes longer than this many ticks. 0 means no limit. */
  readonly persistStallTicks: number;
  /** How long a former leader waits for the outcome of its proposals before it answers `unknown`. */
  readonly resolveTicks: number;
  readonly switches: Switches;
}

/**
 * The node's state on disk at startup. For a founding node, all indexes are 0 and the membership is the founding
 * membership. A node that will join an existing group has an empty membership, and needs a snapshot before it can
 * accept entries.
 */
export interface DurableState {
  readonly hardState: HardState;
  /** The last compacted entry, with its configuration. Index 0 and term 0 if nothing was compacted. */
  readonly logStart: SnapshotMeta;
  /** Terms of the entries after `logStart`, ascending. */
  readonly termRuns: readonly TermRun[];
  /** Equal to `logStart.index` if the log is empty. */
  readonly lastIndex: LogIndex;
  /** All configuration entries of the log, ascending. */
  readonly configurationEntries: readonly Entry[];
  /** Some of the newest entries, contiguous up to `lastIndex`; can be empty. */
  readonly window: readonly Entry[];
  /** Entries that can no longer be read. Their term runs have term 0. */
  readonly missing?: MissingEntries;
  /** Last index that the state machine has stored; from `logStart.index` to `lastIndex`. */
  readonly appliedIndex: LogIndex;
}

/**
 * Describes log entries that were lost because of disk damage. The node still knows how many entries were lost and the
 * term of its last entry, and the leader sends the lost entries again.
 */
export interface MissingEntries {
  readonly ranges: IndexRanges;
  /** Term of the log's last entry, even if that entry is missing. */
  readonly lastTerm: Term;
}

/** The product's settings. */
export const productSwitches: Switches = {
  preVote: true,
  checkQuorum: true,
  forwardProposals: false,
  forwardReads: false,
  stepDownOnRemoval: true,
  validateChanges: true,
  applyUndurable: false,
  commitByVote: true,
  commitInHeartbeats: true,
  leadBeforeOwnVote: false,
  deliverOwnMessages: false,
};

/** Checks the parameters. An invalid parameter is a bug in the caller. */
export function assertConfig(config: Config): void {
  assert(Number.isSafeInteger(config.id) && config.id > 0, "a peer id is a positive integer");
  assert(config.heartbeatTicks >= 1, "heartbeats come at least every tick");
  assert(config.electionTicks > config.heartbeatTicks, "an election timeout outlasts a heartbeat");
  assert(config.inflightAppendsMax >= 1, "at least one append may be under way");
  assert(config.appendBytesMax >= 0, "the append limit is not negative");
  assert(config.inflightBytesMax >= config.appendBytesMax, "one full append fits in flight");
}
