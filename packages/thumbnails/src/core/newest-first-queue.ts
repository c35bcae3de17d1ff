import { assert } from "@holdfast/base";

/**
 * A queue that serves the newest request first, because that belongs to what the user sees now; older ones have mostly
 * been scrolled away. If it is full, the oldest request is dropped.
 */
export class NewestFirstQueue<T> {
  readonly #waitingMax: number;
  readonly #waiting = new Set<T>();

  constructor(waitingMax: number) {
    assert(waitingMax >= 1, "at least one request may wait");
    this.#waitingMax = waitingMax;
  }

  get size(): number {
    return this.#waiting.size;
  }

  has(request: T): boolean {
    return this.#waiting.has(request);
  }

  /** Adds a request, or makes a queued one the newest. Returns the request that was dropped for it, if any. */
  add(request: T): T | undefined {
    this.#waiting.delete(request);
    this.#waiting.add(request);
    if (this.#waiting.size <= this.#waitingMax) return undefined;
    const [oldest] = this.#waiting;
    if (oldest !== undefined) this.#waiting.delete(oldest);
    return oldest;
  }

  /** Returns whether the request was in the queue. */
  remove(request: T): boolean {
    return this.#waiting.delete(request);
  }

  /** Removes and returns the newest request. */
  take(): T | undefined {
    const newest = [...this.#waiting].at(-1);
    if (newest !== undefined) this.#waiting.delete(newest);
    return newest;
  }
}
