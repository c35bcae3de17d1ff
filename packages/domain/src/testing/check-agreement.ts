import { expect } from "vitest";
import { smallPacksSet, sparsePacksSet } from "../changes/content/content-tables.ts";
import { holdersOf, isSparse } from "../changes/content/holders.ts";
import { chunkTable, garbageTable, isHeld, isSmallPack, deadBytesOf } from "../cluster/chunks/tables.ts";
import { reclaimablePackTable } from "../cluster/chunks/work-indexes.ts";
import { uploadMetadataBytes } from "../files/uploads/totals.ts";
import { usageTable } from "../kernel/state.ts";
import { teamOf } from "../kernel/users.ts";
import { idsIn, orderedCount, orderedHas, orderedPage } from "../store/ordered-index.ts";
import { parseTableKey } from "../store/tables.ts";
import { idAtEnd, idKey, newestFirstKey } from "../store/time-key.ts";
import { childrenByKeySet } from "../tree/buckets/buckets.ts";
import { childSortKey } from "../tree/entries/collation.ts";
import { propertiesTable } from "../tree/entries/dead-properties.ts";
import {
  childrenSet,
  childTable,
  entryKind,
  entryTable,
  restrictedChildrenSet,
  trashSet,
  versionTable,
} from "../tree/entries/entries.ts";
import type { EntryRecord } from "../tree/entries/entry-record.ts";
import { heightOf, heightTable } from "../tree/entries/heights.ts";
import { hiddenSet } from "../tree/entries/hidden-set.ts";
import { ownerOf } from "../tree/entries/new-owners.ts";
import { childNamed } from "../tree/places/children.ts";
import { isGone } from "../tree/places/lookup.ts";
import {
  departuresByKeySet,
  departuresSet,
  formerPlaceTable,
  orphanedPlacesSet,
  placeCountOf,
  placement,
  readPlace,
} from "../tree/places/places.ts";
import { folderMetadataBytes } from "../tree/usage/metadata-bytes.ts";
import { addSums, noSums, sumsOf } from "../tree/usage/sums.ts";
import { unfinishedTable, uploadMetadataTable, uploadPartTable, uploadTable } from "../tree/usage/upload-tables.ts";
import { trashSumsTable, type SumsRecord } from "../tree/usage/usage.ts";
import { evictableSet, indexKeysOf, olderVersionsOf } from "../tree/versions/eviction-index.ts";
import { keepingBucketsSet, keptObjectsSet, keptObjectTable, keptTotalsTable } from "../tree/versions/kept-objects.ts";
import { isDispensable } from "../tree/versions/version-retention.ts";
import { readVersion } from "../tree/versions/versions.ts";
import { checkShares } from "./check-shares.ts";
import type { DomainWorld } from "./domain-world.ts";

/** The accounts and team folders that tests make. */
const ownerIds = [1, 2, 3, 4];

/** Checks that all tables about files are consistent: folders, paths, sums, uploads and chunks. */
export function checkAgreement(world: DomainWorld): void {
  checkObjects(world);
  const entries = new Map<number, EntryRecord>();
  for (const key of rows(world, entryTable.tag)) {
    const [entryId] = parseTableKey(entryTable, key);
    const entry = world.tables.get(entryTable, [entryId]);
    if (entry !== undefined) entries.set(entryId, entry);
  }
  checkFolders(world, entries);
  checkPaths(world, entries);
  checkHeights(world, entries);
  checkUsage(world, entries);
  checkSums(world, entries);
  checkEvictionIndex(world, entries);
  checkKeptObjects(world);
  checkUploads(world);
  checkPlaces(world, entries);
  const flaggedIds = [...entries].filter(([, entry]) => entry.hasProperties === true).map(([entryId]) => entryId);
  expect(rows(world, propertiesTable.tag).map((key) => parseTableKey(propertiesTable, key)[0])).toEqual(flaggedIds);
  checkShares(world.tables, entries, (tag) => rows(world, tag));
  checkChunks(world);
}

function checkFolders(world: DomainWorld, entries: ReadonlyMap<number, EntryRecord>): void {
  for (const [folderId, folder] of entries) {
    if (folder.kind !== entryKind.folder) continue;
    const children = [...entries].filter(([, entry]) => entry.parentId === folderId && entry.hiddenKey === undefined);
    expect(folder.hiddenCount ?? 0).toBe(orderedCount(world.tables, hiddenSet(folderId)));
    const ends = [...entries.values()].map((one) => (one.parentId === folderId ? (one.protectedUntilMs ?? 0) : 0));
    expect(folder.protectedUntilMs ?? 0).toBe(Math.max(...ends));
    expect(folder.childCount).toBe(children.length);
    const keys = children.map(([entryId, entry]) => childSortKey({ ...entry, entryId }));
    const order = orderedPage(world.tables, childrenSet(folderId), { offset: 0, limit: 1000 });
    expect(order).toEqual(keys.sort((left, right) => Buffer.compare(left, right)));
    const restricted = orderedPage(world.tables, restrictedChildrenSet(folderId), { offset: 0, limit: 1000 });
    expect(restricted).toEqual(order.filter((key) => entries.get(idAtEnd(key))?.isRestricted === true));
    for (const [entryId, entry] of children)
      expect(childNamed(world.tables, folderId, entry.name)?.entryId).toBe(entryId);
  }
  for (const key of rows(world, childTable.tag)) {
    const [parentId, name] = parseTableKey(childTable, key);
    expect(entries.get(world.tables.get(childTable, [parentId, name])?.entryId ?? 0)).toMatchObject({ parentId, name });
  }
}

function checkPaths(world: DomainWorld, entries: ReadonlyMap<number, EntryRecord>): void {
  const trashed: Uint8Array[] = [];
  for (const [entryId, entry] of entries) {
    let current: EntryRecord = entry;
    let depth = 0;
    while (current.parentId !== 0) {
      const parent = entries.get(current.parentId);
      expect(parent?.kind).toBe(entryKind.folder);
      expect(parent !== undefined && ownerOf(world.tables, parent)).toBe(ownerOf(world.tables, entry));
      depth += 1;
      expect(depth).toBeLessThan(entries.size);
      if (parent !== undefined) current = parent;
    }
    // The chain of parents ends at a root folder, in the trash, or at a folder that is being deleted.
    const isRoot = current.name === "" || current.name === teamOf(world.tables, current.ownerId)?.name;
    expect(isRoot || current.trashedAtMs > 0 || current.isPurged).toBe(true);
    if (entry.trashedAtMs > 0) trashed.push(newestFirstKey(entry.trashedAtMs, entryId));
  }
  const listed = ownerIds.reduce((sum, owner) => sum + orderedCount(world.tables, trashSet(owner)), 0);
  expect(listed).toBe(trashed.length);
}

function checkHeights(world: DomainWorld, entries: ReadonlyMap<number, EntryRecord>): void {
  const heights = new Map<number, number>();
  for (const [folderId, { kind }] of entries)
    for (let id = folderId, height = 1; kind === entryKind.folder && id !== 0; height++) {
      heights.set(id, Math.max(heights.get(id) ?? 0, height));
      id = entries.get(id)?.parentId ?? 0;
    }
  const differing = [...heights].filter(([folderId, height]) => heightOf(world.tables, folderId) !== height);
  expect(differing).toEqual([]);
  expect(rows(world, heightTable.tag).filter((key) => !heights.has(parseTableKey(heightTable, key)[0]))).toEqual([]);
}

function checkUsage(world: DomainWorld, entries: ReadonlyMap<number, EntryRecord>): void {
  const versions = versionIdsOf(world);
  for (const owner of ownerIds) {
    const files = [...entries].filter(([, entry]) => entry.ownerId === owner && entry.kind === entryKind.file);
    const ids = new Set(files.map(([entryId]) => entryId));
    let bytes = 0;
    for (const versionId of versions) {
      const version = readVersion(world.tables, versionId);
      if (version !== undefined && ids.has(version.entryId)) bytes += version.sizeBytes;
    }
    const usage = world.tables.get(usageTable, [owner]) ?? { fileCount: 0, bytes: 0 };
    expect(usage).toEqual({ fileCount: files.length, bytes });
  }
}

/** Checks that the index has every older version that is not pinned, and no other. */
function checkEvictionIndex({ tables }: DomainWorld, entries: ReadonlyMap<number, EntryRecord>): void {
  const older = [...entries.values()].flatMap((entry) => olderVersionsOf(tables, entry));
  expect(older.flatMap(indexKeysOf).filter(({ set, key }) => !orderedHas(tables, set, key))).toEqual([]);
  for (const owner of ownerIds) {
    const evictable = older.filter(({ ownerId, version }) => ownerId === owner && isDispensable(version));
    expect(orderedCount(tables, evictableSet(owner))).toBe(evictable.length);
  }
}

/** Checks that every kept object exists, and that the sets and totals of the buckets match the rows. */
function checkKeptObjects(world: DomainWorld): void {
  const { tables } = world;
  const kept = rows(world, keptObjectTable.tag).flatMap((key) => {
    const [versionId] = parseTableKey(keptObjectTable, key);
    expect(readVersion(tables, versionId)?.entryId).toBeGreaterThan(0);
    return tables.get(keptObjectTable, [versionId]) ?? [];
  });
  const byBucket = Map.groupBy(kept, ({ bucketId }) => bucketId);
  expect(orderedCount(tables, keepingBucketsSet(0))).toBe(byBucket.size);
  for (const [bucketId, own] of byBucket) {
    const bytes = own.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    expect(tables.get(keptTotalsTable, [bucketId])).toMatchObject({ count: own.length, bytes });
    expect(orderedCount(tables, keptObjectsSet(bucketId))).toBe(own.length);
  }
}

/** Checks that the counts and the departures match the former places, and that no deleted entry keeps a place. */
function checkPlaces(world: DomainWorld, entries: ReadonlyMap<number, EntryRecord>): void {
  const { tables } = world;
  const places = rows(world, formerPlaceTable.tag).flatMap(
    (key) => tables.get(formerPlaceTable, parseTableKey(formerPlaceTable, key)) ?? [],
  );
  for (const owner of ownerIds)
    expect(placeCountOf(tables, owner)).toBe(places.filter(({ ownerId }) => ownerId === owner).length);
  const orphanIds = idsIn(tables, orphanedPlacesSet).map((placeId) => readPlace(tables, placeId)?.entryId);
  expect(places.filter(({ entryId }) => !entries.has(entryId) && !orphanIds.includes(entryId))).toEqual([]);
  for (const [folderId, { hasKeyIndex }] of entries) {
    const { length } = places.filter((place) => place.placement === placement.child && place.folderId === folderId);
    expect(orderedCount(tables, departuresSet(folderId))).toBe(length);
    expect(orderedCount(tables, departuresByKeySet(folderId))).toBe(hasKeyIndex === true ? length : 0);
  }
}

function checkUploads(world: DomainWorld): void {
  const unfinished = new Map<number, number>();
  const metadata = new Map<number, number>();
  for (const key of rows(world, uploadTable.tag)) {
    const [uploadId] = parseTableKey(uploadTable, key);
    const upload = world.tables.get(uploadTable, [uploadId]);
    const parts = [0, 1].flatMap((part) => world.tables.get(uploadPartTable, [uploadId, part]) ?? []);
    const storedBytes = parts.reduce((sum, part) => sum + part.lengthBytes, 0);
    expect(upload).toMatchObject({ partCount: parts.length, storedBytes });
    const uploaderId = upload?.uploaderId ?? 0;
    metadata.set(uploaderId, (metadata.get(uploaderId) ?? 0) + uploadMetadataBytes(world.tables, uploadId, upload));
    if (upload?.isCounted === true) unfinished.set(uploaderId, (unfinished.get(uploaderId) ?? 0) + storedBytes);
  }
  for (const owner of ownerIds) {
    expect(world.tables.get(unfinishedTable, [owner])?.bytes ?? 0).toBe(unfinished.get(owner) ?? 0);
    expect(world.tables.get(uploadMetadataTable, [owner])?.bytes ?? 0).toBe(metadata.get(owner) ?? 0);
  }
}

/** Checks that the totals of folders, trashes and accounts equal the sums of their files and folders. */
function checkSums(world: DomainWorld, entries: ReadonlyMap<number, EntryRecord>): void {
  const expected = new Map<number, SumsRecord>();
  const trashes = new Map<number, SumsRecord>();
  for (const [entryId, entry] of entries) {
    const isFolder = entry.kind === entryKind.folder;
    let sums = isFolder
      ? { ...noSums, folderCount: 1, metadataBytes: folderMetadataBytes(world.tables, entryId, entry) }
      : sumsOf(world.tables, entryId, entry);
    let top = entry;
    for (let id = entryId; id !== 0; id = top.parentId) {
      top = entries.get(id) ?? top;
      const { fileCount: restrictedFileCount, bytes: restrictedBytes, folderCount: restrictedFolderCount } = sums;
      if (top.isRestricted === true) sums = { ...sums, restrictedFileCount, restrictedBytes, restrictedFolderCount };
      if (isFolder || id !== entryId) expected.set(id, addSums(expected.get(id) ?? noSums, sums));
    }
    if (top.trashedAtMs > 0 && !isGone(world.tables, top))
      trashes.set(top.ownerId, addSums(trashes.get(top.ownerId) ?? noSums, sums));
  }
  for (const [entryId, entry] of entries) {
    if (entry.kind !== entryKind.folder || entry.isPurged) continue;
    const sums = expected.get(entryId) ?? noSums;
    if (!isBelowPurged(entries, entry)) expect(sumsOf(world.tables, entryId, entry)).toEqual(sums);
  }
  for (const owner of ownerIds)
    expect(world.tables.get(trashSumsTable, [owner]) ?? noSums).toEqual(trashes.get(owner) ?? noSums);
}

function isBelowPurged(entries: ReadonlyMap<number, EntryRecord>, entry: EntryRecord): boolean {
  const parent = entries.get(entry.parentId);
  return parent !== undefined && (parent.isPurged || isBelowPurged(entries, parent));
}

/**
 * Checks that each chunk's recorded holders are exactly the versions and the upload that refer to the chunk. A chunk
 * without any holder must be marked as garbage.
 */
export function checkChunks(world: DomainWorld): void {
  const { tables } = world;
  const named = new Map<number, { holder: number | string; packedBytes: number }[]>();
  const note = (chunkIds: readonly number[], holder: number | string, packedBytes = 0): void => {
    for (const chunkId of chunkIds) named.set(chunkId, [...(named.get(chunkId) ?? []), { holder, packedBytes }]);
  };
  for (const versionId of versionIdsOf(world)) {
    const version = readVersion(tables, versionId);
    note(version?.chunkIds ?? [], versionId, version?.offsetBytes === undefined ? 0 : version.sizeBytes);
  }
  for (const key of rows(world, uploadPartTable.tag)) {
    const [uploadId, part] = parseTableKey(uploadPartTable, key);
    note(tables.get(uploadPartTable, [uploadId, part])?.chunkIds ?? [], uploadId);
  }
  for (const key of rows(world, chunkTable.tag)) {
    const [chunkId] = parseTableKey(chunkTable, key);
    const row = tables.get(chunkTable, [chunkId]);
    if (row === undefined) continue;
    const listed = named.get(chunkId) ?? [];
    const holders = [
      ...holdersOf(tables, chunkId).toSorted((a, b) => a - b),
      ...(row.holderUploadId === "" ? [] : [row.holderUploadId]),
    ];
    expect(holders).toEqual(listed.map(({ holder }) => holder));
    expect(row.packedBytes ?? 0).toBe(listed.reduce((sum, { packedBytes }) => sum + packedBytes, 0));
    expect(orderedHas(tables, sparsePacksSet, idKey(chunkId))).toBe(isSparse(row));
    expect(orderedHas(tables, smallPacksSet, idKey(chunkId))).toBe(isSmallPack(row));
    expect(tables.get(reclaimablePackTable, [chunkId]) !== undefined).toBe(deadBytesOf(row) > 0);
    expect(tables.get(garbageTable, [chunkId]) !== undefined).toBe(!isHeld(row));
  }
}

/**
 * Returns the ids of all versions in ascending order. No version may be stored both in its entry and in a separate row.
 */
export function versionIdsOf(world: DomainWorld): readonly number[] {
  const inRows = rows(world, versionTable.tag).map((key) => parseTableKey(versionTable, key)[0]);
  const inEntries = rows(world, entryTable.tag)
    .map((key) => parseTableKey(entryTable, key)[0])
    .filter((entryId) => world.tables.get(entryTable, [entryId])?.onlyVersion !== undefined);
  expect(inEntries.filter((id) => inRows.includes(id))).toEqual([]);
  return [...inRows, ...inEntries].sort((left, right) => left - right);
}

/** Keys of a table, in order. */
export function rows(world: DomainWorld, tag: number): readonly Uint8Array[] {
  return world.view.rowsOf(tag).map(([key]) => key);
}

/**
 * Checks that no implied folder is empty, and that folders created through S3 also list their children in key order.
 */
function checkObjects(world: DomainWorld): void {
  for (const key of rows(world, entryTable.tag)) {
    const [entryId] = parseTableKey(entryTable, key);
    const entry = world.tables.get(entryTable, [entryId]);
    if (entry?.isImplied === true) expect(entry.childCount).toBeGreaterThan(0);
    if (entry?.hasKeyIndex === true)
      expect(orderedCount(world.tables, childrenByKeySet(entryId))).toBe(entry.childCount);
  }
}
