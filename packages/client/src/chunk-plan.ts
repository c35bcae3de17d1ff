import type { ByteRange } from "@holdfast/base";
import type { ChunkLayout } from "@holdfast/proto/master/v1/content";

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

export type { ByteRange };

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

/** Describes which bytes of which chunk to read. */
export interface WantedChunk {
  readonly clusterId: string;
  readonly layout: ChunkLayout;
  readonly read: ChunkRead;
  /**
   * Whether to read from replicas that are in quarantine or in a node's trash. The read must cover a whole extent, so
   * that the client can verify it.
   */
  readonly isFromQuarantine?: boolean;
  /** Whether the read has the priority of repair, so that the node slows it down while clients are using that node. */
  readonly isBackground?: boolean;
}

/** The data of a chunk, split into the frames in which it arrived. */
export type ChunkFrames = readonly Uint8Array[];
