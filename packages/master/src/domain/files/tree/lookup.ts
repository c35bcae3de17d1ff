import { refused } from "@holdfast/base";
import type { Refusal } from "../../kernel/decision.ts";
import { featureLevels, hasLevel } from "../../kernel/feature-level.ts";
import type { TableReader } from "../../store/tables.ts";
import { emptiedTable, entryTable } from "./entries.ts";
import type { EntryRecord } from "./entry-record.ts";
import { ownerOf } from "./new-owners.ts";

/** `wayBack` follows at most this many folders in the trash. Each restore would otherwise have to read them all. */
const wayBackMax = 1024;

/** Whether an entry counts as deleted although its row still exists: it was purged, or its trash was emptied. */
export function isGone(tables: TableReader, entry: EntryRecord): boolean {
  if (entry.isPurged || entry.trashedAtMs === 0) return entry.isPurged;
  return entry.trashedAtMs <= (tables.get(emptiedTable, [entry.ownerId])?.throughMs ?? 0);
}

/** An entry with its id. */
export interface NumberedEntry extends EntryRecord {
  readonly entryId: number;
}

/**
 * An entry and the folders above it, up to a root folder or to what was put into the trash, whoever may see them. Empty if
 * the entry was deleted permanently.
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

/** The refusal when a name is in use. */
export function nameTaken(name: string): { readonly ok: false; readonly error: Refusal } {
  return refused({
    kind: "nameTaken",
    message: `There is already something named "${name}" in this folder. Nothing was changed; choose another name.`,
  });
}

/** A folder's former path, also through folders in the trash. Empty if one of them was purged, or the path is too long. */
export function formerPath(tables: TableReader, folderId: number): string {
  const names: string[] = [];
  for (let id = folderId; names.length <= wayBackMax;) {
    const folder = tables.get(entryTable, [id]);
    if (folder === undefined || folder.isPurged) return "";
    const aboveId = folder.trashedAtMs > 0 ? folder.originParentId : folder.parentId;
    if (aboveId === 0) return `/${names.reverse().join("/")}`;
    names.push(folder.name);
    id = aboveId;
  }
  return "";
}

/** An entry in words for administrators. */
export function entryName(tables: TableReader, entryId: number): string {
  const entry = tables.get(entryTable, [entryId]);
  if (entry === undefined) return `entry ${entryId}`;
  return entry.name === "" ? "the root folder" : `"${entry.name}"`;
}

/**
 * An entry's former place: the nearest folder that is outside the trash, and the trashed ones below that,
 * outermost first. The folder is 0 if it was deleted permanently, was transferred to another than `ownerId`, or is too
 * far up.
 */
export function wayBack(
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
    if (top.trashedAtMs === 0) return { folderId, trashed: trashed.reverse() };
    for (const folder of lineage) trashed.push(folder);
    // Activity is recorded with this result, so it has to stay the same until all masters are upgraded.
    if (trashed.length > wayBackMax && hasLevel(tables, featureLevels.isolation)) return { folderId: 0, trashed: [] };
    folderId = top.originParentId;
  }
}
