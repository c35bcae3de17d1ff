import { allocateAligned, type Timer, type Timers } from "@holdfast/runtime";

/** Size of each buffer. */
export const pooledBufferBytes = 1024 * 1024;
/** Enough for two downloads at full speed. Under load buffers come back as fast as they are taken. */
const idleBuffersMax = 40;
const idleMsMax = 3000;

/**
 * Buffers for large uploads and downloads. The system has to clear new memory page by page, which costs more than to read a file into
 * it. A buffer is only used again after `recycle`; one that never comes back is collected as garbage.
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

  /** Returns a buffer with any content. */
  take(): Uint8Array {
    const buffer = this.#idle.pop() ?? allocateAligned(pooledBufferBytes);
    this.#lent.set(buffer.buffer, buffer);
    this.#wasUsed = true;
    return buffer;
  }

  /** Takes back the buffer of which `view` is a part. Nobody may read any of it from now on. Ignores other memory. */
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
