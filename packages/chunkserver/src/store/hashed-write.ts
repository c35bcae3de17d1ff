import { createHash } from "node:crypto";
import { equalBytes, HoldfastError } from "@holdfast/base";
import { crc32 } from "@node-rs/crc32";
import type { ChunkChecksums, ChunkWrite, HeldChunk } from "./chunk-store.ts";
import { tooFewBytes } from "./file-chunk-write.ts";

/**
 * A write whose data is verified against a SHA-256 before the store commits it. It is used for replicas from other
 * nodes.
 */
export class HashedWrite {
  readonly #chunk: HeldChunk;
  readonly #write: ChunkWrite;
  readonly #sha256 = createHash("sha256");
  #crc32 = 0;
  #receivedBytes = 0;

  constructor(chunk: HeldChunk, write: ChunkWrite) {
    this.#chunk = chunk;
    this.#write = write;
  }

  /** See `ChunkWrite.append`. */
  append(bytes: Uint8Array): Promise<void> {
    this.#receivedBytes += bytes.length;
    this.#sha256.update(bytes);
    this.#crc32 = crc32(bytes, this.#crc32);
    return this.#write.append(bytes);
  }

  /** Returns the checksums of the data. Throws `invalidArgument` if there is less data than announced. */
  checksums(): ChunkChecksums {
    if (this.#receivedBytes !== this.#chunk.lengthBytes) throw tooFewBytes(this.#chunk, this.#receivedBytes);
    return { sha256: this.#sha256.copy().digest(), crc32: this.#crc32 };
  }

  /** Like `ChunkWrite.commit`, but compares the data with `sha256`, and returns the data's CRC-32. */
  async commit(sha256: Uint8Array): Promise<number> {
    const checksums = this.checksums();
    if (!equalBytes(checksums.sha256, sha256)) throw differentSha256(this.#chunk);
    await this.#write.commit(checksums);
    return checksums.crc32;
  }
}

/** Error for data that does not match its SHA-256. */
export function differentSha256(chunk: HeldChunk): HoldfastError {
  const message = `The data of chunk ${chunk.chunkId} does not match its SHA-256. Nothing was stored. Send it again.`;
  return new HoldfastError("checksumMismatch", message);
}
