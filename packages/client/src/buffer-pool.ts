import { allocateAligned, type Timer, type Timers } from "@holdfast/runtime";

/** The size of each buffer in the pool. */
export const pooledBufferBytes = 1024 * 1024;
/**
 * The maximum number of idle buffers to keep, which is enough for two downloads. A busier gateway needs no more,
 * because it reuses each buffer as soon as the buffer is returned.
 */
const idleBuffersMax = 40;
/** All idle buffers are dropped when the pool has not been used for this long. */
const idleMsMax = 3000;

/**
 * A pool of buffers for large uploads and downloads. Reusing a buffer is cheaper than allocating new memory, which the
 * operating system has to fill with zeros. A buffer is reused only after it has been passed to `recycle`. Otherwise it
 * is garbage collected as usual.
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
   * Returns the buffer that contains `view` to the pool. No part of that buffer may be read afterwards. If the memory
   * did not come from this pool, the call does nothing.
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
