import { concatBytes, firstBlockLength, hashOfDigest } from "@holdfast/base";
import { releaseBuffer } from "../buffer-pool.ts";
import { startChunkHash } from "./chunk-hash.ts";

const hashBytes = 16;

/** The length of a content-defined block, and the first 128 bits of its BLAKE3. */
export interface BlockHash {
  readonly lengthBytes: number;
  readonly hash: Uint8Array;
}

/** Splits a stream into content-defined blocks, and releases its pieces. The last block ends where the stream ends. */
export async function hashBlocks(source: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): Promise<BlockHash[]> {
  const blocks: BlockHash[] = [];
  let rest: Uint8Array = new Uint8Array();
  const take = (lengthBytes: number): void => {
    const blake3 = startChunkHash();
    blake3.update(rest.subarray(0, lengthBytes));
    blocks.push({ lengthBytes, hash: hashOfDigest(blake3.digest()).subarray(0, hashBytes) });
    rest = rest.subarray(lengthBytes);
  };
  for await (const piece of source) {
    rest = concatBytes([rest, piece]);
    releaseBuffer(piece);
    for (let length = firstBlockLength(rest); length !== undefined; length = firstBlockLength(rest)) take(length);
  }
  if (rest.length > 0) take(rest.length);
  return blocks;
}
