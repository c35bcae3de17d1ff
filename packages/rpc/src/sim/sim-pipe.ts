import type { HoldfastError } from "@holdfast/base";
import { sizeOf, type EncodedMessage } from "../binding/call.ts";

export type PipeItem =
  | { readonly kind: "message"; readonly message: EncodedMessage }
  | { readonly kind: "end" }
  /** The other side has left. This item has no error, so that an error is created only if the item is read. */
  | { readonly kind: "gone" }
  | { readonly kind: "error"; readonly error: HoldfastError };

/** The limit on unread data in one direction of a call. It imitates HTTP/2 flow control. */
const windowBytes = 4 * 1024 * 1024;

/**
 * One direction of a call: a queue with a limited window. If the receiving process is dead, its promises never settle.
 */
export class SimPipe {
  readonly #queue: PipeItem[] = [];
  #usedBytes = 0;
  #waitingReceiver: (() => void) | undefined;
  #waitingSenders: (() => void)[] = [];
  #isClosed = false;
  #isReleased = false;

  /** Reserves space for a message; settles when the window has space for more. */
  reserve(sizeBytes: number): Promise<void> {
    this.#usedBytes += sizeBytes;
    if (this.#usedBytes < windowBytes || this.#isReleased) return Promise.resolve();
    return new Promise((resolve) => this.#waitingSenders.push(resolve));
  }

  /** Adds a received item; ignored after `close`. */
  deliver(item: PipeItem): void {
    if (this.#isClosed) return;
    this.#queue.push(item);
    this.#wakeReceiver();
  }

  /** Waits for the next item. Once the item that ends the pipe has been returned, later calls return it again. */
  async next(): Promise<PipeItem> {
    for (;;) {
      const item = this.#queue[0];
      if (item === undefined) {
        await new Promise<void>((resolve) => {
          this.#waitingReceiver = resolve;
        });
        continue;
      }
      if (item.kind === "message") {
        this.#queue.shift();
        this.#usedBytes -= sizeOf(item.message);
        if (this.#usedBytes < windowBytes) this.#wakeSenders();
      }
      return item;
    }
  }

  /**
   * Ends the receiving side. Unread items are dropped, and the receiver gets `last` next. This method does not notify
   * the sender.
   */
  close(last: PipeItem): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#queue.length = 0;
    this.#queue.push(last);
    this.#wakeReceiver();
  }

  /** Wakes all waiting senders, because nobody will read the data. */
  releaseSenders(): void {
    this.#isReleased = true;
    this.#wakeSenders();
  }

  #wakeReceiver(): void {
    this.#waitingReceiver?.();
    this.#waitingReceiver = undefined;
  }

  #wakeSenders(): void {
    const waiting = this.#waitingSenders;
    this.#waitingSenders = [];
    for (const wake of waiting) wake();
  }
}
