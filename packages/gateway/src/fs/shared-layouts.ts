import { createHash } from "node:crypto";
import type { ChunkLayout, GetFileLayoutResponse } from "@holdfast/proto/master/v1/content";

/** Shorter chunk lists are not shared, because they take less memory than the buffers of a connection. */
const sharedChunksMin = 64;

/**
 * Lets all open downloads of a large file share one copy of the file's chunk list. For a 20 GB file, the list takes
 * several megabytes, and it stays in memory even while a download is waiting or paused.
 */
export class SharedLayouts {
  readonly #byKey = new Map<string, WeakRef<ChunkLayout[]>>();
  readonly #collected = new FinalizationRegistry<string>((key) => {
    if (this.#byKey.get(key)?.deref() === undefined) this.#byKey.delete(key);
  });

  /**
   * Replaces the chunk list in a new layout with the shared list, and updates the shared list with the newer replica
   * locations.
   */
  share(layout: GetFileLayoutResponse): void {
    const { chunks } = layout;
    if (chunks.length < sharedChunksMin) return;
    const key = keyOf(chunks);
    const shared = this.#byKey.get(key)?.deref();
    if (shared === undefined) {
      this.#byKey.set(key, new WeakRef(chunks));
      this.#collected.register(chunks, key);
    } else layout.chunks = Object.assign(shared, chunks);
  }
}

/**
 * Returns a key for a chunk list. Two lists have the same key only if they refer to the same bytes in the same chunks,
 * as copies of a file do.
 */
function keyOf(chunks: readonly ChunkLayout[]): string {
  const hash = createHash("sha256");
  for (const { chunkId, offsetBytes, lengthBytes, sha256 } of chunks)
    hash.update(`${chunkId}:${offsetBytes}:${lengthBytes}:`).update(sha256);
  return hash.digest("hex");
}
