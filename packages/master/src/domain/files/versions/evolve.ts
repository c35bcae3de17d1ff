import { assert, must } from "@holdfast/base";
import type { EventOf } from "../../kernel/events.ts";
import { dateOf, type EvolveContext } from "../../kernel/evolve-context.ts";
import { featureLevels, hasLevel } from "../../kernel/feature-level.ts";
import { addToUsage, noteId } from "../../kernel/state.ts";
import { orderedCount, orderedInsert, orderedPage, orderedRank, orderedRemove } from "../../store/ordered-index.ts";
import type { Tables } from "../../store/tables.ts";
import { idAtEnd, idKey, newestFirstKey } from "../../store/time-key.ts";
import type { Holding } from "../content/holders.ts";
import { isStaged } from "../content/staging.ts";
import { stagedSet } from "../content/state.ts";
import { forgetCopy } from "../copy/state.ts";
import { countTrashedChild, detach } from "../entries/children.ts";
import type { EntryRecord, VersionRecord } from "../entries/entry-record.ts";
import { touchFolders } from "../entries/etags.ts";
import { deleteEntryRows, entryOf, stamp } from "../entries/evolve.ts";
import { isGone } from "../entries/lookup.ts";
import {
  emptiedSet,
  emptiedTable,
  entryKind,
  entryTable,
  freeingSet,
  purgingSet,
  trashSet,
  versionTable,
} from "../entries/state.ts";
import {
  objectFieldsInEntry,
  olderBytesOf,
  onlyVersionOf,
  readVersion,
  versionsOf,
  writeVersion,
} from "../entries/versions.ts";
import { unindexPurged } from "../shares/indexes.ts";
import { folderSumsTable, trashSumsTable } from "../usage/state.ts";
import { addAboveFile, addToTrash, noteFileSize, sumsOf } from "../usage/sums.ts";
import { indexVersion, olderVersionsOf, unindexVersion } from "./eviction-index.ts";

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
  };
  const isWithFile = entry.versionCount === 0 && versionId === entryId && version.createdAtMs === entry.createdAtMs;
  const onlyVersion = isWithFile && hasLevel(tables, featureLevels.compactRows) ? onlyVersionOf(version) : undefined;
  if (onlyVersion === undefined) tables.set(versionTable, [versionId], version);
  if (isStaged(version)) orderedInsert(tables, stagedSet, idKey(versionId));
  const former = entry.versionId === 0 ? undefined : readVersion(tables, entry.versionId);
  if (former !== undefined) {
    writeVersion(tables, entry.versionId, { ...former, newerVersionId: versionId });
    indexVersion(tables, { ownerId: entry.ownerId, version: { ...former, versionId: entry.versionId }, next: version });
  }
  tables.set(entryTable, [entryId], {
    ...entry,
    sizeBytes,
    sha256,
    versionId,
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
  addAboveFile(tables, entry, { fileCount: 0, bytes: sizeBytes - entry.sizeBytes, oldBytes });
  noteFileSize(tables, entryId, entry, sizeBytes);
  touchFolders(tables, entry.parentId, context);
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
  version = { ...version, ...change, ...asObject };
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

/** Deletes an older version of a file. Returns the chunks to release. */
export function evolveVersionPurged(tables: Tables, event: EventOf<"versionPurged">): readonly Holding[] {
  const { entryId, versionId } = event;
  const entry = entryOf(tables, entryId);
  const { ownerId } = entry;
  const versions = [...versionsOf(tables, entry)];
  const position = versions.findIndex((one) => one.versionId === versionId);
  const version = must(versions[position], "a purged version belongs to its file");
  const next = must(versions[position + 1], "the current version stays");
  const previous = versions[position - 1];
  unindexVersion(tables, { ownerId, version, next });
  if (previous !== undefined) {
    tables.set(versionTable, [previous.versionId], { ...previous, newerVersionId: next.versionId });
    unindexVersion(tables, { ownerId, version: previous, next: version });
    indexVersion(tables, { ownerId, version: previous, next });
  }
  const oldestVersionId = previous === undefined ? next.versionId : entry.oldestVersionId;
  tables.set(entryTable, [entryId], { ...entry, versionCount: entry.versionCount - 1, oldestVersionId });
  addToUsage(tables, ownerId, { files: 0, bytes: -version.sizeBytes });
  const oldBytes = olderBytesOf(versions) - olderBytesOf(versions.toSpliced(position, 1));
  addAboveFile(tables, entry, { fileCount: 0, bytes: 0, oldBytes }, -1);
  return forgetVersion(tables, { versionId, version, isFreedLater: event.isFreedLater });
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
export function evolveEntryPurged(tables: Tables, event: EventOf<"entryPurged">): readonly Holding[] {
  const { entryId } = event;
  const entry = entryOf(tables, entryId);
  assert(!entry.isPurged, "an entry is purged once");
  unindexPurged(tables, entryId, entry);
  if (entry.trashedAtMs > 0) {
    if (!isGone(tables, entry)) addToTrash(tables, entry.ownerId, sumsOf(tables, entryId, entry), -1);
    orderedRemove(tables, trashSet(entry.ownerId), newestFirstKey(entry.trashedAtMs, entryId));
    forgetEmptied(tables, entry.ownerId);
    countTrashedChild(tables, entry.originParentId, -1);
  } else {
    assert(entryOf(tables, entry.parentId).isPurged, "an entry is purged from the trash or from a purged folder");
    detach(tables, entryId, entry);
    forgetIfEmpty(tables, entry.parentId);
  }
  if (entry.kind === entryKind.file) return forgetFile(tables, event, entry);
  tables.delete(folderSumsTable, [entryId]);
  forgetCopy(tables, entryId);
  if (entry.childCount === 0) {
    deleteEntryRows(tables, entryId);
    return [];
  }
  tables.set(entryTable, [entryId], { ...entry, parentId: 0, trashedAtMs: 0, isPurged: true });
  orderedInsert(tables, purgingSet, idKey(entryId));
  return [];
}

function forgetIfEmpty(tables: Tables, folderId: number): void {
  if (entryOf(tables, folderId).childCount > 0) return;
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
