import { sumOf } from "@holdfast/base";
import {
  isFullyProtected,
  nodesOf,
  NodeSums,
  placementObstacle,
  type CountedSet,
  type PartnerOrder,
  type Reliance,
} from "@holdfast/domain/cluster";
import { compareSpread, isReliable, relianceAmong, type ReplicaNode } from "../replication/replica-node.ts";
import { EnterableSets } from "./enterable-sets.ts";

/** The limits that determine when balancing moves replicas, and how fast. */
export interface BalanceLimits {
  /**
   * The tolerance as a fraction of the node's capacity. A node is out of balance only if its usage differs from its
   * fair share by more than each of three amounts: this tolerance, `toleranceOfFairShare` and the size of two chunks.
   */
  readonly toleranceOfCapacity: number;
  /** The tolerance as a fraction of the node's fair share. */
  readonly toleranceOfFairShare: number;
  /** The maximum number of moves in progress: in total, to one node, and from one node. */
  readonly movesMax: number;
  readonly inPerTargetMax: number;
  readonly outPerSourceMax: number;
  /** The maximum rate at which one node fetches replicas for balancing. */
  readonly bytesPerSecondMax: number;
}

/** A move in progress. Either the target node has no confirmed replica yet, or the source node still has a replica. */
export interface ActiveMove {
  readonly chunkId: number;
  readonly lengthBytes: number;
  /** The node that gives up its replica. */
  readonly sourceId: number;
  readonly targetId: number;
  /** True if the target's replica is confirmed, in which case the copy sets already include its bytes. */
  readonly isConfirmed: boolean;
}

/** The state of the cluster on which a plan is based. */
export interface BalanceView {
  readonly nodes: readonly ReplicaNode[];
  readonly sets: readonly CountedSet[];
  readonly active: readonly ActiveMove[];
  readonly replication: number;
  readonly chunkSizeBytes: number;
  /** The cached partner order of `nodes`. It is computed if it is missing. */
  readonly order?: PartnerOrder | undefined;
  readonly limits: BalanceLimits;
}

/** An instruction to move `count` chunks of a copy set from the source node to the target node. */
export interface SetMove {
  readonly key: string;
  readonly sourceId: number;
  readonly targetId: number;
  readonly count: number;
}

/** The moves to start now, and an estimate of the remaining work. */
export interface BalancePlan {
  readonly moves: readonly SetMove[];
  /** The estimated number of remaining moves, excluding those in progress. */
  readonly plannedMoves: number;
  readonly plannedBytes: number;
  /** The difference in fill level between the fullest and the emptiest node, in thousandths of their capacity. */
  readonly spreadPerMille: number;
  /** True if the nodes are out of balance, but no move would help without violating the zone rules or the limits. */
  readonly isStuck: boolean;
}

/** How full a node is compared with its fair share. The planner updates the level for every planned move. */
interface Level {
  readonly node: ReplicaNode;
  /** The bytes on the node after the moves in progress have finished. */
  bytes: number;
  readonly fairBytes: number;
  readonly toleranceBytes: number;
  incoming: number;
  outgoing: number;
}

/**
 * Plans moves from nodes that hold more than their fair share to nodes that hold less, until all nodes are within the
 * tolerance. The plan depends only on the view, so a new leader computes the same plan. Every move brings the cluster
 * closer to the fair shares, so balancing terminates. No move worsens a chunk's spread, as judged by `compareSpread`. A
 * chunk is moved only if all its replicas are on nodes that are staying in the cluster.
 */
export function planBalance(view: BalanceView): BalancePlan {
  const levels = levelsOf(view);
  const spreadPerMille = spreadOf(levels);
  const isUnbalanced = levels.some((level) => Math.abs(level.bytes - level.fairBytes) > level.toleranceBytes);
  if (!isUnbalanced || levels.length < 2)
    return { moves: [], plannedMoves: 0, plannedBytes: 0, spreadPerMille, isStuck: false };
  const surplus = sumOf(levels, (level) => Math.max(0, level.bytes - level.fairBytes));
  const moves = new Planning(view, levels).plan();
  const isStuck = moves.length === 0 && view.active.length === 0;
  const plannedBytes = isStuck ? 0 : surplus;
  const plannedMoves = Math.ceil(plannedBytes / averageChunkBytes(view));
  return { moves, plannedMoves, plannedBytes, spreadPerMille, isStuck };
}

/** Returns the levels of the nodes that take part in balancing: those that are reliable and have a known capacity. */
function levelsOf({ nodes, sets, active, chunkSizeBytes, limits }: BalanceView): readonly Level[] {
  const participants = nodes.filter((node) => isReliable(node) && node.capacityBytes > 0);
  const bytes = new NodeSums(participants);
  for (const set of sets) for (const nodeId of set.nodeIds) bytes.add(nodeId, set.heldBytes);
  for (const { sourceId, targetId, lengthBytes, isConfirmed } of active) {
    if (!isConfirmed) bytes.add(targetId, lengthBytes);
    bytes.add(sourceId, -lengthBytes);
  }
  const total = sumOf(participants, (node) => bytes.of(node.nodeId));
  const capacity = sumOf(participants, (node) => node.capacityBytes);
  return participants.map((node) => {
    const fairBytes = (total * node.capacityBytes) / capacity;
    const { toleranceOfCapacity, toleranceOfFairShare } = limits;
    const toleranceBytes = Math.max(
      2 * chunkSizeBytes,
      toleranceOfCapacity * node.capacityBytes,
      toleranceOfFairShare * fairBytes,
    );
    const incoming = active.filter((move) => move.targetId === node.nodeId).length;
    const outgoing = active.filter((move) => move.sourceId === node.nodeId).length;
    return { node, bytes: bytes.of(node.nodeId), fairBytes, toleranceBytes, incoming, outgoing };
  });
}

function spreadOf(levels: readonly Level[]): number {
  const fills = levels.map((level) => level.bytes / level.node.capacityBytes);
  return fills.length === 0 ? 0 : Math.round(1000 * (Math.max(...fills) - Math.min(...fills)));
}

function averageChunkBytes({ sets, chunkSizeBytes }: BalanceView): number {
  const count = sumOf(sets, (set) => set.heldCount);
  const bytes = sumOf(sets, (set) => set.heldBytes);
  return count === 0 || bytes === 0 ? chunkSizeBytes : bytes / count;
}

/** A possible move of one chunk of `set` from `source` to a given target. */
interface Candidate {
  readonly set: CountedSet;
  readonly source: Level;
  readonly chunkBytes: number;
  readonly score: number;
}

class Planning {
  readonly #view: BalanceView;
  readonly #levels: readonly Level[];
  readonly #byId: ReadonlyMap<number, Level>;
  readonly #nodes: ReadonlyMap<number, ReplicaNode>;
  readonly #enterable: EnterableSets;
  readonly #reliance: Reliance;
  /** Whether some node is above its tolerance. Every node below its fair share is then a target. */
  readonly #hasOverfullNode: boolean;
  /** The number of chunks that the plan already moves from each copy set, indexed by the set's key. */
  readonly #taken = new Map<string, number>();

  constructor(view: BalanceView, levels: readonly Level[]) {
    this.#view = view;
    this.#levels = levels;
    this.#byId = new Map(levels.map((level) => [level.node.nodeId, level]));
    this.#nodes = new Map(view.nodes.map((node) => [node.nodeId, node]));
    this.#hasOverfullNode = levels.some((level) => level.bytes - level.fairBytes > level.toleranceBytes);
    this.#enterable = new EnterableSets(view);
    this.#reliance = relianceAmong(view.nodes, view.replication);
  }

  /** Fills the targets one after another, beginning with the emptiest. */
  plan(): readonly SetMove[] {
    const { active, limits, chunkSizeBytes } = this.#view;
    const moves = new Map<string, SetMove>();
    let open = limits.movesMax - active.length;
    const targets = this.#levels
      .filter((level) => level.bytes < level.fairBytes && placementObstacle(level.node, chunkSizeBytes) === undefined)
      .filter((level) => !level.node.hasWarning)
      .filter((level) => this.#hasOverfullNode || level.fairBytes - level.bytes > level.toleranceBytes)
      .toSorted(
        (left, right) =>
          left.bytes / left.fairBytes - right.bytes / right.fairBytes || left.node.nodeId - right.node.nodeId,
      );
    for (const target of targets) {
      while (open > 0 && target.incoming < limits.inPerTargetMax) {
        const candidate = this.#bestCandidate(target);
        if (candidate === undefined) break;
        this.#take(moves, candidate, target);
        open -= 1;
      }
    }
    return [...moves.values()];
  }

  #take(moves: Map<string, SetMove>, { set, source, chunkBytes }: Candidate, target: Level): void {
    const move = { key: set.key, sourceId: source.node.nodeId, targetId: target.node.nodeId };
    const name = `${move.key}:${move.sourceId}>${move.targetId}`;
    moves.set(name, { ...move, count: (moves.get(name)?.count ?? 0) + 1 });
    this.#taken.set(set.key, (this.#taken.get(set.key) ?? 0) + 1);
    source.bytes -= chunkBytes;
    source.outgoing += 1;
    target.bytes += chunkBytes;
    target.incoming += 1;
  }

  /** Returns the highest-scoring move to the given target, or undefined if no move helps. */
  #bestCandidate(target: Level): Candidate | undefined {
    let best: Candidate | undefined;
    let bestPosition = Number.POSITIVE_INFINITY;
    const mayGive = (sourceId: number): boolean => {
      const source = this.#byId.get(sourceId);
      return (
        source !== undefined && source.outgoing < this.#view.limits.outPerSourceMax && scoreOf(source, target, 1) > 0
      );
    };
    for (const { set, position } of this.#enterable.of(target.node.nodeId, mayGive)) {
      if (set.heldCount <= (this.#taken.get(set.key) ?? 0)) continue;
      if (set.nodeIds.includes(target.node.nodeId)) continue;
      const bestScore = best?.score ?? 0;
      // Among equal scores, the set that comes first in the view wins.
      const isFirst = position < bestPosition;
      const candidate = this.#candidateOf(
        set,
        target,
        (score) => score > bestScore || (score === bestScore && isFirst),
      );
      if (candidate === undefined) continue;
      best = candidate;
      bestPosition = position;
    }
    return best;
  }

  /** Returns the best move from a set. The spread is costly to check, so that is done only for scores that would win. */
  #candidateOf(set: CountedSet, target: Level, wouldWin: (score: number) => boolean): Candidate | undefined {
    const chunkBytes = set.heldBytes / set.heldCount;
    let best: Candidate | undefined;
    for (const nodeId of set.nodeIds) {
      const source = this.#byId.get(nodeId);
      if (source === undefined || source.outgoing >= this.#view.limits.outPerSourceMax) continue;
      const score = scoreOf(source, target, chunkBytes);
      if (score <= 0 || !wouldWin(score) || (best !== undefined && score <= best.score)) continue;
      const ends = { sourceId: source.node.nodeId, targetId: target.node.nodeId };
      if (this.#enterable.mayEnter(set, ends) && this.#keepsSpread(set, source.node, target.node))
        best = { set, source, chunkBytes, score };
    }
    return best;
  }

  #keepsSpread(set: CountedSet, source: ReplicaNode, target: ReplicaNode): boolean {
    const moved = { ...set, nodeIds: [target.nodeId] };
    if (set.stripe !== undefined && !isFullyProtected(moved, this.#reliance)) return false;
    const before = nodesOf(set)
      .map((nodeId) => this.#nodes.get(nodeId))
      .filter((node) => node !== undefined);
    const after = [...before.filter((node) => node !== source), target];
    return compareSpread(after, before) >= 0;
  }
}

/**
 * Scores a move by how many bytes closer it brings both nodes to their fair shares. A bonus of at most one byte breaks
 * ties in favour of the source that is most overfull relative to its capacity. The score is 0 if the move does not
 * help, or if both nodes are within their tolerance.
 */
function scoreOf(source: Level, target: Level, chunkBytes: number): number {
  const over = source.bytes - source.fairBytes;
  const under = target.fairBytes - target.bytes;
  if (over <= source.toleranceBytes && under <= target.toleranceBytes) return 0;
  if (over <= 0 || under <= 0) return 0;
  const gainBytes = over + under - Math.abs(over - chunkBytes) - Math.abs(under - chunkBytes);
  const tieBreaker = Math.min(1, over / Math.max(1, source.node.capacityBytes));
  return gainBytes <= 0 ? 0 : gainBytes + tieBreaker;
}
