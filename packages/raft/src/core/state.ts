import { assertConfig, type Config, type DurableState } from "./config.ts";
import type { Entry, EntryId, HardState, Membership } from "./log/entries.ts";
import { LogView } from "./log/log-view.ts";
import { membershipHistoryOf, membersOf, type MembershipAt } from "./membership.ts";
import type { Header, Message } from "./messages.ts";
import type { CoreEvent, FetchRequest, Output, Reply } from "./output.ts";
import { Progress } from "./progress.ts";
import type { Role } from "./role.ts";
import { nobody, type LogIndex, type PeerId, type Random, type Term } from "./types.ts";

/** A write that is not durable yet. */
export interface OpenPersist {
  readonly token: number;
  /**
   * The term in which the write was issued. The write's entries count as durable only if the term is still the same
   * when it completes.
   */
  readonly term: Term;
  /** Last entry of the log at that time; undefined if all entries were durable. */
  readonly last: EntryId | undefined;
  readonly snapshotIndex: LogIndex | undefined;
  /** Contains restored entries. */
  readonly isRepair: boolean;
  /** Messages to this node itself that wait for the write. */
  readonly ownMessages: readonly Message[];
  readonly givenAtTick: number;
}

/** A proposal or configuration change without an outcome. */
export interface OpenProposal extends EntryId {
  readonly ref: number;
}

/** Entries that were handed to the state machine and are not applied yet. */
export interface OpenApply {
  readonly lastIndex: LogIndex;
  readonly bytes: number;
  readonly payloadBytes: number;
}

/** The source of a read: this node's own caller (`ref`), or a peer that forwarded it (`from` and `request`). */
export type ReadOrigin = { readonly ref: number } | { readonly from: PeerId; readonly request: number };

/** A read that waits for a heartbeat round. */
export interface WaitingRead {
  readonly origin: ReadOrigin;
  readonly index: LogIndex;
  /** The read can be answered when this round is confirmed. */
  readonly round: number;
}

/**
 * The state of a leader's pending reads (§6.4), and of the reads that a follower has forwarded. heartbeat.ts advances
 * the rounds, and read-index.ts maintains the lists of reads.
 */
export interface ReadState {
  /** Number of the latest heartbeat round; never reset. */
  round: number;
  /** Latest round that a quorum has answered. */
  confirmedRound: number;
  waiting: WaitingRead[];
  /** Reads that wait until the leader has committed an entry in its term. */
  postponed: ReadOrigin[];
  /** The reads that this follower has forwarded to the leader. Each read's `ref` also serves as its request number. */
  forwarded: { readonly ref: number; readonly sentAtTick: number }[];
}

/** A pending fetch from the log store, for an append to `peer` or for the state machine. */
export interface OpenFetch extends FetchRequest {
  readonly peer: PeerId | undefined;
}

/** Output that `drain` will return. */
export interface Outbox {
  messages: Message[];
  /** Must be sent after the next write is durable. */
  afterPersist: Message[];
  replies: Reply[];
  fetches: FetchRequest[];
  events: CoreEvent[];
  compact: Output["compact"];
  apply: Entry[];
}

/** The complete, mutable state of a core. Only this folder may use it. */
export interface RaftState {
  readonly config: Config;
  random: Random;
  term: Term;
  vote: PeerId;
  role: Role;
  leader: PeerId;
  readonly log: LogView;
  membership: Membership;
  /**
   * The memberships in ascending order of index. The first is the membership at the start of the log, and the last is
   * the active membership.
   */
  membershipHistory: MembershipAt[];
  /** Configuration entries up to this index are active. */
  activatedIndex: LogIndex;
  readonly progress: Map<PeerId, Progress>;
  /** Sorted keys of `progress`, so that peers are always visited in the same order. */
  peerIds: readonly PeerId[];
  votes: Map<PeerId, boolean>;
  tick: number;
  electionElapsed: number;
  heartbeatElapsed: number;
  randomizedElectionTicks: number;
  /** The number of ticks by which timeouts are currently extended; see `Tick`. */
  extensionTicks: number;
  /** The number of ticks for which this leader's quorum checks have been failing. */
  quorumOverdueTicks: number;
  /** Target of a leadership transfer in progress; `nobody` = none. */
  transferee: PeerId;
  /** The requests for a leadership transfer that have not been answered yet. */
  transferRefs: { readonly ref: number; readonly fromLeader: PeerId; readonly sinceTick: number }[];
  /** The next configuration change must wait until this index is applied. */
  pendingConfigurationIndex: LogIndex;
  uncommittedBytes: number;
  reads: ReadState;
  /** The followers that must have an entry before this node commits it as the leader. */
  leaseHolders: readonly PeerId[];
  openProposals: OpenProposal[];
  /**
   * The tick at which a former leader answers its open proposals with `unknown`, or undefined if no such deadline is
   * set.
   */
  resolveAtTick: number | undefined;
  openPersists: OpenPersist[];
  nextToken: number;
  persistedHardState: HardState;
  openApplies: OpenApply[];
  applyingBytes: number;
  isApplyPaused: boolean;
  openFetches: OpenFetch[];
  nextFetchRef: number;
  /** Latest index for which a snapshot is available. */
  snapshotIndex: LogIndex;
  hasFailed: boolean;
  isDiskStallReported: boolean;
  /** The last term in which this node, as the leader, has applied its first entry. */
  readyTerm: Term;
  /** The entries that the leader of `term` has sent for the first gap in the log. They have not been verified yet. */
  regained: { readonly term: Term; readonly entries: readonly Entry[] };
  /** Number of entries restored since the log was damaged. */
  restoredCount: number;
  /** The values that the most recent events reported, which are used to detect changes. */
  reported: { role: Role; leader: PeerId; term: Term; commit: LogIndex };
  outbox: Outbox;
}

/** Creates an outbox without any output. */
export function emptyOutbox(): Outbox {
  return { messages: [], afterPersist: [], replies: [], fetches: [], events: [], compact: undefined, apply: [] };
}

/** Creates a read state without reads, in which the numbering of rounds continues after `round`. */
export function emptyReads(round: number): ReadState {
  return { round, confirmedRound: round, waiting: [], postponed: [], forwarded: [] };
}

/** Creates the initial state of a follower from the state on disk. */
export function createState(config: Config, boot: DurableState, random: Random): RaftState {
  assertConfig(config);
  const log = new LogView(boot);
  // The membership is not stored separately. It follows from the log's start and the applied entries.
  const appliedChanges = boot.configurationEntries.filter((entry) => entry.index <= boot.appliedIndex);
  const history = membershipHistoryOf(boot.logStart, appliedChanges);
  const { membership } = history.at(-1) ?? boot.logStart;
  // After a crash, the log can contain entries from a term that was never saved in the hard state. This node cannot
  // have voted in such a term.
  const isTermTorn = log.lastIndex > log.start.index && log.last.term > boot.hardState.term;
  const term = isTermTorn ? log.last.term : boot.hardState.term;
  const state: RaftState = {
    config,
    random,
    term,
    vote: isTermTorn ? nobody : boot.hardState.vote,
    role: "follower",
    leader: nobody,
    log,
    membership,
    membershipHistory: history,
    activatedIndex: boot.appliedIndex,
    progress: new Map(),
    peerIds: [],
    votes: new Map(),
    tick: 0,
    electionElapsed: 0,
    heartbeatElapsed: 0,
    randomizedElectionTicks: config.electionTicks,
    extensionTicks: 0,
    quorumOverdueTicks: 0,
    transferee: nobody,
    transferRefs: [],
    pendingConfigurationIndex: 0 as LogIndex,
    uncommittedBytes: 0,
    reads: emptyReads(0),
    leaseHolders: [],
    openProposals: [],
    resolveAtTick: undefined,
    openPersists: [],
    nextToken: 1,
    persistedHardState: { term: boot.hardState.term, vote: boot.hardState.vote, commit: log.committed },
    openApplies: [],
    applyingBytes: 0,
    isApplyPaused: false,
    openFetches: [],
    nextFetchRef: 1,
    snapshotIndex: boot.appliedIndex,
    hasFailed: false,
    isDiskStallReported: false,
    readyTerm: 0 as Term,
    regained: { term: 0 as Term, entries: [] },
    restoredCount: 0,
    reported: { role: "follower", leader: nobody, term, commit: log.committed },
    outbox: emptyOutbox(),
  };
  trackMembers(state, membersOf(membership));
  drawElectionTimeout(state);
  return state;
}

/** Updates `progress` and `peerIds` after a membership change. The progress of `newcomers` is reset. */
export function trackMembers(state: RaftState, newcomers: readonly PeerId[]): void {
  const { membership, progress, config } = state;
  state.peerIds = membersOf(membership);
  for (const id of [...progress.keys()]) if (!state.peerIds.includes(id)) progress.delete(id);
  for (const id of state.peerIds) {
    const isLearner = membership.learners.includes(id);
    const known = progress.get(id);
    if (known !== undefined && !newcomers.includes(id)) {
      known.isLearner = isLearner;
      continue;
    }
    const next = Math.max(state.log.lastIndex, 1) as LogIndex;
    const fresh = new Progress({ next, isLearner, limits: config });
    // A new member gets a full election timeout before it counts as inactive.
    fresh.isActive = true;
    progress.set(id, fresh);
  }
}

/** Chooses a random timeout, so that members rarely start elections at the same time (§3.4). */
export function drawElectionTimeout(state: RaftState): void {
  const { electionTicks } = state.config;
  state.randomizedElectionTicks = electionTicks + Math.floor(state.random() * electionTicks);
}

/**
 * Whether this node may start an election. The node must be a voter, have a complete log, and not be installing a
 * snapshot.
 */
export function isPromotable(state: RaftState): boolean {
  const own = state.progress.get(state.config.id);
  return own !== undefined && !own.isLearner && state.log.pendingSnapshot === undefined && state.log.isWhole;
}

/** Sends a message without waiting for the disk. */
export function send(state: RaftState, message: Message): void {
  state.outbox.messages.push(message);
}

/** Sends a message once all changes made so far are durable. */
export function sendAfterPersist(state: RaftState, message: Message): void {
  state.outbox.afterPersist.push(message);
}

/** The common fields of a message. */
export function header(state: RaftState, to: PeerId): Header {
  return { from: state.config.id, to, term: state.term };
}

/** Returns the leader, or undefined if it is unknown. */
export function knownLeader(state: RaftState): PeerId | undefined {
  return state.leader === nobody ? undefined : state.leader;
}

/** Adds an event to the output. */
export function emitEvent(state: RaftState, event: CoreEvent): void {
  state.outbox.events.push(event);
}
