import { OneMorePlan } from "../../domain/cluster/chunks/placement/one-more.ts";
import type { PartnerOrder } from "../../domain/cluster/chunks/placement/partner-order.ts";
import { ReplicaCounter, type ReplicaNode } from "../replication/replica-node.ts";
import type { ActiveCopy, CopyPurpose, PlannedCopy } from "../replication/copy-command.ts";
import { DrainZones } from "../drain/zones.ts";
import { CopyLoads, type RepairLimits } from "./copy-loads.ts";
import { explainMassLoss } from "./mass-loss.ts";

/** A chunk that is still needed and has too few replicas, or will have too few once the draining nodes have left. */
export interface ShortChunk {
  readonly chunkId: number;
  readonly lengthBytes: number;
  /** The nodes that should have a replica, according to the log. */
  readonly placedNodeIds: readonly number[];
  readonly confirmedNodeIds: readonly number[];
  /**
   * The nodes on which a replica is placed, but is neither confirmed nor being trimmed. Repair can copy the chunk to
   * these nodes without committing a new event.
   */
  readonly openNodeIds: readonly number[];
  /** How long the chunk has had too few replicas. */
  readonly shortForMs: number;
}

/** The state of the cluster on which a plan is based. */
export interface RepairView {
  readonly nodes: readonly ReplicaNode[];
  /** The chunks to repair, with the most urgent first. */
  readonly chunks: readonly ShortChunk[];
  readonly active: readonly ActiveCopy[];
  /** Whether the node has recently failed to fetch the chunk. */
  readonly isAvoided: (chunkId: number, nodeId: number) => boolean;
  readonly replication: number;
  readonly chunkSizeBytes: number;
  /** The cached partner order of `nodes`. It is computed if it is missing. */
  readonly order?: PartnerOrder | undefined;
  readonly limits: RepairLimits;
  /** True if an administrator has paused repair. Draining continues during a pause. */
  readonly isPaused: boolean;
  /** True if an administrator has told repair to continue although many nodes went down together. */
  readonly isMassLossAccepted: boolean;
}

/** The request for one additional replica of a chunk. */
interface ReplicaRequest {
  readonly purpose: CopyPurpose;
  /** The target nodes to which the chunk is already being copied. */
  readonly takenIds: readonly number[];
  /** True if the chunk has at most one replica left. */
  readonly isUrgent: boolean;
}

export interface RepairPlan {
  readonly copies: readonly PlannedCopy[];
  /** Why repair has stopped, or undefined while it continues. */
  readonly stoppedReason: string | undefined;
  /** True if many nodes went down together. Unlike a pause, this also stops draining and trimming. */
  readonly isMassLoss: boolean;
}

/** The status text while an administrator has paused repair. */
export const pausedReason = "An administrator paused repair. Missing replicas are not replaced until you resume it.";

/**
 * Returns the copy commands to send now, beginning with the most urgent chunk. Unanswered commands are repeated, and
 * new commands are added as far as the limits allow.
 */
export function planRepair(view: RepairView): RepairPlan {
  const massLoss = view.isMassLossAccepted ? undefined : explainMassLoss(view.nodes, view.limits);
  if (massLoss !== undefined) return { copies: [], stoppedReason: massLoss, isMassLoss: true };
  const planning = new Planning(view);
  const copies = view.chunks.flatMap((chunk) => planning.planChunk(chunk));
  return { copies, stoppedReason: view.isPaused ? pausedReason : undefined, isMassLoss: false };
}

class Planning {
  readonly #view: RepairView;
  readonly #nodes: ReadonlyMap<number, ReplicaNode>;
  readonly #loads: CopyLoads;
  readonly #active: ReadonlyMap<number, readonly ActiveCopy[]>;
  readonly #counter: ReplicaCounter;
  readonly #places: OneMorePlan;
  readonly #zones: DrainZones;

  constructor(view: RepairView) {
    this.#view = view;
    this.#nodes = new Map(view.nodes.map((node) => [node.nodeId, node]));
    this.#counter = new ReplicaCounter(view.nodes, view.replication);
    this.#places = new OneMorePlan(view);
    this.#zones = new DrainZones(view.nodes);
    this.#loads = new CopyLoads(view.active, view.limits, view.chunkSizeBytes);
    this.#active = Map.groupBy(view.active, (replica) => replica.chunkId);
  }

  planChunk(chunk: ShortChunk): readonly PlannedCopy[] {
    const { limits, replication, isPaused } = this.#view;
    const { counted, retained } = this.#counter.count(chunk.confirmedNodeIds);
    const purpose = this.#purposeOf(chunk, counted);
    const sourceIds = this.#sourcesOf(chunk);
    if (sourceIds.length === 0 || (isPaused && purpose !== "drain")) return [];
    const active = this.#active.get(chunk.chunkId) ?? [];
    const copies: PlannedCopy[] = active
      .filter((replica) => replica.sentAgoMs >= limits.resendAfterMs)
      .map(({ chunkId, targetId }) => ({ chunkId, targetId, sourceIds, isNewPlace: false, purpose }));
    const isUrgent = counted <= 1;
    const isDelayOver = chunk.shortForMs >= this.#delayMsOf(chunk);
    const isDue = isUrgent || purpose !== "repair" || isDelayOver || this.#hasAbandonedHolder(chunk);
    const takenIds = active.map((replica) => replica.targetId);
    for (let open = replication - retained - active.length; isDue && open > 0; open--) {
      const replica = this.#planCopy(chunk, { purpose, takenIds, isUrgent });
      if (replica === undefined) break;
      takenIds.push(replica.targetId);
      copies.push(replica);
    }
    return copies;
  }

  /**
   * Returns the reason why a chunk needs a new replica. If `counted` already reaches the replication setting, one of
   * the replicas must be on a draining node. If fewer replicas are placed than the setting requires, the setting must
   * have been raised.
   */
  #purposeOf(chunk: ShortChunk, counted: number): CopyPurpose {
    if (counted >= this.#view.replication) return "drain";
    return chunk.placedNodeIds.length < this.#view.replication ? "replication" : "repair";
  }

  /**
   * Returns how long repair waits. The full delay gives an offline node time to come back. If no such node is involved,
   * as when a node has missed a write during its restart, repair only waits for a write that may still be in progress.
   */
  #delayMsOf({ placedNodeIds, confirmedNodeIds }: ShortChunk): number {
    const { delayMs, resendAfterMs } = this.#view.limits;
    const mayComeBack = [...placedNodeIds, ...confirmedNodeIds]
      .flatMap((nodeId) => this.#nodes.get(nodeId) ?? [])
      .some((node) => node.liveness !== "live" && !node.isFailed && node.successorId === undefined);
    return mayComeBack ? delayMs : Math.min(delayMs, resendAfterMs);
  }

  /** Whether a node with a replica was declared failed or replaced, so that waiting for its return is pointless. */
  #hasAbandonedHolder(chunk: ShortChunk): boolean {
    return chunk.confirmedNodeIds
      .map((nodeId) => this.#nodes.get(nodeId))
      .some((node) => node !== undefined && (node.isFailed || node.successorId !== undefined));
  }

  #planCopy(chunk: ShortChunk, request: ReplicaRequest): PlannedCopy | undefined {
    const { chunkId } = chunk;
    const { purpose, takenIds } = request;
    const sourceIds = this.#sourcesOf(chunk);
    const [sourceId] = sourceIds;
    if (sourceId === undefined || !this.#loads.mayGive(sourceId)) return undefined;
    const known = chunk.openNodeIds.filter((nodeId) => !takenIds.includes(nodeId) && this.#isUsable(chunk, nodeId));
    // A node on which the replica is already placed is preferred, even if it is busy and repair has to wait.
    const targetId =
      known.length > 0 ? known.find((nodeId) => this.#loads.mayTake(nodeId)) : this.#chooseTarget(chunk, request);
    if (targetId === undefined) return undefined;
    this.#loads.note(sourceId, targetId, chunk.lengthBytes);
    return { chunkId, targetId, sourceIds, isNewPlace: !chunk.placedNodeIds.includes(targetId), purpose };
  }

  /**
   * Chooses the node that receives the new replica. If a node that held the chunk was replaced, the replacement node is
   * preferred, so that the other nodes do not take on more data. Repair waits for a replacement node that is busy or
   * briefly silent, unless only one replica is left.
   */
  #chooseTarget(chunk: ShortChunk, request: ReplicaRequest): number | undefined {
    const successors = this.#successorsOf(chunk, request.takenIds);
    const free = successors.find((node) => this.#isUsable(chunk, node.nodeId) && this.#loads.mayTake(node.nodeId));
    if (free !== undefined) return free.nodeId;
    const isWaitedFor = (node: ReplicaNode): boolean =>
      this.#isUsable(chunk, node.nodeId) || (node.isActive && node.liveness !== "live" && node.liveness !== "dead");
    return !request.isUrgent && successors.some(isWaitedFor) ? undefined : this.#drawTarget(chunk, request);
  }

  #successorsOf({ chunkId, placedNodeIds, confirmedNodeIds }: ShortChunk, takenIds: readonly number[]): ReplicaNode[] {
    const holderIds = new Set([...confirmedNodeIds, ...placedNodeIds]);
    return [...holderIds]
      .flatMap((nodeId) => this.#nodes.get(nodeId)?.successorId ?? [])
      .filter(
        (nodeId) => !holderIds.has(nodeId) && !takenIds.includes(nodeId) && !this.#view.isAvoided(chunkId, nodeId),
      )
      .flatMap((nodeId) => this.#nodes.get(nodeId) ?? []);
  }

  #drawTarget(chunk: ShortChunk, { purpose, takenIds }: ReplicaRequest): number | undefined {
    const { isAvoided } = this.#view;
    const { chunkId, placedNodeIds, confirmedNodeIds } = chunk;
    const staying = confirmedNodeIds.filter((nodeId) => this.#nodes.get(nodeId)?.stays === true);
    const holderNodeIds = [...staying, ...takenIds];
    const isExcluded = (nodeId: number): boolean =>
      placedNodeIds.includes(nodeId) ||
      confirmedNodeIds.includes(nodeId) ||
      !this.#loads.mayTake(nodeId) ||
      isAvoided(chunkId, nodeId);
    const isZoneAllowed = purpose === "drain" ? this.#zones.allowed(holderNodeIds, confirmedNodeIds) : undefined;
    return this.#places.draw({ chunkId, holderNodeIds, isExcluded, isZoneAllowed });
  }

  /**
   * Returns the live nodes that have the chunk, beginning with the least loaded. Slow nodes come after healthy nodes,
   * and failed nodes come last.
   */
  #sourcesOf(chunk: ShortChunk): readonly number[] {
    const live = chunk.confirmedNodeIds
      .map((nodeId) => this.#nodes.get(nodeId))
      .filter((node) => node !== undefined)
      .filter((node) => node.liveness === "live");
    const rank = (node: ReplicaNode): number => (node.isFailed ? 2 : Number(node.hasWarning));
    return live
      .toSorted(
        (left, right) =>
          rank(left) - rank(right) ||
          this.#loads.givenBy(left.nodeId) - this.#loads.givenBy(right.nodeId) ||
          left.nodeId - right.nodeId,
      )
      .map((node) => node.nodeId);
  }

  #isUsable(chunk: ShortChunk, nodeId: number): boolean {
    return this.#places.isUsable(nodeId) && !this.#view.isAvoided(chunk.chunkId, nodeId);
  }
}
