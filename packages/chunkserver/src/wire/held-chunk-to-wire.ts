import type { HeldChunk } from "../store/chunk-store.ts";

/** Converts a replica to its wire format. */
export function heldChunkToWire({ chunkId, generation, lengthBytes }: HeldChunk) {
  return { chunkId: BigInt(chunkId), generation, lengthBytes };
}
