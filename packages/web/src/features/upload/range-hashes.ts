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
 * Returns the hash (in hex) of a range's current content. Throws `precondition` if the browser can no longer read
 * the file.
 */
export async function hashRange(file: File, { offsetBytes, lengthBytes, usesBlake3 }: FileRange): Promise<string> {
  const body = file.slice(offsetBytes, offsetBytes + lengthBytes);
  try {
    if (usesBlake3 === true) return await blake3Of(body);
    if (isSecureContext || body.size === file.size) return await sha256Of(body);
    // Over plain HTTP, hashing is slow, so a part is hashed again only if its bytes have changed.
    const known = knownHashes.get(file) ?? new Map<string, { sum: number; sha256: string }>();
    knownHashes.set(file, known);
    const key = `${offsetBytes}+${lengthBytes}`;
    const sum = quickSum(await body.arrayBuffer());
    const last = known.get(key);
    const sha256 = last?.sum === sum ? last.sha256 : await sha256Of(body);
    known.set(key, { sum, sha256 });
    return sha256;
  } catch (cause) {
    if (!(cause instanceof DOMException)) throw cause;
    const message = t(
      "The file was changed or deleted after you chose it, so it was not uploaded. Choose the file again.",
    );
    throw new HoldfastError("precondition", message, { cause });
  }
}

/** Like `hashRange`, but for several ranges. It can also throw `cancelled`. */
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
