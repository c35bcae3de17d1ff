/**
 * An unbounded queue with any number of producers and one consumer, which iterates over it. To apply back-pressure, a
 * producer can count the items that it pushes and decrement the count in `onTake`.
 */
export class AsyncQueue<T> implements AsyncIterable<T> {
  readonly #items: T[] = [];
  readonly #onTake: ((item: T) => void) | undefined;
  #ending: { readonly error: unknown } | undefined;
  #wake: (() => void) | undefined;

  constructor(onTake?: (item: T) => void) {
    this.#onTake = onTake;
  }

  get length(): number {
    return this.#items.length;
  }

  /** True after `end` or `fail`, or when the consumer has stopped iterating. */
  get isClosed(): boolean {
    return this.#ending !== undefined;
  }

  /** Returns false and drops the item if the queue is closed. */
  push(item: T): boolean {
    if (this.#ending !== undefined) return false;
    this.#items.push(item);
    this.#notify();
    return true;
  }

  /** Closes the queue. The consumer still receives the items that are already queued. Repeated calls have no effect. */
  end(): void {
    this.#ending ??= { error: undefined };
    this.#notify();
  }

  /** Closes the queue like `end`, but makes the iteration throw `error` after the last item. */
  fail(error: unknown): void {
    this.#ending ??= { error };
    this.#notify();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<T, void, undefined> {
    try {
      for (;;) {
        if (this.#items.length > 0) {
          const item = this.#items.shift() as T;
          this.#onTake?.(item);
          yield item;
        } else if (this.#ending !== undefined) {
          if (this.#ending.error !== undefined) throw this.#ending.error;
          return;
        } else {
          await new Promise<void>((resolve) => (this.#wake = resolve));
        }
      }
    } finally {
      this.end();
      this.#items.length = 0;
    }
  }

  #notify(): void {
    const wake = this.#wake;
    this.#wake = undefined;
    wake?.();
  }
}
