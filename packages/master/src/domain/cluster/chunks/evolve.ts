import type { EventOf } from "../../kernel/events.ts";
import type { EvolveContext } from "../../kernel/evolve-context.ts";
import { noteId } from "../../kernel/state.ts";
import type { Tables } from "../../store/tables.ts";
import { changeChunk, withNode, withoutNode } from "./replicas.ts";
import {
  chunkTable,
  garbageTable,
  grantedTable,
  grantExpiryTable,
  isHeld,
  moveTable,
  trimTable,
  type ChunkRow,
} from "./tables.ts";

/** Chunk ids are given out, with their nodes. */
export function onGranted(tables: Tables, event: EventOf<"chunksGranted">): void {
  const { grantId, expiresAtMs } = event;
  noteId(tables, "grant", grantId);
  for (const { chunkId } of event.chunks) noteId(tables, "chunk", chunkId);
  for (const { chunkId, nodeIds } of event.chunks) {
    tables.set(grantedTable, [chunkId], { grantId, nodeIds, expiresAtMs });
    tables.set(grantExpiryTable, [expiresAtMs, chunkId], {});
  }
}

/** The chunk is held by an event that follows in the same batch. */
export function onPlaced(tables: Tables, event: EventOf<"chunkPlaced">): void {
  endGrant(tables, event.chunkId);
  // Ids are placed once; a second event of the same kind could only be an echo of the first.
  if (tables.get(chunkTable, [event.chunkId]) !== undefined) return;
  const ascending = (nodeIds: readonly number[]): readonly number[] =>
    [...new Set(nodeIds)].sort((left, right) => left - right);
  changeChunk(tables, event.chunkId, {
    generation: event.generation,
    lengthBytes: event.lengthBytes,
    sha256: event.sha256,
    placedNodeIds: ascending(event.nodeIds),
    confirmedNodeIds: ascending(event.confirmedNodeIds),
    corruptNodeIds: [],
    holderUploadId: "",
    holderEntryId: 0,
    holderVersionId: 0,
    crc32: event.crc32,
  });
}

/**
 * A place more. Not for a chunk that nobody needs: its replicas are being marked for removal, and this place would be
 * forgotten.
 */
export function onReplicaPlaced(
  tables: Tables,
  replica: { chunkId: number; nodeId: number; reason: string },
  context: EvolveContext,
): void {
  const row = tables.get(chunkTable, [replica.chunkId]);
  if (row === undefined || !isHeld(row)) return;
  const placedNodeIds = withNode(row.placedNodeIds, replica.nodeId);
  changeChunk(tables, replica.chunkId, { ...row, placedNodeIds });
  if (replica.reason !== "balance") return;
  tables.set(moveTable, [replica.chunkId], { targetNodeId: replica.nodeId, sinceMs: context.atMs });
}

/** A node has a durable, verified replica. */
export function onConfirmed(
  tables: Tables,
  replica: { chunkId: number; nodeId: number },
  context: EvolveContext,
): void {
  const row = tables.get(chunkTable, [replica.chunkId]);
  // A replica that was marked for removal does not count again, whatever the node says before it carries the command out.
  const isTrimPending = tables.get(trimTable, [replica.nodeId, replica.chunkId]) !== undefined;
  if (row === undefined || isTrimPending) return;
  changeChunk(tables, replica.chunkId, {
    ...row,
    confirmedNodeIds: withNode(row.confirmedNodeIds, replica.nodeId),
    corruptNodeIds: withoutNode(row.corruptNodeIds, replica.nodeId),
  });
  if (!isHeld(row)) tables.set(garbageTable, [replica.chunkId], { reason: "extra", sinceMs: context.atMs });
}

/** A node no longer has a replica that it had confirmed. */
export function onLost(tables: Tables, replica: { chunkId: number; nodeId: number; reason: string }): void {
  const row = tables.get(chunkTable, [replica.chunkId]);
  if (row === undefined) return;
  tables.delete(moveTable, [replica.chunkId]);
  const isDamaged = replica.reason === "corrupt";
  // A node that was removed is no place for the chunk any more.
  const isRemoved = replica.reason === "removed";
  changeChunk(tables, replica.chunkId, {
    ...row,
    confirmedNodeIds: withoutNode(row.confirmedNodeIds, replica.nodeId),
    placedNodeIds: isRemoved ? withoutNode(row.placedNodeIds, replica.nodeId) : row.placedNodeIds,
    corruptNodeIds: isDamaged ? withNode(row.corruptNodeIds, replica.nodeId) : row.corruptNodeIds,
  });
}

/** The replica stops counting when its removal is requested, not when it is carried out. */
export function onTrimOrdered(tables: Tables, event: EventOf<"trimOrdered">, context: EvolveContext): void {
  const { generation, term, reason } = event;
  tables.set(trimTable, [event.nodeId, event.chunkId], { generation, term, reason, orderedAtMs: context.atMs });
  endGrant(tables, event.chunkId);
  tables.delete(garbageTable, [event.chunkId]);
  tables.delete(moveTable, [event.chunkId]);
  const row = tables.get(chunkTable, [event.chunkId]);
  if (row === undefined) return;
  const confirmedNodeIds = withoutNode(row.confirmedNodeIds, event.nodeId);
  changeChunk(tables, event.chunkId, { ...row, confirmedNodeIds });
}

/** A node has deleted a replica. */
export function onTrimmed(tables: Tables, event: EventOf<"replicaTrimmed">): void {
  tables.delete(trimTable, [event.nodeId, event.chunkId]);
  const row = tables.get(chunkTable, [event.chunkId]);
  if (row === undefined) return;
  const after: ChunkRow = {
    ...row,
    placedNodeIds: withoutNode(row.placedNodeIds, event.nodeId),
    confirmedNodeIds: withoutNode(row.confirmedNodeIds, event.nodeId),
    corruptNodeIds: withoutNode(row.corruptNodeIds, event.nodeId),
  };
  const isGone = !isHeld(after) && after.placedNodeIds.length === 0 && after.confirmedNodeIds.length === 0;
  changeChunk(tables, event.chunkId, isGone ? undefined : after);
  if (isGone) tables.delete(garbageTable, [event.chunkId]);
}

/** Forgets that a chunk was granted. Its replicas stay. */
export function endGrant(tables: Tables, chunkId: number): void {
  const granted = tables.get(grantedTable, [chunkId]);
  if (granted === undefined) return;
  tables.delete(grantedTable, [chunkId]);
  tables.delete(grantExpiryTable, [granted.expiresAtMs, chunkId]);
}
