import { allocateAligned } from "../aligned-memory.ts";

const idleBuffersMax = 8;

/** Aligned buffers in which the parts of a write are joined. They are used again: new memory costs more than the copy. */
export class JoinBuffers {
  readonly #bufferBytes: number;
  readonly #idle: Uint8Array[] = [];

  /** What is longer than `bufferBytes` gets new memory each time. */
  constructor(bufferBytes: number) {
    this.#bufferBytes = bufferBytes;
  }

  /** Calls `use` with a copy of the first `lengthBytes` of the parts, which is valid until it settles. */
  async withJoined<T>(
    parts: readonly Uint8Array[],
    lengthBytes: number,
    use: (joined: Uint8Array) => Promise<T>,
  ): Promise<T> {
    if (lengthBytes > this.#bufferBytes) return use(filled(allocateAligned(lengthBytes), parts));
    const buffer = this.#idle.pop() ?? allocateAligned(this.#bufferBytes);
    try {
      return await use(filled(buffer.subarray(0, lengthBytes), parts));
    } finally {
      if (this.#idle.length < idleBuffersMax) this.#idle.push(buffer);
    }
  }
}

function filled(target: Uint8Array, parts: readonly Uint8Array[]): Uint8Array {
  let filledBytes = 0;
  for (const part of parts) {
    const taken = part.subarray(0, target.length - filledBytes);
    target.set(taken, filledBytes);
    filledBytes += taken.length;
  }
  return target.subarray(0, filledBytes);
}
