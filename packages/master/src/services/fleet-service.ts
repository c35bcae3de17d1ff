import { create } from "@bufbuild/protobuf";
import { HoldfastError, isHoldfastError } from "@holdfast/base";
import { drillsOf, drillTable, nodeByUuidTable } from "@holdfast/domain/cluster";
import type { DomainEvent } from "@holdfast/domain/kernel";
import { readerOf, type TableReader } from "@holdfast/domain/store";
import {
  FleetService,
  HeartbeatResponseSchema,
  type HeartbeatRequest,
  PollDrillsResponseSchema,
  type HeartbeatResponse,
  type PollDrillsRequest,
  type PollDrillsResponse,
} from "@holdfast/proto/master/v1/nodes";
import { serve, type CallContext, type ServedService } from "@holdfast/rpc";
import { Semaphore } from "@holdfast/runtime";
import type { AppliedBatch } from "../application/submission.ts";
import { requireLeader } from "../observed/leadership.ts";
import { HeartbeatSession, type FileCheck, type SessionOptions } from "./fleet/heartbeat-session.ts";

/** Manages the heartbeat streams between this master and the nodes. */
export interface Fleet {
  /** The RPC service to pass to `network.listen`. */
  readonly service: ServedService;
  /** Must be called for every applied batch. */
  onApplied(batch: AppliedBatch): void;
  /** Sends a command to a node. Returns false if the node has no open stream or the stream's queue is full. */
  sendCommand(nodeId: number, command: HeartbeatResponse): boolean;
  /**
   * Asks a node to check its files, once for each id. Returns true when the tables contain what the node has found and
   * other machines have connected to the node, so call it repeatedly.
   */
  readonly pollFileCheck: (nodeId: number, check: FileCheck) => boolean;
  /** Must be called when a master may have been added or removed, or may have changed its address. */
  onMastersChanged(): void;
  /** Must be called when this master stops leading. Redirects all nodes to the new leader and closes their streams. */
  endLeadership(): void;
}

/**
 * Creates the heartbeat service. The leader keeps a session for each node's stream, and followers redirect nodes to the
 * leader.
 */
export function createFleet(given: Omit<SessionOptions, "listingLock">): Fleet {
  const options: SessionOptions = { ...given, listingLock: new Semaphore(1) };
  const sessions = new Sessions();
  let announcedAddresses = options.masterAddresses().join();
  options.rest.onWake(() => {
    options.observer.noteWake();
    for (const session of sessions.all()) session.sendRest();
  });
  return {
    service: serve(FleetService, {
      heartbeat: (requests, context) => heartbeat(options, sessions, requests, context),
      pollDrills: async (request: PollDrillsRequest, { caller }: CallContext) => {
        if (caller !== undefined && caller.id !== request.nodeUuid)
          throw new HoldfastError("denied", "A node may only poll for its own drills.");
        return pollDrills(options, request);
      },
    }),
    onApplied: (batch) => {
      if (sessions.size === 0) return;
      for (const event of batch.events) notifySessions(sessions, event, batch.tables);
      if (!batch.events.some(mayChangePreset)) return;
      const { trashRetentionMs } = options.preset(batch.tables);
      for (const session of sessions.all()) session.onTrashRetention(trashRetentionMs);
    },
    sendCommand: (nodeId, command) => sessions.ofNode(nodeId).some((session) => session.sendCommand(command)),
    pollFileCheck: (nodeId, check) =>
      options.observer.reachability.isReached(nodeId, check.checkId) &&
      sessions.ofNode(nodeId).some((session) => session.pollFileCheck(check)),
    onMastersChanged: () => {
      const addresses = [...options.masterAddresses()];
      if (addresses.join() === announcedAddresses) return;
      announcedAddresses = addresses.join();
      const command = create(HeartbeatResponseSchema, { order: { case: "masters", value: { addresses } } });
      for (const session of sessions.all()) session.sendCommand(command);
    },
    endLeadership: () => {
      for (const session of sessions.all()) session.end("redirect");
    },
  };
}

/**
 * The open sessions. They are indexed by node, because the leader sends thousands of commands per second to specific
 * nodes.
 */
class Sessions {
  readonly #all = new Set<HeartbeatSession>();
  readonly #byNode = new Map<number, HeartbeatSession[]>();

  get size(): number {
    return this.#all.size;
  }

  all(): Iterable<HeartbeatSession> {
    return this.#all;
  }

  /**
   * Returns a node's sessions, oldest first. A node has two sessions while a new stream is replacing the old stream.
   */
  ofNode(nodeId: number): readonly HeartbeatSession[] {
    return this.#byNode.get(nodeId) ?? [];
  }

  add(session: HeartbeatSession): void {
    this.#all.add(session);
  }

  /** Indexes a session once its node has been accepted. Does nothing if the session has ended in the meantime. */
  join(session: HeartbeatSession, nodeId: number): void {
    if (this.#all.has(session)) this.#byNode.set(nodeId, [...this.ofNode(nodeId), session]);
  }

  delete(session: HeartbeatSession): void {
    this.#all.delete(session);
    const { nodeId } = session;
    if (nodeId === undefined) return;
    const left = this.ofNode(nodeId).filter((other) => other !== session);
    if (left.length === 0) this.#byNode.delete(nodeId);
    else this.#byNode.set(nodeId, left);
  }
}

/**
 * Returns the running drills for a node whose heartbeat stream has been cut off by a drill. Throws `notLeader` or
 * `notFound`.
 */
function pollDrills({ leadership, store }: SessionOptions, { nodeUuid }: PollDrillsRequest): PollDrillsResponse {
  requireLeader(leadership);
  const tables = readerOf(store);
  const known = tables.get(nodeByUuidTable, [nodeUuid]);
  if (known === undefined) throw new HoldfastError("notFound", "This node is not a member of the cluster.");
  const drillIds = drillsOf(tables, known.nodeId).map(({ drillId }) => BigInt(drillId));
  return create(PollDrillsResponseSchema, { drillIds });
}

/**
 * Returns whether an event may change the preset in force. Unless an administrator has chosen a preset, the preset
 * depends on the number of machines.
 */
function mayChangePreset({ kind }: DomainEvent): boolean {
  return kind === "machineChanged" || kind === "nodeJoined" || kind === "nodeRemoved";
}

/** Passes an applied event to the sessions of the nodes that it affects. */
function notifySessions(sessions: Sessions, event: DomainEvent, tables: TableReader): void {
  if (event.kind === "chunkPlaced") {
    for (const nodeId of event.nodeIds.filter((placedId) => !event.confirmedNodeIds.includes(placedId)))
      for (const session of sessions.ofNode(nodeId)) session.onPlaced(event.chunkId);
  } else if (event.kind === "trimOrdered") {
    for (const session of sessions.ofNode(event.nodeId)) session.onTrimOrdered(tables, event.chunkId, event.generation);
  } else if (event.kind === "replicaLost" && event.reason === "missing") {
    for (const session of sessions.ofNode(event.nodeId)) session.onMissing(event.chunkIds);
  } else if (event.kind === "nodeRemoved") {
    for (const session of sessions.ofNode(event.nodeId)) session.onRemoved(tables);
    for (const session of sessions.all()) session.onNodesRefused(tables);
  } else if (event.kind === "drillStarted" || event.kind === "drillEnded") {
    const nodeId = event.kind === "drillStarted" ? event.nodeId : tables.get(drillTable, [event.drillId])?.nodeId;
    if (nodeId !== undefined) for (const session of sessions.ofNode(nodeId)) session.onDrillChanged(tables);
  }
}

async function* heartbeat(
  options: SessionOptions,
  sessions: Sessions,
  requests: AsyncIterable<HeartbeatRequest>,
  context: CallContext,
): AsyncGenerator<HeartbeatResponse, void, undefined> {
  const { leadership, logger } = options;
  if (!leadership.isReady()) {
    const value = { leaderAddress: leadership.leaderAddress() };
    yield create(HeartbeatResponseSchema, { order: { case: "redirect", value } });
    return;
  }
  const session = new HeartbeatSession(options, {
    caller: context.caller,
    onJoined: (joined, nodeId) => sessions.join(joined, nodeId),
  });
  sessions.add(session);
  const onAbort = (): void => session.end("closed");
  context.signal.addEventListener("abort", onAbort);
  session.read(requests).then(
    () => session.end("closed"),
    (error: unknown) => {
      // A broken stream is normal when a node stops. Other errors are returned to the node.
      if (isHoldfastError(error, "cancelled", "unavailable")) session.end("closed");
      else session.commands.fail(error);
    },
  );
  try {
    yield* session.commands;
  } finally {
    context.signal.removeEventListener("abort", onAbort);
    sessions.delete(session);
    session.end("closed");
    logger.debug("fleet.stream_ended", { nodeId: session.nodeId });
  }
}
