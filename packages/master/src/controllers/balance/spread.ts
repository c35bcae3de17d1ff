import { placementObstacle, replicasWanted } from "@holdfast/domain/cluster";
import { isReliable, type ReplicaNode } from "../replication/replica-node.ts";
import type { BalancePlan, BalanceView, SetMove } from "./plan.ts";

/**
 * Plans moves for replicas that share a machine. Each replica moves to a rack that has no replica of the chunk,
 * regardless of how full the nodes are. Without these moves, files stored while the cluster had only one machine would
 * be lost with that machine. Each move spreads the chunk over one more rack, so balancing never undoes it. Returns
 * undefined if there is nothing to spread.
 */
export function planSpread(
  view: BalanceView,
): Pick<BalancePlan, "moves" | "plannedMoves" | "plannedBytes"> | undefined {
  const { nodes, sets, active, limits, replication, chunkSizeBytes } = view;
  if (new Set(nodes.map(({ machineId }) => machineId)).size < 2) return undefined;
  const reliable = new Map(nodes.filter(isReliable).map((node) => [node.nodeId, node]));
  const targets = nodes
    .filter((node) => placementObstacle(node, chunkSizeBytes) === undefined)
    .toSorted((left, right) => right.freeBytes - left.freeBytes);
  const begun = active.map(({ sourceId, targetId }) => ({ sourceId, targetId }));
  const plan = { moves: [] as SetMove[], plannedMoves: 0, plannedBytes: 0 };
  for (const set of sets) {
    const { key, nodeIds, heldCount, heldBytes } = set;
    const holders = nodeIds.flatMap((nodeId) => reliable.get(nodeId) ?? []);
    const wanted = replicasWanted(set, replication);
    if (heldCount === 0 || nodeIds.length !== wanted || holders.length !== wanted) continue;
    const source = holders.find(
      (node) =>
        node.machineId !== undefined &&
        holders.some((other) => other !== node && other.machineId === node.machineId && isSameRack(node, other)),
    );
    if (source === undefined) continue;
    const target = targets.find((node) => !holders.some((holder) => isSameRack(node, holder)));
    if (target === undefined) continue;
    plan.plannedMoves += heldCount;
    plan.plannedBytes += heldBytes;
    const ends = { sourceId: source.nodeId, targetId: target.nodeId };
    const count = Math.min(
      heldCount,
      limits.movesMax - begun.length,
      limits.inPerTargetMax - begun.filter(({ targetId }) => targetId === ends.targetId).length,
      limits.outPerSourceMax - begun.filter(({ sourceId }) => sourceId === ends.sourceId).length,
    );
    if (count <= 0) continue;
    begun.push(...Array.from({ length: count }, () => ends));
    plan.moves.push({ key, ...ends, count });
  }
  return plan.plannedMoves === 0 ? undefined : plan;
}

function isSameRack(one: ReplicaNode, other: ReplicaNode): boolean {
  return one.zone === other.zone && one.rack === other.rack;
}
