export interface ChunkRead {
  /** Index of the chunk in its file. */
  readonly chunkIndex: number;
  readonly offsetBytes: number;
  readonly lengthBytes: number;
  /** Whether the read covers the file's whole extent in this chunk. Only then can the client verify its checksum. */
  readonly isWhole: boolean;
}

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
