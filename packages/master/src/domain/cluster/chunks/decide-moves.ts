import type { DecideContext } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { replicationOf } from "../../kernel/state.ts";
import { standingsIn } from "../nodes/standing.ts";
import type { TableReader } from "../../store/tables.ts";
import { reliableReplicas } from "./decide-replicas.ts";
import { decidePlaceReplicas, type WantedReplica } from "./decide-placed.ts";
import { chunkTable, isHeld, moveTable } from "./tables.ts";

/**
 * Starts balancing moves by assigning each chunk to an additional node. A chunk is moved only if it has all its
 * replicas and is not already being moved.
 */
export function decideBeginMoves(tables: TableReader, wanted: readonly WantedReplica[]): readonly DomainEvent[] {
  const replication = replicationOf(tables);
  const { stays } = standingsIn(tables);
  const movable = wanted.filter(({ chunkId }) => {
    const row = tables.get(chunkTable, [chunkId]);
    if (row === undefined || tables.get(moveTable, [chunkId]) !== undefined) return false;
    return row.confirmedNodeIds.filter(stays).length >= replication;
  });
  return decidePlaceReplicas(tables, movable, "balance");
}

/**
 * Cancels balancing moves by ordering a trim on each target node. A move is not cancelled if the replica has already
 * arrived. Nor is it cancelled if the chunk has too few replicas, because the move then serves as a repair.
 */
export function decideCancelMoves(
  tables: TableReader,
  chunkIds: readonly number[],
  context: DecideContext,
): readonly DomainEvent[] {
  const replication = replicationOf(tables);
  return chunkIds.flatMap((chunkId) => {
    const move = tables.get(moveTable, [chunkId]);
    const row = tables.get(chunkTable, [chunkId]);
    if (move === undefined || row === undefined || !isHeld(row)) return [];
    const nodeId = move.targetNodeId;
    const confirmedNodeIds = reliableReplicas(tables, row, context).filter((other) => other !== nodeId);
    if (row.confirmedNodeIds.includes(nodeId) || confirmedNodeIds.length < replication) return [];
    const { generation } = row;
    const evidence = { term: context.term, reason: "extra", confirmedNodeIds };
    return [{ kind: "trimOrdered", chunkId, generation, nodeId, ...evidence } satisfies DomainEvent];
  });
}
