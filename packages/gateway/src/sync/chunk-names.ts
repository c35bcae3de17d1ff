/**
 * Clients name the chunks of an upload with numbers from 0 or 1, with byte offsets, or with ranges ("FROM-TO"). "Chunk"
 * is the sync protocol's word for what the rest of Holdfast calls a piece of an upload.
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
 * Throws 400 unless the chunks, sorted by number, make up a whole file. If the total size is stated, plain numbers may
 * have gaps. Otherwise a gap means that a chunk is missing. The end of a range is ignored, because the stored length is
 * used instead.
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
  if (totalBytes === undefined && chunks.length === 0) throw incomplete("The upload has no chunks.");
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
