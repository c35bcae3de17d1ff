import { createRequire } from "node:module";
import type * as ffi from "node:ffi";

/** Copying more would hold up the event loop for longer than a trip through the thread pool costs it. */
const lengthBytesMax = 128 * 1024;
/** From linux/fs.h: fail with EAGAIN instead of waiting for the disk. */
const rwfNowait = 8;

type SystemRead = (descriptor: number, positionBytes: number, lengthBytes: number) => Uint8Array | undefined;

let systemRead: SystemRead | undefined;

/**
 * Returns the bytes if all of them are in the page cache, without waiting for a disk. Undefined otherwise, and also after
 * any error, for more than 128 KiB, beyond the end of the file, and on other systems than Linux: an ordinary read then
 * tells more. Source: `RWF_NOWAIT` in readv(2).
 */
export function readFromPageCache(
  descriptor: number,
  positionBytes: number,
  lengthBytes: number,
): Uint8Array | undefined {
  if (lengthBytes > lengthBytesMax) return undefined;
  systemRead ??= loadSystemRead() ?? (() => undefined);
  return systemRead(descriptor, positionBytes, lengthBytes);
}

/** Node has no call for it. Undefined where the C library has none either, or Node forbids calling that. */
function loadSystemRead(): SystemRead | undefined {
  // The layout of `struct iovec` below is that of 64-bit systems.
  if (process.platform !== "linux" || !["x64", "arm64"].includes(process.arch)) return undefined;
  try {
    const { dlopen, getRawPointer } = createRequire(import.meta.url)("node:ffi") as typeof ffi;
    const { preadv2 } = dlopen(null, {
      preadv2: { arguments: ["int32", "pointer", "int32", "int64", "int32"], return: "int64" },
    }).functions;
    // The kernel writes only into this one buffer, which is never handed out, moved or freed.
    const target = new Uint8Array(lengthBytesMax);
    const iovec = BigUint64Array.of(getRawPointer(target), 0n);
    return (descriptor, positionBytes, lengthBytes) => {
      iovec[1] = BigInt(lengthBytes);
      const readBytes = Number(preadv2(descriptor, iovec, 1, BigInt(positionBytes), rwfNowait));
      return readBytes === lengthBytes ? target.slice(0, lengthBytes) : undefined;
    };
  } catch {
    return undefined;
  }
}
