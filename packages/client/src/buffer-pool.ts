import { allocateAligned, type Timer, type Timers } from "@holdfast/runtime";

/** Size of each buffer. */
export const pooledBufferBytes = 1024 * 1024;
/**
 * The maximum number of idle buffers to keep, which is enough for two downloads. Under more load, buffers are reused as
 * soon as they are returned.
 */
const idleBuffersMax = 40;
/** All idle buffers are dropped when the pool has not been used for this long. */
const idleMsMax = 3000;

/**
 * A pool of buffers for large uploads and downloads. Reusing them avoids the cost of new memory, which the operating
 * system has to zero page by page. A buffer is reused only after `recycle`; one that is never returned is garbage
 * collected.
 */
export class BufferPool {
  readonly #timers: Timers;
  readonly #lent = new WeakMap<ArrayBufferLike, Uint8Array>();
  #idle: Uint8Array[] = [];
  #expiry: Timer | undefined;
  #wasUsed = false;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** Returns a buffer of `pooledBufferBytes`. It may still contain data from an earlier use. */
  take(): Uint8Array {
    const buffer = this.#idle.pop() ?? allocateAligned(pooledBufferBytes);
    this.#lent.set(buffer.buffer, buffer);
    this.#wasUsed = true;
    return buffer;
  }

  /**
   * Returns the buffer behind `view` to the pool, after which nobody may read any part of it. Ignores memory that is
   * not from this pool.
   */
  recycle(view: Uint8Array): void {
    const buffer = this.#lent.get(view.buffer);
    this.#lent.delete(view.buffer);
    if (buffer === undefined || this.#idle.length >= idleBuffersMax) return;
    this.#idle.push(buffer);
    if (this.#expiry === undefined) this.#expireLater();
  }

  #expireLater(): void {
    this.#wasUsed = false;
    this.#expiry = this.#timers.after(idleMsMax, () => {
      if (this.#wasUsed) return this.#expireLater();
      this.#expiry = undefined;
      this.#idle = [];
    });
  }
}
