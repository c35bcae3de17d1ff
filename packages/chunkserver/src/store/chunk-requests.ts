import { generationMax, HoldfastError } from "@holdfast/base";
import { chunkLengthBytesMax, type ChunkRange, type HeldChunk } from "./chunk-store.ts";

/** Checks id, generation and length of a new chunk. Errors: invalidArgument. */
export function checkNewChunk(chunk: HeldChunk): void {
  const { chunkId, generation, lengthBytes } = chunk;
  if (!Number.isSafeInteger(chunkId) || chunkId < 1) throw invalid(`${chunkId} is not a valid chunk id`);
  if (!Number.isInteger(generation) || generation < 1 || generation > generationMax) {
    throw invalid(`generation ${generation} is out of range`);
  }
  if (!Number.isInteger(lengthBytes) || lengthBytes < 1 || lengthBytes > chunkLengthBytesMax) {
    throw invalid(`a chunk must have 1 to ${chunkLengthBytesMax} bytes, not ${lengthBytes}`);
  }
}

/** Converts a range to start and end within the chunk. Throws `invalidArgument` if it exceeds the chunk. */
export function checkRange(
  range: ChunkRange,
  chunkLengthBytes: number,
): { readonly startBytes: number; readonly endBytes: number } {
  const startBytes = range.offsetBytes;
  const endBytes = range.lengthBytes === undefined ? chunkLengthBytes : startBytes + range.lengthBytes;
  if (startBytes < 0 || startBytes >= endBytes || endBytes > chunkLengthBytes) {
    throw invalid(`bytes ${startBytes} to ${endBytes} are not within the chunk's ${chunkLengthBytes} bytes`);
  }
  return { startBytes, endBytes };
}

/** Returns the `invalidArgument` error for a malformed request. */
export function invalid(what: string): HoldfastError {
  return new HoldfastError("invalidArgument", `The request is invalid: ${what}. Nothing was changed.`);
}
