import type { DecideContext } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { replicationOf } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { machinesIn } from "../nodes/placement-nodes.ts";
import { standingsIn } from "../nodes/standing.ts";
import { copySetOf } from "./copy-set.ts";
import { decidePlaceReplicas, type WantedReplica } from "./decide-placed.ts";
import { trimIfProtected } from "./decide-trims.ts";
import { addsSpread, isFullyProtected } from "./protection.ts";
import { chunkTable, memberIdsOf, moveTable, stripeTable } from "./tables.ts";

/**
 * Starts balancing moves by assigning each chunk to an additional node. A chunk is moved only if it is fully protected
 * and is not already being moved. The members of a stripe move one at a time, so that two of them cannot choose the same
 * machine.
 */
export function decideBeginMoves(tables: TableReader, wanted: readonly WantedReplica[]): readonly DomainEvent[] {
  const machineOf = machinesIn(tables);
  const reliance = { replication: replicationOf(tables), isReliable: standingsIn(tables).stays, machineOf };
  const begunIds = new Set<number>();
  const isMoving = (chunkId: number): boolean =>
    begunIds.has(chunkId) || tables.get(moveTable, [chunkId]) !== undefined;
  const movable = wanted.filter(({ chunkId, nodeId }) => {
    const row = tables.get(chunkTable, [chunkId]);
    if (row === undefined) return false;
    const stripe = row.stripeId === undefined ? undefined : tables.get(stripeTable, [row.stripeId]);
    if (stripe?.isDissolving === true || (stripe ? memberIdsOf(stripe) : [chunkId]).some(isMoving)) return false;
    const set = copySetOf(tables, chunkId, row);
    if (!isFullyProtected(set, reliance) || !addsSpread([nodeId], set.stripe?.others ?? [], machineOf)) return false;
    begunIds.add(chunkId);
    return true;
  });
  return decidePlaceReplicas(tables, movable, "balance");
}

/**
 * Cancels balancing moves by ordering a trim on each target node. A move is not cancelled if the replica has already
 * arrived. Nor is it cancelled if the chunk is not fully protected, because the move then serves as a repair.
 */
export function decideCancelMoves(
  tables: TableReader,
  chunkIds: readonly number[],
  context: DecideContext,
): readonly DomainEvent[] {
  return chunkIds.flatMap((chunkId) => {
    const nodeId = tables.get(moveTable, [chunkId])?.targetNodeId;
    if (nodeId === undefined || tables.get(chunkTable, [chunkId])?.confirmedNodeIds.includes(nodeId) === true)
      return [];
    return trimIfProtected(tables, { chunkId, nodeId, reason: "extra" }, context);
  });
}
