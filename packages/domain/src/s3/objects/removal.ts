/** Chooses between permanent deletion and the trash for S3 deletions, and removes implied folders that become empty. */
import { must, type AccountPrincipal } from "@holdfast/base";
import { hasAdditions, isConfigured, isPrunable } from "../../changes/deletion/pruning.ts";
import { purgeEvents } from "../../changes/deletion/purge.ts";
import { trashing } from "../../changes/deletion/trashing.ts";
import { keeping } from "../../changes/objects/replaced-objects.ts";
import type { Draft } from "../../kernel/draft.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { orderedCount } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { entryTable } from "../../tree/entries/entries.ts";
import { entryKind, type EntryRecord } from "../../tree/entries/entry-record.ts";
import { isUnlisted } from "../../tree/entries/unlisted-trash.ts";
import { snapshotTest } from "../../tree/past/snapshots.ts";
import { locate, locateFolder, type LocatedEntry } from "../../tree/places/locate.ts";
import { departuresSet } from "../../tree/places/places.ts";
import { currentVersionOf } from "../../tree/versions/versions.ts";

/** If deleting an object empties up to this many implied folders, they are removed one by one. */
const singleRemovalsMax = 8;

/** The state of a command that removes objects from a bucket. */
export interface Removal {
  readonly draft: Draft;
  readonly writer: AccountPrincipal;
  readonly bucket: LocatedEntry;
  readonly atMs: number;
  /** Returns whether an app password or an upload refers to a folder. */
  readonly isInUse: (folderId: number) => boolean;
}

/**
 * Removes an object, along with any implied folders that become empty as a result. An implied folder is kept if it is
 * shared or otherwise in use. If `events` is given, those events are used to remove the object.
 */
export function removeWithImplied(removal: Removal, object: LocatedEntry, events?: readonly DomainEvent[]): void {
  const { draft, writer, isInUse, atMs } = removal;
  const { tables } = draft;
  const emptiedIds = emptiedWith(removal, object);
  const isUsed = object.entry.kind === entryKind.folder && isInUse(object.entryId);
  const own = events ?? removalEvents(tables, object, { writer, atMs, isUsed });
  const { entry } = object;
  const isPlainFolder = entry.kind === entryKind.folder && entry.isFromS3 === true && !isUsed && !isConfigured(entry);
  const isTrashedFile = entry.kind === entryKind.file && own.at(-1)?.kind === "entryTrashed";
  const request = { writer, bucketId: removal.bucket.entryId };
  const kept = isTrashedFile ? keeping(tables, currentVersionOf(tables, entry), request) : [];
  draft.add([...(isPlainFolder ? unlisted(own) : own), ...kept]);
  // Each removal updates every ancestor folder. To limit that cost, a long chain of empty folders is removed in one
  // step by removing the outermost folder.
  const isWhole = emptiedIds.length > singleRemovalsMax;
  const isPathNeeded = isWhole && !emptiedIds.every((id) => isDispensableFolder(tables, id));
  for (const folderId of isWhole ? emptiedIds.slice(-1) : emptiedIds)
    draft.add(unlisted(removalEvents(tables, locateFolder(tables, folderId), { writer, atMs, isUsed: isPathNeeded })));
}

/** If these events leave a folder in the trash, hides it there. Only the history needs such a folder. */
function unlisted(events: readonly DomainEvent[]): readonly DomainEvent[] {
  const last = events.at(-1);
  return last?.kind === "entryTrashed" ? events.with(-1, { ...last, isUnlisted: true }) : events;
}

/** Deletes an unlisted folder in the trash, and the unlisted folders above it, if the history no longer needs them. */
export function purgeUnlisted({ draft, atMs }: Removal, folderId: number): void {
  const { tables } = draft;
  for (let [id, count] = [folderId, 0]; count < singleRemovalsMax; count++) {
    const folder = locate(tables, id)?.entry;
    if (folder?.childCount !== 0 || !isUnlisted(tables, id, folder) || !isDispensableFolder(tables, id)) return;
    if (snapshotTest(tables, id, atMs)(folder)) return;
    draft.add(purgeEvents(tables, id, folder));
    id = folder.originParentId;
  }
}

/** Returns the implied folders that contain nothing but this object and are not otherwise needed, innermost first. */
function emptiedWith({ draft, bucket, isInUse }: Removal, object: LocatedEntry): readonly number[] {
  const folderIds: number[] = [];
  for (let id = object.entry.parentId; ;) {
    const folder = rowOf(draft.tables, id);
    const isEmptied = folder.isImplied === true && folder.childCount === 1 && id !== bucket.entryId;
    if (!isEmptied || isConfigured(folder) || isInUse(id)) return folderIds;
    folderIds.push(id);
    id = folder.parentId;
  }
}

function rowOf(tables: TableReader, folderId: number): EntryRecord {
  return must(tables.get(entryTable, [folderId]), "an object is in a folder");
}

/**
 * Returns the events that remove an entry. A file goes to the trash, unless it is application data that `isPrunable`
 * allows the writer to delete.
 *
 * A folder goes to the trash if a snapshot shows it, or if an item that still exists came from it, because
 * restoring that item or reading the past needs the folder. Even a collaborator may permanently delete any other empty
 * folder that S3 created, because nothing is lost.
 */
export function removalEvents(
  tables: TableReader,
  found: LocatedEntry,
  { writer, atMs, isUsed }: Pick<Removal, "writer" | "atMs"> & { readonly isUsed: boolean },
): readonly DomainEvent[] {
  const { entryId, entry } = found;
  const isDispensable =
    entry.kind === entryKind.folder
      ? isDispensableFolder(tables, entryId)
      : isPrunable(tables, found, { writer, atMs });
  const isPermanent = isDispensable && !isUsed && !hasAdditions(entry) && !snapshotTest(tables, entryId, atMs)(entry);
  return isPermanent ? purgeEvents(tables, entryId, entry) : [trashing(found, writer.userId)];
}

function isDispensableFolder(tables: TableReader, folderId: number): boolean {
  const { isFromS3, trashedChildCount } = rowOf(tables, folderId);
  return isFromS3 === true && trashedChildCount === undefined && orderedCount(tables, departuresSet(folderId)) === 0;
}
