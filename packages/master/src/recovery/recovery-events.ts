import { chunkTable, grantedTable, isHeld, trimTable } from "@holdfast/domain/cluster";
import { readCounter, upgradeEvents, type DomainEvent } from "@holdfast/domain/kernel";
import { readerOf } from "@holdfast/domain/store";
import type { KeyValueStore } from "@holdfast/runtime";
import { tableRange } from "../indexes/table-range.ts";

/**
 * Returns the events that begin a new epoch after a recovery, restore or rollback. Nothing else may change the tables until
 * they are applied.
 */
export async function recoveryEvents(
  store: KeyValueStore,
  idFloor: number,
  {
    knownVersionId = readCounter(readerOf(store), "id:version"),
    keepsHistory,
  }: { readonly knownVersionId?: number; readonly keepsHistory?: boolean },
): Promise<readonly DomainEvent[]> {
  const grantedChunkIds: number[] = [];
  for await (const [[chunkId]] of tableRange(store, grantedTable)) grantedChunkIds.push(chunkId);
  const events: DomainEvent[] = [{ kind: "clusterRecovered", idFloor, grantedChunkIds, knownVersionId, keepsHistory }];
  // A replica that was surplus when the trim was ordered may now be the chunk's last replica, so close each pending
  // trim without sending it to the node. If the replica still exists, the node will report it again.
  for await (const [[nodeId, chunkId]] of tableRange(store, trimTable)) {
    const row = readerOf(store).get(chunkTable, [chunkId]);
    if (row !== undefined && isHeld(row)) events.push({ kind: "replicaTrimmed", chunkId, nodeId });
  }
  return [...upgradeEvents(readerOf(store)), ...events];
}
