/** Zstandard compression. It is synchronous, so that the package also runs on the simulator's virtual time. */
import { constants, zstdCompressSync, zstdDecompressSync } from "node:zlib";
import { joinBytes, mebibyte, plainBytes, sumOf } from "@holdfast/base";

const sampleBytes = 16 * 1024;
/** A chunk is stored compressed only if that saves a tenth of its size. */
const ratioMax = 0.9;

/** Returns one frame, which states the size of its content. */
export function compress(content: Uint8Array, level = 3): Uint8Array {
  const params = { [constants.ZSTD_c_compressionLevel]: level };
  return zstdCompressSync(content, { params, pledgedSrcSize: content.length, chunkSize: outputBytesFor(content) });
}

/** Reverses `compress`. Pass only bytes that have been authenticated. */
export function decompress(frame: Uint8Array): Uint8Array {
  return plainBytes(zstdDecompressSync(frame, { chunkSize: outputBytesFor(frame) }));
}

/**
 * Compresses a chunk, or returns undefined if that saves too little. Most large files are compressed already, so a
 * sample from the middle is tried first.
 */
export function compressIfUseful(pieces: readonly Uint8Array[]): Uint8Array | undefined {
  const lengthBytes = sumOf(pieces, ({ length }) => length);
  if (lengthBytes > 2 * sampleBytes) {
    const sample = rangeOf(pieces, Math.floor(lengthBytes / 2), sampleBytes);
    if (compress(sample, 1).length > sample.length * ratioMax) return undefined;
  }
  const frame = compress(joinBytes(pieces), 1);
  // The copy releases the unused rest of the output buffer, which would stay in memory until the object is uploaded.
  return frame.length > lengthBytes * ratioMax ? undefined : new Uint8Array(frame);
}

function rangeOf(pieces: readonly Uint8Array[], offsetBytes: number, lengthBytes: number): Uint8Array {
  let start = offsetBytes;
  const slices = pieces.map((piece) => {
    const slice = piece.subarray(Math.max(0, start), Math.max(0, start + lengthBytes));
    start -= piece.length;
    return slice;
  });
  return joinBytes(slices);
}

/** Node's default of 16 KiB would cost hundreds of calls for one chunk. */
function outputBytesFor(input: Uint8Array): number {
  return Math.min(mebibyte, input.length + constants.Z_DEFAULT_CHUNK);
}
