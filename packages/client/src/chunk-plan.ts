/** The part of a file's byte range that lies in one chunk. */
export interface ChunkRead {
  /** The position of the chunk in the file's list of chunks. */
  readonly chunkIndex: number;
  readonly offsetBytes: number;
  readonly lengthBytes: number;
  /**
   * Whether the read covers all of the file's bytes in this chunk. The client can only verify the checksum if it does.
   */
  readonly isWhole: boolean;
}

/** A range of bytes in a file. */
export interface ByteRange {
  readonly offsetBytes: number;
  readonly lengthBytes: number;
}

/** Splits a range into reads of single chunks, in order. Bytes beyond the end of the file are ignored. */
export function planChunkReads(chunkLengthsBytes: readonly number[], range: ByteRange): ChunkRead[] {
  const rangeEnd = range.offsetBytes + range.lengthBytes;
  const reads: ChunkRead[] = [];
  let chunkStart = 0;
  for (const [chunkIndex, chunkLength] of chunkLengthsBytes.entries()) {
    const start = Math.max(range.offsetBytes, chunkStart);
    const end = Math.min(rangeEnd, chunkStart + chunkLength);
    if (start < end) {
      const lengthBytes = end - start;
      reads.push({ chunkIndex, offsetBytes: start - chunkStart, lengthBytes, isWhole: lengthBytes === chunkLength });
    }
    chunkStart += chunkLength;
    if (chunkStart >= rangeEnd) break;
  }
  return reads;
}
