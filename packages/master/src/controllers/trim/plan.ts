import { parityCountOf, type StorageClass } from "@holdfast/base";
import {
  isFullyProtected,
  withoutReplica,
  type CopySet,
  type Reliance,
  type TrimReason,
} from "@holdfast/domain/cluster";
import {
  compareSpread,
  fillOf,
  findAwayNode,
  isReliable,
  relianceAmong,
  type ReplicaNode,
} from "../replication/replica-node.ts";

/** A chunk that is still needed and has either too many replicas or a replica on a draining node. */
export interface OverChunk extends CopySet {
  readonly chunkId: number;
  /** How long the leader has seen the chunk in this state. */
  readonly overForMs: number;
  /**
   * The node to which the chunk is being moved for balancing, if any. Another node gives up its replica in exchange.
   */
  readonly moveTargetId: number | undefined;
}

/** The state of the cluster on which a plan is based. */
export interface TrimView {
  readonly nodes: readonly ReplicaNode[];
  readonly chunks: readonly OverChunk[];
  readonly replication: number;
  /** True if the replication setting was lowered. Extra replicas are then trimmed with the reason "replication". */
  readonly isReplicationLowered: boolean;
  /** The class of the cluster, if the conversion is paused. Chunks that wait for a stripe then keep all their replicas. */
  readonly pausedClass?: StorageClass | undefined;
  readonly extraGraceMs: number;
  /** The maximum number of trims in one plan. */
  readonly trimsMax: number;
}

/** A replica to mark for removal. */
export interface PlannedTrim {
  readonly chunkId: number;
  readonly nodeId: number;
  readonly reason: TrimReason;
}

/**
 * Chooses at most one replica of each chunk to trim. The chunk must remain fully protected by reliable nodes, and
 * this condition is checked again when the trim command is decided.
 *
 * A replica is trimmed immediately if its node is draining or a move has replaced it. Any other extra replica is
 * trimmed after the grace period, because a node that has just come back may fail again.
 */
export function planTrims(view: TrimView): readonly PlannedTrim[] {
  const nodes = new Map(view.nodes.map((node) => [node.nodeId, node]));
  const reliance = relianceAmong(view.nodes, view.replication);
  const isNodeAway = findAwayNode(view.nodes) !== undefined;
  const trims: PlannedTrim[] = [];
  for (const chunk of view.chunks) {
    if (trims.length >= view.trimsMax) break;
    if (isNodeAway && chunk.stripe !== undefined && !chunk.nodeIds.some((id) => nodes.get(id)?.isLeaving)) continue;
    const holders = chunk.nodeIds.map((nodeId) => nodes.get(nodeId)).filter((node) => node !== undefined);
    const trim = planTrim(chunk, holders, { ...view, reliance });
    if (trim !== undefined) trims.push(trim);
  }
  return trims;
}

function planTrim(
  chunk: OverChunk,
  holders: readonly ReplicaNode[],
  view: TrimView & { readonly reliance: Reliance },
): PlannedTrim | undefined {
  const { chunkId, moveTargetId } = chunk;
  const spare = holders.filter(({ nodeId }) => isFullyProtected(withoutReplica(chunk, nodeId), view.reliance));
  const leaving = spare.find((node) => node.isLeaving);
  if (leaving !== undefined) return { chunkId, nodeId: leaving.nodeId, reason: "drained" };
  const reliable = holders.filter(isReliable);
  const isMoved = reliable.some((node) => node.nodeId === moveTargetId);
  const { pausedClass } = view;
  const isPaused = pausedClass !== undefined && !chunk.stripe && parityCountOf(chunk.storageClass ?? pausedClass) > 0;
  if (!isMoved && (isPaused || chunk.overForMs < view.extraGraceMs)) return undefined;
  const candidates = spare.filter(isReliable);
  // If another member of the stripe now needs the machine that a move chose, the new replica is the one to go.
  const others = candidates.filter((node) => !isMoved || node.nodeId !== moveTargetId);
  const victim = chooseVictim(reliable, others.length > 0 ? others : candidates);
  if (victim === undefined) return undefined;
  const reasonIfExtra = view.isReplicationLowered ? "replication" : "extra";
  return { chunkId, nodeId: victim.nodeId, reason: isMoved ? "balanced" : reasonIfExtra };
}

/**
 * Chooses the replica whose removal leaves the remaining replicas best spread. In a tie, it chooses the replica on the
 * fullest node.
 */
function chooseVictim(holders: readonly ReplicaNode[], candidates: readonly ReplicaNode[]): ReplicaNode | undefined {
  const without = (victim: ReplicaNode) => holders.filter((node) => node !== victim);
  const [victim] = candidates.toSorted(
    (one, other) =>
      compareSpread(without(other), without(one)) || fillOf(other) - fillOf(one) || one.nodeId - other.nodeId,
  );
  return victim;
}
