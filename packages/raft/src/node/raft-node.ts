import { assert, HoldfastError, isHoldfastError } from "@holdfast/base";
import { alignedInterval, type RestState, type Timer } from "@holdfast/runtime";
import type {
  CommittedEntry,
  MembershipRequest,
  ProposeOutcome,
  RaftEvent,
  RaftNode,
  RaftPeer,
  RaftStatus,
} from "../api.ts";
import type { ReadRange } from "../core/output.ts";
import type { RaftView } from "../core/raft-core.ts";
import type { LogIndex, PeerId, Term } from "../core/types.ts";
import { compactableIndex } from "./compaction.ts";
import { changeOfRequests } from "./membership/requested-change.ts";
import type { OpenedNode } from "./node-deps.ts";
import { RaftLoop } from "./raft-loop.ts";
import { changeIndexOf, mustBeTransferred, notLeader, readIndexOf } from "./replies.ts";
import { statusOf } from "./status.ts";
import { Timekeeper } from "./timekeeper.ts";
import { waitWithin } from "./wait-within.ts";

/**
 * How often to check that the log's folder still exists. Writes to a deleted file succeed as long as the file is open,
 * so without this check the node would acknowledge entries that would be gone after a restart.
 */
const directoryCheckMs = 1000;
/** How long a stopping leader waits for the leadership transfer, as a multiple of the shortest election timeout. */
const transferElections = 2;

/** Implements `RaftNode`. It passes requests to the `RaftLoop`, compacts the log periodically, and handles shutdown. */
export class LocalRaftNode implements RaftNode {
  readonly #opened: OpenedNode;
  readonly #loop: RaftLoop;
  readonly #subscribers = new Set<(event: RaftEvent) => void>();
  readonly #timekeeper: Timekeeper;
  #timers: readonly Timer[] = [];
  #compacting: Promise<void> | undefined;
  #stopping: Promise<void> | undefined;

  constructor(opened: OpenedNode) {
    this.#opened = opened;
    this.#loop = new RaftLoop(opened, {
      onEvent: (event) => {
        for (const subscriber of this.#subscribers) subscriber(event);
      },
      beforeTurn: () => this.#timekeeper.beforeTurn(),
      afterTurn: (view) => this.#timekeeper.afterTurn(view),
      onEnd: () => {
        this.#timekeeper.stop();
        for (const timer of this.#timers) timer.cancel();
      },
    });
    const showMetrics = (): void => opened.metrics.show(this.#currentStatus(), this.#loop.openProposals);
    this.#timekeeper = new Timekeeper(opened, this.#loop, showMetrics);
  }

  get services(): RaftNode["services"] {
    return this.#loop.deps.transport.services;
  }

  start(): void {
    if (!this.#loop.start()) return;
    const { settings } = this.#opened;
    const ports = { ...this.#opened.ports, rest: this.rest };
    this.#timekeeper.start();
    this.#timers = [
      alignedInterval(ports, settings.compactionCheckMs, () => this.#maintainLog()),
      alignedInterval(ports, directoryCheckMs, () => this.#checkDirectory()),
    ];
    this.#loop.beginLogWhenClear();
    if (this.#opened.stateMachine.obsoleteThroughIndex?.() !== undefined) this.#maintainLog();
    this.#loop.scheduleTurn();
  }

  propose(data: Uint8Array): Promise<ProposeOutcome> {
    assert(data.length <= this.#opened.settings.entryBytesMax, "a proposal is within entryBytesMax");
    if (!this.#loop.isRunning) return Promise.resolve({ kind: "notLeader", leader: undefined });
    return this.#loop.propose(data);
  }

  async readApplied(range: ReadRange): Promise<readonly CommittedEntry[]> {
    this.#requireRunning();
    assert(range.toIndex <= this.#opened.stateMachine.appliedIndex(), "only applied entries are read");
    try {
      const entries = this.#loop.readRecent(range) ?? (await this.#opened.store.read(range));
      if (entries === "compacted") return [];
      return entries.map(({ index, term, payload }) => ({
        index,
        term,
        data: payload.kind === "application" ? payload.data : new Uint8Array(),
      }));
    } catch (error) {
      if (!isHoldfastError(error, "dataLoss")) throw error;
      this.#opened.ports.logger.warn("raft.applied_entry_damaged", { message: error.message });
      return [];
    }
  }

  async readIndex(signal?: AbortSignal): Promise<LogIndex> {
    this.#requireRunning();
    const leased = this.#loop.deps.lease.index();
    if (leased !== undefined && leased <= this.#loop.deps.applied.value) return leased;
    const { settings, ports } = this.#opened;
    const timeoutMessage = "The read timed out because a majority of the masters did not respond. Try again.";
    const limits = { timers: ports.timers, timeoutMs: settings.readTimeoutMs, signal, timeoutMessage };
    return waitWithin(limits, async (limitSignal) => {
      const index = leased ?? readIndexOf(await this.#loop.readIndex(), this.addressOf);
      await this.waitApplied(index, limitSignal);
      return index;
    });
  }

  canReadLocally(): boolean {
    const { lease, applied } = this.#loop.deps;
    return this.#loop.isRunning && (lease.index() ?? Infinity) <= applied.value;
  }

  isLeader(): boolean {
    return this.#loop.isRunning && this.#loop.deps.lease.isLeader;
  }

  async readAsFollower(): Promise<void> {
    this.#requireRunning();
    const isAnswered = await this.#loop.deps.holder.read();
    this.#opened.metrics.readAsFollower(isAnswered);
    if (!isAnswered) throw notLeader(this.#loop.view().leader, this.addressOf);
  }

  isCurrent(): boolean {
    return this.#loop.isRunning && this.#loop.deps.freshness.isCurrent(this.#loop.view());
  }

  grantLeasesWhile(isAllowed: () => boolean): void {
    this.#loop.deps.grantor.isAllowed = isAllowed;
  }

  get rest(): RestState {
    return this.#loop.deps.rest.state;
  }

  restWhile(isAllowed: () => boolean): void {
    this.#loop.deps.rest.isAllowed = isAllowed;
  }

  waitApplied(index: LogIndex, signal?: AbortSignal): Promise<void> {
    return this.#loop.deps.applied.wait(index, signal);
  }

  async changeMembership(requests: readonly MembershipRequest[]): Promise<LogIndex> {
    const { membership } = this.#requireLeader();
    const change = changeOfRequests(requests, { membership, memberInfo: this.#loop.deps.members.memberInfo });
    const index = changeIndexOf(await this.#loop.changeConfiguration(change), this.addressOf);
    await this.waitApplied(index);
    return index;
  }

  async transferLeadership(to?: PeerId): Promise<void> {
    const view = this.#requireLeader();
    const target = to ?? transfereeOf(view);
    if (target === undefined)
      throw new HoldfastError("precondition", "No other voting master is online, so this master remains the leader.");
    mustBeTransferred(await this.#loop.transfer(target), target, this.addressOf);
  }

  setAside(reason: string): Promise<void> {
    return this.#loop.setAside(reason);
  }

  skipToTerm(term: Term): void {
    this.#loop.post({ kind: "skipToTerm", term });
  }

  status(): RaftStatus {
    const status = this.#currentStatus();
    if (this.#loop.isTakingPart) return status;
    return { ...status, role: "follower", leader: undefined, isReadyLeader: false, peers: [], leaseIndex: undefined };
  }

  subscribe(subscriber: (event: RaftEvent) => void): () => void {
    this.#subscribers.add(subscriber);
    return () => void this.#subscribers.delete(subscriber);
  }

  setAddresses(peers: readonly RaftPeer[]): void {
    this.#loop.deps.members.configure(peers);
    if (this.#loop.isRunning) this.#loop.refreshPeers();
  }

  readonly addressOf = (peer: PeerId): string | undefined => this.#loop.deps.members.addressOf(peer);

  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  async #stop(): Promise<void> {
    if (this.#loop.isRunning) await this.#loop.deps.holder.releaseBeforeStop();
    await this.#transferBeforeStop();
    await this.#loop.stop();
    await this.#compacting;
  }

  /** Transfers leadership before stopping, which avoids an election. Open proposals get their outcome first. */
  async #transferBeforeStop(): Promise<void> {
    const target = transfereeOf(this.#loop.view());
    if (!this.#loop.isRunning || target === undefined) return;
    const { ports, settings } = this.#opened;
    const endMs = ports.clock.monotonicMs() + transferElections * settings.electionTicksMin * settings.tickMs;
    let isOver = false;
    void this.#loop.transfer(target).then(() => (isOver = true));
    while ((!isOver || this.#loop.openProposals > 0) && ports.clock.monotonicMs() < endMs)
      await ports.timers.sleep(settings.tickMs);
  }

  /** Compacts the log once enough entries are no longer needed, and releases unused snapshots. */
  #maintainLog(): void {
    const { settings, stateMachine } = this.#opened;
    const { listener, sender } = this.#loop.deps;
    const throughIndex = compactableIndex({
      logBytes: this.#opened.store.sizeBytes,
      view: this.#loop.view(),
      settings,
      everyoneHasIndex: listener.everyoneHasIndex,
      hasSnapshots: stateMachine.snapshots !== undefined,
      sendingIndex: sender.lowestIndex,
      neededAfterIndex: stateMachine.neededAfterIndex?.(),
      obsoleteThroughIndex: stateMachine.obsoleteThroughIndex?.(),
    });
    if (throughIndex !== undefined && this.#compacting === undefined) {
      this.#compacting = this.#compact(throughIndex).finally(() => (this.#compacting = undefined));
    }
    sender.tidy();
    this.#timekeeper.planIdleWrite();
  }

  /**
   * Compacts the log. The state machine is flushed first, because deleted entries can no longer be replayed after a
   * crash.
   */
  async #compact(throughIndex: LogIndex): Promise<void> {
    const { stateMachine } = this.#opened;
    try {
      await stateMachine.flush();
    } catch (error) {
      return this.#loop.fail("the state machine could not be made durable", error);
    }
    this.#loop.post({ kind: "compact", throughIndex: Math.min(throughIndex, stateMachine.appliedIndex()) as LogIndex });
  }

  /** Stops the node if a log file is gone. A failed check is only logged, because the next write reports disk errors. */
  #checkDirectory(): void {
    const { store, ports } = this.#opened;
    store.findMissingFile().then(
      (path) => {
        if (path !== undefined)
          this.#loop.fail(`the log file ${path} was removed`, new Error("restart this master to rejoin the group"));
      },
      (error: unknown) => ports.logger.warn("raft.directory_unknown", { message: String(error) }),
    );
  }

  #currentStatus(): RaftStatus {
    const { applied, bootstrap, sender, receiver } = this.#loop.deps;
    return statusOf(this.#loop.view(), {
      appliedIndex: applied.value,
      logBytes: this.#opened.store.sizeBytes,
      joinState: bootstrap.joinState,
      incarnation: this.#opened.incarnation,
      transfers: sender.transfers(),
      incoming: receiver.progress,
      election: this.#loop.deps.elections.won,
      leaseIndex: this.#loop.deps.holder.index(),
    });
  }

  #requireRunning(): void {
    if (!this.#loop.isRunning)
      throw new HoldfastError(
        "notLeader",
        "This master is not the leader. It is starting or stopping, or it has failed.",
      );
  }

  #requireLeader(): RaftView {
    this.#requireRunning();
    const view = this.#loop.view();
    if (view.role !== "leader") throw notLeader(view.leader, this.addressOf);
    return view;
  }
}

/**
 * Chooses the default target of a leadership transfer, which is the active voter with the longest log. Returns
 * undefined if this node is not the leader or no other voter is active.
 */
export function transfereeOf(view: RaftView): PeerId | undefined {
  if (view.role !== "leader") return undefined;
  const candidates = view.peers.filter(({ id, isActive, isLearner }) => id !== view.id && isActive && !isLearner);
  return candidates.toSorted((left, right) => right.matchIndex - left.matchIndex)[0]?.id;
}
