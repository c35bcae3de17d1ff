export type { HashAlgorithm, HashStep, RunningHash, StartHash } from "../ports/hashes.ts";
export { hashBlocks, type BlockHash } from "./block-hashes.ts";
export { matchesDigest, startChunkHash, type ChunkHash } from "./chunk-hash.ts";
export { startLocalHash } from "./local-hash.mjs";
export { digestsOf, StreamHash } from "./stream-hash.ts";
export { RangeVerifier, type HashedRange } from "./range-verifier.ts";
