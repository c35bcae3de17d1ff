import { idBytes } from "../format/cipher.ts";
import { readParts, type SnapshotFile } from "../format/snapshot-files.ts";
import type { Store } from "../format/store.ts";

const idsBetweenPauses = 32_768;

/** Calls `visit` with the id of each chunk that a snapshot needs. Throws like `readPart`. */
export async function forEachNeededChunk(
  store: Store,
  file: SnapshotFile,
  visit: (chunkId: Uint8Array) => void,
): Promise<void> {
  for await (const ids of readParts(store, file, "chunks")) {
    for (let at = 0; at < ids.length; at += idBytes) {
      visit(ids.subarray(at, at + idBytes));
      if ((at / idBytes + 1) % idsBetweenPauses === 0) await store.pause();
    }
  }
}
