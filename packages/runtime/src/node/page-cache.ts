import { createRequire } from "node:module";
import type * as ffi from "node:ffi";

/** From linux/fs.h: fail with EAGAIN instead of waiting for the disk. */
const rwfNowait = 8;

let systemRead: typeof readFromPageCache | undefined;

/**
 * Fills `target` if all its bytes are in the page cache, without waiting for a disk. Returns false otherwise, and also
 * after any error, at the end of the file, and on other systems than Linux: an ordinary read then tells more. Source:
 * `RWF_NOWAIT` in readv(2).
 */
export function readFromPageCache(descriptor: number, positionBytes: number, target: Uint8Array): boolean {
  systemRead ??= loadSystemRead() ?? (() => false);
  return systemRead(descriptor, positionBytes, target);
}

/** Node has no call for it. Undefined where the C library has none either, or Node forbids calling that. */
function loadSystemRead(): typeof readFromPageCache | undefined {
  // The layout of `struct iovec` below is that of 64-bit systems.
  if (process.platform !== "linux" || !["x64", "arm64"].includes(process.arch)) return undefined;
  try {
    const { dlopen, getRawPointer } = createRequire(import.meta.url)("node:ffi") as typeof ffi;
    const { preadv2 } = dlopen(null, {
      preadv2: { arguments: ["int32", "pointer", "int32", "int64", "int32"], return: "int64" },
    }).functions;
    const iovec = new BigUint64Array(2);
    return (descriptor, positionBytes, target) => {
      // The memory of an ArrayBuffer does not move, and the caller holds it until the call has returned.
      iovec[0] = getRawPointer(target.buffer as ArrayBuffer) + BigInt(target.byteOffset);
      iovec[1] = BigInt(target.length);
      return Number(preadv2(descriptor, iovec, 1, BigInt(positionBytes), rwfNowait)) === target.length;
    };
  } catch {
    return undefined;
  }
}
