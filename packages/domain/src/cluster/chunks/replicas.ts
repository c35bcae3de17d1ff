import { addDigests, assert, bucketOf, replicaDigest, subtractDigest } from "@holdfast/base";
import { addToCounter } from "../../kernel/state.ts";
import type { Tables } from "../../store/tables.ts";
import { copySetKey, copySetOf } from "./copy-set.ts";
import { forgetCopySet, noteCopySet } from "./node-copy-sets.ts";
import {
  chunkTable,
  copySetChunkTable,
  copySetTable,
  corruptCounter,
  corruptTable,
  isHeld,
  memberIdsOf,
  nodeBucketTable,
  stripeTable,
  type ChunkRow,
} from "./tables.ts";
import { indexChunk } from "./work-indexes.ts";

/**
 * Changes a chunk's row, or removes the chunk if `after` is undefined. Every change to a chunk row must go through this
 * function or `changeMembers`, because they also update the copy sets, the expected inventories and the list of damaged
 * chunks.
 */
export function changeChunk(tables: Tables, chunkId: number, after: ChunkRow | undefined): void {
  const before = tables.get(chunkTable, [chunkId]);
  assert(before !== undefined || after !== undefined, "a chunk that is removed was there");
  assert(before?.stripeId === after?.stripeId, "only changeMembers adds chunks to a stripe or removes them");
  const write = (): void =>
    after === undefined ? tables.delete(chunkTable, [chunkId]) : tables.set(chunkTable, [chunkId], after);
  const hasSameNodes = before?.confirmedNodeIds === after?.confirmedNodeIds;
  const stripe =
    before?.stripeId === undefined || hasSameNodes ? undefined : tables.get(stripeTable, [before.stripeId]);
  // The copy set of a stripe's member also lists the nodes of the other members.
  if (stripe !== undefined) return changeMembers(tables, memberIdsOf(stripe), write);
  noteChange(tables, { chunkId, before, after, source: keyOf(tables, chunkId, before) });
  write();
}

/** Calls `write`, which may change the rows of these chunks and of their stripe, and updates everything derived. */
export function changeMembers(tables: Tables, chunkIds: readonly number[], write: () => void): void {
  const members = chunkIds.map((chunkId) => {
    const before = tables.get(chunkTable, [chunkId]);
    return { chunkId, before, source: keyOf(tables, chunkId, before) };
  });
  write();
  for (const member of members) noteChange(tables, { ...member, after: tables.get(chunkTable, [member.chunkId]) });
}

function keyOf(tables: Tables, chunkId: number, row: ChunkRow | undefined): string | undefined {
  return row === undefined ? undefined : copySetKey(copySetOf(tables, chunkId, row));
}

function noteChange(tables: Tables, change: Change): void {
  const { chunkId, before, after } = change;
  moveBetweenSets(tables, change);
  const nodesBefore = before?.confirmedNodeIds ?? [];
  const nodesAfter = after?.confirmedNodeIds ?? [];
  for (const nodeId of nodesBefore)
    if (before !== undefined && !nodesAfter.includes(nodeId)) takeFromBucket(tables, { nodeId, chunkId, row: before });
  for (const nodeId of nodesAfter)
    if (after !== undefined && !nodesBefore.includes(nodeId)) addToBucket(tables, { nodeId, chunkId, row: after });
  noteCorruption(tables, change);
  indexChunk(tables, chunkId, before, after);
}

/** Returns the ids with this node's id added, in ascending order. */
export function withNode(nodeIds: readonly number[], nodeId: number): readonly number[] {
  return nodeIds.includes(nodeId) ? nodeIds : [...nodeIds, nodeId].sort((left, right) => left - right);
}

/** Returns the ids with this node's id removed. */
export function withoutNode(nodeIds: readonly number[], nodeId: number): readonly number[] {
  return nodeIds.includes(nodeId) ? nodeIds.filter((other) => other !== nodeId) : nodeIds;
}

interface Change {
  readonly chunkId: number;
  readonly before: ChunkRow | undefined;
  readonly after: ChunkRow | undefined;
  /** The key of the copy set that the chunk was in before. */
  readonly source: string | undefined;
}

function moveBetweenSets(tables: Tables, { chunkId, before, after, source }: Change): void {
  const target = keyOf(tables, chunkId, after);
  const heldBefore = before !== undefined && isHeld(before) ? 1 : 0;
  const heldAfter = after !== undefined && isHeld(after) ? 1 : 0;
  const lengthBytes = (after ?? before)?.lengthBytes ?? 0;
  const bucket = bucketOf(chunkId);
  if (source === target) {
    if (source !== undefined && heldBefore !== heldAfter) {
      addToSet(tables, source, { chunkCount: 0, heldCount: heldAfter - heldBefore, lengthBytes });
    }
    return;
  }
  if (source !== undefined) {
    addToSet(tables, source, { chunkCount: -1, heldCount: -heldBefore, lengthBytes });
    tables.delete(copySetChunkTable, [source, bucket, chunkId]);
  }
  if (target !== undefined && after !== undefined) {
    addToSet(tables, target, { chunkCount: 1, heldCount: heldAfter, lengthBytes });
    tables.set(copySetChunkTable, [target, bucket, chunkId], { generation: after.generation, lengthBytes });
  }
}

function addToSet(
  tables: Tables,
  key: string,
  change: { readonly chunkCount: number; readonly heldCount: number; readonly lengthBytes: number },
): void {
  const present = tables.get(copySetTable, [key]);
  if (present === undefined) noteCopySet(tables, key);
  const row = present ?? { chunkCount: 0, heldCount: 0, heldBytes: 0 };
  const chunkCount = row.chunkCount + change.chunkCount;
  const heldCount = row.heldCount + change.heldCount;
  // Rows from an earlier release started without a byte count, so the sum can be too low and even fall below 0. The
  // error is acceptable because the sum is used only for estimates.
  const heldBytes = Math.max(0, row.heldBytes + change.heldCount * change.lengthBytes);
  assert(heldCount >= 0 && heldCount <= chunkCount, "a copy set counts its chunks");
  if (chunkCount === 0) {
    tables.delete(copySetTable, [key]);
    forgetCopySet(tables, key);
  } else tables.set(copySetTable, [key], { chunkCount, heldCount, heldBytes });
}

interface Replica {
  readonly nodeId: number;
  readonly chunkId: number;
  readonly row: ChunkRow;
}

function addToBucket(tables: Tables, { nodeId, chunkId, row }: Replica): void {
  const key: [number, number] = [nodeId, bucketOf(chunkId)];
  const bucket = tables.get(nodeBucketTable, key) ?? { digest: 0, chunkCount: 0 };
  const digest = addDigests(bucket.digest, digestOf(chunkId, row));
  tables.set(nodeBucketTable, key, { digest, chunkCount: bucket.chunkCount + 1 });
}

function takeFromBucket(tables: Tables, { nodeId, chunkId, row }: Replica): void {
  const key: [number, number] = [nodeId, bucketOf(chunkId)];
  const bucket = tables.get(nodeBucketTable, key);
  assert(bucket !== undefined && bucket.chunkCount > 0, "a confirmed replica is in its node's expected inventory");
  const digest = subtractDigest(bucket.digest, digestOf(chunkId, row));
  if (bucket.chunkCount === 1) tables.delete(nodeBucketTable, key);
  else tables.set(nodeBucketTable, key, { digest, chunkCount: bucket.chunkCount - 1 });
}

function digestOf(chunkId: number, { generation, lengthBytes }: ChunkRow): number {
  return replicaDigest({ chunkId, generation, lengthBytes });
}

function noteCorruption(tables: Tables, { chunkId, before, after }: Change): void {
  const wasCorrupt = before !== undefined && isCorrupt(before);
  const isCorruptNow = after !== undefined && isCorrupt(after);
  if (wasCorrupt === isCorruptNow) return;
  addToCounter(tables, corruptCounter, isCorruptNow ? 1 : -1);
  if (isCorruptNow) tables.set(corruptTable, [chunkId], {});
  else tables.delete(corruptTable, [chunkId]);
}

function isCorrupt(row: ChunkRow): boolean {
  return isHeld(row) && row.corruptNodeIds.length > 0;
}
