import { assert } from "@holdfast/base";

/** Called when the mailbox is full. The returned messages replace the mailbox's contents. */
export type Overflow<T> = (held: readonly T[], next: T) => readonly T[];

/** A bounded queue with one consumer. The producer never waits. */
export class Mailbox<T> implements AsyncIterable<T> {
  readonly #messagesMax: number;
  readonly #overflow: Overflow<T>;
  #held: T[] = [];
  #isClosed = false;
  #failure: { readonly thrown: unknown } | undefined;
  #wake: (() => void) | undefined;

  constructor(messagesMax: number, overflow: Overflow<T>) {
    assert(messagesMax >= 1, "a mailbox holds at least one message");
    this.#messagesMax = messagesMax;
    this.#overflow = overflow;
  }

  get isEmpty(): boolean {
    return this.#held.length === 0;
  }

  /** Adds a message without waiting. Messages are ignored after `close` or `fail`. */
  push(message: T): void {
    if (this.#isClosed) return;
    if (this.#held.length >= this.#messagesMax) this.#held = [...this.#overflow(this.#held, message)];
    else this.#held.push(message);
    this.#wakeReader();
  }

  /** Ends the iteration after the remaining messages. */
  close(): void {
    this.#isClosed = true;
    this.#wakeReader();
  }

  /** Discards the queued messages and makes the iteration throw immediately. */
  fail(thrown: unknown): void {
    if (this.#isClosed) return;
    this.#held = [];
    this.#failure = { thrown };
    this.close();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<T> {
    for (;;) {
      if (this.#failure !== undefined) throw this.#failure.thrown;
      const next = this.#held.shift();
      if (next !== undefined) yield next;
      else if (this.#isClosed) return;
      else
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
    }
  }

  #wakeReader(): void {
    const wake = this.#wake;
    this.#wake = undefined;
    wake?.();
  }
}
