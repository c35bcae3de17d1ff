import { hash } from "node:crypto";
import type { KeyValueChange } from "@holdfast/runtime";

/** The state hash before the first entry has been applied. */
export const emptyStateHash = new Uint8Array(32);

/**
 * Returns the state hash after an entry has been applied. Two masters have equal hashes exactly when they have applied
 * the same entries with the same result, however many entries they wrote at a time.
 *
 * The hash is the SHA-256 of the previous hash, the index, the number of changes, and each change in order. A change is
 * encoded as its key length, its value length plus 1 (or 0 for a deletion), its key and its value. Numbers are
 * big-endian and have 8 bytes.
 */
export function nextStateHash(before: Uint8Array, index: number, changes: readonly KeyValueChange[]): Uint8Array {
  let length = before.length + 16;
  for (const { key, value } of changes) length += 16 + key.length + (value?.length ?? 0);
  const bytes = Buffer.allocUnsafe(length);
  bytes.set(before);
  let at = writePair(bytes, before.length, [index, changes.length]);
  for (const { key, value } of changes) {
    at = writePair(bytes, at, [key.length, value === undefined ? 0 : value.length + 1]);
    bytes.set(key, at);
    at += key.length;
    if (value !== undefined) bytes.set(value, at);
    at += value?.length ?? 0;
  }
  return new Uint8Array(hash("sha256", bytes, "buffer"));
}

/** Writes two numbers of 8 bytes each, and returns the position after them. */
function writePair(bytes: Buffer, at: number, [first, second]: readonly [number, number]): number {
  bytes.writeUIntBE(0, at, 2);
  bytes.writeUIntBE(first, at + 2, 6);
  bytes.writeUIntBE(0, at + 8, 2);
  bytes.writeUIntBE(second, at + 10, 6);
  return at + 16;
}
