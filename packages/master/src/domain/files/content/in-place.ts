import { fitsInReserve } from "@holdfast/base";
import { replicasNeeded } from "../../cluster/chunks/decide.ts";
import { isNearlyFull } from "../../cluster/chunks/placement/plan.ts";
import type { DecideContext, ObservedNode } from "../../kernel/decision.ts";
import { readStandings } from "../../cluster/nodes/standing.ts";
import { clusterTable } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";

/** A pack that contains bytes of deleted files. */
export interface PackWithDeadBytes {
  readonly chunkId: number;
  /** Both count one replica. */
  readonly heldBytes: number;
  readonly deadBytes: number;
  readonly confirmedNodeIds: readonly number[];
}

export interface InPlaceContext extends Pick<DecideContext, "nodes" | "writeCopiesMin"> {
  readonly packs: Iterable<PackWithDeadBytes>;
  /** Packs that the caller could not read. */
  readonly skippedPackIds: readonly number[];
}

/** What compaction can do for nodes that are low on space. */
export interface InPlacePlan {
  /** Whether there is such a node. */
  readonly isLowOnSpace: boolean;
  /** The pack to rewrite next. */
  readonly packId: number | undefined;
  /** Dead bytes on such nodes in packs that can't be rewritten now, for lack of space or of running nodes. */
  readonly blockedBytes: number;
}

/**
 * Chooses the next pack to rewrite on its own nodes, with their reserve (ADR 35). The pack with the fewest held bytes
 * comes first: it needs the least space, and what it frees lets larger ones follow.
 */
export function planInPlace(tables: TableReader, context: InPlaceContext): InPlacePlan {
  const cluster = tables.get(clusterTable, []);
  const live = [...context.nodes.values()].filter(({ liveness }) => liveness === "live");
  const low = live.filter((node) => node.isLowOnSpace === true || isNearlyFull(node, cluster?.chunkSizeBytes ?? 0));
  if (cluster === undefined || low.length === 0) return { isLowOnSpace: false, packId: undefined, blockedBytes: 0 };
  const lowIds = new Set(low.map(({ nodeId }) => nodeId));
  const freeBytesById = freeBytesOnDisks(live);
  const { counts } = readStandings(tables);
  let next: PackWithDeadBytes | undefined;
  let blockedBytes = 0;
  for (const pack of context.packs) {
    const lowCount = pack.confirmedNodeIds.filter((nodeId) => lowIds.has(nodeId)).length;
    if (lowCount === 0 || context.skippedPackIds.includes(pack.chunkId)) continue;
    const nodeIds = pack.confirmedNodeIds.filter(counts);
    const write = { lengthBytes: pack.heldBytes, replicaCount: nodeIds.length };
    const fits = nodeIds.every((nodeId) => fitsInReserve(write, freeBytesById.get(nodeId) ?? 0));
    if (!fits || nodeIds.length < replicasNeeded(cluster, context)) blockedBytes += lowCount * pack.deadBytes;
    else if (next === undefined || isBefore(pack, next)) next = pack;
  }
  return { isLowOnSpace: true, packId: next?.chunkId, blockedBytes };
}

function isBefore(left: PackWithDeadBytes, right: PackWithDeadBytes): boolean {
  return (left.heldBytes - right.heldBytes || left.chunkId - right.chunkId) < 0;
}

/** By node id, without failed disks. Nodes that share a disk each report a part of what is free there. */
function freeBytesOnDisks(nodes: readonly ObservedNode[]): ReadonlyMap<number, number> {
  const working = nodes.filter(({ diskState }) => diskState !== "failed");
  const result = new Map<number, number>();
  for (const group of Map.groupBy(working, ({ diskGroup }) => diskGroup).values()) {
    const freeBytes = group.reduce((sum, node) => sum + node.freeBytes, 0);
    for (const { nodeId } of group) result.set(nodeId, freeBytes);
  }
  return result;
}
