export interface GarbageView {
  /** Chunks that were released, lowest id first. */
  readonly garbageChunkIds: readonly number[];
  /** Chunks that were granted and never committed, ordered by the time at which they expire. */
  readonly granted: readonly { readonly chunkId: number; readonly expiresAtMs: number }[];
  readonly nowMs: number;
  readonly chunksMax: number;
}

/** Returns the next chunks to delete: released chunks first, then those whose grant has expired. */
export function planGarbage(view: GarbageView): readonly number[] {
  const expired = view.granted.filter((chunk) => chunk.expiresAtMs <= view.nowMs).map((chunk) => chunk.chunkId);
  return [...new Set([...view.garbageChunkIds, ...expired])].slice(0, view.chunksMax);
}
