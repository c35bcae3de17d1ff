import { assert, errorMessageOf, HoldfastError, isHoldfastError } from "@holdfast/base";
import type { ProposeOutcome, RaftEvent, JoinState } from "../api.ts";
import type { Input } from "../core/input.ts";
import type { ConfigurationChange, SnapshotMeta } from "../core/log/entries.ts";
import type { Message } from "../core/messages.ts";
import type { CoreEvent, FetchRequest, PersistRequest, Reply } from "../core/output.ts";
import type { RaftCore, RaftView } from "../core/raft-core.ts";
import type { LogIndex, PeerId } from "../core/types.ts";
import { logEvent, toRaftEvent } from "./events.ts";
import { describeRolledBack, joiningStart } from "./membership/bootstrap.ts";
import { appliedIndexOf, createNodeDeps, type NodeDeps, type OpenedNode } from "./node-deps.ts";
import type { LoopOwner, NodeInput } from "./node-input.ts";
import { Proposals } from "./proposals.ts";
import type { ReceivedSnapshot } from "./snapshot/received-snapshot.ts";

/** The failure message when the log can't be written. */
export const writeFailed = "the log could not be written";

/**
 * The event loop around a node's core. All events (messages, finished disk writes, applied entries) are inputs
 * of one queue. Each turn processes all waiting inputs, takes the core's output, and starts the work that it requests.
 * A turn never waits; results arrive as later inputs.
 */
export class RaftLoop {
  readonly deps: NodeDeps;
  readonly #opened: OpenedNode;
  readonly #owner: LoopOwner;
  #core: RaftCore;
  #state: "opened" | "running" | "failed" | "stopped" = "opened";
  #inputs: NodeInput[] = [];
  #isTurnDue = false;
  /** The id of the next request to the core, which the core's reply repeats. */
  #nextRef = 1;
  readonly #proposals = new Proposals();
  /** The reply for the reads that have arrived since the last turn. They share a single request to the core. */
  #read: PromiseWithResolvers<Reply> | undefined;
  /** Callers that wait for the core's reply to other requests. */
  readonly #openRequests = new Map<number, (reply: Reply) => void>();
  /** Number of leadership transfers in progress. */
  #transferCount = 0;

  constructor(opened: OpenedNode, owner: LoopOwner) {
    this.#opened = opened;
    this.#owner = owner;
    this.deps = createNodeDeps(
      opened,
      (input) => this.post(input),
      () => this.#core,
    );
    this.#core = opened.createCore(opened.store.boot, appliedIndexOf(opened));
  }

  #turn(): void {
    this.#isTurnDue = false;
    if (this.#state !== "running") return;

    // 1. Process the time that has passed, the inputs, and then the callers' requests.
    for (const tick of this.#owner.beforeTurn()) this.#core.step(tick);
    const inputs = this.#inputs;
    this.#inputs = [];
    for (const input of inputs) this.#handleInput(input);
    if (!this.isRunning) return;
    // Proposals made during a leadership transfer wait, and are then redirected to the new leader.
    const proposals = this.#transferCount > 0 ? [] : this.#proposals.takeFresh();
    if (proposals.length > 0) this.#core.step({ kind: "propose", proposals });
    if (this.#read !== undefined) {
      const ref = this.#nextRef++;
      this.#openRequests.set(ref, this.#read.resolve);
      this.#read = undefined;
      this.#core.step({ kind: "read", ref });
    }

    // 2. Take the core's output. The leases are updated first, because they limit what may be sent.
    const ready = this.#core.drain();
    const view = this.view();
    const { lease, grantor, holder, rest, installer, outbox, members, applier } = this.deps;
    lease.follow(view, ready.send);
    grantor.follow(view);
    holder.follow(view, ready);
    rest.follow(view, ready.send);

    // 3. Persist. One sync covers everything that arrives during the previous one. A received snapshot is discarded if
    // the core does not request its installation now.
    if (installer.isWaiting) this.#decideSnapshot(ready.persist?.snapshot);
    if (ready.persist !== undefined) this.#persist(ready.persist, ready.send);

    // 4. Send. Appends are sent immediately, so that followers write in parallel with this node.
    outbox.add(ready);

    // 5. Apply committed entries in the background. `members` keeps track of the membership changes among them.
    members.applying(ready.apply);
    if (view.role === "follower" && !holder.isInUse) applier.pushLater(ready.apply);
    else applier.push(ready.apply);

    // 6. Read the entries that lagging members need, and compact the log.
    for (const request of ready.fetch) this.#fetch(request);
    if (ready.compact !== undefined) this.#compact(ready.compact);

    // 7. Reply to callers, then inform subscribers.
    for (const reply of ready.replies) this.#handleReply(reply);
    for (const event of ready.events) this.#handleEvent(event);
    if (this.isRunning) this.#owner.afterTurn(view);
  }

  /** Passes an input to the core, or handles it here if it concerns the node. */
  #handleInput(input: NodeInput): void {
    this.deps.rest.noteInput(input);
    switch (input.kind) {
      case "unreachable":
        this.deps.extension.noteUnreachable(input.peer);
        return this.#core.step(input);
      case "arrived":
        this.deps.extension.noteMessage(input.message);
        this.deps.freshness.noteMessage(input.message);
        if (!this.deps.lease.admit(input.message, input.fields.promiseMs)) return undefined;
        return this.#core.step({ kind: "receive", message: input.message });
      case "leaseMessage":
        this.deps.grantor.receive(input.message);
        return this.deps.holder.receive(input.message);
      case "wake":
      case "peerWoke":
        return undefined;
      case "applied":
        if (this.deps.members.applied(input.index)) this.refreshPeers();
        return this.#core.step(input);
      case "snapshotInstalled":
        return this.#installed(input.snapshot);
      case "answered":
        if (input.answer.peerStatus === "rolledBack") void this.setAside(describeRolledBack(input.peer));
        if (this.deps.bootstrap.take(input.peer, input.answer)) this.deps.transport.hello();
        return this.beginLogWhenClear();
      case "happened":
        return this.emit(input.event);
      case "failed":
        return this.fail(input.what, input.error);
      default:
        return this.#core.step(input);
    }
  }

  /** Adds an input for the next turn. */
  post(input: NodeInput): void {
    // Callers that are waiting for an applied entry continue without waiting for the next turn.
    if (input.kind === "applied") this.#advance(input.index);
    this.#inputs.push(input);
    this.scheduleTurn();
  }

  /** Schedules a turn, unless one is already scheduled. */
  scheduleTurn(): void {
    if (this.#isTurnDue || this.#state !== "running") return;
    this.#isTurnDue = true;
    queueMicrotask(() => this.#turn());
  }

  // Background work that a turn starts.

  #persist(request: PersistRequest, sent: readonly Message[]): void {
    this.deps.writer.write(request, sent).then(
      () => {
        this.deps.outbox.persisted(request.token);
        this.post({ kind: "persisted", token: request.token });
      },
      (error: unknown) => this.fail(writeFailed, error),
    );
  }

  #decideSnapshot(taken: SnapshotMeta | undefined): void {
    const decided = this.deps.installer.decided(taken, this.view().commitIndex);
    this.watch(decided, "a refused snapshot could not be removed");
  }

  #fetch(request: FetchRequest): void {
    const fetched = this.#opened.store
      .read(request)
      .then((entries) => this.post({ kind: "fetched", ref: request.ref, entries }));
    this.watch(fetched, "the log could not be read");
  }

  #compact(start: SnapshotMeta): void {
    const compacted = this.#opened.store
      .compact(this.deps.members.infoHistory.compact(start))
      .then(() => this.emit({ kind: "compacted", index: start.index }));
    this.watch(compacted, "the log could not be compacted");
  }

  #handleReply(reply: Reply): void {
    if (this.#proposals.answer(reply, this.deps.applied.value)) return;
    const resolve = this.#openRequests.get(reply.ref);
    assert(resolve !== undefined, "the core answers what it was asked, once");
    this.#openRequests.delete(reply.ref);
    resolve(reply);
  }

  #handleEvent(event: CoreEvent): void {
    const { members, sender } = this.deps;
    const { settings, ports } = this.#opened;
    if (event.kind === "inputDropped") ports.logger.debug("raft.input_dropped", { reason: event.reason });
    if (event.kind === "configurationChanged") this.refreshPeers();
    if (event.kind === "leaderChanged") this.deps.elections.noteLeader(event, this.view().id);
    if (event.kind === "logRepaired") members.infoHistory.rederive(event.configurations);
    if (event.kind === "roleChanged" && event.role !== "leader") sender.end();
    const raftEvent = toRaftEvent(event, this.#core, settings.tickMs);
    if (raftEvent !== undefined) this.emit(raftEvent);
  }

  // Requests from callers.

  propose(data: Uint8Array): Promise<ProposeOutcome> {
    this.scheduleTurn();
    return this.#proposals.add(this.#nextRef++, data);
  }

  readIndex(): Promise<Reply> {
    this.#read ??= Promise.withResolvers();
    this.scheduleTurn();
    return this.#read.promise;
  }

  changeConfiguration(change: ConfigurationChange): Promise<Reply> {
    return this.#request((ref) => ({ kind: "changeConfiguration", ref, change }));
  }

  /** Transfers leadership without losing accepted proposals: earlier ones are processed first, later ones wait. */
  async transfer(to: PeerId): Promise<Reply> {
    const before = this.#transferCount > 0 ? [] : this.#proposals.takeFresh();
    if (before.length > 0) this.post({ kind: "propose", proposals: before });
    this.#transferCount++;
    try {
      return await this.#request((ref) => ({ kind: "transfer", ref, to }));
    } finally {
      this.#transferCount--;
      this.scheduleTurn();
    }
  }

  #request(inputOf: (ref: number) => Input): Promise<Reply> {
    const ref = this.#nextRef++;
    return new Promise((resolve) => {
      this.#openRequests.set(ref, resolve);
      this.post(inputOf(ref));
    });
  }

  // Progress of the state machine, and membership of the group.

  /** Call this when everything up to `index` is applied here. */
  #advance(index: LogIndex): void {
    this.deps.applied.advance(index);
    this.#proposals.advance(index);
  }

  #installed({ meta, from }: ReceivedSnapshot): void {
    this.deps.members.restart(meta);
    this.#advance(meta.index);
    this.refreshPeers();
    this.#setJoinState("member");
    this.emit({ kind: "snapshotInstalled", index: meta.index, from });
  }

  /** Begins a new node's log as soon as the node has decided whether to found a group or join one. */
  beginLogWhenClear(): void {
    const { bootstrap, members } = this.deps;
    const begin = bootstrap.decide();
    if (begin === undefined) return;
    for (const [peer, incarnation] of begin.cofounders) members.promises.noteCofounder(peer, incarnation);
    this.#beginLog(begin.start).then(
      () => this.#setJoinState(begin.joinState),
      (error: unknown) => this.fail("the new log could not be initialised", error),
    );
  }

  async #beginLog(start: SnapshotMeta): Promise<void> {
    const { store, createCore } = this.#opened;
    const promises = this.deps.members.promises.takeChanged();
    await store.append({ snapshot: start, append: [], mustSync: true, ...(promises && { promises }) });
    if (start === joiningStart) this.#core = createCore({ ...store.boot, logStart: start }, 0 as LogIndex);
  }

  #setJoinState(joinState: JoinState): void {
    if (!this.deps.bootstrap.become(joinState)) return;
    this.deps.transport.hello();
    this.emit({ kind: "joinStateChanged", joinState });
  }

  /** Tells the transport which peers to stay connected to. */
  refreshPeers(): void {
    this.deps.transport.setPeers(this.deps.members.peers(this.view().membership));
  }

  // Starting and stopping.

  /** Starts listening and processing. Returns false if it was started before. */
  start(): boolean {
    if (this.#state !== "opened") return false;
    this.#state = "running";
    this.refreshPeers();
    this.deps.transport.start(this.deps.listener);
    return true;
  }

  get core(): Pick<RaftCore, "ticksToTimeout"> {
    return this.#core;
  }

  get isRunning(): boolean {
    return this.#state === "running";
  }

  /** True while the node is running, and also before it has started. */
  get isTakingPart(): boolean {
    return this.#state === "running" || this.#state === "opened";
  }

  view(): RaftView {
    return this.#core.view();
  }

  readonly readRecent: RaftCore["readRecent"] = (range) => this.#core.readRecent(range);

  /** Number of proposals without an outcome. */
  get openProposals(): number {
    return this.#proposals.openCount;
  }

  /** Passes an event to subscribers, the log file and the metrics. */
  emit(event: RaftEvent): void {
    const { metrics, ports } = this.#opened;
    metrics.count(event);
    logEvent(event, ports.logger);
    this.#owner.onEvent(event);
  }

  /** Stops the node permanently after a failure, because its state in memory may no longer match its state on disk. */
  fail(what: string, error: unknown): void {
    if (this.#state !== "running") return;
    this.#end("failed");
    this.deps.sender.end();
    this.deps.receiver.refuse();
    const { term } = this.view();
    this.emit({ kind: "roleChanged", role: "follower", term });
    this.emit({ kind: "leaderChanged", leader: undefined, term });
    const message = `${what}: ${errorMessageOf(error)}`;
    this.emit({ kind: "diskFailed", message, cause: error });
    this.watch(this.deps.transport.stop(), "the peer streams could not be closed");
  }

  /** Stops the node if the promise rejects. */
  watch(promise: Promise<unknown>, failure: string): void {
    promise.catch((error: unknown) => this.fail(failure, error));
  }

  /** Discards this node's log, so that the next start joins the group again. Resolves when the node has ended. */
  async setAside(reason: string): Promise<void> {
    if (this.#state !== "running") return;
    try {
      await this.#opened.requestRenewal();
    } catch (error) {
      return this.fail(reason, error);
    }
    this.fail("this master will set its log aside and rejoin the group when it restarts", new Error(reason));
  }

  /** Stops the node, waits for its background work, and closes the log. */
  async stop(): Promise<void> {
    const hasFailed = this.#state === "failed";
    this.#end("stopped");
    const { sender, transport, receiver, installer, writer, applier } = this.deps;
    await sender.stop();
    await transport.stop();
    await receiver.stop();
    await installer.stop();
    await writer.settled();
    await applier.stop();
    try {
      try {
        if (!hasFailed) await writer.writePromises();
      } finally {
        await this.#opened.store.close();
      }
    } catch (error) {
      if (!hasFailed || !isHoldfastError(error)) throw error;
    }
  }

  /** Ends all open requests with the outcome `unknown`. */
  #end(state: "failed" | "stopped"): void {
    this.#state = state;
    this.#owner.onEnd();
    this.deps.grantor.stop();
    this.#proposals.end();
    this.#read?.resolve({ ref: 0, kind: "unknown" });
    for (const [ref, resolve] of this.#openRequests) resolve({ ref, kind: "unknown" });
    this.#openRequests.clear();
    this.deps.applied.end(
      new HoldfastError("unavailable", "This master is stopping or has failed. Try another master."),
    );
  }
}
