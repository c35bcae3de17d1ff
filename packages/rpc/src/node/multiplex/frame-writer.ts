import { toBinary } from "@bufbuild/protobuf";
import { messageOf } from "@holdfast/proto/plain";
import {
  FrameSchema,
  type Frame,
  type MultiplexRequestSchema,
  type MultiplexResponseSchema,
} from "@holdfast/proto/rpc/v1/rpc";
import type { Timers } from "@holdfast/runtime";
import { bulkBytesMin, headOfField } from "../../binding/bulk-field.ts";
import { sizeOf, type EncodedMessage } from "../../binding/call.ts";

/** The sending side of the shared stream. */
interface Carrier {
  send(message: EncodedMessage): Promise<void>;
  flush?(): void;
}

type BatchSchema = typeof MultiplexRequestSchema | typeof MultiplexResponseSchema;

/** What a frame counts besides its message. */
export const frameOverheadBytes = 64;
/** A batch is larger only if it has a single frame. */
const batchBytesMax = 256 * 1024;
/** While more than this is unsent, the stream is congested. */
const backlogBytesMax = 4 * 1024 * 1024;

/** A frame, with its field `message` apart. */
interface WaitingFrame {
  readonly frame: Frame;
  message: EncodedMessage | undefined;
}

/** Gathers the frames of all calls during a turn of the event loop, and sends them as one message. */
export class FrameWriter {
  readonly #carrier: Carrier;
  readonly #schema: BatchSchema;
  readonly #timers: Timers;
  #frames: WaitingFrame[] = [];
  #backlogBytes = 0;
  #isWriting = false;
  #isClosed = false;
  #written: PromiseWithResolvers<void> | undefined;

  constructor(carrier: Carrier, schema: BatchSchema, timers: Timers) {
    this.#carrier = carrier;
    this.#schema = schema;
    this.#timers = timers;
  }

  get isCongested(): boolean {
    return this.#backlogBytes > backlogBytesMax;
  }

  /** Adds a step to a call. Returns its frame, whose other fields the caller may set in this turn. */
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
        const sent = this.#carrier.send(encodeBatch(this.#schema, this.#takeBatch()));
        this.#carrier.flush?.();
        await sent;
      }
    } catch {
      // The stream has ended. Its reader learns why, and ends the calls.
      this.#isClosed = true;
      this.#frames = [];
      this.#backlogBytes = 0;
    }
    this.#isWriting = false;
    this.#written?.resolve();
    this.#written = undefined;
  }

  #takeBatch(): WaitingFrame[] {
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

/** File data stays a piece of its own; `toBinary` would copy it three times. Protobuf takes fields in any order. */
function encodeBatch(schema: BatchSchema, frames: readonly WaitingFrame[]): EncodedMessage {
  const pieces: Uint8Array[] = [];
  const small: Uint8Array[] = [];
  for (const { frame, message } of frames) {
    const fields: Uint8Array[] = [toBinary(FrameSchema, frame)];
    if (message !== undefined) fields.push(headOfField(FrameSchema.field.message, sizeOf(message)), ...message);
    small.push(headOfField(schema.field.frames, sizeOf(fields)));
    for (const piece of fields) {
      if (piece.length < bulkBytesMin) small.push(piece);
      else pieces.push(Buffer.concat(small.splice(0)), piece);
    }
  }
  return small.length === 0 ? pieces : [...pieces, Buffer.concat(small)];
}
