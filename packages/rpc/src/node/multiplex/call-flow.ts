import { HoldfastError } from "@holdfast/base";
import type { Frame } from "@holdfast/proto/rpc/v1/rpc";
import { callOver, sizeOf, type EncodedMessage } from "../../binding/call.ts";
import { MessageQueue } from "../../binding/message-queue.ts";
import { frameOverheadBytes, type FrameWriter } from "./frame-writer.ts";

/**
 * The flow-control window of one call: how many unread bytes a sender may have in flight. It is part of the protocol;
 * see `Frame.message`.
 */
const windowBytes = 1024 * 1024;

const accepted = Promise.resolve();

/**
 * Flow control for one multiplexed call, in both directions. The receiver grants credit as it reads, and the sender
 * waits when its credit runs out. A slow call therefore cannot block other calls on the shared stream.
 */
export class CallFlow {
  readonly inbox = new MessageQueue<Uint8Array>((message) => this.#noteTaken(message));
  readonly #callId: number;
  readonly #writer: FrameWriter;
  /** The number of bytes that were sent, for which the peer has not granted credit yet. */
  #sentBytes = 0;
  /** The number of bytes that were received, for which this side has not granted credit yet. */
  #receivedBytes = 0;
  /** The part of `#receivedBytes` that has left the inbox. */
  #takenBytes = 0;
  #wakeSender: (() => void) | undefined;
  #isClosed = false;

  constructor(callId: number, writer: FrameWriter) {
    this.#callId = callId;
    this.#writer = writer;
  }

  /** Sends a message, and resolves when there is credit for another. Rejects with `cancelled` after `close`. */
  send(message: EncodedMessage): Promise<void> {
    if (this.#isClosed) return Promise.reject(callOver());
    this.#writer.add(this.#callId, message);
    this.#sentBytes += frameOverheadBytes + sizeOf(message);
    return this.#sentBytes > windowBytes || this.#writer.isCongested ? this.#waitForWindow() : accepted;
  }

  /**
   * Processes the message and the credit in an incoming frame. Throws `invalidArgument` if the sender exceeded the
   * window.
   */
  take({ message, creditBytes }: Frame): void {
    if (message !== undefined) {
      if (this.#receivedBytes > windowBytes)
        throw new HoldfastError(
          "invalidArgument",
          "The sender exceeded the flow-control window, so the stream was closed.",
        );
      this.#receivedBytes += frameOverheadBytes + message.length;
      this.inbox.push(message);
    }
    this.#sentBytes -= creditBytes;
    if (this.#sentBytes <= windowBytes) this.#wakeSender?.();
  }

  /** Stops sending. Messages in the inbox can still be read. */
  close(): void {
    this.#isClosed = true;
    this.#wakeSender?.();
  }

  async #waitForWindow(): Promise<void> {
    if (this.#sentBytes > windowBytes) await new Promise<void>((resolve) => (this.#wakeSender = resolve));
    this.#wakeSender = undefined;
    if (this.#writer.isCongested && !this.#isClosed) await this.#writer.written();
    if (this.#isClosed) throw callOver();
  }

  #noteTaken(message: Uint8Array): void {
    this.#takenBytes += frameOverheadBytes + message.length;
    // Credit is granted only once half a window has been read, so short calls never have to send credit.
    if (this.#takenBytes <= windowBytes / 2 || this.#isClosed) return;
    this.#writer.add(this.#callId).creditBytes += this.#takenBytes;
    this.#receivedBytes -= this.#takenBytes;
    this.#takenBytes = 0;
  }
}
