import type { DecideContext } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { clusterTable } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { reliableReplicas, trimOf } from "./decide-replicas.ts";
import { chunkTable, isHeld, isTrimPending } from "./tables.ts";

/**
 * Orders nodes to delete their damaged replicas of the given chunks. A chunk is skipped unless it has the configured
 * number of reliable replicas on other nodes. The decision is idempotent.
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
    const { generation } = row;
    const trim = { chunkId, generation, term: context.term, reason: "damaged", confirmedNodeIds };
    return row.corruptNodeIds
      .filter((nodeId) => !row.confirmedNodeIds.includes(nodeId) && !isTrimPending(tables, nodeId, chunkId))
      .flatMap((nodeId) => trimOf(tables, { kind: "trimOrdered", ...trim, nodeId }));
  });
}
