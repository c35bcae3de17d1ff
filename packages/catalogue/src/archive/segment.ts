/** The unencrypted frame of a segment, which any machine can verify (docs/reference/formats/log-archive.md). */
import { crc32 } from "node:zlib";

/** The encrypted log entries from `afterIndex + 1` to `throughIndex`. */
export interface Segment {
  readonly epoch: number;
  readonly afterIndex: number;
  readonly throughIndex: number;
  readonly ciphertext: Uint8Array;
}

const magic = Buffer.from("HFA1");
const offsets = { checksum: 4, length: 8, epoch: 12, afterIndex: 20, throughIndex: 28, ciphertext: 36 };

/** Returns the bytes that are appended to a log file of the archive. */
export function frameSegment(segment: Segment): Uint8Array {
  const frame = Buffer.alloc(offsets.ciphertext + segment.ciphertext.length);
  frame.set(magic);
  frame.writeUInt32BE(frame.length, offsets.length);
  for (const field of ["epoch", "afterIndex", "throughIndex"] as const)
    frame.writeBigUInt64BE(BigInt(segment[field]), offsets[field]);
  frame.set(segment.ciphertext, offsets.ciphertext);
  frame.writeUInt32BE(crc32(frame.subarray(offsets.length)), offsets.checksum);
  return frame;
}

/** Yields the intact segments of a log file. Damaged or torn bytes cost only the segments that they belong to. */
export function* segmentsIn(content: Uint8Array): Generator<Segment> {
  const bytes = Buffer.from(content.buffer, content.byteOffset, content.length);
  let at = bytes.indexOf(magic);
  while (at >= 0 && at + offsets.ciphertext <= bytes.length) {
    const frame = bytes.subarray(at, at + bytes.readUInt32BE(at + offsets.length));
    const isIntact =
      frame.length >= offsets.ciphertext &&
      frame.readUInt32BE(offsets.checksum) === crc32(frame.subarray(offsets.length));
    if (isIntact)
      yield {
        epoch: Number(frame.readBigUInt64BE(offsets.epoch)),
        afterIndex: Number(frame.readBigUInt64BE(offsets.afterIndex)),
        throughIndex: Number(frame.readBigUInt64BE(offsets.throughIndex)),
        ciphertext: frame.subarray(offsets.ciphertext),
      };
    at = bytes.indexOf(magic, at + (isIntact ? frame.length : 1));
  }
}
