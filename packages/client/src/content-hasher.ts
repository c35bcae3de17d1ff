import { must } from "@holdfast/base";
import type { RunningHash, StartHash } from "@holdfast/runtime/hashes";
import type { ChunkChecksums } from "./chunk-sender.ts";

const sha256Bytes = 32;

/** The hashing that one chunk has started. */
export interface ChunkHashing {
  readonly checksums: Promise<ChunkChecksums>;
  /** Settles when no hash reads the chunk's memory any longer. It also reports the errors of `checksums`. */
  readonly finished: Promise<unknown>;
}

/**
 * Computes the checksums of the chunks of one file or part, and optionally the SHA-256 of the whole (ADR 92). The
 * SHA-256 of the whole costs a second pass over every chunk except the first. Call `close` at the end, even after an
 * error.
 */
export class ContentHasher {
  readonly #startHash: StartHash;
  readonly #whole: RunningHash | undefined;
  #first: Promise<ChunkChecksums> | undefined;
  #hasSeveralChunks = false;

  constructor(startHash: StartHash, { needsSha256 }: { readonly needsSha256: boolean }) {
    this.#startHash = startHash;
    this.#whole = needsSha256 ? startHash("sha256AndCrc32") : undefined;
  }

  /** Starts to hash the next chunk. The promises reject with `unavailable` if a thread fails. */
  addChunk(pieces: readonly Uint8Array[]): ChunkHashing {
    if (this.#first === undefined) {
      // After the first chunk, the hash of the whole so far is the hash of that chunk.
      this.#first = this.#whole?.update([...pieces, "peek"]).then(checksumsIn) ?? this.#hashAlone(pieces);
      return { checksums: this.#first, finished: this.#first };
    }
    this.#hasSeveralChunks = true;
    const added = this.#whole?.update(pieces);
    const checksums = this.#hashAlone(pieces);
    return { checksums, finished: Promise.all([added, checksums]) };
  }

  /**
   * Returns the SHA-256 of all chunks together. The result is empty if there are several chunks and `needsSha256` was
   * not set. Call it once, after the last chunk. Errors: unavailable.
   */
  async sha256(): Promise<Uint8Array> {
    if (!this.#hasSeveralChunks) return (await (this.#first ?? this.#hashAlone([]))).sha256;
    return this.#whole === undefined ? new Uint8Array() : checksumsIn(await this.#whole.update(["finish"])).sha256;
  }

  close(): void {
    this.#whole?.close();
  }

  #hashAlone(pieces: readonly Uint8Array[]): Promise<ChunkChecksums> {
    const hash = this.#startHash("sha256AndCrc32");
    const digests = hash.update([...pieces, "finish"]);
    hash.close();
    return digests.then(checksumsIn);
  }
}

function checksumsIn(digests: readonly Uint8Array[]): ChunkChecksums {
  const digest = must(digests[0], "a digest was requested");
  const crc32 = new DataView(digest.buffer, digest.byteOffset).getUint32(sha256Bytes);
  return { sha256: digest.slice(0, sha256Bytes), crc32 };
}
