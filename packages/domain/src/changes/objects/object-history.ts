/**
 * Reads the history of an S3 key, newest first. The history starts with the versions of the file that currently has the
 * key. It continues with the key's delete markers, each followed by the versions of the file hidden by that marker.
 */
import { checkKey, compareBytes, encodeUtf8, must, ok, roleOf, type Action, type Principal } from "@holdfast/base";
import type { ListedObject } from "@holdfast/proto/packed-objects";
import type { Resource } from "../../kernel/feature.ts";
import { refuse } from "../../kernel/refusals.ts";
import { findFirst, takeFirst } from "../../kernel/sequences.ts";
import { orderedFirstWithPrefix } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { aliveEntry } from "../../tree/access/access.ts";
import { opensBucketHistory } from "../../tree/access/restrictions.ts";
import { entryTable } from "../../tree/entries/entries.ts";
import { listedAs, type EntryRecord } from "../../tree/entries/entry-record.ts";
import { hiddenAfter, hiddenKind, hiddenSet, markerPrefix, parseHiddenKey } from "../../tree/entries/hidden-set.ts";
import { entryExistedAt, placesSince } from "../../tree/past/past.ts";
import { hiddenIn, type LocatedEntry } from "../../tree/places/locate.ts";
import { existedAt, type Moment } from "../../tree/places/moments.ts";
import {
  objectFieldsInEntry,
  readVersion,
  versionBefore,
  versionsOf,
  versionWithId,
  type Version,
} from "../../tree/versions/versions.ts";
import { bucketNamed, noSuchKey, objectAt, type Child } from "./object-access.ts";
import { summaryOf } from "./object-metadata.ts";

/** The id that S3 gives a version or a delete marker that was created while versioning was off or suspended. */
export const nullVersionId = "null";

/** A version of a file in a key's history. For a folder, or a past file whose content is missing, `version` is undefined. */
export interface StoredItem extends Child {
  readonly id: number;
  readonly isNull: boolean;
  readonly version: Version | undefined;
}

/** A delete marker. */
export interface MarkerItem {
  readonly id: number;
  readonly isNull: boolean;
  readonly entry?: undefined;
  /** The time at which the marker was added in Holdfast. */
  readonly atMs: number;
  /** Set if the marker was imported. The importer chooses this time, so use it only for display. */
  readonly originalAtMs?: number | undefined;
}

export type Item = StoredItem | MarkerItem;

/** A key in a bucket, together with its current object. */
export interface KeyInBucket {
  readonly bucket: Child;
  readonly key: string;
  readonly object: Child | undefined;
  /** If set, `object` is the object at this moment, and the key's history ends there. */
  readonly moment?: Moment | undefined;
}

/** The refusal for a version id that a key does not have. */
export const noSuchVersion = refuse("notFound", "The object has no such version.", "NoSuchVersion");

/** Looks up the current object of a key. */
export function keyIn(tables: TableReader, bucket: Child, key: string): KeyInBucket {
  return { bucket, key, object: objectAt(tables, bucket.entryId, key) };
}

/** Returns an item's version id as S3 shows it. */
export function idText({ id, isNull }: Item): string {
  return isNull ? nullVersionId : String(id);
}

/** Yields all versions and delete markers of a key, newest first. */
export function* historyOf(tables: TableReader, place: KeyInBucket): Generator<Item, undefined> {
  const { object } = place;
  if (object?.entry.versionId === 0) yield { ...object, id: 0, isNull: true, version: undefined };
  else if (object !== undefined) yield* listedFrom(tables, object, versionWithId(tables, object.entry.versionId));
  yield* hiddenItems(tables, place, encodeUtf8(place.key));
}

/**
 * Yields the history items that are older than the item with the given id. If that item has been deleted, all items
 * with smaller ids are yielded.
 */
export function* historyBelow(tables: TableReader, place: KeyInBucket, id: string): Generator<Item, undefined> {
  const item = findItem(tables, place, id);
  if (item === undefined) {
    for (const one of historyOf(tables, place)) if (one.id < Number(id)) yield one;
  } else if (item.entry === undefined) {
    for (const one of hiddenItems(tables, place, markerPrefix(place.key, item.id))) if (one.id !== item.id) yield one;
  } else if (item.version !== undefined) {
    yield* listedFrom(tables, item, versionBefore(tables, item.entry, item.version));
    yield* hiddenItems(tables, place, item.entry.hiddenKey ?? encodeUtf8(place.key));
  }
}

/** Returns whether an item is the only version of its file that S3 lists. */
export function isLastListed(tables: TableReader, item: StoredItem): boolean {
  return item.id === item.entry.versionId && isOldestListed(tables, item);
}

/** Returns whether S3 lists no older version of an item's file. */
export function isOldestListed(tables: TableReader, item: StoredItem): boolean {
  return takeFirst(listedFrom(tables, item, item.version), 2).length === 1;
}

/** Yields the versions of a file that S3 lists, from `from` back to the oldest. */
function* listedFrom(tables: TableReader, file: Child, from: Version | undefined): Generator<StoredItem, undefined> {
  const { entry } = file;
  let version = from;
  for (; version !== undefined; version = versionBefore(tables, entry, version)) {
    if (isListed(entry, version)) yield itemOf(file, version);
    if (version.olderVersionId === undefined) break;
  }
  if (version === undefined || version.versionId === entry.oldestVersionId) return;
  // Without a link to the previous version, each step back would read the chain from its start.
  const older: StoredItem[] = [];
  for (const one of versionsOf(tables, entry)) {
    if (one.versionId === version.versionId) break;
    if (isListed(entry, one)) older.push(itemOf(file, one));
  }
  yield* older.reverse();
}

function isListed(entry: EntryRecord, version: Version): boolean {
  return version.listedAs !== undefined || version.versionId === entry.versionId;
}

function itemOf({ entryId, entry }: Child, version: Version): StoredItem {
  return { entryId, entry, version, id: version.versionId, isNull: version.listedAs !== listedAs.id };
}

function* hiddenItems(
  tables: TableReader,
  { bucket, key, moment }: KeyInBucket,
  after: Uint8Array,
): Generator<Item, undefined> {
  if (bucket.entry.hiddenCount === undefined || checkKey(key) !== undefined) return;
  // A key's markers are sorted newest first, so the markers after the moment's second can be skipped unread.
  const newest = moment === undefined ? after : markerPrefix(key, moment.end.version);
  for (const hidden of hiddenAfter(tables, bucket.entryId, compareBytes(newest, after) > 0 ? newest : after)) {
    const { key: found, markerId, kind } = hidden;
    if (found !== key) return;
    if (kind === hiddenKind.file) {
      const { entryId } = hidden;
      const entry = must(tables.get(entryTable, [entryId]), "a hidden file exists");
      if (wasHidden(tables, { entryId, entry }, moment))
        yield* listedFrom(tables, { entryId, entry }, versionWithId(tables, entry.versionId));
    } else if (moment === undefined || existedAt(moment, "version", markerId, hidden.createdAtMs)) {
      const { createdAtMs: atMs, originalAtMs } = hidden;
      yield { id: markerId, isNull: kind === hiddenKind.nullMarker, atMs, originalAtMs };
    }
  }
}

/** Returns whether a hidden file has stayed hidden since a moment. Without a moment, this is always true. */
function wasHidden(tables: TableReader, file: Child, moment: Moment | undefined): boolean {
  return (
    moment === undefined ||
    (entryExistedAt(moment, file) && placesSince(tables, file.entry, moment).next().done === true)
  );
}

/** Finds an item by its S3 version id, or the newest item if no id is given. Only the id "null" requires a scan. */
export function findItem(tables: TableReader, place: KeyInBucket, text: string | undefined): Item | undefined {
  if (text === undefined || text === nullVersionId)
    return findFirst(historyOf(tables, place), (one) => text === undefined || one.isNull);
  if (!/^[1-9]\d{0,14}$/.test(text)) return undefined;
  const versionId = Number(text);
  const version = readVersion(tables, versionId);
  // Versions and delete markers take their ids from the same sequence.
  return version === undefined
    ? findMarker(tables, place, versionId)
    : itemOfKey(tables, place, { ...version, versionId });
}

function findMarker(tables: TableReader, place: KeyInBucket, markerId: number): Item | undefined {
  const prefix = markerPrefix(place.key, markerId);
  if (orderedFirstWithPrefix(tables, hiddenSet(place.bucket.entryId), prefix) === undefined) return undefined;
  const first = hiddenItems(tables, place, prefix).next().value;
  return first?.id === markerId ? first : undefined;
}

/** Returns the history item for a version, or undefined if S3 does not list the version under this key. */
function itemOfKey(
  tables: TableReader,
  { bucket, key, object, moment }: KeyInBucket,
  version: Version,
): Item | undefined {
  const { entryId } = version;
  if (entryId === object?.entryId) {
    const isInRange = object.entry.oldestVersionId <= version.versionId && version.versionId <= object.entry.versionId;
    return isInRange && isListed(object.entry, version) ? itemOf(object, version) : undefined;
  }
  const entry = tables.get(entryTable, [entryId]);
  if (entry === undefined || !isListed(entry, version)) return undefined;
  const { parentId, hiddenKey } = entry;
  const isHiddenHere = parentId === bucket.entryId && hiddenKey !== undefined && parseHiddenKey(hiddenKey).key === key;
  return isHiddenHere && wasHidden(tables, { entryId, entry }, moment)
    ? itemOf({ entryId, entry }, version)
    : undefined;
}

/**
 * Returns the file's entry as it would look if this history item were the current version. This lets code that reads an
 * object from an entry also read older versions.
 */
export function entryAt({ entry, version }: StoredItem): EntryRecord {
  if (version === undefined || version.versionId === entry.versionId) return entry;
  const { versionId, sizeBytes, sha256, modifiedAtMs, createdAtMs: changedAtMs } = version;
  return {
    ...entry,
    versionId,
    sizeBytes,
    sha256,
    modifiedAtMs,
    changedAtMs,
    returnedAtMs: undefined,
    ...objectFieldsInEntry(version, undefined),
  };
}

/** Returns the ETag, size and time of an item. A delete marker has only a time. */
export function summaryOfItem(tables: TableReader, item: Item): Omit<ListedObject, "key"> {
  return item.entry === undefined
    ? { etag: "", sizeBytes: 0, storedAtMs: item.originalAtMs ?? item.atMs }
    : summaryOf(tables, entryAt(item));
}

/**
 * Returns the time for a new item of a key, if `atMs` would not be later than the time of the key's newest item. That
 * happens when several requests are committed in one millisecond. Clients such as rclone identify versions by their
 * times, and skip a version that has the same time as another.
 */
export function distinctTimeAfter(tables: TableReader, place: KeyInBucket, atMs: number): number | undefined {
  const newest = findItem(tables, place, undefined);
  const newestMs = newest === undefined ? 0 : summaryOfItem(tables, newest).storedAtMs;
  return newestMs < atMs ? undefined : newestMs + 1;
}

/** Identifies a version of an object. Without `versionId` it identifies the current version. */
interface VersionName {
  readonly bucket: string;
  readonly key: string;
  readonly versionId?: string | undefined;
  /** See `GetObjectRequest.is_continuing`. */
  readonly isContinuing?: boolean | undefined;
}

/** A resolved version or delete marker. For a version, `found.entry` is the result of `entryAt`. */
export type Named = { readonly bucket: LocatedEntry } & (
  | { readonly item: StoredItem; readonly found: LocatedEntry }
  | { readonly item: MarkerItem; readonly found?: undefined }
);

/** Returns whether an item is the current object of its key. Viewers can see only the current object. */
export function isCurrent({ id, entry }: Item): boolean {
  return entry !== undefined && entry.hiddenKey === undefined && id === entry.versionId;
}

/** Returns whether a principal may see the older versions and the delete markers in a bucket. */
export function mayReadVersions(tables: TableReader, principal: Principal, bucket: LocatedEntry): boolean {
  return principal.kind === "account" && opensBucketHistory(tables, bucket.entryId, roleOf(principal.userId, bucket));
}

/**
 * Resolves a delete marker, or a version on which the principal may perform an action. Errors: `notFound`, `denied`.
 */
export function itemNamed(
  action: Action,
  { bucket: name, key, versionId, isContinuing }: VersionName,
): Resource<Named> {
  return (tables, principal) => {
    const named = bucketNamed("read", name)(tables, principal);
    if (!named.ok) return named;
    const bucket = named.value;
    const item = findItem(tables, keyIn(tables, bucket, key), versionId);
    const mayContinue = isContinuing === true && principal.kind !== "link";
    const isShown =
      item !== undefined && (isCurrent(item) || mayContinue || mayReadVersions(tables, principal, bucket));
    const missing = versionId === undefined ? noSuchKey : noSuchVersion;
    if (!isShown) return missing;
    if (item.entry === undefined) return ok({ bucket, item });
    const isHidden = item.entry.hiddenKey !== undefined;
    if (isHidden && versionId === undefined) return noSuchKey;
    const allowed = aliveEntry(action, isHidden ? bucket.entryId : item.entryId)(tables, principal);
    if (!allowed.ok) return allowed.error.kind === "notFound" ? missing : allowed;
    return ok({
      bucket,
      item,
      found: { ...(isHidden ? hiddenIn(bucket, item) : allowed.value), entry: entryAt(item) },
    });
  };
}

/** Resolves a version like `itemNamed`, but refuses a delete marker. */
export function objectNamed(action: Action, name: VersionName): Resource<LocatedEntry & { readonly item: StoredItem }> {
  return (tables, principal) => {
    const named = itemNamed(action, name)(tables, principal);
    if (!named.ok) return named;
    const { found, item } = named.value;
    if (found !== undefined) return ok({ ...found, item });
    if (name.versionId === undefined) return noSuchKey;
    const reason = action === "read" ? "InvalidRequest" : "MethodNotAllowed";
    return refuse("invalidArgument", "This version is a delete marker.", reason);
  };
}
