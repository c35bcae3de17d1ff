import { createHash, type Hash } from "node:crypto";
import { assert } from "@holdfast/base";

export interface Segment {
  readonly source: AsyncIterable<Uint8Array>;
  /** Resolves when the segment has been read completely, or when its reader has stopped. */
  readonly ended: Promise<void>;
}

/**
 * Splits a stream into segments of equal length, except that the last segment can be shorter. The segments must be read
 * in order.
 */
export class SegmentedSource {
  readonly #pieces: AsyncIterator<Uint8Array>;
  readonly #segmentBytes: number;
  readonly #hash: Hash | undefined;
  #carry: Uint8Array | undefined;
  #isExhausted = false;
  #sizeBytes = 0;

  /** If `isHashed` is true, the SHA-256 of the whole stream is computed as the stream is read. */
  constructor(
    source: AsyncIterable<Uint8Array>,
    options: { readonly segmentBytes: number; readonly isHashed: boolean },
  ) {
    assert(options.segmentBytes > 0, "a segment has bytes");
    this.#pieces = source[Symbol.asyncIterator]();
    this.#segmentBytes = options.segmentBytes;
    this.#hash = options.isHashed ? createHash("sha256") : undefined;
  }

  get isHashed(): boolean {
    return this.#hash !== undefined;
  }

  /** Whether the last segment was read. Valid after a segment has ended. */
  get isExhausted(): boolean {
    return this.#isExhausted;
  }

  /** Number of bytes read so far. */
  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  /** SHA-256 of the whole stream; undefined if `isHashed` was false. Call it once, at the end. */
  sha256(): Uint8Array | undefined {
    assert(this.#isExhausted, "the hash of all bytes is known when all were read");
    return this.#hash === undefined ? undefined : new Uint8Array(this.#hash.digest());
  }

  /** Returns the next segment. The previous one must have ended. */
  next(): Segment {
    const ended = Promise.withResolvers<void>();
    return { source: this.#read(ended.resolve), ended: ended.promise };
  }

  /** Closes the stream without reading the rest. */
  async close(): Promise<void> {
    await this.#pieces.return?.();
  }

  async *#read(onEnd: () => void): AsyncGenerator<Uint8Array> {
    try {
      for (let leftBytes = this.#segmentBytes; leftBytes > 0;) {
        const piece = this.#carry ?? (await this.#pull());
        if (piece === undefined) return;
        const taken = piece.subarray(0, leftBytes);
        this.#carry = taken.length < piece.length ? piece.subarray(taken.length) : undefined;
        leftBytes -= taken.length;
        this.#hash?.update(taken);
        this.#sizeBytes += taken.length;
        yield taken;
      }
      // Read ahead to find out whether this was the last segment.
      this.#carry ??= await this.#pull();
    } finally {
      onEnd();
    }
  }

  async #pull(): Promise<Uint8Array | undefined> {
    const step = await this.#pieces.next();
    if (step.done !== true) return step.value.length > 0 ? step.value : this.#pull();
    this.#isExhausted = true;
    return undefined;
  }
}
