import type { DecideContext } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { clusterTable } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { reliableReplicas, trimOf } from "./decide-replicas.ts";
import { chunkTable, isHeld, trimTable } from "./tables.ts";

/**
 * Removes the places of damaged replicas of chunks that have enough replicas on other nodes. These must be confirmed on
 * active, live nodes that stay, as for every removal of a needed replica. Idempotent.
 */
export function decideDropDamaged(
  tables: TableReader,
  chunkIds: readonly number[],
  context: DecideContext,
): readonly DomainEvent[] {
  const replication = tables.get(clusterTable, [])?.replication;
  if (replication === undefined) return [];
  return chunkIds.flatMap((chunkId) => {
    const row = tables.get(chunkTable, [chunkId]);
    if (row === undefined || !isHeld(row)) return [];
    const confirmedNodeIds = reliableReplicas(tables, row, context);
    if (confirmedNodeIds.length < replication) return [];
    return row.corruptNodeIds
      .filter((nodeId) => !row.confirmedNodeIds.includes(nodeId))
      .filter((nodeId) => tables.get(trimTable, [nodeId, chunkId]) === undefined)
      .flatMap((nodeId) => {
        const { generation } = row;
        const { term } = context;
        const trim = { chunkId, generation, nodeId, term, reason: "damaged", confirmedNodeIds };
        return trimOf(tables, { kind: "trimOrdered", ...trim });
      });
  });
}
