import { chunkTable, grantedTable, isHeld, trimTable } from "@holdfast/domain/cluster";
import { readCounter, upgradeEvents, type DomainEvent } from "@holdfast/domain/kernel";
import { readerOf } from "@holdfast/domain/store";
import type { KeyValueStore } from "@holdfast/runtime";
import { readProgress } from "../application/fold-entry.ts";
import { tableRange } from "../indexes/table-range.ts";

/** How much of the lost state the tables contain. */
export interface RecoveredExtent {
  /** The date up to which no change is missing, or Infinity. It is never taken to be before the last log entry. */
  readonly completeUntilMs?: number;
}

/**
 * Returns the events that begin a new epoch after a recovery, restore or rollback. Nothing else may change the tables until
 * they are applied.
 */
export async function recoveryEvents(
  store: KeyValueStore,
  idFloor: number,
  { completeUntilMs = 0 }: RecoveredExtent,
): Promise<readonly DomainEvent[]> {
  const grantedChunkIds: number[] = [];
  for await (const [[chunkId]] of tableRange(store, grantedTable)) grantedChunkIds.push(chunkId);
  // Users enter times in whole seconds, and the end of this second is the first such time that includes the last change.
  const lastMs = Math.max(completeUntilMs, readProgress(readerOf(store)).atMs);
  const lostSinceMs = lastMs === Infinity ? undefined : (Math.floor(lastMs / 1000) + 1) * 1000;
  const knownVersionId = readCounter(readerOf(store), "id:version");
  const events: DomainEvent[] = [{ kind: "clusterRecovered", idFloor, grantedChunkIds, knownVersionId, lostSinceMs }];
  // A replica that was surplus when the trim was ordered may now be the chunk's last replica, so close each pending
  // trim without sending it to the node. If the replica still exists, the node will report it again.
  for await (const [[nodeId, chunkId]] of tableRange(store, trimTable)) {
    const row = readerOf(store).get(chunkTable, [chunkId]);
    if (row !== undefined && isHeld(row)) events.push({ kind: "replicaTrimmed", chunkId, nodeId });
  }
  return [...upgradeEvents(readerOf(store)), ...events];
}
