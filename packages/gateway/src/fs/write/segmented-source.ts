import { assert } from "@holdfast/base";

/**
 * Splits a stream into segments of equal length, except that the last segment can be shorter. The segments must be read
 * in order.
 */
export class SegmentedSource {
  readonly #pieces: AsyncIterator<Uint8Array>;
  readonly #segmentBytes: number;
  #carry: Uint8Array | undefined;
  #isExhausted = false;
  #sizeBytes = 0;

  constructor(source: AsyncIterable<Uint8Array>, segmentBytes: number) {
    assert(segmentBytes > 0, "a segment has bytes");
    this.#pieces = source[Symbol.asyncIterator]();
    this.#segmentBytes = segmentBytes;
  }

  /** Whether the last segment was read. Valid after a segment has ended. */
  get isExhausted(): boolean {
    return this.#isExhausted;
  }

  /** Number of bytes read so far. */
  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  /** Closes the stream without reading the rest. */
  async close(): Promise<void> {
    await this.#pieces.return?.();
  }

  /** Yields the next segment. The previous one must have ended. */
  async *next(): AsyncGenerator<Uint8Array> {
    for (let leftBytes = this.#segmentBytes; leftBytes > 0;) {
      const piece = this.#carry ?? (await this.#pull());
      if (piece === undefined) return;
      const taken = piece.length <= leftBytes ? piece : piece.subarray(0, leftBytes);
      this.#carry = taken.length < piece.length ? piece.subarray(taken.length) : undefined;
      leftBytes -= taken.length;
      this.#sizeBytes += taken.length;
      yield taken;
    }
    // Read ahead to find out whether this was the last segment.
    this.#carry ??= await this.#pull();
  }

  async #pull(): Promise<Uint8Array | undefined> {
    const step = await this.#pieces.next();
    if (step.done !== true) return step.value.length > 0 ? step.value : this.#pull();
    this.#isExhausted = true;
    return undefined;
  }
}
