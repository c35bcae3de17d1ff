import { decideCancelMoves, replicasWanted } from "@holdfast/domain/cluster";
import { readHousekeeping } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import type { Clock, KeyValueStore } from "@holdfast/runtime";
import type { Submitter } from "../../application/submission.ts";
import { submitEvents } from "../controller.ts";
import type { FleetProgress } from "../fleet-progress.ts";
import type { RepairPlan } from "../repair/plan.ts";
import type { ClusterView } from "../replication/cluster-view.ts";
import type { PlannedCopy } from "../replication/copy-command.ts";
import { remainingMsAt, type SentCopy } from "../replication/memory.ts";
import { listChunksOf, type SeenMove } from "../replication/read-replicas.ts";
import { fillOf, liveNodeIds, type ReplicaNode } from "../replication/replica-node.ts";
import { planBalance, type ActiveMove, type BalanceLimits, type BalancePlan } from "./plan.ts";
import { planSpread } from "./spread.ts";

/** How often the balancer compares the fill levels of the nodes. */
export interface BalancePace {
  readonly intervalMs: number;
}

export interface BalancerOptions {
  readonly limits: BalanceLimits & BalancePace;
  readonly resendAfterMs: number;
  readonly store: KeyValueStore;
  readonly tables: TableReader;
  readonly submitter: Submitter;
  readonly clock: Clock;
  readonly fleetProgress: FleetProgress;
}

/** Turns the plans of `planBalance` into copy commands for individual chunks, and tracks the moves in progress. */
export class Balancer {
  readonly #options: BalancerOptions;
  #nextCheckMs = 0;
  #plan: BalancePlan = { moves: [], plannedMoves: 0, plannedBytes: 0, spreadPerMille: 0, isStuck: false };
  /** Why no new move may start, or undefined if moves may start. */
  #pauseReason: string | undefined;
  #isPlanOutdated = false;

  constructor(options: BalancerOptions) {
    this.#options = options;
  }

  /** Whether the balancer must plan again even if the cluster does not change. */
  get hasWork(): boolean {
    return this.#isPlanOutdated || (this.#plan.moves.length > 0 && this.#pauseReason === undefined);
  }

  /**
   * Returns the copy commands to send now. They cover new moves, moves whose earlier command was not answered, and
   * moves that an earlier leader began.
   */
  async plan(clusterView: ClusterView, repairs: RepairPlan): Promise<readonly PlannedCopy[]> {
    const { clock, limits } = this.#options;
    this.#pauseReason = this.#reasonToPause(clusterView, repairs);
    const nowMs = clock.monotonicMs();
    const resent = this.#movesToResend(clusterView, nowMs);
    // The fair shares would be wrong until a new leader has heard from all nodes.
    const isUnsure = clusterView.nodes.some((node) => node.liveness === "unknown");
    this.#isPlanOutdated = nowMs < this.#nextCheckMs || isUnsure;
    if (this.#isPlanOutdated) return resent;
    this.#nextCheckMs = nowMs + limits.intervalMs;
    const active = this.#activeMoves(clusterView, nowMs);
    const { nodes, sets, order, cluster } = clusterView;
    const { replication, chunkSizeBytes } = cluster;
    const view = { nodes, sets, order, active, replication, chunkSizeBytes, limits };
    const spread = planSpread(view);
    const balance = planBalance(view);
    // Moves that spread replicas over more machines take priority over moves that even out the nodes.
    this.#plan = spread === undefined ? balance : { ...balance, ...spread, isStuck: false };
    return this.#pauseReason === undefined ? [...resent, ...(await this.#chooseChunks(clusterView))] : resent;
  }

  /**
   * Cancels each move whose target node has failed or become unusable, and trims the replica that was placed on that
   * node.
   */
  async cancelLost({ nodes, moves, memory }: ClusterView, givenUp: readonly SentCopy[]): Promise<void> {
    const givenUpChunkIds = givenUp.filter(({ purpose }) => purpose === "balance").map(({ chunkId }) => chunkId);
    const usable = new Set(
      nodes.filter((node) => node.isActive && node.liveness !== "dead").map((node) => node.nodeId),
    );
    const lost = moves.filter(
      ({ chunkId, row, move }) =>
        !row.confirmedNodeIds.includes(move.targetNodeId) &&
        (givenUpChunkIds.includes(chunkId) ||
          memory.isAvoided(chunkId, move.targetNodeId) ||
          !usable.has(move.targetNodeId)),
    );
    if (lost.length === 0) return;
    const chunkIds = lost.map(({ chunkId }) => chunkId);
    await submitEvents(this.#options.submitter, "balance", (tables, context) =>
      decideCancelMoves(tables, chunkIds, context),
    );
  }

  /** Publishes the progress of balancing for the cluster status. */
  showProgress(clusterView: ClusterView): void {
    const { memory } = clusterView;
    const { fleetProgress, clock } = this.#options;
    const rate = memory.rate(clock.monotonicMs(), ["balance"]);
    const { plannedMoves, plannedBytes, spreadPerMille, isStuck } = this.#plan;
    const stuck =
      "The nodes are unevenly filled, but no node with enough free space can take replicas without reducing their spread over zones and racks.";
    const stoppedReason = this.#pauseReason ?? (isStuck ? stuck : "");
    const hasWork = plannedMoves > 0 || isStuck;
    fleetProgress.setBalance({
      plannedMoves: BigInt(plannedMoves),
      activeMoves: BigInt(movesInProgress(clusterView).length),
      doneMoves: BigInt(memory.doneMoves),
      bytesPerSecond: BigInt(rate.bytesPerSecond),
      remainingMs: BigInt(remainingMsAt(rate, plannedBytes)),
      spreadPerMille,
      stoppedReason: hasWork ? stoppedReason : "",
    });
  }

  #reasonToPause({ nodes, memory, nowMs }: ClusterView, repairs: RepairPlan): string | undefined {
    if (readHousekeeping(this.#options.tables).isBalancePaused) return "An administrator paused balancing.";
    if (repairs.stoppedReason !== undefined) return repairs.stoppedReason;
    const isRepairing = repairs.copies.length > 0 || memory.active(nowMs).some(({ purpose }) => purpose !== "balance");
    return isRepairing ? "Balancing waits until repair and draining have finished." : replacingReason(nodes);
  }

  #movesToResend({ nodes, moves, memory }: ClusterView, nowMs: number): readonly PlannedCopy[] {
    const sent = new Map(memory.active(nowMs).map((replica) => [`${replica.chunkId}/${replica.targetId}`, replica]));
    const live = liveNodeIds(nodes);
    return moves.flatMap(({ chunkId, row, move }) => {
      const targetId = move.targetNodeId;
      if (row.confirmedNodeIds.includes(targetId) || !live.has(targetId)) return [];
      const known = sent.get(`${chunkId}/${targetId}`);
      if (memory.isAvoided(chunkId, targetId)) return [];
      if (known !== undefined && (known.purpose !== "balance" || known.sentAgoMs < this.#options.resendAfterMs))
        return [];
      const sourceIds = row.confirmedNodeIds.filter((nodeId) => live.has(nodeId));
      if (sourceIds.length === 0) return [];
      const leavingId = known?.leavingId;
      return [{ chunkId, targetId, sourceIds, isNewPlace: false, purpose: "balance" as const, leavingId }];
    });
  }

  /**
   * Returns the moves in progress. A move lasts until the source node has given up its replica. A new leader does not
   * know the sources of earlier moves, so it assumes that each source is the fullest node holding the chunk.
   */
  #activeMoves(clusterView: ClusterView, nowMs: number): readonly ActiveMove[] {
    const { nodes, memory } = clusterView;
    const leaves = new Map(memory.active(nowMs).map((replica) => [replica.chunkId, replica.leavingId]));
    const fill = new Map(nodes.map((node) => [node.nodeId, fillOf(node)]));
    return movesInProgress(clusterView).map(({ chunkId, row, move }) => {
      const { targetNodeId: targetId } = move;
      const [fullest = 0] = row.confirmedNodeIds
        .filter((nodeId) => nodeId !== targetId)
        .toSorted((left, right) => (fill.get(right) ?? 0) - (fill.get(left) ?? 0));
      const sourceId = leaves.get(chunkId) ?? fullest;
      const isConfirmed = row.confirmedNodeIds.includes(targetId);
      return { chunkId, lengthBytes: row.lengthBytes, sourceId, targetId, isConfirmed };
    });
  }

  async #chooseChunks({ nodes, moves, memory }: ClusterView): Promise<readonly PlannedCopy[]> {
    const { store, tables, clock } = this.#options;
    const live = liveNodeIds(nodes);
    const busy = new Set([
      ...moves.map(({ chunkId }) => chunkId),
      ...memory.active(clock.monotonicMs()).map(({ chunkId }) => chunkId),
    ]);
    const chosen: PlannedCopy[] = [];
    for (const { key, sourceId, targetId, count } of this.#plan.moves) {
      const chunks = await listChunksOf(store, tables, { key, limit: count + busy.size });
      const free = chunks.filter(
        ({ chunkId, row }) =>
          !busy.has(chunkId) && !row.placedNodeIds.includes(targetId) && !memory.isAvoided(chunkId, targetId),
      );
      for (const { chunkId, row } of free.slice(0, count)) {
        busy.add(chunkId);
        // Prefer to copy from the node that is giving up its replica, so that the other nodes with a replica get no
        // extra load.
        const sourceIds = row.confirmedNodeIds
          .filter((nodeId) => live.has(nodeId))
          .toSorted((left, right) => Number(right === sourceId) - Number(left === sourceId));
        chosen.push({ chunkId, targetId, sourceIds, isNewPlace: true, purpose: "balance", leavingId: sourceId });
      }
    }
    return chosen.filter((replica) => replica.sourceIds.length > 0);
  }
}

/**
 * Returns the moves that still have to copy or trim a replica. If one of the chunk's nodes has failed, the new replica
 * takes its place and nothing is trimmed. The move's row then stays until that node returns or is removed.
 */
function movesInProgress({ nodes, moves, cluster }: ClusterView): readonly SeenMove[] {
  const stayingIds = new Set(nodes.filter(({ stays }) => stays).map(({ nodeId }) => nodeId));
  return moves.filter(
    ({ set, move }) =>
      !set.nodeIds.includes(move.targetNodeId) ||
      set.nodeIds.filter((nodeId) => stayingIds.has(nodeId)).length > replicasWanted(set, cluster.replication),
  );
}

/**
 * Returns the reason to wait if a node is being replaced. Balancing waits so that the new node receives the old node's
 * replicas instead of replicas from every node.
 */
function replacingReason(nodes: readonly ReplicaNode[]): string | undefined {
  const replaced = nodes.find(
    ({ successorId }) =>
      successorId !== undefined &&
      nodes.some((node) => node.nodeId === successorId && node.isActive && node.liveness !== "dead"),
  );
  return replaced === undefined ? undefined : `Balancing waits until ${replaced.name} has been replaced.`;
}
