import { assert, must } from "@holdfast/base";
import type { EventOf } from "../../kernel/events.ts";
import { dateOf, type EvolveContext } from "../../kernel/evolve-context.ts";
import { addToUsage, noteId, readCounter } from "../../kernel/state.ts";
import { orderedInsert, orderedRemove } from "../../store/ordered-index.ts";
import type { Tables } from "../../store/tables.ts";
import { idKey, newestFirstKey } from "../../store/time-key.ts";
import { forgetDefaultRetention, versioningTable } from "./bucket-versioning.ts";
import { bucketSettingsTable, keyIndexingTable } from "./buckets.ts";
import { attach, countTrashedChild, detach, holdsAnything } from "./children.ts";
import { propertiesTable } from "./dead-properties.ts";
import { emptiedTable, entryKind, entryTable, trashSet } from "./entries.ts";
import type { EntryRecord } from "./entry-record.ts";
import { restoreMarkFor, touchFolders } from "./etags.ts";
import { indexVersion, olderVersionsOf, unindexVersion } from "./eviction-index.ts";
import { forgetHeight } from "./heights.ts";
import { isPending, markPending, ownerOf, resolveOwnerId } from "./new-owners.ts";
import { reindexName, reindexOwner, unindexTrashed } from "./share-indexes.ts";
import { trashedByGuestSet } from "./shares.ts";
import { addNestedFolders, addToFolders, addToTrash, noSums, noteFileSize, sumsOf } from "./sums.ts";
import { versionsOf } from "./versions.ts";

const noBytes = new Uint8Array(0);

/** A fresh entry without content. */
export function newRecord(
  fields: Pick<EntryRecord, "parentId" | "name" | "kind" | "ownerId">,
  context: EvolveContext,
): EntryRecord {
  return {
    ...fields,
    createdAtMs: dateOf(context),
    changedAtMs: dateOf(context),
    sizeBytes: 0,
    sha256: noBytes,
    versionId: 0,
    revision: context.index,
    childCount: 0,
    trashedAtMs: 0,
    originParentId: 0,
    versionCount: 0,
    oldestVersionId: 0,
    isPurged: false,
    modifiedAtMs: 0,
  };
}

/** The entry, which an event says is there. */
export function entryOf(tables: Tables, entryId: number): EntryRecord {
  return must(tables.get(entryTable, [entryId]), "an event changes an entry that is there");
}

/** Deletes the row of an entry, and those that belong to it. */
export function deleteEntryRows(tables: Tables, entryId: number): void {
  const { kind, hasProperties, hasBucketSettings, hasKeyIndex, hasVersioning } = entryOf(tables, entryId);
  if (hasVersioning === true) tables.delete(versioningTable, [entryId]);
  if (hasProperties === true) tables.delete(propertiesTable, [entryId]);
  if (hasBucketSettings === true) tables.delete(bucketSettingsTable, [entryId]);
  if (hasKeyIndex === true) tables.delete(keyIndexingTable, [entryId]);
  if (kind === entryKind.folder) forgetHeight(tables, entryId);
  tables.delete(entryTable, [entryId]);
}

/** A folder. */
export function evolveFolderCreated(tables: Tables, event: EventOf<"folderCreated">, context: EvolveContext): void {
  create(tables, { ...event, entryKind: entryKind.folder }, context);
  addNestedFolders(tables, event.parentId, event.countedFolders ?? 1);
  touchFolders(tables, event.parentId, context);
}

/** A file, still without a version. */
export function evolveFileCreated(tables: Tables, event: EventOf<"fileCreated">, context: EvolveContext): void {
  // Its time comes with its first version.
  create(tables, { ...event, entryKind: entryKind.file, modifiedAtMs: 0 }, context);
  addToUsage(tables, event.ownerId, { files: 1, bytes: 0 });
  addToFolders(tables, event.parentId, { fileCount: 1 });
}

type Created = Omit<EventOf<"folderCreated">, "kind"> & { readonly entryKind: number };

function create(tables: Tables, created: Created, context: EvolveContext): void {
  const { entryId, parentId, name, ownerId, modifiedAtMs, isTransient } = created;
  // Looking for a row that is not there goes down to the disk.
  const isNewId = entryId > readCounter(tables, "id:entry");
  assert(isNewId || tables.get(entryTable, [entryId]) === undefined, "an entry id is used once");
  noteId(tables, "entry", entryId);
  const entry = {
    ...newRecord({ parentId, name, kind: created.entryKind, ownerId }, context),
    modifiedAtMs,
    isTransient,
    spelling: created.spelling,
    isFromS3: created.isFromS3,
    isImplied: created.isImplied,
    hasKeyIndex: created.isFromS3,
  };
  tables.set(entryTable, [entryId], entry);
  attach(tables, entryId, entry, { isCountedLater: created.countedFolders === 0 });
}

/** Another name or folder. */
export function evolveEntryMoved(
  tables: Tables,
  event: Omit<EventOf<"entryMoved">, "kind" | "sourceName">,
  context: EvolveContext,
): void {
  const entry = leavingEntry(tables, event.entryId);
  assert(entry.parentId === event.sourceParentId, "a moved entry was where the event says");
  const sums = event.targetParentId === entry.parentId ? noSums : sumsOf(tables, event.entryId, entry);
  addToFolders(tables, entry.parentId, sums, -1);
  detach(tables, event.entryId, entry, { isRenamed: event.targetParentId === entry.parentId });
  const isTransient = event.isQuiet === true ? entry.isTransient : undefined;
  const moved = {
    ...entry,
    parentId: event.targetParentId,
    ...naming(entry, event.targetName),
    isTransient,
    ...stamp(context),
  };
  tables.set(entryTable, [event.entryId], moved);
  attach(tables, event.entryId, moved);
  reindexName(tables, event.entryId, { before: entry, after: moved }, context);
  touchFolders(tables, event.sourceParentId, context);
  touchFolders(tables, event.targetParentId, context);
  addToFolders(tables, event.targetParentId, sums);
}

/** A spelling ends with its name. */
function naming(entry: EntryRecord, name: string): Pick<EntryRecord, "name" | "spelling"> {
  return { name, spelling: name === entry.name ? entry.spelling : undefined };
}

/** Into the owner's trash. */
export function evolveEntryTrashed(tables: Tables, event: EventOf<"entryTrashed">, context: EvolveContext): void {
  const found = leavingEntry(tables, event.entryId);
  const entry = changeOwner(tables, event.entryId, found, ownerOf(tables, found));
  assert(entry.parentId === event.sourceParentId, "a trashed entry was where the event says");
  const sums = sumsOf(tables, event.entryId, entry);
  addToFolders(tables, entry.parentId, sums, -1);
  addToTrash(
    tables,
    entry.ownerId,
    entry.hiddenKey === undefined ? sums : sumsOf(tables, event.entryId, { ...entry, hiddenKey: undefined }),
  );
  detach(tables, event.entryId, entry);
  touchFolders(tables, event.sourceParentId, context);
  countTrashedChild(tables, event.sourceParentId, 1);
  // Behind what was emptied, also within the same millisecond.
  const emptiedThroughMs = tables.get(emptiedTable, [entry.ownerId])?.throughMs ?? 0;
  const trashed = {
    ...entry,
    parentId: 0,
    originParentId: event.sourceParentId,
    // Zero means "not in the trash"; a cluster whose clock stands at zero must not lose that.
    trashedAtMs: Math.max(context.atMs, emptiedThroughMs + 1),
    revision: context.index,
    guestId: event.guestId,
    hiddenKey: undefined,
  };
  tables.set(entryTable, [event.entryId], trashed);
  if (event.guestId !== undefined) orderedInsert(tables, trashedByGuestSet(event.guestId), idKey(event.entryId));
  orderedInsert(tables, trashSet(entry.ownerId), newestFirstKey(trashed.trashedAtMs, event.entryId));
}

/** Out of the trash. */
export function evolveEntryRestored(tables: Tables, event: EventOf<"entryRestored">, context: EvolveContext): void {
  const entry = entryOf(tables, event.entryId);
  assert(entry.trashedAtMs > 0, "a restored entry was in the trash");
  orderedRemove(tables, trashSet(entry.ownerId), newestFirstKey(entry.trashedAtMs, event.entryId));
  const restored = {
    ...entry,
    parentId: event.targetParentId,
    ...naming(entry, event.targetName),
    trashedAtMs: 0,
    originParentId: 0,
    revision: context.index,
    guestId: undefined,
    restoreMark: restoreMarkFor(tables, entry, event.targetParentId),
  };
  tables.set(entryTable, [event.entryId], restored);
  unindexTrashed(tables, event.entryId, entry);
  countTrashedChild(tables, entry.originParentId, -1);
  reindexName(tables, event.entryId, { before: entry, after: restored }, context);
  attach(tables, event.entryId, restored);
  touchFolders(tables, event.targetParentId, context);
  const sums = sumsOf(tables, event.entryId, entry);
  addToTrash(tables, entry.ownerId, sums, -1);
  addToFolders(tables, event.targetParentId, sums);
}

/**
 * An entry as another owner's, with what is counted by owner. The caller stores it. Entries below a folder keep their
 * owner.
 */
export function changeOwner(tables: Tables, entryId: number, entry: EntryRecord, ownerId: number): EntryRecord {
  if (entry.ownerId === ownerId) return entry;
  const owned = { ...entry, ownerId };
  reindexOwner(tables, entryId, entry, owned);
  if (entry.hasVersioning === true && resolveOwnerId(tables, entry.ownerId).ownerId !== ownerId)
    forgetDefaultRetention(tables, entryId);
  if (entry.kind === entryKind.folder) return owned;
  const bytes = [...versionsOf(tables, entry)].reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  addToUsage(tables, entry.ownerId, { files: -1, bytes: -bytes });
  addToUsage(tables, ownerId, { files: 1, bytes });
  for (const older of olderVersionsOf(tables, entry)) {
    unindexVersion(tables, older);
    indexVersion(tables, { ...older, ownerId });
  }
  noteFileSize(tables, entryId, entry, 0);
  noteFileSize(tables, entryId, { ...owned, sizeBytes: 0 }, entry.sizeBytes);
  return owned;
}

/** As `changeOwner`, for an entry in a folder that was transferred. What is below it follows in later steps. */
export function followTransfer(tables: Tables, entryId: number, entry: EntryRecord, ownerId: number): EntryRecord {
  if (holdsAnything(entry)) markPending(tables, entryId);
  return changeOwner(tables, entryId, entry, ownerId);
}

/** An entry that is about to leave its place, where the steps after a transfer would miss it. The caller stores it. */
export function leavingEntry(tables: Tables, entryId: number): EntryRecord {
  const entry = entryOf(tables, entryId);
  return isPending(tables, entry) ? followTransfer(tables, entryId, entry, ownerOf(tables, entry)) : entry;
}

/** The time and revision for an entry that has just changed. */
export function stamp(context: EvolveContext): Pick<EntryRecord, "changedAtMs" | "revision"> {
  return { changedAtMs: dateOf(context), revision: context.index };
}
