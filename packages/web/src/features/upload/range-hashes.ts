import { HoldfastError } from "@holdfast/base";
import { t } from "../../lib/i18n.ts";
import { blake3Of, sha256Of } from "../../lib/sha256.ts";

export interface FileRange {
  readonly offsetBytes: number;
  readonly lengthBytes: number;
  /** Hashes the range with BLAKE3 instead of SHA-256. */
  readonly usesBlake3?: boolean;
}

/** Browsers compute hashes in other threads, so hashing several ranges in parallel is faster. */
const rangesAtOnce = 4;

/**
 * Caches the most recent SHA-256 of each file range. The `quickSum` that is stored with it shows whether the bytes have
 * changed since then.
 */
const knownHashes = new WeakMap<File, Map<string, { readonly sum: number; readonly sha256: string }>>();

/**
 * Reads a range's current content, and returns it with its SHA-256 in hex. Throws `precondition` if the browser can no
 * longer read the file.
 */
export async function readRange(
  file: File,
  range: FileRange,
): Promise<{ readonly bytes: ArrayBuffer; readonly sha256: string }> {
  const bytes = await sliceOf(file, range).arrayBuffer().catch(rethrowAsChanged);
  if (isSecureContext || bytes.byteLength === file.size) return { bytes, sha256: await sha256Of(bytes) };
  // Over plain HTTP, hashing is slow, so a part is hashed again only if its bytes have changed.
  const known = knownHashes.get(file) ?? new Map<string, { sum: number; sha256: string }>();
  knownHashes.set(file, known);
  const key = `${range.offsetBytes}+${range.lengthBytes}`;
  const sum = quickSum(bytes);
  const last = known.get(key);
  const sha256 = last?.sum === sum ? last.sha256 : await sha256Of(bytes);
  known.set(key, { sum, sha256 });
  return { bytes, sha256 };
}

/** Returns the hashes (in hex) of several ranges. Throws `cancelled`, or an error from `readRange`. */
export async function hashRanges(file: File, ranges: readonly FileRange[], signal?: AbortSignal): Promise<string[]> {
  const hashes: string[] = [];
  for (let first = 0; first < ranges.length; first += rangesAtOnce) {
    if (signal?.aborted === true) throw new HoldfastError("cancelled", t("The upload was cancelled."));
    hashes.push(
      ...(await Promise.all(ranges.slice(first, first + rangesAtOnce).map((range) => hashRange(file, range)))),
    );
  }
  return hashes;
}

async function hashRange(file: File, range: FileRange): Promise<string> {
  if (range.usesBlake3 === true) return blake3Of(sliceOf(file, range)).catch(rethrowAsChanged);
  return (await readRange(file, range)).sha256;
}

function sliceOf(file: File, { offsetBytes, lengthBytes }: FileRange): Blob {
  // In Chromium, reading a small file through a slice takes three times as much processor time.
  return offsetBytes === 0 && lengthBytes === file.size ? file : file.slice(offsetBytes, offsetBytes + lengthBytes);
}

function rethrowAsChanged(cause: unknown): never {
  if (!(cause instanceof DOMException)) throw cause;
  const message = t(
    "The file was changed or deleted after you chose it, so it was not uploaded. Choose the file again.",
  );
  throw new HoldfastError("precondition", message, { cause });
}

/** Computes a 32-bit checksum for detecting changes. It is not cryptographic, but several times faster than SHA-256. */
function quickSum(buffer: ArrayBuffer): number {
  const words = new Int32Array(buffer, 0, Math.floor(buffer.byteLength / 4));
  let sum = buffer.byteLength;
  for (const values of [words, Int32Array.from(new Uint8Array(buffer, words.byteLength))])
    for (let at = 0; at < values.length; at++) {
      sum = Math.imul(sum ^ (values[at] ?? 0), 0x9e3779b1);
      sum ^= sum >>> 15;
    }
  return sum;
}
