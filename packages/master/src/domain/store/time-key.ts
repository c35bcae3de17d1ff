import { ByteWriter } from "@holdfast/base";
import { orderedPage, type OrderedSet } from "./ordered-index.ts";
import type { TableReader } from "./tables.ts";

/** A key that sorts by time, oldest first: eight bytes of time, then `rest`. */
export function oldestFirstKey(atMs: number, rest: number | Uint8Array): Uint8Array {
  const writer = new ByteWriter(48);
  writer.bigEndian(atMs, 8);
  if (typeof rest === "number") writer.bigEndian(rest, 8);
  else writer.bytes(rest);
  return writer.take();
}

/** Like `oldestFirstKey`, but sorts the newest first. */
export function newestFirstKey(atMs: number, rest: number | Uint8Array): Uint8Array {
  return oldestFirstKey(Number.MAX_SAFE_INTEGER - atMs, rest);
}

/** The earliest time in a set of keys made by `oldestFirstKey`; Infinity if it is empty. */
export function earliestTimeMs(tables: TableReader, set: OrderedSet): number {
  const [key] = orderedPage(tables, set, { offset: 0, limit: 1 });
  return key === undefined ? Infinity : idAtEnd(key.subarray(0, 8));
}

/** Returns the part of a key that follows the time. */
export function restOfTimeKey(key: Uint8Array): Uint8Array {
  return key.slice(8);
}

/** Decodes the eight-byte id at the end of a key. */
export function idAtEnd(key: Uint8Array): number {
  let id = 0;
  // `subarray` is avoided, because it makes V8 move a small array off its heap.
  for (let at = key.length - 8; at < key.length; at++) id = id * 0x100 + (key[at] ?? 0);
  return id;
}

/** An id as an eight-byte key. */
export function idKey(id: number): Uint8Array {
  const writer = new ByteWriter(8);
  writer.bigEndian(id, 8);
  return writer.take();
}
