import type { ChunkTail } from "./chunk-file.ts";
import { chunkFileName } from "./chunk-paths.ts";
import type { ChunkKey } from "./chunk-store.ts";

/** The maximum number of cached tails. The tail of a 4 MiB chunk takes about 1 KiB, so the cache uses about 1 MiB. */
const tailsMax = 1024;

/** Caches the verified footers and checksum tables of recently read files, which saves a disk read for each range. */
export class TailCache {
  readonly #tails = new Map<string, ChunkTail>();

  get(key: ChunkKey): ChunkTail | undefined {
    return this.#tails.get(chunkFileName(key));
  }

  set(key: ChunkKey, tail: ChunkTail): void {
    const name = chunkFileName(key);
    this.#tails.delete(name);
    this.#tails.set(name, tail);
    if (this.#tails.size <= tailsMax) return;
    const oldest = this.#tails.keys().next();
    if (!oldest.done) this.#tails.delete(oldest.value);
  }

  delete(key: ChunkKey): void {
    this.#tails.delete(chunkFileName(key));
  }
}
