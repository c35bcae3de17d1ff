import { ByteWriter, concatBytes, decodeUtf8, encodeUtf8 } from "@holdfast/base";
import { orderedFamily, orderedPageAfter, type OrderedSet } from "../../store/ordered-index.ts";
import { type TableReader } from "../../store/tables.ts";
import { idAtEnd } from "../../store/time-key.ts";

/**
 * A bucket's delete markers and the files that they hide, sorted by S3 key and then newest first; keys by
 * `hiddenKeyOf`.
 */
export function hiddenSet(bucketId: number): OrderedSet {
  return { family: orderedFamily.hidden, group: bucketId };
}

/** The kinds of member in `hiddenSet`. The numbers are stored in keys, so they must not change. */
export const hiddenKind = { marker: 0, nullMarker: 1, file: 2 } as const;

/** A delete marker. A null marker is one that was added while versioning was suspended. */
interface Marker {
  readonly kind: typeof hiddenKind.marker | typeof hiddenKind.nullMarker;
  readonly key: string;
  readonly markerId: number;
  readonly createdAtMs: number;
  /** Set if the marker was imported: the time that S3 shows for it. */
  readonly originalAtMs?: number | undefined;
}

/** The file that a delete marker hides. */
export interface HiddenFile {
  readonly kind: typeof hiddenKind.file;
  readonly key: string;
  readonly markerId: number;
  readonly entryId: number;
}

/** A member of `hiddenSet`. */
export type Hidden = Marker | HiddenFile;

/**
 * The size of a one-byte field and an eight-byte field together. In `hiddenSet`, two such pairs follow the S3 key:
 * first a separator and the marker id, and then the kind and either the creation time or the entry id. The key of
 * an imported marker ends with eight more bytes for its original time.
 */
const fieldPairBytes = 9;
const pageKeys = 32;

/** Returns the prefix that a marker and its hidden file share in `hiddenSet`. */
export function markerPrefix(key: string, markerId: number): Uint8Array {
  const writer = new ByteWriter(fieldPairBytes);
  writer.byte(0);
  writer.bigEndian(Number.MAX_SAFE_INTEGER - markerId, 8);
  return concatBytes([encodeUtf8(key), writer.take()]);
}

/** Encodes a member of `hiddenSet` as its key. */
export function hiddenKeyOf(hidden: Hidden): Uint8Array {
  const writer = new ByteWriter(fieldPairBytes);
  writer.byte(hidden.kind);
  writer.bigEndian(hidden.kind === hiddenKind.file ? hidden.entryId : hidden.createdAtMs, 8);
  if (hidden.kind !== hiddenKind.file && hidden.originalAtMs !== undefined) writer.bigEndian(hidden.originalAtMs, 8);
  return concatBytes([markerPrefix(hidden.key, hidden.markerId), writer.take()]);
}

/** The inverse of `hiddenKeyOf`. */
export function parseHiddenKey(whole: Uint8Array): Hidden {
  // A valid S3 key contains no zero byte.
  const bytes = whole.subarray(0, whole.indexOf(0) + 2 * fieldPairBytes);
  const key = decodeUtf8(bytes.subarray(0, -2 * fieldPairBytes));
  const markerId = Number.MAX_SAFE_INTEGER - idAtEnd(bytes.subarray(0, -fieldPairBytes));
  const storedKind = bytes.at(-fieldPairBytes);
  if (storedKind === hiddenKind.file) return { kind: storedKind, key, markerId, entryId: idAtEnd(bytes) };
  const kind = storedKind === hiddenKind.nullMarker ? storedKind : hiddenKind.marker;
  const marker = { kind, key, markerId, createdAtMs: idAtEnd(bytes) };
  return whole.length === bytes.length ? marker : { ...marker, originalAtMs: idAtEnd(whole) };
}

/** Yields the members of a bucket's `hiddenSet` that sort after the key `after`. */
export function* hiddenAfter(tables: TableReader, bucketId: number, after: Uint8Array): Generator<Hidden, undefined> {
  for (let key: Uint8Array | undefined = after; key !== undefined;) {
    const keys: readonly Uint8Array[] = orderedPageAfter(tables, hiddenSet(bucketId), { key, limit: pageKeys });
    for (const one of keys) yield parseHiddenKey(one);
    key = keys[pageKeys - 1];
  }
}
