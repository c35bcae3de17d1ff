import { ByteWriter } from "@holdfast/base";
import { orderedPage, type OrderedSet } from "./ordered-index.ts";
import type { TableReader } from "./tables.ts";

const numberBytes = 8;

/** Returns a key that sorts by time, oldest first. It consists of the time in eight bytes, followed by `rest`. */
export function oldestFirstKey(atMs: number, rest: number | Uint8Array): Uint8Array {
  const writer = new ByteWriter(48);
  writer.bigEndian(atMs, numberBytes);
  if (typeof rest === "number") writer.bigEndian(rest, numberBytes);
  else writer.bytes(rest);
  return writer.take();
}

/** Like `oldestFirstKey`, but sorts the newest first. */
export function newestFirstKey(atMs: number, rest: number | Uint8Array): Uint8Array {
  return oldestFirstKey(Number.MAX_SAFE_INTEGER - atMs, rest);
}

/** Returns the earliest time in a set whose keys were created by `oldestFirstKey`, or Infinity if the set is empty. */
export function earliestTimeMs(tables: TableReader, set: OrderedSet): number {
  const [key] = orderedPage(tables, set, { offset: 0, limit: 1 });
  return key === undefined ? Infinity : idAtEnd(key.subarray(0, numberBytes));
}

/** Returns the part of a key that follows the time. */
export function restOfTimeKey(key: Uint8Array): Uint8Array {
  return key.slice(numberBytes);
}

/** Decodes the eight-byte id at the end of a key. */
export function idAtEnd(key: Uint8Array): number {
  let id = 0;
  // The loop avoids `subarray`, which is slow here because V8 would first move the small array out of its heap.
  for (let at = key.length - numberBytes; at < key.length; at++) id = id * 0x100 + (key[at] ?? 0);
  return id;
}

/** Encodes an id as an eight-byte key. */
export function idKey(id: number): Uint8Array {
  const writer = new ByteWriter(numberBytes);
  writer.bigEndian(id, numberBytes);
  return writer.take();
}
