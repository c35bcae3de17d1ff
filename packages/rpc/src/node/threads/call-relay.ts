import { HoldfastError, must } from "@holdfast/base";
import { isAligned } from "@holdfast/runtime";
import { BufferGarbage, systemCalls } from "@holdfast/runtime/thread";
import { callOver, sizeOf, type ClientCall, type EncodedMessage, type RemoteCall } from "../../binding/call.ts";
import type { BorrowingSender } from "../http2/message-channel.ts";
import { costOf, packError, unpackError, unreadBytesMax } from "./link-protocol.ts";
import type { CallOrder, Notice, Outbox, SentPiece } from "./link-protocol.ts";

type RelayedCall = (ClientCall | RemoteCall) & BorrowingSender;

/**
 * Node allocates a buffer for every 16 KiB that it receives. Collecting these often is cheap in this thread's small
 * heap, and lets their memory be reused while it is still in the processor's cache.
 */
const garbage = new BufferGarbage(8 * 1024 * 1024);

/**
 * The next message waits while this much of a call is being written. Node copies everything that is queued several
 * times before it reaches the socket, which is cheaper while it fits into the processor's cache.
 */
const writingBytesMax = 256 * 1024;

/** Runs in a connection thread, and passes the messages of one call between its HTTP/2 stream and the main thread. */
export class CallRelay {
  readonly #callId: number;
  readonly #call: RelayedCall;
  readonly #outbox: Outbox<Notice>;
  readonly #unsent: Exclude<CallOrder, { kind: "taken" }>[] = [];
  #writingBytes = 0;
  #unreadBytes = 0;
  #wake: (() => void) | undefined;
  #isEnded = false;

  constructor(callId: number, call: RelayedCall, outbox: Outbox<Notice>) {
    this.#callId = callId;
    this.#call = call;
    this.#outbox = outbox;
    // Only a bug makes this reject. The thread then ends, and the main thread fails its calls.
    void this.#receiveAll();
  }

  /** Carries out an order of the main thread. */
  obey(order: CallOrder): void {
    if (order.kind === "taken") {
      this.#unreadBytes -= order.bytes;
      return this.#wake?.();
    }
    if (order.kind === "end") {
      this.#isEnded = true;
      this.#wake?.();
      // A client's cancellation overtakes its unsent messages, while a server's outcome follows them.
      if ("cancel" in this.#call) this.#call.cancel(callOver());
    }
    this.#unsent.push(order);
    this.#sendNext();
  }

  #sendNext(): void {
    const call = this.#call;
    while (this.#writingBytes < writingBytesMax) {
      const order = this.#unsent.shift();
      if (order === undefined) return;
      if (order.kind === "send") this.#send(order.loanId, order.pieces.map(bytesOf));
      else if ("finish" in call) call.finish();
      else if (order.kind === "end") call.end(order.error && unpackError(order.error));
    }
  }

  #send(loanId: number, message: EncodedMessage): void {
    const sizeBytes = sizeOf(message);
    this.#writingBytes += sizeBytes;
    this.#call.post(message, () => {
      this.#outbox.add({ kind: "released", loanId });
      this.#writingBytes -= sizeBytes;
      // This callback may run inside `post`.
      queueMicrotask(() => this.#sendNext());
    });
  }

  async #receiveAll(): Promise<void> {
    const callId = this.#callId;
    try {
      while (!this.#isEnded) {
        if (this.#unreadBytes > unreadBytesMax) {
          await new Promise<void>((resolve) => (this.#wake = resolve));
          continue;
        }
        const message = await this.#call.receive();
        if (message === undefined) return this.#outbox.add({ kind: "received", callId, error: undefined });
        this.#pass(message);
      }
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error;
      this.#outbox.add({ kind: "received", callId, error: packError(error) });
    }
  }

  #pass(message: Uint8Array): void {
    this.#unreadBytes += costOf(message.length);
    garbage.add(message.length);
    // `MessageParser` gives each large message an aligned buffer of its own. Other messages may share their memory with
    // the connection, so they are copied.
    const isEndAligned = isAligned(message.subarray(message.length));
    const bytes = isEndAligned ? message : new Uint8Array(message);
    this.#outbox.add({ kind: "message", callId: this.#callId, bytes, isEndAligned }, bytes.buffer as ArrayBuffer);
  }
}

function bytesOf(piece: SentPiece): Uint8Array {
  if (piece instanceof Uint8Array) return piece;
  return must(systemCalls(), "threads run only where the system calls are").bytesAt(piece.address, piece.lengthBytes);
}
