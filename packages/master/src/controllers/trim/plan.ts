import type { TrimReason } from "../../domain/cluster/chunks/decide-replicas.ts";
import { compareSpread, fillOf, isReliable, type ReplicaNode } from "../replication/replica-node.ts";

/** A chunk that is still needed and has either too many replicas or a replica on a draining node. */
export interface OverChunk {
  readonly chunkId: number;
  readonly confirmedNodeIds: readonly number[];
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
 * Chooses at most one replica of each chunk to trim. The wanted number of replicas must remain on reliable nodes, and
 * this condition is checked again when the trim command is decided.
 *
 * A replica is trimmed immediately if its node is draining or a move has replaced it. Any other extra replica is
 * trimmed after the grace period, because a node that has just come back may fail again.
 */
export function planTrims(view: TrimView): readonly PlannedTrim[] {
  const nodes = new Map(view.nodes.map((node) => [node.nodeId, node]));
  const trims: PlannedTrim[] = [];
  for (const chunk of view.chunks) {
    if (trims.length >= view.trimsMax) break;
    const holders = chunk.confirmedNodeIds.map((nodeId) => nodes.get(nodeId)).filter((node) => node !== undefined);
    const trim = planTrim(chunk, holders, view);
    if (trim !== undefined) trims.push(trim);
  }
  return trims;
}

function planTrim(chunk: OverChunk, holders: readonly ReplicaNode[], view: TrimView): PlannedTrim | undefined {
  const { chunkId, moveTargetId } = chunk;
  const reliable = holders.filter(isReliable);
  if (reliable.length < view.replication) return undefined;
  const leaving = holders.find((node) => node.isLeaving);
  if (leaving !== undefined) return { chunkId, nodeId: leaving.nodeId, reason: "drained" };
  if (reliable.length <= view.replication) return undefined;
  const isMoved = reliable.some((node) => node.nodeId === moveTargetId);
  if (!isMoved && chunk.overForMs < view.extraGraceMs) return undefined;
  const victim = chooseVictim(reliable, isMoved ? moveTargetId : undefined);
  if (victim === undefined) return undefined;
  const reasonIfExtra = view.isReplicationLowered ? "replication" : "extra";
  return { chunkId, nodeId: victim.nodeId, reason: isMoved ? "balanced" : reasonIfExtra };
}

/**
 * Chooses the replica whose removal leaves the remaining replicas best spread. In a tie, it chooses the replica on the
 * fullest node.
 */
function chooseVictim(holders: readonly ReplicaNode[], keptId: number | undefined): ReplicaNode | undefined {
  const without = (victim: ReplicaNode) => holders.filter((node) => node !== victim);
  const [victim] = holders
    .filter((node) => node.nodeId !== keptId)
    .toSorted(
      (one, other) =>
        compareSpread(without(other), without(one)) || fillOf(other) - fillOf(one) || one.nodeId - other.nodeId,
    );
  return victim;
}
