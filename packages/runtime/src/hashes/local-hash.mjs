// Computes hashes on the current thread. The event loop and the transfer threads share this file, so it is written in
// plain JavaScript like transfer-thread.mjs. Its types are in local-hash.d.mts.
import { createHash } from "node:crypto";
import { crc32, crc32c } from "@node-rs/crc32";

const idleInstancesMax = 16;

/** For each algorithm, a function that creates an object with the methods `update` and `digest`. */
const hasherFactories = {
  md5: () => createHash("md5"),
  sha1: () => createHash("sha1"),
  sha256: () => createHash("sha256"),
  sha512: () => createHash("sha512"),
  "sha3-256": () => createHash("sha3-256"),
  crc32: () => crcHasher(crc32),
  crc32c: () => crcHasher(crc32c),
  crc64nvme: wasmHashers((library) => library.createCRC64("9a6c9329ac4bc9b5")),
  xxhash64: wasmHashers((library) => library.createXXHash64()),
  xxhash3: wasmHashers((library) => library.createXXHash3()),
  xxhash128: wasmHashers((library) => library.createXXHash128()),
};

/** Starts a `RunningHash` on the calling thread. */
export function startLocalHash(algorithm) {
  let hasher;
  let previous;
  const run = async (steps, after) => {
    if (after !== undefined) await after;
    const digests = [];
    for (const step of steps) {
      hasher ??= await hasherFactories[algorithm]();
      if (typeof step !== "string") hasher.update(step);
      else digests.push(new Uint8Array(hasher.digest()));
      if (step === "finish") hasher = undefined;
    }
    return digests;
  };
  return { update: (steps) => (previous = run(steps, previous)), close() {} };
}

function crcHasher(next) {
  let crc = 0;
  return {
    update: (bytes) => (crc = next(bytes, crc)),
    digest: () => Uint8Array.of(crc >>> 24, crc >>> 16, crc >>> 8, crc),
  };
}

/**
 * Returns a function that creates WebAssembly hashers. The library is loaded on first use. Its instances are reused,
 * because creating an instance costs more than hashing a small body.
 */
function wasmHashers(create) {
  const idle = [];
  return async () => {
    const instance = (idle.pop() ?? (await create(await import("hash-wasm")))).init();
    return {
      update: (bytes) => instance.update(bytes),
      digest() {
        const digest = instance.digest("binary");
        if (idle.length < idleInstancesMax) idle.push(instance);
        return digest;
      },
    };
  };
}
