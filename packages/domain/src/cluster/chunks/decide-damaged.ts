import type { DecideContext } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import type { TableReader } from "../../store/tables.ts";
import { trimIfProtected } from "./decide-trims.ts";
import { chunkTable, isTrimPending } from "./tables.ts";

/**
 * Orders nodes to delete their damaged replicas of the given chunks. A chunk is skipped unless other nodes protect it
 * fully, because until then the intact blocks of a damaged replica may be needed. The decision is idempotent.
 */
export function decideDropDamaged(
  tables: TableReader,
  chunkIds: readonly number[],
  context: DecideContext,
): readonly DomainEvent[] {
  return chunkIds.flatMap((chunkId) => {
    const { corruptNodeIds = [], confirmedNodeIds = [] } = tables.get(chunkTable, [chunkId]) ?? {};
    return corruptNodeIds
      .filter((nodeId) => !confirmedNodeIds.includes(nodeId) && !isTrimPending(tables, nodeId, chunkId))
      .flatMap((nodeId) => trimIfProtected(tables, { chunkId, nodeId, reason: "damaged" }, context));
  });
}
