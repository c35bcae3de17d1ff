import { createRequire } from "node:module";
import type * as ffi from "node:ffi";

/** Linux system calls that Node does not expose. */
export interface SystemCalls {
  /**
   * Fills `target` from the page cache without waiting for a disk. Returns false if any of the bytes are not cached, if
   * the file ends too early, or if an error occurs. The caller should then fall back to a normal read. See `RWF_NOWAIT`
   * in readv(2).
   */
  readFromPageCache(descriptor: number, positionBytes: number, target: Uint8Array): boolean;
  /** Returns the address of an array's memory, which is valid only while the caller keeps a reference to the array. */
  addressOf(bytes: Uint8Array): bigint;
  /** Collects the exit status of a child process if it has exited, so that it does not remain a zombie. */
  reap(pid: number): void;
}

// From linux/fs.h.
const rwfNowait = 8;
// From linux/wait.h.
const wnohang = 1;

let loaded: { readonly calls: SystemCalls | undefined } | undefined;

/** Returns the system calls, or undefined if the platform, the C library or Node's permissions do not support them. */
export function systemCalls(): SystemCalls | undefined {
  loaded ??= { calls: load() };
  return loaded.calls;
}

function load(): SystemCalls | undefined {
  // The layout of `struct iovec` below is only correct on 64-bit systems.
  if (process.platform !== "linux" || !["x64", "arm64"].includes(process.arch)) return undefined;
  try {
    const { dlopen, getRawPointer } = createRequire(import.meta.url)("node:ffi") as typeof ffi;
    const { preadv2, waitpid } = dlopen(null, {
      preadv2: { arguments: ["int32", "pointer", "int32", "int64", "int32"], return: "int64" },
      waitpid: { arguments: ["int32", "pointer", "int32"], return: "int32" },
    }).functions;
    const iovec = new BigUint64Array(2);
    const addressOf = ({ buffer, byteOffset }: Uint8Array) => getRawPointer(buffer as ArrayBuffer) + BigInt(byteOffset);
    return {
      addressOf,
      reap: (pid) => void waitpid(pid, 0n, wnohang),
      readFromPageCache(descriptor, positionBytes, target) {
        iovec[0] = addressOf(target);
        iovec[1] = BigInt(target.length);
        return Number(preadv2(descriptor, iovec, 1, BigInt(positionBytes), rwfNowait)) === target.length;
      },
    };
  } catch {
    // The C library lacks one of the calls, or Node.js does not allow foreign functions.
    return undefined;
  }
}
