import { ok } from "@holdfast/base";
import type { Clock, KeyValueStore } from "@holdfast/runtime";
import type { Submitter } from "../../application/submission.ts";
import { decideCancelMoves } from "../../domain/cluster/chunks/decide-moves.ts";
import { readHousekeeping } from "../../domain/kernel/state.ts";
import type { TableReader } from "../../domain/store/tables.ts";
import type { ReplicaNode } from "../replication/replica-node.ts";
import type { ClusterView } from "../replication/cluster-view.ts";
import { remainingMsAt, type SentCopy } from "../replication/memory.ts";
import { listChunksOf } from "../replication/read-replicas.ts";
import type { PlannedCopy } from "../replication/copy-command.ts";
import type { FleetProgress } from "../fleet-progress.ts";
import type { RepairPlan } from "../repair/plan.ts";
import { planBalance, type ActiveMove, type BalanceLimits, type BalancePlan } from "./plan.ts";
import { planSpread } from "./spread.ts";

/** How often the levels are looked at, besides the limits. */
export interface BalancePace {
  readonly intervalMs: number;
}

export interface BalancerOptions {
  readonly limits: BalanceLimits & BalancePace;
  readonly resendAfterMs: number;
  readonly giveUpAfterMs: number;
  readonly store: KeyValueStore;
  readonly tables: TableReader;
  readonly submitter: Submitter;
  readonly clock: Clock;
  readonly fleetProgress: FleetProgress;
}

/** A replica that is requested for balance. */
export type PlannedMove = PlannedCopy & { readonly leavesId: number };

/** The leader's side of moves: what `planBalance` wants, chunk by chunk, and the moves that are under way. */
export class Balancer {
  readonly #options: BalancerOptions;
  #nextCheckMs = 0;
  #plan: BalancePlan = { moves: [], plannedMoves: 0, plannedBytes: 0, spreadPerMille: 0, isStuck: false };
  /** Why nothing may be begun now, or empty. */
  #restReason = "";
  #isPlanOutdated = false;

  constructor(options: BalancerOptions) {
    this.#options = options;
  }

  /** Whether it has to plan again even if nothing changes. */
  get hasWork(): boolean {
    return this.#isPlanOutdated || (this.#plan.moves.length > 0 && this.#restReason === "");
  }

  /** Commands that go out now: moves that nobody answered for, those that an earlier leader began, and new ones. */
  async plan(clusterView: ClusterView, repairs: RepairPlan): Promise<readonly PlannedMove[]> {
    const { clock, limits } = this.#options;
    this.#restReason = this.#reasonToRest(clusterView, repairs);
    const nowMs = clock.monotonicMs();
    const again = this.#again(clusterView, nowMs);
    // A new leader has not heard all nodes yet: with half of them the fair shares would be others.
    const isUnsure = clusterView.nodes.some((node) => node.liveness === "unknown");
    this.#isPlanOutdated = nowMs < this.#nextCheckMs || isUnsure;
    if (this.#isPlanOutdated) return again;
    this.#nextCheckMs = nowMs + limits.intervalMs;
    const active = this.#activeMoves(clusterView, nowMs);
    const { nodes, sets, order, cluster } = clusterView;
    const { replication, chunkSizeBytes } = cluster;
    const view = { nodes, sets, order, active, replication, chunkSizeBytes, limits };
    const spread = planSpread(view);
    this.#plan = { ...planBalance(view), ...(spread === undefined ? {} : { ...spread, isStuck: false }) };
    return this.#restReason === "" ? [...again, ...(await this.#choose(clusterView))] : again;
  }

  /** Issues trim commands for the places of moves that came to nothing. */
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
    await this.#options.submitter.submit({
      actor: "controller:balance",
      decide: (tables, context) => ok({ events: decideCancelMoves(tables, chunkIds, context), outcome: {} }),
    });
  }

  showProgress({ moves, memory }: ClusterView): void {
    const restReason = this.#restReason;
    const { fleetProgress, clock } = this.#options;
    const rate = memory.rate(clock.monotonicMs(), ["balance"]);
    const { plannedMoves, plannedBytes, spreadPerMille, isStuck } = this.#plan;
    const stuck = "Nodes are unequally full, but no move keeps zones and racks apart and finds room.";
    const hasWork = plannedMoves > 0 || isStuck;
    fleetProgress.setBalance({
      plannedMoves: BigInt(plannedMoves),
      activeMoves: BigInt(moves.length),
      doneMoves: BigInt(memory.doneMoves),
      bytesPerSecond: BigInt(rate.bytesPerSecond),
      remainingMs: BigInt(remainingMsAt(rate, plannedBytes)),
      spreadPerMille,
      stoppedReason: hasWork ? (isStuck && restReason === "" ? stuck : restReason) : "",
    });
  }

  #reasonToRest({ nodes, memory, nowMs }: ClusterView, repairs: RepairPlan): string {
    if (readHousekeeping(this.#options.tables).isBalancePaused) return "An administrator paused balancing.";
    if (repairs.stoppedReason !== "") return repairs.stoppedReason;
    const isRepairing = repairs.copies.length > 0 || memory.active(nowMs).some(({ purpose }) => purpose !== "balance");
    return isRepairing ? "Balancing waits until repair and draining are done." : replacingReason(nodes);
  }

  #again({ nodes, moves, memory }: ClusterView, nowMs: number): readonly PlannedMove[] {
    const sent = new Map(memory.active(nowMs).map((replica) => [`${replica.chunkId}/${replica.targetId}`, replica]));
    const live = liveNodes(nodes);
    return moves.flatMap(({ chunkId, row, move }) => {
      const targetId = move.targetNodeId;
      if (row.confirmedNodeIds.includes(targetId) || !live.has(targetId)) return [];
      const known = sent.get(`${chunkId}/${targetId}`);
      if (memory.isAvoided(chunkId, targetId)) return [];
      if (known !== undefined && (known.purpose !== "balance" || known.sentAgoMs < this.#options.resendAfterMs))
        return [];
      const sourceIds = row.confirmedNodeIds.filter((nodeId) => live.has(nodeId));
      if (sourceIds.length === 0) return [];
      const leavesId = known?.leavesId ?? 0;
      return [{ chunkId, targetId, sourceIds, isNewPlace: false, purpose: "balance" as const, leavesId }];
    });
  }

  /** A move lasts until its source gave its replica up. Which one that will be, a new leader guesses: the fullest. */
  #activeMoves({ nodes, moves, memory }: ClusterView, nowMs: number): readonly ActiveMove[] {
    const leaves = new Map(memory.active(nowMs).map((replica) => [replica.chunkId, replica.leavesId]));
    const fill = new Map(nodes.map((node) => [node.nodeId, node.heldBytes / Math.max(1, node.capacityBytes)]));
    return moves.map(({ chunkId, row, move }) => {
      const { targetNodeId: targetId } = move;
      const [fullest = 0] = row.confirmedNodeIds
        .filter((nodeId) => nodeId !== targetId)
        .toSorted((left, right) => (fill.get(right) ?? 0) - (fill.get(left) ?? 0));
      const sourceId = leaves.get(chunkId) || fullest;
      // Once it is confirmed, its bytes are in the sets.
      const isThere = row.confirmedNodeIds.includes(targetId);
      return { chunkId, lengthBytes: row.lengthBytes, sourceId, targetId, isThere };
    });
  }

  async #choose({ nodes, moves, memory }: ClusterView): Promise<readonly PlannedMove[]> {
    const { store, tables, clock } = this.#options;
    const live = liveNodes(nodes);
    const busy = new Set([
      ...moves.map(({ chunkId }) => chunkId),
      ...memory.active(clock.monotonicMs()).map(({ chunkId }) => chunkId),
    ]);
    const chosen: PlannedMove[] = [];
    for (const { key, sourceId, targetId, count } of this.#plan.moves) {
      const chunks = await listChunksOf(store, tables, { key, limit: count + busy.size });
      const free = chunks.filter(
        ({ chunkId, row }) =>
          !busy.has(chunkId) && !row.placedNodeIds.includes(targetId) && !memory.isAvoided(chunkId, targetId),
      );
      for (const { chunkId, row } of free.slice(0, count)) {
        busy.add(chunkId);
        // The node that gives its replica up has it read for the last time: the others are spared.
        const sourceIds = row.confirmedNodeIds
          .filter((nodeId) => live.has(nodeId))
          .toSorted((left, right) => Number(right === sourceId) - Number(left === sourceId));
        chosen.push({ chunkId, targetId, sourceIds, isNewPlace: true, purpose: "balance", leavesId: sourceId });
      }
    }
    return chosen.filter((replica) => replica.sourceIds.length > 0);
  }
}

/** A newcomer gets what the node before it held, not a part of what everybody else holds. */
function replacingReason(nodes: readonly ReplicaNode[]): string {
  const replaced = nodes.find(
    ({ successorId }) =>
      successorId !== undefined &&
      nodes.some((node) => node.nodeId === successorId && node.isActive && node.liveness !== "dead"),
  );
  return replaced === undefined ? "" : `Balancing waits until ${replaced.name} has been replaced.`;
}

function liveNodes(nodes: readonly ReplicaNode[]): ReadonlySet<number> {
  return new Set(nodes.filter((node) => node.liveness === "live").map((node) => node.nodeId));
}
