import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { linkAbort } from "@holdfast/runtime";
import type { ByteRange } from "../fs/ports.ts";
import type { PausedReaders } from "./paused-readers.ts";

/** Size of the send buffer. With less, the connection would be idle while the next data is fetched. */
const unsentBytesMax = 1024 * 1024;

/** Content that can be read again from any offset. */
export interface RereadableBody {
  readonly range: ByteRange;
  readonly read: (range: ByteRange) => AsyncIterable<Uint8Array>;
  /** The user who downloads it. */
  readonly userId: bigint;
  readonly readers: PausedReaders;
  /** Aborts when the connection is closed. */
  readonly signal: AbortSignal;
}

/**
 * Sends a body as fast as the client reads it. If the client pauses, the memory is released, and the content is read
 * again from the same position when it continues. Headers are sent after the first data has arrived, so that an
 * unreadable file gets a proper error response. After a later error the connection is closed, so that the client
 * notices an incomplete body.
 */
export async function sendBody(response: ServerResponse, body: RereadableBody): Promise<void> {
  // Pauses are allowed here. TCP keep-alive detects clients that have disappeared.
  response.setTimeout(0);
  let { offsetBytes } = body.range;
  const endBytes = offsetBytes + body.range.lengthBytes;
  try {
    for (let isPaused = offsetBytes < endBytes; isPaused;) {
      isPaused = false;
      for await (const piece of body.read({ offsetBytes, lengthBytes: endBytes - offsetBytes })) {
        if (body.signal.aborted) return;
        offsetBytes += piece.length;
        if (response.write(piece) || response.writableLength <= unsentBytesMax) continue;
        isPaused = offsetBytes < endBytes && !(await happensSoon(response, "drain", body));
        if (isPaused) break;
      }
      if (isPaused && response.writableNeedDrain) await untilReadOn(response, "drain", body);
      if (body.signal.aborted) return;
    }
  } catch (error) {
    // Let the client read the correct data before the connection is closed, so that it can continue from there.
    if (response.writableNeedDrain && !body.signal.aborted) await untilReadOn(response, "drain", body);
    throw error;
  }
  response.end();
  if (response.writableFinished || (await happensSoon(response, "finish", body))) return;
  if (!response.writableFinished && !body.signal.aborted) await untilReadOn(response, "finish", body);
}

type Progress = "drain" | "finish";

/** Waits until the client reads on. Returns false if it takes so long that it counts as paused. */
async function happensSoon(
  response: ServerResponse,
  event: Progress,
  { readers, signal }: RereadableBody,
): Promise<boolean> {
  const patience = linkAbort(signal);
  const limit = setTimeout(() => patience.abort(), readers.limits.pauseMsMin);
  try {
    return await happens(response, event, patience.signal);
  } finally {
    clearTimeout(limit);
    patience.release();
  }
}

/** Waits for a paused client until it reads on or must make room for others. */
async function untilReadOn(
  response: ServerResponse,
  event: Progress,
  { readers, signal, userId }: RereadableBody,
): Promise<void> {
  const leave = readers.enter(userId, () => response.destroy());
  try {
    await happens(response, event, signal);
  } finally {
    leave();
  }
}

async function happens(response: ServerResponse, event: Progress, signal: AbortSignal): Promise<boolean> {
  try {
    await once(response, event, { signal });
    return true;
  } catch (thrown) {
    if (signal.aborted) return false;
    throw thrown;
  }
}
