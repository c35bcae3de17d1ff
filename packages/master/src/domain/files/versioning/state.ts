import { ByteWriter, concatBytes, decodeUtf8, encodeUtf8 } from "@holdfast/base";
import { readCounter } from "../../kernel/state.ts";
import { idPart } from "../../store/key-codec.ts";
import { orderedFamily, orderedPageAfter, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";
import { idAtEnd } from "../../store/time-key.ts";
import { later, optionalFlag, optionalText, optionalUint, record } from "../../store/value-codec.ts";
import { entryTable } from "../entries/state.ts";

/** See `holdfast.model.v1.Versioning`. */
export interface Versioning {
  readonly isSuspended?: boolean | undefined;
  readonly hasObjectLock?: boolean | undefined;
  readonly defaultMode?: string | undefined;
  readonly defaultDays?: number | undefined;
  readonly defaultYears?: number | undefined;
}

/** Of folders with `hasVersioning`; key: entry id. */
export const versioningTable = defineTable({
  name: "versioning",
  tag: 0x4b,
  keyParts: [idPart],
  value: record<Versioning>({
    isSuspended: optionalFlag,
    hasObjectLock: later(optionalFlag),
    defaultMode: later(optionalText),
    defaultDays: later(optionalUint),
    defaultYears: later(optionalUint),
  }),
});

/** How often a folder has got versioning. */
export const versioningCounter = "versioning:set";

/** Whether any folder ever had versioning. If not, nobody has to look for it. */
export function isVersioningUsed(tables: TableReader): boolean {
  return readCounter(tables, versioningCounter) > 0;
}

/**
 * The versioning that holds in a folder, with the id of the folder that has it: the nearest with Object Lock, which nothing
 * above can turn off, or else the outermost.
 */
export function versioningIn(
  tables: TableReader,
  folderId: number,
): (Versioning & { readonly entryId: number }) | undefined {
  if (!isVersioningUsed(tables)) return undefined;
  let found: (Versioning & { readonly entryId: number }) | undefined;
  for (let id = folderId; id !== 0 && found?.hasObjectLock !== true;) {
    const folder = tables.get(entryTable, [id]);
    if (folder?.hasVersioning === true) found = { ...tables.get(versioningTable, [id]), entryId: id };
    id = folder?.parentId ?? 0;
  }
  return found;
}

/** Whether every write in a folder makes a version that stays. */
export function isVersioningEnabled(tables: TableReader, folderId: number): boolean {
  const versioning = versioningIn(tables, folderId);
  return versioning !== undefined && versioning.isSuspended !== true;
}

/** A bucket's delete markers and the files below them, by key and then newest first; keys by `hiddenKeyOf`. */
export function hiddenSet(bucketId: number): OrderedSet {
  return { family: orderedFamily.hidden, group: bucketId };
}

/** What `hiddenSet` holds. The numbers are stored in keys. */
export const hiddenKind = { marker: 0, nullMarker: 1, file: 2 } as const;

/** A delete marker, or the file that it has hidden. */
export interface Hidden {
  readonly key: string;
  readonly markerId: number;
  readonly kind: number;
  /** The time of a marker in ms since 1970, or the id of a file. */
  readonly value: number;
}

/** The zero byte, the marker id, the kind and the value. */
const afterKeyBytes = 18;
const pageKeys = 32;

/** How the keys of a marker and its file begin. */
export function markerPrefix(key: string, markerId: number): Uint8Array {
  const writer = new ByteWriter(9);
  writer.byte(0);
  writer.bigEndian(Number.MAX_SAFE_INTEGER - markerId, 8);
  return concatBytes([encodeUtf8(key), writer.take()]);
}

/** A key of `hiddenSet`. */
export function hiddenKeyOf({ key, markerId, kind, value }: Hidden): Uint8Array {
  const writer = new ByteWriter(9);
  writer.byte(kind);
  writer.bigEndian(value, 8);
  return concatBytes([markerPrefix(key, markerId), writer.take()]);
}

/** The inverse of `hiddenKeyOf`. */
export function parseHiddenKey(bytes: Uint8Array): Hidden {
  return {
    key: decodeUtf8(bytes.subarray(0, -afterKeyBytes)),
    markerId: Number.MAX_SAFE_INTEGER - idAtEnd(bytes.subarray(0, -9)),
    kind: bytes.at(-9) ?? 0,
    value: idAtEnd(bytes),
  };
}

/** What follows these bytes in a bucket's `hiddenSet`. */
export function* hiddenAfter(tables: TableReader, bucketId: number, after: Uint8Array): Generator<Hidden, undefined> {
  for (let key: Uint8Array | undefined = after; key !== undefined;) {
    const keys: readonly Uint8Array[] = orderedPageAfter(tables, hiddenSet(bucketId), { key, limit: pageKeys });
    for (const one of keys) yield parseHiddenKey(one);
    key = keys[pageKeys - 1];
  }
}
