import { toHex } from "@holdfast/base";
import { neverRests } from "@holdfast/runtime";
import type { RaftConfig, RaftPorts, JoinState, StateMachine } from "../api.ts";
import type { SnapshotMeta } from "../core/log/entries.ts";
import type { RaftCore, RaftView } from "../core/raft-core.ts";
import type { LogIndex, PeerId, Term } from "../core/types.ts";
import type { LogBoot, LogStore } from "../log-store/log-store.ts";
import type { LeaseMessage } from "../transport/lease-message.ts";
import { NetworkTransport } from "../transport/network-transport.ts";
import type { PeerHello, RestFields } from "../transport/transport.ts";
import { AppliedIndex } from "./applied-index.ts";
import { Applier } from "./applier.ts";
import { ElectionHistory } from "./election-history.ts";
import { LeaseGrantor } from "./follower-lease/lease-grantor.ts";
import { LeaseHolder } from "./follower-lease/lease-holder.ts";
import { Freshness } from "./freshness.ts";
import { GroupRest } from "./group-rest.ts";
import { Lease } from "./lease.ts";
import { LogWriter } from "./log-writer.ts";
import { Bootstrap } from "./membership/bootstrap.ts";
import { ConfChanges } from "./membership/conf-changes.ts";
import { Members } from "./membership/members.ts";
import type { Post } from "./node-input.ts";
import type { NodeMetrics } from "./node-metrics.ts";
import { Outbox } from "./outbox.ts";
import { PeerListener } from "./peer-listener.ts";
import type { RaftSettings } from "./settings.ts";
import { SnapshotInstaller } from "./snapshot/snapshot-installer.ts";
import { SnapshotReceiver } from "./snapshot/snapshot-receiver.ts";
import { SnapshotSender } from "./snapshot/snapshot-sender.ts";
import { TimeoutExtension } from "./timeout-extension.ts";

/** A node with an open log; see `openRaftNode`. */
export interface OpenedNode {
  readonly config: RaftConfig;
  readonly settings: RaftSettings;
  readonly ports: RaftPorts;
  readonly store: LogStore;
  readonly stateMachine: StateMachine;
  readonly metrics: NodeMetrics;
  readonly createCore: (boot: LogBoot, appliedIndex: LogIndex) => RaftCore;
  /** Id of the log folder, 32 hex digits. */
  readonly incarnation: string;
  /** Whether the node belonged to a group when it started. */
  readonly joinState: JoinState;
  /** The start of a founder's log. */
  readonly founding: SnapshotMeta;
  /** Makes the next start set the log aside and join the group again. */
  readonly requestRenewal: () => Promise<void>;
}

/**
 * The components that the loop uses. Each has one task, uses only components created before it, and sends inputs to the
 * loop with `post`.
 */
export type NodeDeps = ReturnType<typeof createNodeDeps>;

/** Creates the components without starting them. `core` returns the current core of the node. */
export function createNodeDeps(opened: OpenedNode, post: Post, core: () => RaftCore) {
  const { config, settings, ports, store, stateMachine, incarnation } = opened;
  const { id, peers } = config;
  const applied = new AppliedIndex(appliedIndexOf(opened));
  const applier = new Applier({
    stateMachine,
    batchEntriesMax: settings.applyBatchEntriesMax,
    batchBytesMax: settings.applyBatchBytesMax,
    delayMsMax: settings.followerApplyDelayMsMax,
    timers: ports.timers,
    random: ports.random,
    post,
  });
  const members = new Members({
    self: id,
    configured: peers,
    boot: store.boot,
    appliedIndex: applied.value,
    promises: opened.config.mayBeRolledBack === true ? undefined : store.promises,
  });
  const confChanges = new ConfChanges(settings.electionTicksMin * settings.tickMs, members);
  const bootstrap = new Bootstrap({
    joinState: opened.joinState,
    self: { id, incarnation },
    others: peers.map((peer) => peer.id).filter((peer) => peer !== id),
    isFounded: opened.config.isFounded ?? false,
    founding: opened.founding,
    hasSnapshots: stateMachine.snapshots !== undefined,
    confirmationTicksMax: settings.electionTicksMin,
  });
  const snapshots = createSnapshotDeps(opened, post, { applied, applier, members, core });
  const writer = new LogWriter({ ...ports, store, installer: snapshots.installer, promises: members.promises });
  const listener = new PeerListener({ ...ports, members, bootstrap, confChanges, post });
  const restFields = (): RestFields => rest.fields();
  const transport = createTransport(opened, { listener, bootstrap, receiver: snapshots.receiver, restFields, core });
  const elections = new ElectionHistory(ports.clock);
  const leases = createLeases(opened, post, { applied, applier, transport, core });
  const extension = new TimeoutExtension(ports.clock, settings);
  const membership = { members, confChanges, bootstrap };
  const outbox = new Outbox((message) => {
    const { grantor } = leases;
    if (message.kind === "voteRequest") for (const observer of [elections, extension]) observer.noteSent(message);
    if (message.kind === "timeoutNow") return grantor.transferAfterLeases(() => transport.send(message));
    // Reads at a lease holder wait for the commit index.
    if (message.kind !== "snapshotRequest") return transport.send(message, grantor.holders.includes(message.to));
    const { term, firstIndex } = core().view();
    snapshots.sender.send({ peer: message.to, address: members.addressOf(message.to), term, firstIndex });
  });
  const messaging = { listener, transport, outbox };
  const freshness = new Freshness(ports.clock, applied, settings);
  const rest: GroupRest = new GroupRest({
    ...ports,
    machine: ports.rest ?? neverRests,
    graceMs: 2 * settings.heartbeatTicks * settings.tickMs,
    isOccupied: () => !bootstrap.mayVote || confChanges.isTiming || leases.holder.isInUse,
    wakeOthers: () => transport.sendWoken(),
    scheduleTurn: () => post({ kind: "wake" }),
  });
  const timing = { elections, extension, freshness, rest };
  return { applied, applier, ...membership, ...snapshots, ...messaging, ...leases, ...timing, writer };
}

function createLeases(
  { config, settings, ports, metrics }: OpenedNode,
  post: Post,
  known: {
    readonly applied: AppliedIndex;
    readonly applier: Applier;
    readonly transport: NetworkTransport;
    readonly core: () => RaftCore;
  },
) {
  const { applied, applier, transport, core } = known;
  const isOn = config.hasLease ?? true;
  const send = (message: LeaseMessage): void => transport.sendLease(message);
  const wake = (): void => post({ kind: "wake" });
  const setHolders = (peers: readonly PeerId[]): void => {
    core().step({ kind: "leaseHolders", peers });
    wake();
  };
  const lease = new Lease({ ...ports, self: config.id, promiseMs: promiseMsOf(settings), isOn });
  const grantor = new LeaseGrantor({ ...ports, lease, metrics, send, setHolders, wake });
  const holder = new LeaseHolder({ ...ports, applied, applier, isOn, send });
  return { lease, grantor, holder };
}

/**
 * Returns how long a member promises not to vote after a heartbeat. The core ignores candidates for at least this long
 * anyway, so the promise never delays an election.
 */
function promiseMsOf({ electionTicksMin, tickMs }: RaftSettings): number {
  return Math.floor((electionTicksMin - 1) * tickMs);
}

function createSnapshotDeps(
  { config, settings, ports, store, stateMachine, incarnation }: OpenedNode,
  post: Post,
  known: {
    readonly applied: AppliedIndex;
    readonly applier: Applier;
    readonly members: Members;
    readonly core: () => RaftCore;
  },
) {
  const { applied, applier, members, core } = known;
  const { id: self, clusterId } = config;
  const common = { ...ports, stateMachine, clusterId, self, keptMs: settings.snapshotKeptMs };
  const installer = new SnapshotInstaller({ self, applier, store, post });
  const receiver = new SnapshotReceiver({ ...common, installer, position: () => snapshotPositionOf(core().view()) });
  const sender = new SnapshotSender({
    ...common,
    incarnation,
    retryMs: settings.snapshotRetryMs,
    stallMs: settings.snapshotStallMs,
    describe: async (index) => {
      await applied.wait(index);
      return describe(core(), members, index);
    },
    post,
  });
  return { installer, receiver, sender };
}

function createTransport(
  { config, settings, ports, incarnation }: OpenedNode,
  known: {
    readonly listener: PeerListener;
    readonly bootstrap: Bootstrap;
    readonly receiver: SnapshotReceiver;
    readonly restFields: () => RestFields;
    readonly core: () => RaftCore;
  },
): NetworkTransport {
  const { listener, bootstrap, receiver, restFields, core } = known;
  const { id, clusterId, peers } = config;
  const life = toHex(ports.random.bytes(8));
  return new NetworkTransport({
    ...ports,
    clusterId,
    self: id,
    ownAddress: peers.find((peer) => peer.id === id)?.address ?? "",
    peers: peers.filter((peer) => peer.id !== id),
    queue: { messagesMax: settings.peerQueueMessagesMax, bytesMax: settings.peerQueueBytesMax },
    reconnectMsMin: settings.reconnectMsMin,
    reconnectMsMax: settings.reconnectMsMax,
    promiseMs: config.hasLease === false ? 0 : promiseMsOf(settings),
    restFields,
    everyoneHas: () => listener.everyoneHasIndex,
    ownHello: () => helloOf(core().view(), bootstrap, { incarnation, life }),
    ownProgress: () => {
      const { term, durableIndex } = core().view();
      return { term, durableIndex };
    },
    ownLeadingTerm: () => {
      const { role, term, isQuorumOverdue } = core().view();
      return role === "leader" && !isQuorumOverdue ? term : (0 as Term);
    },
    snapshots: receiver,
  });
}

/**
 * Returns the state machine's applied index. Returns 0 if the log was lost, because a snapshot will then replace the
 * state.
 */
export function appliedIndexOf({ joinState, stateMachine }: Pick<OpenedNode, "joinState" | "stateMachine">): LogIndex {
  return joinState === "member" ? stateMachine.appliedIndex() : (0 as LogIndex);
}

/**
 * Describes this node's log to a peer when a stream is opened. The description must include every vote and entry that
 * the node has promised.
 */
function helloOf(
  view: RaftView,
  { joinState, round }: Pick<Bootstrap, "joinState" | "round">,
  directory: Pick<PeerHello, "incarnation" | "life">,
): PeerHello {
  return {
    ...directory,
    durableTerm: view.term,
    durableVote: view.vote,
    durableIndex: view.lastIndex,
    isUndecided: joinState === "undecided",
    round,
  };
}

/**
 * Returns the position beyond which a snapshot must reach to be useful. If the log has missing entries, the snapshot
 * must cover the whole log.
 */
function snapshotPositionOf(view: RaftView): Pick<RaftView, "term" | "commitIndex"> {
  const { term, commitIndex, lastIndex, missingEntries } = view;
  return { term, commitIndex: missingEntries === 0 ? commitIndex : ((lastIndex - 1) as LogIndex) };
}

/** Returns the term and membership at an applied index, or undefined if the log no longer contains that index. */
function describe(core: RaftCore, members: Members, index: LogIndex): SnapshotMeta | undefined {
  const term = core.termAt(index);
  const membership = core.membershipAt(index);
  if (term === undefined || membership === undefined || index === 0) return undefined;
  return members.infoHistory.describe({ index, term, membership });
}
