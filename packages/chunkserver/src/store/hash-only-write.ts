import { createHash } from "node:crypto";
import { equalBytes, HoldfastError } from "@holdfast/base";
import type { CheckedInfo, ChunkWrite, HeldChunk } from "./chunk-store.ts";
import { differentBytes, tooFewBytes, tooManyBytes } from "./file-chunk-write.ts";

export interface HashOnlyWriteHost {
  /** The existing replica, or undefined if it was removed meanwhile. */
  stored(): Promise<CheckedInfo | undefined>;
  /** Called once, when the write ends. */
  ended(): void;
}

/**
 * Handles a repeated write of a replica that already exists. It stores nothing, and only compares the SHA-256 of the
 * data with that of the stored replica.
 */
export class HashOnlyWrite implements ChunkWrite {
  readonly #chunk: HeldChunk;
  readonly #host: HashOnlyWriteHost;
  readonly #sha256 = createHash("sha256");
  #receivedBytes = 0;
  #hasEnded = false;

  constructor(chunk: HeldChunk, host: HashOnlyWriteHost) {
    this.#chunk = chunk;
    this.#host = host;
  }

  async append(bytes: Uint8Array): Promise<void> {
    if (this.#hasEnded) throw new HoldfastError("cancelled", "The write was cancelled.");
    this.#receivedBytes += bytes.length;
    if (this.#receivedBytes > this.#chunk.lengthBytes) throw tooManyBytes(this.#chunk);
    this.#sha256.update(bytes);
  }

  async commit(sha256: Uint8Array): Promise<number> {
    if (this.#hasEnded) throw new HoldfastError("cancelled", "The write was cancelled.");
    if (this.#receivedBytes !== this.#chunk.lengthBytes) throw tooFewBytes(this.#chunk, this.#receivedBytes);
    const received = this.#sha256.digest();
    if (!equalBytes(received, sha256)) throw differentBytes(this.#chunk);
    const stored = await this.#host.stored();
    if (stored === undefined) {
      throw new HoldfastError(
        "unavailable",
        `The stored replica of chunk ${this.#chunk.chunkId} was removed during the write. Send it again.`,
      );
    }
    if (!equalBytes(stored.sha256, received)) throw storedWithOtherBytes(this.#chunk);
    this.#end();
    return stored.crc32;
  }

  async abort(): Promise<void> {
    this.#end();
  }

  #end(): void {
    if (!this.#hasEnded) this.#host.ended();
    this.#hasEnded = true;
  }
}

/** Error for a chunk id that was already used for other data. */
export function storedWithOtherBytes(chunk: HeldChunk): HoldfastError {
  const message = `Chunk ${chunk.chunkId}.${chunk.generation} is already stored with different content, and was not changed. Use a new chunk id.`;
  return new HoldfastError("checksumMismatch", message);
}
