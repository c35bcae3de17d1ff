import { HoldfastError } from "@holdfast/base";
import type {
  CommittedEntry,
  LogIndex,
  PeerId,
  ProposeOutcome,
  RaftEvent,
  RaftNode,
  RaftStatus,
  StateMachine,
  Term,
} from "@holdfast/raft";
import { neverRests } from "@holdfast/runtime";

/** How a proposal can fail. */
export type PlannedFailure = "notLeader" | "overloaded" | "superseded" | "unknown";

/**
 * A Raft group with one member that keeps its log in memory and applies proposals at once. Tests can hold proposals
 * back, make them fail, and change the leadership.
 */
export class MemoryRaft implements RaftNode {
  readonly rest = neverRests;
  readonly restWhile = (): void => undefined;
  readonly services = [];
  readonly log: CommittedEntry[] = [];
  private readonly stateMachine: StateMachine;
  private readonly listeners = new Set<(event: RaftEvent) => void>();
  private readonly failures: PlannedFailure[] = [];
  private readonly held: (() => void)[] = [];
  private applying: Promise<void> = Promise.resolve();
  private isHolding = false;
  private isLeading = true;
  private term = 1;
  private lastIndex: number;
  private skippedCount = 0;
  readIndexCount = 0;

  constructor(stateMachine: StateMachine) {
    this.stateMachine = stateMachine;
    this.lastIndex = stateMachine.appliedIndex();
  }

  start(): void {}

  async propose(data: Uint8Array): Promise<ProposeOutcome> {
    if (!this.isLeading) return { kind: "notLeader", leader: 2 as PeerId };
    const failure = this.failures.shift();
    if (failure === "notLeader") return { kind: "notLeader", leader: 2 as PeerId };
    if (failure === "overloaded" || failure === "superseded" || failure === "unknown") return { kind: failure };
    this.lastIndex += 1 + this.skippedCount;
    this.skippedCount = 0;
    const entry = { index: this.lastIndex as LogIndex, term: this.term as Term, data };
    const isGivenUp = await this.gate(entry.term);
    if (isGivenUp) return { kind: "unknown" };
    await this.append(entry);
    return { kind: "applied", index: entry.index, term: entry.term };
  }

  readonly readApplied: RaftNode["readApplied"] = async ({ fromIndex, toIndex }) =>
    this.log.filter(({ index }) => fromIndex <= index && index <= toIndex);

  /** Inserts one of Raft's own entries before the next proposal. */
  skipIndex(): void {
    this.skippedCount += 1;
  }

  async readIndex(): Promise<LogIndex> {
    this.readIndexCount += 1;
    await this.applying;
    if (!this.isLeading)
      throw new HoldfastError("notLeader", "This master does not lead.", { leaderAddress: "master-2:1" });
    return this.stateMachine.appliedIndex();
  }

  canReadLocally(): boolean {
    return false;
  }

  isLeader(): boolean {
    return this.status().role === "leader";
  }

  async readAsFollower(): Promise<void> {
    await this.readIndex();
  }

  isCurrent(): boolean {
    return true;
  }

  grantLeasesWhile(): void {}

  async waitApplied(index: LogIndex): Promise<void> {
    while (this.stateMachine.appliedIndex() < index) await this.applying;
  }

  changeMembership(): Promise<LogIndex> {
    return Promise.reject(new HoldfastError("precondition", "This group has one member forever."));
  }

  transferLeadership(): Promise<void> {
    return Promise.reject(new HoldfastError("precondition", "This group has one member forever."));
  }

  setAside(): Promise<void> {
    return Promise.reject(new HoldfastError("precondition", "There is nobody to get another state from."));
  }

  skipToTerm(term: Term): void {
    this.term = Math.max(this.term, term);
  }

  status(): RaftStatus {
    const appliedIndex = this.stateMachine.appliedIndex();
    return {
      id: 1 as PeerId,
      role: this.isLeading ? "leader" : "follower",
      term: this.term as Term,
      leader: (this.isLeading ? 1 : 2) as PeerId,
      commitIndex: appliedIndex,
      appliedIndex,
      lastIndex: this.lastIndex as LogIndex,
      firstIndex: 1 as LogIndex,
      snapshotIndex: 0 as LogIndex,
      isReadyLeader: this.isLeading,
      logBytes: 0,
      missingEntries: 0,
      joinState: "member",
      incarnation: "00".repeat(16),
      voters: [1 as PeerId],
      learners: [],
      peers: [],
      transfers: [],
      incoming: undefined,
    };
  }

  subscribe(listener: (event: RaftEvent) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  setAddresses(): void {}

  addressOf(peer: PeerId): string | undefined {
    return `master-${peer}:1`;
  }

  async stop(): Promise<void> {
    await this.applying;
  }

  /** Makes the next proposals fail like this, in order. They are not appended. */
  failNext(...failures: readonly PlannedFailure[]): void {
    this.failures.push(...failures);
  }

  /** From now on proposals are appended, but not applied before `release`. */
  hold(): void {
    this.isHolding = true;
  }

  /** Applies the held proposals, in order. */
  release(): void {
    this.isHolding = false;
    for (const go of this.held.splice(0)) go();
  }

  /** Makes another master the leader. Held proposals are lost. */
  loseLeadership(): void {
    this.isLeading = false;
    this.term += 1;
    this.lastIndex = this.stateMachine.appliedIndex();
    this.release();
  }

  /** Makes this master the leader of a new term. */
  gainLeadership(): void {
    this.isLeading = true;
    this.term += 1;
  }

  private async gate(term: number): Promise<boolean> {
    if (this.isHolding) await new Promise<void>((resolve) => this.held.push(resolve));
    return term !== this.term;
  }

  private async append(entry: CommittedEntry): Promise<void> {
    this.log.push(entry);
    this.applying = this.applying.then(() => this.stateMachine.apply([entry], entry.index));
    await this.applying;
  }
}
