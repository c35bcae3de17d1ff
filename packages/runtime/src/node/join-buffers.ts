import { allocateAligned } from "../aligned-memory.ts";

const idleBuffersMax = 8;

/**
 * A pool of aligned buffers for joining the parts of a write. Buffers are reused, because allocating costs more than
 * copying. The next full garbage collection frees the idle buffers.
 */
export class JoinBuffers {
  readonly #bufferBytes: number;
  #idle = new WeakRef<Uint8Array[]>([]);

  /** A write longer than `bufferBytes` gets a newly allocated buffer instead of a pooled one. */
  constructor(bufferBytes: number) {
    this.#bufferBytes = bufferBytes;
  }

  /** Calls `use` with a copy of the first `lengthBytes` of the parts. The copy is valid until `use` settles. */
  async withJoined<T>(
    parts: readonly Uint8Array[],
    lengthBytes: number,
    use: (joined: Uint8Array) => Promise<T>,
  ): Promise<T> {
    if (lengthBytes > this.#bufferBytes) return use(copyInto(allocateAligned(lengthBytes), parts));
    const buffer = this.#idle.deref()?.pop() ?? allocateAligned(this.#bufferBytes);
    try {
      return await use(copyInto(buffer.subarray(0, lengthBytes), parts));
    } finally {
      const idle = this.#idle.deref();
      if (idle === undefined) this.#idle = new WeakRef([buffer]);
      else if (idle.length < idleBuffersMax) idle.push(buffer);
    }
  }
}

function copyInto(target: Uint8Array, parts: readonly Uint8Array[]): Uint8Array {
  let filledBytes = 0;
  for (const part of parts) {
    const taken = part.subarray(0, target.length - filledBytes);
    target.set(taken, filledBytes);
    filledBytes += taken.length;
  }
  return target.subarray(0, filledBytes);
}
