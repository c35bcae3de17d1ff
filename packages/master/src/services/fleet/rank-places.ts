import { nodeTable, replicasCount, type NodeRow } from "@holdfast/domain/cluster";
import type { ObservedNode } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import type { ChunkPlace } from "@holdfast/proto/master/v1/content";

/** Sorts the nodes that have a replica of a chunk into the order in which a reader should try them. */
export type PlaceRanker = (tables: TableReader, nodeIds: readonly number[]) => readonly ChunkPlace[];

/**
 * Creates a ranker that sorts nodes first by liveness, then by whether they are slow, and then by load. Nodes of equal
 * rank take turns, because they report their load only once a second. Offline and failed nodes are omitted unless no
 * other node has a replica. In that case they are worth trying, because a node may wrongly be considered offline.
 */
export function createPlaceRanker(observedNodes: () => ReadonlyMap<number, ObservedNode>): PlaceRanker {
  let turn = 0;
  return (tables, nodeIds) => {
    const observed = observedNodes();
    const rows = nodeIds.map((nodeId) => tables.get(nodeTable, [nodeId])).filter((row) => row !== undefined);
    const up = rows.filter((row) => replicasCount(row));
    turn += 1;
    const ranked = (up.length > 0 ? up : rows).map((row, position) => ({
      row,
      rank: rankOf(row, observed),
      turn: (position + turn) % nodeIds.length,
    }));
    ranked.sort((left, right) => left.rank - right.rank || left.turn - right.turn);
    return ranked.map(({ row: { nodeId, address } }) => ({
      $typeName: "holdfast.master.v1.ChunkPlace",
      nodeId,
      address,
    }));
  };
}

/** Loads are compared in steps of this many active reads and writes, so that small differences are ignored. */
const loadStep = 4;
/** A lower rank is better. The values are spaced so that liveness outweighs slowness, and slowness outweighs load. */
const livenessRanks = { live: 0, unknown: 10_000, suspect: 20_000, dead: 30_000 } as const;
const grayRank = 5000;

function rankOf(row: NodeRow, observed: ReadonlyMap<number, ObservedNode>): number {
  const node = observed.get(row.nodeId);
  if (node === undefined) return livenessRanks.unknown;
  const bySlowness = node.warning?.isGray === true ? grayRank : 0;
  const byLoad = Math.floor((node.activeReadCount + node.activeWriteCount) / loadStep);
  return livenessRanks[node.liveness] + bySlowness + Math.min(byLoad, grayRank - 1);
}
