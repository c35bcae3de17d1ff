import type { ServerResponse } from "node:http";
import { handledElsewhere } from "@holdfast/base";
import { sendInThread } from "@holdfast/runtime/node";

/** A chunk of the usual size. Each batch costs a trip to a thread and back. */
const batchBytesMax = 4 * 1024 * 1024;
const batchBytesMin = 512 * 1024;

export interface Piece {
  readonly bytes: Uint8Array;
  /** So many of them are sent already. */
  readonly sentBytes: number;
}

/**
 * Passes on the last `lengthBytes` of a body, after a thread has sent as much of them as the client takes at once (ADR 71).
 * Write the rest of each piece to the response before you ask for the next. Errors: those of `source`, internal.
 */
export async function* sendInThreads(
  response: ServerResponse,
  source: AsyncIterable<Uint8Array>,
  lengthBytes: number,
): AsyncGenerator<Piece> {
  const pieces = source[Symbol.asyncIterator]();
  let coming: Promise<IteratorResult<Uint8Array>> | undefined;
  /** Waits for one piece, and adds those that are in memory already. */
  const gather = async (wantedBytes: number): Promise<Uint8Array[]> => {
    const batch: Uint8Array[] = [];
    let next: IteratorResult<Uint8Array> | undefined = await (coming ?? pieces.next());
    const later = new Promise<undefined>((resolve) => process.nextTick(resolve));
    while (next !== undefined && next.done !== true) {
      batch.push(next.value);
      coming = lengthOf(batch) < wantedBytes ? pieces.next() : undefined;
      // An error is thrown by the next call, after the pieces before it.
      next = coming && (await Promise.race([coming, later]).catch(handledElsewhere));
    }
    return batch;
  };
  try {
    // Until a client has shown that it is fast it gets little at a time, so that the source can refuse the rest.
    for (let leftBytes = lengthBytes, isFast = false; ;) {
      const batch = await gather(Math.min(isFast ? batchBytesMax : batchBytesMin, leftBytes));
      if (batch.length === 0) return;
      leftBytes -= lengthOf(batch);
      let sentBytes = await send(response, batch);
      isFast = sentBytes === lengthOf(batch);
      for (const bytes of batch) {
        yield { bytes, sentBytes: Math.min(sentBytes, bytes.length) };
        sentBytes = Math.max(0, sentBytes - bytes.length);
      }
    }
  } finally {
    await pieces.return?.();
  }
}

async function send(response: ServerResponse, batch: readonly Uint8Array[]): Promise<number> {
  const { socket } = response;
  // Without a socket, the answer to an earlier request on this connection has not ended.
  if (socket === null) return 0;
  // This sends the head, if it has not left. `flushHeaders` would encode its bytes as UTF-8.
  socket.cork();
  response.write("", "latin1");
  socket.uncork();
  return response.chunkedEncoding ? 0 : sendInThread(socket, batch);
}

function lengthOf(batch: readonly Uint8Array[]): number {
  return batch.reduce((sum, { length }) => sum + length, 0);
}
