/** Applies the events that delete entries permanently and free their chunks. */
import { assert, must } from "@holdfast/base";
import type { EventOf } from "../../kernel/events.ts";
import type { EvolveContext } from "../../kernel/evolve-context.ts";
import { needsUpgrade } from "../../kernel/feature-level.ts";
import { addToUsage } from "../../kernel/state.ts";
import { orderedCount, orderedInsert, orderedPage, orderedRank, orderedRemove } from "../../store/ordered-index.ts";
import type { Tables } from "../../store/tables.ts";
import { idAtEnd, idKey, newestFirstKey } from "../../store/time-key.ts";
import { unindexPurged } from "../../tree/access/share-indexes.ts";
import { forgetProtection } from "../../tree/buckets/version-protection.ts";
import {
  emptiedSet,
  emptiedTable,
  entryKind,
  entryTable,
  freeingSet,
  purgingSet,
  trashSet,
  versionTable,
} from "../../tree/entries/entries.ts";
import { isTrashedItself, type EntryRecord, type VersionRecord } from "../../tree/entries/entry-record.ts";
import { removeUnlisted } from "../../tree/entries/unlisted-trash.ts";
import { deleteEntryRows, entryOf } from "../../tree/evolve-entries.ts";
import { countTrashedChild, detach, holdsAnything } from "../../tree/places/children.ts";
import { isGone } from "../../tree/places/lookup.ts";
import { addToTrash, noteFileSize, sumsOf } from "../../tree/usage/sums.ts";
import { folderSumsTable, trashSumsTable } from "../../tree/usage/usage.ts";
import { olderVersionsOf, unindexVersion } from "../../tree/versions/eviction-index.ts";
import { forgetKeptObject } from "../../tree/versions/kept-objects.ts";
import { readVersion } from "../../tree/versions/versions.ts";
import { stagedSet } from "../content/content-tables.ts";
import type { Holding } from "../content/holders.ts";
import { isStaged } from "../content/staging.ts";
import { forgetCopy } from "../entries/running-copies.ts";
import { purgedAtOnceMax } from "./purge.ts";

/** Removes some chunks from a deleted version, and returns them so that the caller can release them. */
export function evolveChunksFreed(tables: Tables, event: EventOf<"chunksFreed">): readonly Holding[] {
  const { versionId, chunkCount } = event;
  const version = must(tables.get(versionTable, [versionId]), "a version that is being freed exists");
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
 * Deletes an entry permanently, and returns the chunks to release. The row of a folder with children is hidden, and
 * remains until the last child has been deleted. So is the row of a file with many versions, until a second event
 * deletes its last versions.
 */
export function evolveEntryPurged(
  tables: Tables,
  event: EventOf<"entryPurged">,
  context: EvolveContext,
): readonly Holding[] {
  const { entryId } = event;
  const entry = entryOf(tables, entryId);
  if (entry.isPurged) {
    assert(entry.kind === entryKind.file, "a folder is purged once");
    orderedRemove(tables, purgingSet, idKey(entryId));
    return forgetFile(tables, event, entry);
  }
  unindexPurged(tables, entryId, entry, context);
  if (isTrashedItself(entry)) {
    if (!isGone(tables, entry)) addToTrash(tables, entry.ownerId, sumsOf(tables, entryId, entry), -1);
    orderedRemove(tables, trashSet(entry.ownerId), newestFirstKey(entry.trashedAtMs, entryId));
    removeUnlisted(tables, entryId, entry);
    forgetEmptied(tables, entry.ownerId);
    countTrashedChild(tables, entry.originParentId, -1);
  } else {
    assert(entryOf(tables, entry.parentId).isPurged, "an entry is purged from the trash or from a purged folder");
    detach(tables, entryId, entry);
    forgetIfPurged(tables, entry.parentId);
  }
  if (entry.kind === entryKind.file) {
    if (entry.versionCount <= purgedAtOnceMax || needsUpgrade(tables)) return forgetFile(tables, event, entry);
    hideUntilEmpty(tables, entryId, entry);
    return [];
  }
  tables.delete(folderSumsTable, [entryId]);
  forgetCopy(tables, entryId);
  if (holdsAnything(entry)) hideUntilEmpty(tables, entryId, entry);
  else deleteEntryRows(tables, entryId);
  return [];
}

function hideUntilEmpty(tables: Tables, entryId: number, entry: EntryRecord): void {
  tables.set(entryTable, [entryId], { ...entry, parentId: 0, trashedAtMs: 0, isPurged: true });
  orderedInsert(tables, purgingSet, idKey(entryId));
}

/** Deletes the row of a permanently deleted folder once the folder is empty. */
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

/**
 * Deletes a version, and returns the chunks to release. If `isFreedLater` is set, the list is empty, because a
 * controller frees the chunks in steps.
 */
export function forgetVersion(
  tables: Tables,
  purged: { readonly versionId: number; readonly version: VersionRecord; readonly isFreedLater: boolean },
): readonly Holding[] {
  const { versionId, version } = purged;
  if (version.isFromS3 === true) forgetKeptObject(tables, versionId);
  if (isStaged(version)) orderedRemove(tables, stagedSet, idKey(versionId));
  if (!purged.isFreedLater || version.chunkIds.length === 0) {
    tables.delete(versionTable, [versionId]);
    return [{ ...version, versionId }];
  }
  // The row stays until its chunks are freed. Its entry id is cleared, so that nobody can read the version meanwhile.
  tables.set(versionTable, [versionId], { ...version, entryId: 0, newerVersionId: 0 });
  orderedInsert(tables, freeingSet, idKey(versionId));
  return [];
}
