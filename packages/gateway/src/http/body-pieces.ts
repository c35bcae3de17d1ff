import type { Readable } from "node:stream";
import { sumOf } from "@holdfast/base";
import { copyToBuffer, pooledBufferBytes } from "@holdfast/runtime";

/** Removes the framing of a body. */
export interface BodyDecoder {
  /** Returns views of the data in the next piece. */
  push(piece: Uint8Array): readonly Uint8Array[];
  /** Set if the decoder hashes the data, which means that it still reads a piece after `push` has returned. */
  readonly hash: object | undefined;
}

/** The start of a body is passed on as it arrives, because an upload reserves its memory only after its first bytes. */
const startBytes = 128 * 1024;
/** The data of a client that needs more time or more pieces than this to fill a buffer is passed on without one. */
const batchLimits = { waitMs: 50, pieceCount: 1024 };

/**
 * Reads a stream until it ends or breaks. The small pieces of a fast client are joined in pooled buffers, which the
 * caller may release. Each buffer ends at a multiple of `pooledBufferBytes`, so that it can become part of a chunk
 * without another copy. Nothing is read ahead of the caller. Errors: those of the decoder.
 */
export async function* piecesOf(stream: Readable, decoder?: BodyDecoder): AsyncGenerator<Uint8Array> {
  let pending: Uint8Array[] = [];
  let receivedBytes = 0;
  while (stream.readable) {
    const missingBytes = pooledBufferBytes - (receivedBytes % pooledBufferBytes);
    const batch = await nextBatch(stream, receivedBytes < startBytes ? 1 : missingBytes, pending.length > 0);
    const isFast = lengthOf(batch) >= missingBytes;
    for (const data of batch.flatMap((piece) => decoder?.push(piece) ?? [piece])) {
      const roomBytes = pooledBufferBytes - (receivedBytes % pooledBufferBytes);
      receivedBytes += data.length;
      if (data.length < roomBytes) {
        pending.push(data);
        continue;
      }
      const buffer = copyToBuffer([...pending, data], lengthOf(pending) + roomBytes);
      if (decoder?.hash === undefined) pending.forEach(freePiece);
      pending = data.length > roomBytes ? [data.subarray(roomBytes)] : [];
      yield buffer;
    }
    if (!isFast || pending.length >= batchLimits.pieceCount) yield* pending.splice(0);
  }
  yield* pending;
}

/** Collects pieces until they contain `wantedBytes`, one of the `batchLimits` is reached, or the stream is over. */
function nextBatch(stream: Readable, wantedBytes: number, hasPending: boolean): Promise<readonly Uint8Array[]> {
  return new Promise((resolve) => {
    const batch: Uint8Array[] = [];
    let batchBytes = 0;
    let timer: NodeJS.Timeout | undefined;
    const finish = (): void => {
      clearTimeout(timer);
      stream.pause().off("data", add).off("end", finish).off("close", finish);
      resolve(batch);
    };
    const add = (piece: Uint8Array): void => {
      batchBytes += piece.length;
      if (batch.push(piece) >= batchLimits.pieceCount || batchBytes >= wantedBytes) finish();
      else timer ??= setTimeout(finish, batchLimits.waitMs);
    };
    if (hasPending) timer = setTimeout(finish, batchLimits.waitMs);
    stream.on("data", add).on("end", finish).on("close", finish).resume();
  });
}

/** Frees a piece that shares its memory with no other. This is cheaper than leaving it to the garbage collector. */
function freePiece({ buffer, length }: Uint8Array): void {
  if (length === buffer.byteLength) (buffer as ArrayBuffer).transfer(0);
}

function lengthOf(pieces: readonly Uint8Array[]): number {
  return sumOf(pieces, ({ length }) => length);
}
