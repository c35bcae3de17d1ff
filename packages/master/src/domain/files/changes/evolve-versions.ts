import { assert, must } from "@holdfast/base";
import type { EventOf } from "../../kernel/events.ts";
import { dateOf, type EvolveContext } from "../../kernel/evolve-context.ts";
import { addToUsage, noteId } from "../../kernel/state.ts";
import { orderedCount, orderedInsert, orderedPage, orderedRank, orderedRemove } from "../../store/ordered-index.ts";
import type { Tables } from "../../store/tables.ts";
import { idAtEnd, idKey, newestFirstKey } from "../../store/time-key.ts";
import { versioningIn } from "../tree/bucket-versioning.ts";
import { countTrashedChild, detach, holdsAnything } from "../tree/children.ts";
import {
  emptiedSet,
  emptiedTable,
  entryKind,
  entryTable,
  freeingSet,
  purgingSet,
  trashSet,
  versionTable,
} from "../tree/entries.ts";
import { listedAs, type EntryRecord, type ObjectLock, type VersionRecord } from "../tree/entry-record.ts";
import { touchFolders } from "../tree/etags.ts";
import { indexVersion, olderVersionsOf, unindexVersion } from "../tree/eviction-index.ts";
import { deleteEntryRows, entryOf, stamp } from "../tree/evolve-entries.ts";
import { isGone } from "../tree/lookup.ts";
import { hiddenFileBytes, olderVersionSurcharge, versionMetadataBytes } from "../tree/metadata-bytes.ts";
import { unindexPurged } from "../tree/share-indexes.ts";
import { addAboveFile, addMetadata, addToTrash, noteFileSize, sumsOf } from "../tree/sums.ts";
import { folderSumsTable, trashSumsTable } from "../tree/usage.ts";
import { defaultRetention, forgetProtection, noteProtection, protectionEndOf } from "../tree/version-protection.ts";
import {
  objectFieldsInEntry,
  onlyVersionOf,
  readVersion,
  versionBefore,
  versionsOf,
  versionWithId,
  writeVersion,
  type Version,
} from "../tree/versions.ts";
import { stagedSet } from "./content-tables.ts";
import type { Holding } from "./holders.ts";
import { forgetCopy } from "./running-copies.ts";
import { isStaged } from "./staging.ts";

/** Adds a version to a file. The previous one is kept. */
export function evolveVersionCommitted(
  tables: Tables,
  event: EventOf<"versionCommitted">,
  context: EvolveContext,
): void {
  const { entryId, versionId, sizeBytes, sha256, chunkIds, inlineContent, modifiedAtMs, crc32 } = event;
  const entry = entryOf(tables, entryId);
  assert(entry.kind === entryKind.file, "only a file has versions");
  noteId(tables, "version", versionId);
  const version = {
    entryId,
    sizeBytes,
    sha256,
    chunkIds,
    inlineContent,
    createdAtMs: dateOf(context),
    newerVersionId: 0,
    modifiedAtMs,
    crc32,
    offsetBytes: event.offsetBytes,
    clientChecksums: event.clientChecksums,
    authorId: event.authorId,
    isKept: false,
    name: "",
    appPasswordId: event.appPasswordId,
    contentId: event.restoredVersionId === undefined ? undefined : shareContent(tables, event.restoredVersionId),
    objectEtag: event.objectEtag,
    objectMetadata: event.objectMetadata,
    storedAtMs: event.isFromS3 === true ? dateOf(context) : undefined,
    isFromS3: event.isFromS3,
    ...versioningFields(tables, entry, event, context),
    ...(event.recordedRow && recordedFields(event.recordedRow)),
  };
  const isWithFile = entry.versionCount === 0 && versionId === entryId && version.createdAtMs === entry.createdAtMs;
  const onlyVersion = isWithFile ? onlyVersionOf(version) : undefined;
  if (onlyVersion === undefined) tables.set(versionTable, [versionId], version);
  if (isStaged(version)) orderedInsert(tables, stagedSet, idKey(versionId));
  let former = entry.versionId === 0 ? undefined : readVersion(tables, entry.versionId);
  if (former !== undefined && version.listedAs !== undefined && event.recordedRow === undefined)
    former = { ...former, listedAs: former.listedAs ?? listedAs.null };
  if (former !== undefined) {
    writeVersion(tables, entry.versionId, { ...former, newerVersionId: versionId });
    indexVersion(tables, { ownerId: entry.ownerId, version: { ...former, versionId: entry.versionId }, next: version });
  }
  tables.set(entryTable, [entryId], {
    ...entry,
    sizeBytes,
    sha256,
    versionId,
    etagVersionId: event.etagVersionId,
    modifiedAtMs,
    clientChecksums: event.clientChecksums,
    changedAtMs: dateOf(context),
    revision: context.index,
    versionCount: entry.versionCount + 1,
    oldestVersionId: entry.versionCount === 0 ? versionId : entry.oldestVersionId,
    ...objectFieldsInEntry(version, onlyVersion),
    onlyVersion,
  });
  addToUsage(tables, entry.ownerId, { files: 0, bytes: sizeBytes });
  // Restored content counted among the older versions until now.
  const oldBytes = entry.sizeBytes - (version.contentId === undefined ? 0 : sizeBytes);
  const metadataBytes = versionMetadataBytes(version) + (former === undefined ? 0 : olderVersionSurcharge(former));
  addAboveFile(tables, entry, { bytes: sizeBytes - entry.sizeBytes, oldBytes, metadataBytes });
  noteFileSize(tables, entryId, entry, sizeBytes);
  touchFolders(tables, entry.parentId, context);
  noteProtection(tables, entryId, { id: versionId, afterMs: protectionEndOf(version) });
}

/** A version's row for recovery records, without its content and its place among the file's other versions. */
export function encodeRecordedRow(version: VersionRecord): Uint8Array {
  const noBytes = new Uint8Array(0);
  return versionTable.value.encode({ ...version, sha256: noBytes, chunkIds: [], inlineContent: noBytes });
}

/** The fields that a restore takes from `encodeRecordedRow`. It lists those that it drops, so that new ones are kept. */
export function recordedFields(row: Uint8Array) {
  const {
    sha256: _sha256,
    chunkIds: _chunks,
    inlineContent: _content,
    offsetBytes: _offset,
    ...rest
  } = versionTable.value.decode(row);
  const { newerVersionId: _newer, olderVersionId: _older, contentId: _shared, ...fields } = rest;
  return fields;
}

/** What a new version gets from the versioning of its folder, by whichever way it comes. Transient files are left out. */
function versioningFields(
  tables: Tables,
  entry: EntryRecord,
  { retentionMode, retainUntilMs, hasLegalHold, isFromS3 }: EventOf<"versionCommitted">,
  { atMs }: EvolveContext,
): Pick<VersionRecord, "listedAs" | "olderVersionId" | keyof ObjectLock> | undefined {
  const versioning = versioningIn(tables, entry.parentId);
  if (versioning === undefined || versioning.isSuspended === true) return undefined;
  if (entry.isTransient === true && isFromS3 !== true) return undefined;
  return {
    listedAs: listedAs.id,
    olderVersionId: entry.versionId || undefined,
    ...(retentionMode === undefined ? defaultRetention(versioning, atMs) : { retentionMode, retainUntilMs }),
    hasLegalHold: hasLegalHold === true || undefined,
  };
}

/** Gives a file and its current version a new modification time, and perhaps the version to its owner. */
export function evolveVersionResaved(tables: Tables, event: EventOf<"versionResaved">, context: EvolveContext): void {
  const entry = entryOf(tables, event.entryId);
  const { versionId, parentId } = entry;
  let version = must(readVersion(tables, versionId), "a file has a version");
  if (event.isTakenOver === true) {
    version = { ...version, appPasswordId: undefined };
    // The rank of the version before it depends on who replaced that.
    const previous = olderVersionsOf(tables, entry).at(-1);
    if (previous !== undefined) {
      unindexVersion(tables, previous);
      indexVersion(tables, { ...previous, next: version });
    }
  }
  const change = {
    modifiedAtMs: event.modifiedAtMs === 0 ? dateOf(context) : event.modifiedAtMs,
    clientChecksums: event.clientChecksums ?? version.clientChecksums,
  };
  const { objectEtag, objectMetadata } = event;
  // What was also stored in another way is not S3's to delete permanently, whichever came first.
  const asObject =
    event.isFromS3 === true ? { objectEtag, objectMetadata, storedAtMs: dateOf(context) } : { isFromS3: undefined };
  const formerBytes = versionMetadataBytes(version);
  version = { ...version, ...change, ...asObject };
  addMetadata(tables, event.entryId, versionMetadataBytes(version) - formerBytes);
  writeVersion(tables, versionId, version);
  const now = entryOf(tables, event.entryId);
  tables.set(entryTable, [event.entryId], {
    ...now,
    ...change,
    ...objectFieldsInEntry(version, now.onlyVersion),
    ...stamp(context),
  });
  touchFolders(tables, parentId, context);
}

/** Gives a version that is being restored a `contentId`, and returns it. */
function shareContent(tables: Tables, versionId: number): number {
  const version = must(tables.get(versionTable, [versionId]), "an event restores an older version that is there");
  const { contentId = versionId } = version;
  tables.set(versionTable, [versionId], { ...version, contentId });
  return contentId;
}

/** Stores whether a version is kept, and its name. */
export function evolveVersionPinned(
  tables: Tables,
  { entryId, versionId, isKept, name }: EventOf<"versionKept">,
): void {
  const version = must(readVersion(tables, versionId), "an event keeps a version that is there");
  writeVersion(tables, versionId, { ...version, isKept, name });
  const next = tables.get(versionTable, [version.newerVersionId]);
  if (next === undefined) return;
  const older = { ownerId: entryOf(tables, entryId).ownerId, version: { ...version, versionId, isKept: false }, next };
  (isKept ? unindexVersion : indexVersion)(tables, older);
}

/** Deletes a version of a file that has others. If it is the current one, the one before follows it. Returns the chunks to release. */
export function evolveVersionPurged(
  tables: Tables,
  event: EventOf<"versionPurged">,
  context: EvolveContext,
): readonly Holding[] {
  const { entryId, versionId } = event;
  const entry = entryOf(tables, entryId);
  const { ownerId } = entry;
  const version = versionWithId(tables, versionId);
  assert(version.entryId === entryId && entry.versionCount > 1, "a purged version belongs to a file that has others");
  const next = version.newerVersionId === 0 ? undefined : versionWithId(tables, version.newerVersionId);
  const previous = versionBefore(tables, entry, version);
  const isShared =
    version.contentId !== undefined &&
    [...versionsOf(tables, entry)].some((one) => one.contentId === version.contentId && one.versionId !== versionId);
  if (next !== undefined) unindexVersion(tables, { ownerId, version, next });
  if (next?.olderVersionId !== undefined)
    tables.set(versionTable, [next.versionId], { ...next, olderVersionId: previous?.versionId });
  if (previous !== undefined) {
    tables.set(versionTable, [previous.versionId], { ...previous, newerVersionId: version.newerVersionId });
    unindexVersion(tables, { ownerId, version: previous, next: version });
    if (next !== undefined) indexVersion(tables, { ownerId, version: previous, next });
  }
  const oldestVersionId = previous === undefined ? version.newerVersionId : entry.oldestVersionId;
  tables.set(entryTable, [entryId], { ...entry, versionCount: entry.versionCount - 1, oldestVersionId });
  addToUsage(tables, ownerId, { files: 0, bytes: -version.sizeBytes });
  if (next === undefined && previous !== undefined) makeCurrent(tables, previous, context);
  const freed = { oldBytes: isShared ? 0 : version.sizeBytes, metadataBytes: versionMetadataBytes(version) };
  addAboveFile(tables, entry, freed, -1);
  noteProtection(tables, entryId, { id: versionId, beforeMs: protectionEndOf(version) });
  return forgetVersion(tables, { versionId, version, isFreedLater: event.isFreedLater });
}

/** The version that was current counts as an older one afterwards. */
function makeCurrent(tables: Tables, version: Version, context: EvolveContext): void {
  const { entryId, versionId, sizeBytes, sha256, modifiedAtMs, clientChecksums } = version;
  const entry = entryOf(tables, entryId);
  tables.set(entryTable, [entryId], {
    ...entry,
    versionId,
    sizeBytes,
    sha256,
    modifiedAtMs,
    clientChecksums,
    ...objectFieldsInEntry(version, undefined),
    ...stamp(context),
  });
  addAboveFile(tables, entry, {
    bytes: sizeBytes - entry.sizeBytes,
    oldBytes: entry.sizeBytes - sizeBytes,
    metadataBytes: hiddenFileBytes({ ...entry, sizeBytes }) - hiddenFileBytes(entry) - olderVersionSurcharge(version),
  });
  noteFileSize(tables, entryId, entry, sizeBytes);
  touchFolders(tables, entry.parentId, context);
}

/** Frees some chunks of a deleted version. Returns these chunks. */
export function evolveChunksFreed(tables: Tables, event: EventOf<"chunksFreed">): readonly Holding[] {
  const { versionId, chunkCount } = event;
  const version = must(tables.get(versionTable, [versionId]), "a version that is being freed is there");
  const leftCount = Math.max(0, version.chunkIds.length - chunkCount);
  if (leftCount > 0) {
    tables.set(versionTable, [versionId], { ...version, chunkIds: version.chunkIds.slice(0, leftCount) });
  } else {
    tables.delete(versionTable, [versionId]);
    orderedRemove(tables, freeingSet, idKey(versionId));
  }
  return [{ ...version, versionId, chunkIds: version.chunkIds.slice(leftCount) }];
}

/** Hides everything in the trash from its owner. The entries are deleted one by one later. */
export function evolveTrashEmptied(tables: Tables, { ownerId }: EventOf<"trashEmptied">): void {
  const [newest] = orderedPage(tables, trashSet(ownerId), { offset: 0, limit: 1 });
  const { trashedAtMs } = entryOf(tables, idAtEnd(must(newest, "a trash that is emptied holds something")));
  tables.set(emptiedTable, [ownerId], { throughMs: trashedAtMs });
  orderedInsert(tables, emptiedSet, idKey(ownerId));
  tables.delete(trashSumsTable, [ownerId]);
}

/**
 * Deletes an entry. A folder with children stays hidden until the last of them is deleted. Returns the chunks to
 * release.
 */
export function evolveEntryPurged(
  tables: Tables,
  event: EventOf<"entryPurged">,
  context: EvolveContext,
): readonly Holding[] {
  const { entryId } = event;
  const entry = entryOf(tables, entryId);
  assert(!entry.isPurged, "an entry is purged once");
  unindexPurged(tables, entryId, entry, context);
  if (entry.trashedAtMs > 0) {
    if (!isGone(tables, entry)) addToTrash(tables, entry.ownerId, sumsOf(tables, entryId, entry), -1);
    orderedRemove(tables, trashSet(entry.ownerId), newestFirstKey(entry.trashedAtMs, entryId));
    forgetEmptied(tables, entry.ownerId);
    countTrashedChild(tables, entry.originParentId, -1);
  } else {
    assert(entryOf(tables, entry.parentId).isPurged, "an entry is purged from the trash or from a purged folder");
    detach(tables, entryId, entry);
    forgetIfPurged(tables, entry.parentId);
  }
  if (entry.kind === entryKind.file) return forgetFile(tables, event, entry);
  tables.delete(folderSumsTable, [entryId]);
  forgetCopy(tables, entryId);
  if (!holdsAnything(entry)) {
    deleteEntryRows(tables, entryId);
    return [];
  }
  tables.set(entryTable, [entryId], { ...entry, parentId: 0, trashedAtMs: 0, isPurged: true });
  orderedInsert(tables, purgingSet, idKey(entryId));
  return [];
}

/** Deletes the row of a purged folder once nothing is left in it. */
export function forgetIfPurged(tables: Tables, folderId: number): void {
  const folder = entryOf(tables, folderId);
  if (!folder.isPurged || holdsAnything(folder)) return;
  deleteEntryRows(tables, folderId);
  orderedRemove(tables, purgingSet, idKey(folderId));
}

/** Removes the row of an emptied trash after its last entry was deleted. */
function forgetEmptied(tables: Tables, ownerId: number): void {
  const emptied = tables.get(emptiedTable, [ownerId]);
  if (emptied === undefined) return;
  const trash = trashSet(ownerId);
  if (orderedRank(tables, trash, newestFirstKey(emptied.throughMs, 0)) < orderedCount(tables, trash)) return;
  tables.delete(emptiedTable, [ownerId]);
  orderedRemove(tables, emptiedSet, idKey(ownerId));
}

function forgetFile(
  tables: Tables,
  { entryId, isFreedLater }: EventOf<"entryPurged">,
  entry: EntryRecord,
): readonly Holding[] {
  for (const older of olderVersionsOf(tables, entry)) unindexVersion(tables, older);
  const released: Holding[] = [];
  let bytes = 0;
  let versionId = entry.oldestVersionId;
  for (let count = 0; count < entry.versionCount; count++) {
    const version = must(readVersion(tables, versionId), "a file's versions form a chain");
    released.push(...forgetVersion(tables, { versionId, version, isFreedLater }));
    bytes += version.sizeBytes;
    forgetProtection(tables, entryId, version, versionId);
    versionId = version.newerVersionId;
  }
  deleteEntryRows(tables, entryId);
  noteFileSize(tables, entryId, entry, 0);
  addToUsage(tables, entry.ownerId, { files: -1, bytes: -bytes });
  return released;
}

/** Returns the chunks to release: all of them, or none if they will be freed in steps. */
function forgetVersion(
  tables: Tables,
  purged: { readonly versionId: number; readonly version: VersionRecord; readonly isFreedLater: boolean },
): readonly Holding[] {
  const { versionId, version } = purged;
  if (isStaged(version)) orderedRemove(tables, stagedSet, idKey(versionId));
  if (!purged.isFreedLater || version.chunkIds.length === 0) {
    tables.delete(versionTable, [versionId]);
    return [{ ...version, versionId }];
  }
  // Without an entry, nobody can request this version any more.
  tables.set(versionTable, [versionId], { ...version, entryId: 0, newerVersionId: 0 });
  orderedInsert(tables, freeingSet, idKey(versionId));
  return [];
}
