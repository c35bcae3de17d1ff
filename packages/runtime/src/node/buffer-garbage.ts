/**
 * Frees short-lived buffers sooner than V8 would. V8 lets about 64 MiB of them pile up in each thread, and even more
 * if other threads have transferred them to it. This class has no effect without `--expose-gc`, which is
 * one of the `bulkOptions`.
 */
export class BufferGarbage {
  readonly #bytesMax: number;
  #bytes = 0;

  /** A minor garbage collection runs whenever `bytesMax` have been counted. */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Counts memory that will soon be garbage. */
  add(bytes: number): void {
    this.#bytes += bytes;
    if (this.#bytes < this.#bytesMax) return;
    this.#bytes = 0;
    globalThis.gc?.({ type: "minor" });
  }
}
