/**
 * A client names the chunks of an upload in one of three ways: with sequence numbers starting at 0 or 1, with byte
 * offsets, or with byte ranges ("FROM-TO"). In this module, "chunk" has the meaning that the sync protocol gives it.
 * The rest of Holdfast calls these chunks the pieces of an upload.
 */
import { DavError } from "../webdav/errors.ts";

/** A chunk that the server has received. */
export interface StoredChunk {
  readonly name: string;
  readonly number: bigint;
  readonly lengthBytes: bigint;
}

/** Returns the number by which a chunk is sorted, or undefined if the name has none of the three forms. */
export function chunkNumberOf(name: string): number | undefined {
  const number = Number(/^([0-9]{1,30})(?:-[0-9]{1,30})?$/.exec(name)?.[1]);
  return number < Number.MAX_SAFE_INTEGER ? number : undefined;
}

/**
 * Throws 400 unless the chunks, sorted by number, make up a whole file. Gaps in the sequence numbers are allowed if the
 * client has stated the total size. Otherwise, a gap means that a chunk is missing. If a chunk is named with a byte
 * range, the end of the range is ignored and the chunk's stored length is used instead. An upload without chunks is
 * an empty file.
 */
export function requireWholeFile(chunks: readonly StoredChunk[], totalBytes: number | undefined): void {
  let offsetBytes = 0n;
  const firstNumber = chunks[0]?.number ?? 0n;
  let areOffsets = true;
  let areConsecutive = firstNumber <= 1n;
  for (const [position, { number, lengthBytes }] of chunks.entries()) {
    areOffsets &&= number === offsetBytes;
    areConsecutive &&= number === firstNumber + BigInt(position);
    offsetBytes += lengthBytes;
  }
  if (totalBytes !== undefined && BigInt(totalBytes) !== offsetBytes)
    throw incomplete(`The chunks have ${offsetBytes} bytes, but OC-Total-Length is ${totalBytes}.`);
  const areRanges = chunks.some(({ name }) => name.includes("-"));
  const areSerialNumbers = !areRanges && (areConsecutive || totalBytes !== undefined);
  if (!areOffsets && !areSerialNumbers) throw incomplete("The chunk names leave a gap or overlap.");
}

function incomplete(reason: string): DavError {
  return new DavError(
    400,
    `${reason} No file was stored. The uploaded chunks are kept, so you can send the missing chunks and try again.`,
  );
}
