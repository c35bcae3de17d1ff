import { messageOf } from "@holdfast/proto/plain";
import { FrameSchema, type Frame } from "@holdfast/proto/rpc/v1/rpc";
import type { Timers } from "@holdfast/runtime";
import { sizeOf, type EncodedMessage } from "../../binding/call.ts";
import { encodeFrames, type OutgoingFrame } from "./frame-codec.ts";

/**
 * The call id of control frames, which concern the stream itself. The server uses them to report that it is ready or
 * closing.
 */
export const controlCallId = 0;

/** The sending side of the shared stream. */
interface Carrier {
  send(message: EncodedMessage): Promise<void>;
  flush?(): void;
}

/** The fixed number of bytes that flow control counts for each frame, in addition to its message. */
export const frameOverheadBytes = 64;
/** The size limit of a batch. A single frame that is larger is sent as a batch of its own. */
const batchBytesMax = 256 * 1024;
/** The stream counts as congested while more than this many bytes are waiting to be sent. */
const backlogBytesMax = 4 * 1024 * 1024;

/** Collects the frames of all calls during one turn of the event loop, and sends them as one message. */
export class FrameWriter {
  readonly #carrier: Carrier;
  readonly #timers: Timers;
  #frames: OutgoingFrame[] = [];
  #backlogBytes = 0;
  #isWriting = false;
  #isClosed = false;
  #written: PromiseWithResolvers<void> | undefined;

  constructor(carrier: Carrier, timers: Timers) {
    this.#carrier = carrier;
    this.#timers = timers;
  }

  get isCongested(): boolean {
    return this.#backlogBytes > backlogBytesMax;
  }

  /**
   * Queues a new frame for a call, or reuses the last queued frame if possible. The caller may set the frame's other
   * fields until the end of this turn of the event loop.
   */
  add(callId: number, message?: EncodedMessage): Frame {
    let last = this.#frames.at(-1);
    if (last?.frame.callId !== callId || (message !== undefined && last.message !== undefined)) {
      last = { frame: messageOf(FrameSchema, { callId }), message: undefined };
      if (this.#isClosed) return last.frame;
      this.#frames.push(last);
      this.#backlogBytes += frameOverheadBytes;
    }
    if (message !== undefined) {
      last.message = message;
      this.#backlogBytes += sizeOf(message);
    }
    if (!this.#isWriting) this.#timers.after(0, () => void this.#write());
    this.#isWriting = true;
    return last.frame;
  }

  /** Settles when all frames have been handed to the stream, or the stream has ended. */
  written(): Promise<void> {
    if (!this.#isWriting) return Promise.resolve();
    this.#written ??= Promise.withResolvers();
    return this.#written.promise;
  }

  async #write(): Promise<void> {
    try {
      while (this.#frames.length > 0) {
        const sent = this.#carrier.send(encodeFrames(this.#takeBatch()));
        this.#carrier.flush?.();
        await sent;
      }
    } catch {
      // The stream has ended. The error is not reported here, because the loop that reads from the stream also fails,
      // and ends the calls.
      this.#isClosed = true;
      this.#frames = [];
      this.#backlogBytes = 0;
    }
    this.#isWriting = false;
    this.#written?.resolve();
    this.#written = undefined;
  }

  #takeBatch(): OutgoingFrame[] {
    let count = 0;
    let batchBytes = 0;
    for (const { message } of this.#frames) {
      const sizeBytes = frameOverheadBytes + sizeOf(message ?? []);
      if (count > 0 && batchBytes + sizeBytes > batchBytesMax) break;
      count++;
      batchBytes += sizeBytes;
    }
    this.#backlogBytes -= batchBytes;
    return this.#frames.splice(0, count);
  }
}
