import type { TableReader } from "../../store/tables.ts";
import { emptiedTable, entryTable } from "../entries/entries.ts";
import { isTrashedItself, type EntryRecord } from "../entries/entry-record.ts";
import { ownerOf } from "../entries/new-owners.ts";
import { readPlace } from "./places.ts";

/**
 * The maximum number of folders that `originalLocation` and `formerPath` follow. Without a limit, a single restore
 * might have to read an unbounded number of folders.
 */
const trashedAncestorsMax = 1024;

/**
 * Returns whether an entry has been deleted permanently even though its row still exists. Entries in an emptied trash
 * count as permanently deleted.
 */
export function isGone(tables: TableReader, entry: EntryRecord): boolean {
  if (entry.isPurged || !isTrashedItself(entry)) return entry.isPurged;
  return entry.trashedAtMs <= (tables.get(emptiedTable, [entry.ownerId])?.throughMs ?? 0);
}

/** An entry with its id. */
export interface NumberedEntry extends EntryRecord {
  readonly entryId: number;
}

/**
 * Returns an entry and its ancestors, up to a root folder or a trashed entry, without checking access. The result is
 * empty if the entry was deleted permanently.
 */
export function lineageOf(tables: TableReader, entryId: number): readonly NumberedEntry[] {
  const lineage: NumberedEntry[] = [];
  for (let id = entryId; id !== 0;) {
    const entry = tables.get(entryTable, [id]);
    if (entry === undefined || isGone(tables, entry)) return [];
    lineage.push({ ...entry, entryId: id });
    id = entry.parentId;
  }
  return lineage;
}

/**
 * Returns a folder's path, using the original locations of trashed folders. The result is empty if one of the folders
 * was deleted permanently or the path is too long.
 */
export function formerPath(tables: TableReader, folderId: number): string {
  const names: string[] = [];
  for (let id = folderId; names.length <= trashedAncestorsMax;) {
    const folder = tables.get(entryTable, [id]);
    if (folder === undefined || folder.isPurged) return "";
    const aboveId = isTrashedItself(folder) ? folder.originParentId : folder.parentId;
    if (aboveId === 0) return `/${names.reverse().join("/")}`;
    names.push(folder.name);
    id = aboveId;
  }
  return "";
}

/**
 * Returns the folders between a file and its bucket if a delete marker hides the file, innermost first. They may be in
 * the trash by now. The list is empty once the hiding has left the history, and for any other entry.
 */
export function foldersBeforeHiding(tables: TableReader, file: EntryRecord): readonly EntryRecord[] {
  const folders: EntryRecord[] = [];
  let id = file.hiddenKey === undefined ? 0 : (readPlace(tables, file.placeId ?? 0)?.folderId ?? 0);
  while (id !== 0 && id !== file.parentId && folders.length < trashedAncestorsMax) {
    const folder = tables.get(entryTable, [id]);
    if (folder === undefined) break;
    folders.push(folder);
    id = isTrashedItself(folder) ? folder.originParentId : folder.parentId;
  }
  return folders;
}

/**
 * Finds the original location of an entry. `folderId` is the nearest ancestor that is outside the trash, and `trashed`
 * lists the trashed folders between that ancestor and the entry, outermost first. `folderId` is 0 if the ancestor was
 * deleted permanently, now belongs to another owner, or is too many levels up.
 */
export function originalLocation(
  tables: TableReader,
  entry: Pick<EntryRecord, "originParentId" | "parentId"> & { readonly ownerId?: number },
): { readonly folderId: number; readonly trashed: EntryRecord[] } {
  const { ownerId: storedId, parentId } = entry;
  const ownerId = storedId === undefined ? undefined : ownerOf(tables, { ownerId: storedId, parentId });
  const trashed: EntryRecord[] = [];
  for (let folderId = entry.originParentId || entry.parentId; ;) {
    const lineage = lineageOf(tables, folderId);
    const top = lineage.at(-1);
    if (top === undefined || (ownerId !== undefined && ownerOf(tables, top) !== ownerId))
      return { folderId: 0, trashed: trashed.reverse() };
    if (!isTrashedItself(top)) return { folderId, trashed: trashed.reverse() };
    for (const folder of lineage) trashed.push(folder);
    if (trashed.length > trashedAncestorsMax) return { folderId: 0, trashed: [] };
    folderId = top.originParentId;
  }
}
