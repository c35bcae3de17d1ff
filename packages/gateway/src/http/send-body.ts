import type { ServerResponse } from "node:http";
import { HoldfastError } from "@holdfast/base";
import { releaseBuffer } from "@holdfast/runtime";
import type { ByteRange } from "../fs/ports.ts";
import type { RequestUsage } from "./request-usage.ts";

/** The size of the send buffer. With a smaller buffer, the connection would be idle while more data is fetched. */
const unsentBytesMax = 256 * 1024;

export interface Download {
  readonly usage: RequestUsage;
  /** Aborts when the connection is closed. */
  readonly signal: AbortSignal;
}

/** Content that can be read again from any offset. */
export interface RereadableBody extends Download {
  readonly range: ByteRange;
  readonly read: (range: ByteRange) => AsyncIterable<Uint8Array>;
}

/**
 * Sends a body as fast as the client reads it. If the client pauses, the buffered data is released, and is read again
 * when the client resumes. The headers are sent only after the first data has been read, so that an unreadable file
 * produces a proper error response. If an error occurs later, the connection is closed to show the client that the body
 * is incomplete.
 */
export async function sendBody(response: ServerResponse, body: RereadableBody): Promise<void> {
  // Pauses are allowed here. TCP keep-alive detects clients that have disappeared.
  response.setTimeout(0);
  let { offsetBytes } = body.range;
  const endBytes = offsetBytes + body.range.lengthBytes;
  try {
    for (let isPaused = true; isPaused && offsetBytes < endBytes;) {
      isPaused = false;
      for await (const piece of body.read({ offsetBytes, lengthBytes: endBytes - offsetBytes })) {
        if (body.signal.aborted) return;
        offsetBytes += piece.length;
        writePiece(response, piece);
        // The loop also waits for the client after the last piece, because the memory reservation is released when the
        // loop ends.
        const hasRoom = offsetBytes < endBytes && response.writableLength < unsentBytesMax;
        if (hasRoom || !response.writableNeedDrain) continue;
        isPaused = !(await happensBeforePause(response, "drain", body));
        if (isPaused) break;
      }
      if (isPaused && response.writableNeedDrain) await untilResumed(response, "drain", body);
      if (body.signal.aborted) return;
    }
  } catch (error) {
    // Before closing the connection, let the client read the data that has already been written, so that the client can
    // resume the download from that point.
    if (response.writableNeedDrain && !body.signal.aborted) await untilResumed(response, "drain", body);
    throw error;
  }
  // Wait for the buffer to drain before ending the response. Otherwise, a server that is shutting down would treat the
  // connection as idle and close it with data still unsent.
  if (response.writableNeedDrain) await untilDrained(response, body);
  await endBody(response, body);
}

/** Writes a piece, and releases its memory only after the write has completed, because the socket still needs it. */
function writePiece(response: ServerResponse, piece: Uint8Array): void {
  response.write(piece, (error) => {
    if (!error) releaseBuffer(piece);
  });
}

/** Sends a piece of a generated body, and waits if the client is reading too slowly. Errors: cancelled. */
export async function writeText(response: ServerResponse, download: Download, text: string): Promise<void> {
  const isBehind = !response.write(text) && response.writableLength > unsentBytesMax;
  if (isBehind) await untilDrained(response, download);
  if (download.signal.aborted) throw new HoldfastError("cancelled", "The client has closed the connection.");
}

/** Ends a response, optionally with a last piece, and waits until the client has received all of it. */
export async function endBody(response: ServerResponse, download: Download, lastPiece?: Uint8Array): Promise<void> {
  response.end(lastPiece);
  if (response.writableFinished) return;
  response.setTimeout(0);
  if (await happensBeforePause(response, "finish", download)) return;
  if (!response.writableFinished) await untilResumed(response, "finish", download);
}

async function untilDrained(response: ServerResponse, download: Download): Promise<void> {
  if (!(await happensBeforePause(response, "drain", download)) && response.writableNeedDrain)
    await untilResumed(response, "drain", download);
}

type Progress = "drain" | "finish";

/** Waits until the client reads more data. Returns false if the wait is so long that the download counts as paused. */
function happensBeforePause(response: ServerResponse, event: Progress, { usage, signal }: Download): Promise<boolean> {
  return happens(response, event, { signal, timeoutMs: usage.pauseMsMin });
}

/** Waits until a paused client resumes reading, or until its connection is closed to free memory for others. */
async function untilResumed(response: ServerResponse, event: Progress, { usage, signal }: Download): Promise<void> {
  if (!signal.aborted) await usage.whilePaused(() => happens(response, event, { signal }));
}

/** Waits for an event of the response. Returns false if the connection closes or the timeout expires first. */
function happens(
  response: ServerResponse,
  event: Progress,
  { signal, timeoutMs }: { readonly signal: AbortSignal; readonly timeoutMs?: number },
): Promise<boolean> {
  if (signal.aborted) return Promise.resolve(false);
  return new Promise((resolve) => {
    const settle = (hasHappened: boolean): void => {
      clearTimeout(limit);
      response.off(event, succeed).off("close", giveUp);
      resolve(hasHappened);
    };
    const succeed = (): void => settle(true);
    const giveUp = (): void => settle(false);
    const limit = timeoutMs === undefined ? undefined : setTimeout(giveUp, timeoutMs);
    response.on(event, succeed).on("close", giveUp);
  });
}
