import { ByteWriter, concatBytes, decodeUtf8, encodeUtf8, must } from "@holdfast/base";
import { readRetentionLimitDays } from "../../cluster/setup/retention-limit.ts";
import { featureLevels, hasLevel } from "../../kernel/feature-level.ts";
import { readCounter } from "../../kernel/state.ts";
import { idPart } from "../../store/key-codec.ts";
import { orderedFamily, orderedPageAfter, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { idAtEnd } from "../../store/time-key.ts";
import { later, optionalFlag, optionalText, optionalUint, record } from "../../store/value-codec.ts";
import { entryTable } from "./entries.ts";
import { ownerOf, resolveOwnerId } from "./new-owners.ts";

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

/** Versioning with the id of the folder that has it. */
export type PlacedVersioning = Versioning & { readonly entryId: number };

/**
 * The versioning that holds in a folder: that of the nearest folder with Object Lock, which nothing above can turn off, or
 * else that of the outermost. Its default retention is the one in force: see `strictestDefault`.
 */
export function versioningIn(tables: TableReader, folderId: number): PlacedVersioning | undefined {
  if (!isVersioningUsed(tables)) return undefined;
  const all: PlacedVersioning[] = [];
  for (let id = folderId; id !== 0;) {
    const folder = tables.get(entryTable, [id]);
    if (folder?.hasVersioning === true) all.push({ ...tables.get(versioningTable, [id]), entryId: id });
    id = folder?.parentId ?? 0;
  }
  const locked = all.find(({ hasObjectLock }) => hasObjectLock === true);
  if (locked === undefined || !hasLevel(tables, featureLevels.isolation)) return locked ?? all.at(-1);
  return { entryId: locked.entryId, hasObjectLock: true, ...strictestDefault(tables, all) };
}

/**
 * The strictest mode and the longest time among the default retentions of nested buckets, up to the administrator's limit.
 * A bucket that is passing to a new owner counts as if `forgetDefaultRetention` had reached it already.
 */
function strictestDefault(tables: TableReader, buckets: readonly PlacedVersioning[]): Versioning {
  const isTransferred = (entryId: number) => {
    const folder = must(tables.get(entryTable, [entryId]), "a bucket is there");
    return resolveOwnerId(tables, folder.ownerId).ownerId !== ownerOf(tables, folder);
  };
  const defaults = buckets.filter(({ defaultMode, entryId }) => defaultMode !== undefined && !isTransferred(entryId));
  const [longest] = defaults.toSorted((one, other) => defaultDaysOf(other) - defaultDaysOf(one));
  if (longest === undefined) return {};
  const defaultMode = defaults.some((one) => one.defaultMode === "COMPLIANCE") ? "COMPLIANCE" : "GOVERNANCE";
  const limitDays = readRetentionLimitDays(tables);
  const { defaultDays, defaultYears } = longest;
  return defaultDaysOf(longest) > limitDays
    ? { defaultMode, defaultDays: limitDays }
    : { defaultMode, defaultDays, defaultYears };
}

/** The length of a default retention; 0 without one. A year has 365.25 days. */
export function defaultDaysOf({ defaultDays = 0, defaultYears = 0 }: Versioning): number {
  return defaultDays + 365.25 * defaultYears;
}

/** Whether two folders have the same default retention, or both none. */
export function haveSameDefault(one: Versioning, other: Versioning): boolean {
  return one.defaultMode === other.defaultMode && defaultDaysOf(one) === defaultDaysOf(other);
}

/** Removes the default retention of a bucket that is transferred, because its new owner has not agreed to it. */
export function forgetDefaultRetention(tables: Tables, entryId: number): void {
  if (tables.get(versioningTable, [entryId])?.defaultMode !== undefined && hasLevel(tables, featureLevels.isolation))
    tables.set(versioningTable, [entryId], { hasObjectLock: true });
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
