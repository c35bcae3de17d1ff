import { createHash } from "node:crypto";
import { createRequire } from "node:module";
import { algorithmOfDigest, chunkDigest, digestAlgorithms, equalBytes, type ChunkDigest } from "@holdfast/base";
import type * as BlakeHash from "@napi-rs/blake-hash";

const require = createRequire(import.meta.url);
/** The native library is loaded on first use, so that idle machines and most commands do not need its memory. */
let library: typeof BlakeHash | undefined;

function loadLibrary(): typeof BlakeHash {
  // The library detects musl with a diagnostic report, which would block on a DNS lookup for every open socket.
  Object.assign(process.report, { excludeNetwork: true });
  return require("@napi-rs/blake-hash") as typeof BlakeHash;
}

/** Computes the digest of a chunk on the calling thread. */
export interface ChunkHash {
  update(bytes: Uint8Array): void;
  /** Returns the digest of the data so far. */
  digest(): ChunkDigest;
}

/** Starts a hash with the algorithm of a recorded digest. A new chunk has no such digest, and gets BLAKE3. */
export function startChunkHash(recorded?: ChunkDigest): ChunkHash {
  if (recorded !== undefined && algorithmOfDigest(recorded) === digestAlgorithms.sha256) {
    const sha256 = createHash("sha256");
    return {
      update: (bytes) => void sha256.update(bytes),
      digest: () => chunkDigest(digestAlgorithms.sha256, sha256.copy().digest()),
    };
  }
  library ??= loadLibrary();
  const blake3 = new library.Blake3Hasher();
  return {
    update: (bytes) => void blake3.update(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)),
    digest: () => chunkDigest(digestAlgorithms.blake3, blake3.digestBuffer()),
  };
}

/** Whether the pieces together have the recorded digest. */
export function matchesDigest(pieces: readonly Uint8Array[], recorded: ChunkDigest): boolean {
  const hash = startChunkHash(recorded);
  for (const piece of pieces) hash.update(piece);
  return equalBytes(hash.digest(), recorded);
}
