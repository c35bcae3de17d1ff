/** Stores the public names of S3 buckets, and determines which keys the links of a bucket cover (ADR 113). */
import { isBucketName, must } from "@holdfast/base";
import { PublicSource } from "@holdfast/proto/model/v1/link";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { teamOf } from "../../kernel/users.ts";
import { idPart, textPart } from "../../store/key-codec.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";
import { listOf, record, text, uint } from "../../store/value-codec.ts";
import { keyPartOf } from "../buckets/buckets.ts";
import { entryTable } from "../entries/entries.ts";
import type { EntryRecord } from "../entries/entry-record.ts";
import { linkIdsOf, linkTable, type LinkRecord, type PublicBucket } from "./links.ts";
import { locate, type LocatedEntry } from "../places/locate.ts";
import { teamFolderOfBucket } from "./team-buckets.ts";

/**
 * The folder that last became public under each name, and its owner at that time; key: the name. A row outlives the
 * folder and its owner, so that nobody else can serve content at URLs that are still in circulation.
 */
export const publicNameTable = defineTable({
  name: "publicName",
  tag: 0x90,
  keyParts: [textPart],
  value: record<{ readonly entryId: number; readonly ownerId: number }>({ entryId: uint, ownerId: uint }),
});

/** The names in `publicNameTable` that each owner has, oldest first; key: the owner's id. */
export const publicNamesOfOwnerTable = defineTable({
  name: "publicNamesOfOwner",
  tag: 0x91,
  keyParts: [idPart],
  value: record<{ readonly names: readonly string[] }>({ names: listOf(text) }),
});

/** Counts the links of buckets that have ever been created. While it is 0, nothing has to look for public entries. */
export const bucketLinksCounter = "bucketLinks:created";

/** A link that makes part of a bucket public. */
export interface BucketLink extends LinkRecord {
  readonly linkId: number;
  readonly bucket: PublicBucket;
}

/** Returns the links that make parts of a folder public as a bucket, including those that do not currently work. */
export function bucketLinksOf(tables: TableReader, entryId: number): readonly BucketLink[] {
  return linkIdsOf(tables, entryId).flatMap((linkId) => {
    const link = must(tables.get(linkTable, [linkId]), "a listed link exists");
    return link.bucket === undefined ? [] : { ...link, linkId, bucket: link.bucket };
  });
}

/** Returns the links that were created for a public name. The name can be any text. */
export function linksOfPublicName(tables: TableReader, name: string): readonly BucketLink[] {
  const row = isBucketName(name) ? tables.get(publicNameTable, [name]) : undefined;
  return row === undefined ? [] : bucketLinksOf(tables, row.entryId).filter(({ bucket }) => bucket.name === name);
}

/** Returns whether a folder is currently the bucket with this name for its owner, or for the members of its team. */
export function hasBucketName(tables: TableReader, folder: LocatedEntry, name: string): boolean {
  if (teamOf(tables, folder.ownerId) !== undefined) return teamFolderOfBucket(tables, name) === folder.entryId;
  return folder.ancestorIds.length === 1 && folder.entry.name === name;
}

/** Returns whether a link lets anyone read an object. `entry` is undefined if the key has no object. */
export function allowsReading({ linkId, bucket }: BucketLink, key: string, entry: EntryRecord | undefined): boolean {
  if (bucket.source === PublicSource.OBJECT_ACLS) return entry?.publicLinkId === linkId;
  return bucket.readPatterns.some((one) => (one.endsWith("*") ? key.startsWith(one.slice(0, -1)) : key === one));
}

/** Returns whether a link lets anyone list all keys with this prefix. */
export function allowsListing({ bucket }: BucketLink, prefix: string): boolean {
  return bucket.listPrefixes.some((allowed) => prefix.startsWith(allowed));
}

/** Returns the key of an entry in a bucket. The bucket must be the entry itself or one of its ancestors. */
export function keyInBucket(tables: TableReader, found: LocatedEntry, bucketId: number): string {
  if (found.entryId === bucketId) return "";
  const folderIds = found.ancestorIds.slice(0, found.ancestorIds.indexOf(bucketId));
  const folders = folderIds.map((id) => must(tables.get(entryTable, [id]), "a located entry has its folders"));
  return [...folders.reverse(), found.entry].map(keyPartOf).join("");
}

/**
 * Returns whether a link gives anonymous callers access to an entry. The bucket itself always counts as public, because
 * every request goes through it. Listing the bucket needs a separate permission.
 */
export function isPublicThrough(tables: TableReader, linkId: number, found: LocatedEntry): boolean {
  const link = tables.get(linkTable, [linkId]);
  if (link?.bucket === undefined) return false;
  if (found.entryId === link.entryId) return true;
  if (!found.ancestorIds.includes(link.entryId)) return false;
  return allowsReading({ ...link, linkId, bucket: link.bucket }, keyInBucket(tables, found, link.entryId), found.entry);
}

/** An entry's key in the bucket that contains it, and the links of that bucket. */
export interface PlaceInBucket {
  readonly key: string;
  readonly links: readonly BucketLink[];
}

/**
 * Returns an entry's place in a public bucket, or undefined if it is not in one. The links may be paused or stopped,
 * but a bucket that has been renamed or moved does not count.
 */
export function placeInPublicBucket(tables: TableReader, found: LocatedEntry): PlaceInBucket | undefined {
  if (found.hasLinks !== true || found.isInTrash) return undefined;
  const isTeam = teamOf(tables, found.ownerId) !== undefined;
  const bucketId = [found.entryId, ...found.ancestorIds].at(isTeam ? -1 : -2);
  if (bucketId === undefined) return undefined;
  const name = (bucketId === found.entryId ? found.entry : tables.get(entryTable, [bucketId]))?.name;
  const links = bucketLinksOf(tables, bucketId).filter(({ bucket }) => isTeam || bucket.name === name);
  return links.length === 0 ? undefined : { key: keyInBucket(tables, found, bucketId), links };
}

/** How much of an entry anyone can download through S3. */
type Exposure = "none" | "part" | "all";

/** Returns how much of the entry at `place` is public. Files with a public ACL count only for the bucket itself. */
export function exposureAt(place: PlaceInBucket | undefined, entry: EntryRecord): Exposure {
  if (place === undefined) return "none";
  const { key, links } = place;
  const patterns = links.flatMap(({ bucket }) => bucket.readPatterns);
  if (key !== "" && !key.endsWith("/")) return isReadableAt(place, entry) ? "all" : "none";
  if (patterns.some((one) => one.endsWith("*") && key.startsWith(one.slice(0, -1)))) return "all";
  return key === "" || patterns.some((one) => one.startsWith(key)) ? "part" : "none";
}

/** Returns the place that an entry has, or would have, in the folder at `place`. */
function placeOfChild(place: PlaceInBucket | undefined, child: EntryRecord): PlaceInBucket | undefined {
  return place && { ...place, key: place.key + keyPartOf(child) };
}

/** Sets `is_public` and `is_partly_public` in the message of an entry. */
export function markPublic(tables: TableReader, found: LocatedEntry, message: Entry): void {
  markAt(placeInPublicBucket(tables, found), found.entry, message);
}

/** Like `markPublic`, but for the messages of an entry's ancestors, which are ordered from its parent upwards. */
export function markPublicAncestors(tables: TableReader, found: LocatedEntry, ancestors: readonly Entry[]): void {
  const place = placeInPublicBucket(tables, found);
  if (place === undefined) return;
  const parts = place.key.match(/[^/]+\/?/g) ?? [];
  for (const [position, message] of ancestors.slice(0, parts.length).entries()) {
    const folder = must(tables.get(entryTable, [Number(message.entryId)]), "a located entry has its folders");
    markAt({ ...place, key: parts.slice(0, -1 - position).join("") }, folder, message);
  }
}

/** The links of a bucket do not count for `has_link`, and stopped links make nothing public. */
function markAt(place: PlaceInBucket | undefined, entry: EntryRecord, message: Entry): void {
  if (place === undefined) return;
  if (place.key === "" && place.links.length === entry.linkCount) message.hasLink = undefined;
  const links = place.links.filter((link) => link.stopReason === undefined);
  if (links.length === 0) return;
  const exposure = exposureAt({ ...place, links }, entry);
  if (place.key === "" || exposure === "all") message.isPublic = true;
  if (exposure === "part") message.isPartlyPublic = true;
}

/** Returns whether a child of the folder at `place` is public. */
export function isPublicChild(place: PlaceInBucket | undefined, child: EntryRecord): boolean {
  return exposureAt(placeOfChild(place, child), child) === "all";
}

/** Like `markPublic`, but for a folder's children. `place` is the place of the folder, if it has one. */
export function markPublicChildren(
  tables: TableReader,
  place: PlaceInBucket | undefined,
  children: readonly Entry[],
): void {
  for (const child of children) {
    const entryId = Number(child.entryId);
    const entry = place && tables.get(entryTable, [entryId]);
    if (entry !== undefined) markAt(placeOfChild(place, entry), entry, child);
    // Outside a public bucket, a child with links can be such a bucket itself.
    const linked = place === undefined && child.hasLink === true ? locate(tables, entryId) : undefined;
    if (linked !== undefined) markPublic(tables, linked, child);
  }
}

function isReadableAt({ key, links }: PlaceInBucket, entry: EntryRecord): boolean {
  return links.some((link) => allowsReading(link, key, entry));
}
