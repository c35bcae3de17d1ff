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

/** The versioning settings of folders with `hasVersioning`; key: entry id. */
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

/** Counts how often versioning has been set on any folder. */
export const versioningCounter = "versioning:set";

/** Returns whether any folder has ever had versioning. If not, commands can skip the search for versioning settings. */
export function isVersioningUsed(tables: TableReader): boolean {
  return readCounter(tables, versioningCounter) > 0;
}

/** Versioning settings together with the id of the folder that they are set on. */
export type PlacedVersioning = Versioning & { readonly entryId: number };

/**
 * Returns the versioning settings that apply in a folder. The nearest folder with Object Lock takes precedence, so that
 * no outer folder can turn Object Lock off. Otherwise the outermost folder with versioning applies. The default
 * retention is combined from all these folders by `strictestDefault`.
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
 * Combines the default retentions of nested buckets into the strictest mode and the longest period, capped at the
 * administrator's limit. A bucket that is being transferred is ignored, because `forgetDefaultRetention` is about to
 * remove its default retention.
 */
function strictestDefault(tables: TableReader, buckets: readonly PlacedVersioning[]): Versioning {
  const isTransferred = (entryId: number) => {
    const folder = must(tables.get(entryTable, [entryId]), "a bucket exists");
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

/** Returns the length of the default retention in days, or 0 if there is none. A year counts as 365.25 days. */
export function defaultDaysOf({ defaultDays = 0, defaultYears = 0 }: Versioning): number {
  return defaultDays + 365.25 * defaultYears;
}

/**
 * Returns whether two folders have the same default retention. This is also true if neither folder has a default
 * retention.
 */
export function haveSameDefault(one: Versioning, other: Versioning): boolean {
  return one.defaultMode === other.defaultMode && defaultDaysOf(one) === defaultDaysOf(other);
}

/** Removes the default retention of a bucket that is transferred, because its new owner has not agreed to it. */
export function forgetDefaultRetention(tables: Tables, entryId: number): void {
  if (tables.get(versioningTable, [entryId])?.defaultMode !== undefined && hasLevel(tables, featureLevels.isolation))
    tables.set(versioningTable, [entryId], { hasObjectLock: true });
}

/**
 * Returns whether versioning is enabled in a folder. If so, every write creates a version that is never deleted
 * automatically.
 */
export function isVersioningEnabled(tables: TableReader, folderId: number): boolean {
  const versioning = versioningIn(tables, folderId);
  return versioning !== undefined && versioning.isSuspended !== true;
}

/**
 * A bucket's delete markers and the files that they hide, sorted by S3 key and then newest first; keys by
 * `hiddenKeyOf`.
 */
export function hiddenSet(bucketId: number): OrderedSet {
  return { family: orderedFamily.hidden, group: bucketId };
}

/** The kinds of member in `hiddenSet`. The numbers are stored in keys, so they must not change. */
export const hiddenKind = { marker: 0, nullMarker: 1, file: 2 } as const;

/** A member of `hiddenSet`: a delete marker, or the file that a marker hides. */
export interface Hidden {
  readonly key: string;
  readonly markerId: number;
  /** A value of `hiddenKind`. */
  readonly kind: number;
  /** For a marker, its creation time in ms since 1970. For a file, its entry id. */
  readonly value: number;
}

/**
 * The size of each of the two field pairs in a key: the separator and the marker id, and the kind and the value. Each
 * pair takes one byte plus eight bytes.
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
export function hiddenKeyOf({ key, markerId, kind, value }: Hidden): Uint8Array {
  const writer = new ByteWriter(fieldPairBytes);
  writer.byte(kind);
  writer.bigEndian(value, 8);
  return concatBytes([markerPrefix(key, markerId), writer.take()]);
}

/** The inverse of `hiddenKeyOf`. */
export function parseHiddenKey(bytes: Uint8Array): Hidden {
  return {
    key: decodeUtf8(bytes.subarray(0, -2 * fieldPairBytes)),
    markerId: Number.MAX_SAFE_INTEGER - idAtEnd(bytes.subarray(0, -fieldPairBytes)),
    kind: bytes.at(-fieldPairBytes) ?? 0,
    value: idAtEnd(bytes),
  };
}

/** Yields the members of a bucket's `hiddenSet` that sort after the key `after`. */
export function* hiddenAfter(tables: TableReader, bucketId: number, after: Uint8Array): Generator<Hidden, undefined> {
  for (let key: Uint8Array | undefined = after; key !== undefined;) {
    const keys: readonly Uint8Array[] = orderedPageAfter(tables, hiddenSet(bucketId), { key, limit: pageKeys });
    for (const one of keys) yield parseHiddenKey(one);
    key = keys[pageKeys - 1];
  }
}
