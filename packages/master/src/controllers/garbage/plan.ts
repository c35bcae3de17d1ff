import type { ChunkHold } from "@holdfast/domain/cluster";

/** The chunks that may be ready for deletion, and the limits of one batch. */
export interface GarbageView {
  /** The chunks that are no longer needed, in ascending order of their ids. */
  readonly garbageChunkIds: readonly number[];
  /** The chunks that were granted but have not been committed, ordered by the time at which their grants expire. */
  readonly granted: readonly { readonly chunkId: number; readonly expiresAtMs: number }[];
  readonly nowMs: number;
  readonly chunksMax: number;
}

/** Returns the next chunks to delete: released chunks first, then those whose grant has expired. */
export function planGarbage(view: GarbageView): readonly number[] {
  const expired = view.granted.filter((chunk) => chunk.expiresAtMs <= view.nowMs).map((chunk) => chunk.chunkId);
  return [...new Set([...view.garbageChunkIds, ...expired])].slice(0, view.chunksMax);
}

/** Returns the ranges of chunk ids that no hold covers, in ascending order. */
export function rangesBetween(holds: readonly ChunkHold[]): readonly ChunkHold[] {
  const ranges: ChunkHold[] = [];
  let firstChunkId = 1;
  for (const hold of holds.toSorted((left, right) => left.firstChunkId - right.firstChunkId)) {
    if (hold.firstChunkId > firstChunkId) ranges.push({ firstChunkId, lastChunkId: hold.firstChunkId - 1 });
    firstChunkId = Math.max(firstChunkId, hold.lastChunkId + 1);
  }
  const lastChunkId = Number.MAX_SAFE_INTEGER;
  return firstChunkId > lastChunkId ? ranges : [...ranges, { firstChunkId, lastChunkId }];
}
