import { handledElsewhere, ok, refused, type Result } from "@holdfast/base";
import { moveHold, takeBuffer, type DiskFile } from "@holdfast/runtime";
import { blockSizeBytes, findDamagedBlock } from "./block-checksums.ts";
import { decodeTail, tailSizeBytes, type ChunkTail, type TailExpectation } from "./chunk-file.ts";

/** Data is read and returned in pieces of this size, a multiple of the block size. */
export const pieceBytesMax = 8 * blockSizeBytes;

/**
 * Reads and verifies the footer and the checksum table, or returns a description of the damage. Disk errors are passed
 * on.
 */
export async function readTail(file: DiskFile, expected: TailExpectation): Promise<Result<ChunkTail, string>> {
  const { lengthBytes } = expected;
  return decodeTail(await file.read(lengthBytes, tailSizeBytes(lengthBytes)), expected);
}

export interface VerifiedRange {
  readonly file: DiskFile;
  readonly table: Uint8Array;
  readonly chunkLengthBytes: number;
  readonly startBytes: number;
  readonly endBytes: number;
}

/**
 * Reads a range in pieces and verifies each piece before it is returned. The next piece is read in advance. Ends with a
 * refusal at the first damaged block. The caller may release the pieces. Disk errors are passed on.
 */
export async function* readVerified(range: VerifiedRange): AsyncGenerator<Result<Uint8Array, string>, void, undefined> {
  const firstPiece = range.startBytes - (range.startBytes % blockSizeBytes);
  let upcoming: Promise<Result<Uint8Array, string>> | undefined = readPiece(range, firstPiece);
  for (let pieceStart = firstPiece; upcoming !== undefined; pieceStart += pieceBytesMax) {
    const piece: Result<Uint8Array, string> = await upcoming;
    const nextStart = pieceStart + pieceBytesMax;
    upcoming = piece.ok && nextStart < range.endBytes ? readPiece(range, nextStart) : undefined;
    // If the consumer stops here, nobody awaits the next piece; ignore its error.
    upcoming?.catch(handledElsewhere);
    yield piece;
    if (!piece.ok) return;
  }
}

async function readPiece(range: VerifiedRange, pieceStart: number): Promise<Result<Uint8Array, string>> {
  const { file, table, chunkLengthBytes, startBytes, endBytes } = range;
  const wantedEnd = Math.min(pieceStart + pieceBytesMax, endBytes);
  const blocksEnd = Math.min(Math.ceil(wantedEnd / blockSizeBytes) * blockSizeBytes, chunkLengthBytes);
  const buffer = takeBuffer(blocksEnd - pieceStart);
  const bytes = await file.read(pieceStart, buffer.length, buffer);
  if (bytes.length !== buffer.length) return refused("the file is shorter than expected");
  const damaged = findDamagedBlock(bytes, table, pieceStart / blockSizeBytes);
  if (damaged !== undefined) return refused(`block ${damaged} does not match its CRC`);
  return ok(moveHold(buffer, bytes.subarray(Math.max(startBytes - pieceStart, 0), wantedEnd - pieceStart)));
}
