/**
 * Restoring one file of a trashed folder makes the folders on its path again. These have the names and the dates of the
 * trashed ones, and are recognised by both when a trashed one is restored later.
 */
import { must } from "@holdfast/base";
import type { Draft } from "../../kernel/draft.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { batchCostMax, type SparesFolders } from "../../kernel/feature.ts";
import { orderedPage } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd } from "../../store/time-key.ts";
import { childNamed } from "../tree/children.ts";
import { childrenSet, entryTable } from "../tree/entries.ts";
import { entryKind, type EntryRecord } from "../tree/entry-record.ts";
import { keepBothName } from "../tree/keep-both.ts";
import { locateFolder, type LocatedEntry } from "../tree/locate.ts";
import type { NumberedEntry } from "../tree/lookup.ts";
import { ownerOf } from "../tree/new-owners.ts";
import { createNestedFolders } from "./new-entries.ts";
import { purgeEvents } from "./purge.ts";
import { starHandedOver } from "./stars.ts";
import { fileVersionsMax } from "./version-limit.ts";

/**
 * Follows the names of trashed folders from a folder, makes those that are missing, and returns the last. At a limit it
 * creates none and returns the last that exists, because a restore must work there too.
 */
export function remakeFolders(draft: Draft, start: LocatedEntry, trashed: readonly EntryRecord[]): LocatedEntry {
  const { tables } = draft;
  let folderId = start.entryId;
  for (const [position, original] of trashed.entries()) {
    const name = remadeName(tables, folderId, original);
    const present = childNamed(tables, folderId, name);
    if (present?.entry.kind === entryKind.folder) {
      folderId = present.entryId;
      continue;
    }
    const folder = locateFolder(tables, folderId);
    const missing = trashed
      .slice(position)
      .map((one) => ({ name: one === original ? name : one.name, modifiedAtMs: dateOf(one) }));
    const made = createNestedFolders(draft, folder, missing);
    return made.ok ? made.value : folder;
  }
  return locateFolder(tables, folderId);
}

/** How a trashed folder takes the place of the one that was made for it. */
export interface Merge {
  readonly name: string;
  /** Frees the name. */
  readonly before: DomainEvent;
  /** Move what the remade folder holds into the restored one, and delete it. */
  readonly after: readonly DomainEvent[];
}

/**
 * Undefined if `parentId` has no remade folder for `original`, if both hold different things of one name, if one batch
 * can't move it all, or if something points at a remade folder. The original survives, because it may be of any size and its id may be in use.
 */
export function planMerge(
  tables: TableReader,
  original: NumberedEntry,
  { parentId, userId, foldersInUse }: SparesFolders & { readonly parentId: number; readonly userId: number },
): Merge | undefined {
  const name = remadeName(tables, parentId, original);
  const found = childNamed(tables, parentId, name);
  if (found === undefined || !isRemadeFor(found.entry, original)) return undefined;
  const after: DomainEvent[] = [];
  const pairs = [{ fromId: found.entryId, toId: original.entryId }];
  const removals: DomainEvent[] = [];
  let versionCount = 0;
  const inUse = new Set([userId, ownerOf(tables, original)].flatMap((id) => [...foldersInUse(tables, id)]));
  for (const { fromId, toId } of pairs) {
    const { shareCount, linkCount, hasVersioning, hiddenCount } = recordOf(tables, fromId);
    // What was put into the remade folder must neither lose its shares, nor gain those of the original unasked.
    const isShared = [shareCount, linkCount, recordOf(tables, toId).shareCount, recordOf(tables, toId).linkCount].some(
      Boolean,
    );
    if (inUse.has(fromId) || isShared || (hasVersioning ?? hiddenCount) !== undefined) return undefined;
    for (const entryId of orderedPage(tables, childrenSet(fromId), { offset: 0, limit: batchCostMax }).map(idAtEnd)) {
      const child = recordOf(tables, entryId);
      versionCount += child.versionCount;
      const namesake = childNamed(tables, toId, child.name);
      if (namesake === undefined) after.push(moved({ ...child, entryId }, toId, child.name));
      else if (isRemadeFor(child, namesake.entry)) pairs.push({ fromId: entryId, toId: namesake.entryId });
      else return undefined;
    }
    // Inner folders go first.
    removals.unshift(
      ...starHandedOver(tables, userId, { fromId, toId }),
      ...purgeEvents(tables, fromId, recordOf(tables, fromId)),
    );
    if (after.length + pairs.length >= batchCostMax || versionCount > fileVersionsMax) return undefined;
  }
  const isTaken = (one: string) => childNamed(tables, parentId, one) !== undefined;
  const freeName = keepBothName(name, { isFolder: true, isTaken });
  if (freeName === undefined) return undefined;
  const before = moved({ ...found.entry, entryId: found.entryId }, parentId, freeName);
  return { name, before, after: [...after, ...removals] };
}

/** The folder's name, with a number if a file has it. */
function remadeName(tables: TableReader, parentId: number, { name }: EntryRecord): string {
  const isTaken = (one: string) => childNamed(tables, parentId, one)?.entry.kind === entryKind.file;
  return isTaken(name) ? (keepBothName(name, { isFolder: true, isTaken }) ?? name) : name;
}

function isRemadeFor(entry: EntryRecord, original: EntryRecord): boolean {
  const areFolders = entry.kind === entryKind.folder && original.kind === entryKind.folder;
  return areFolders && entry.modifiedAtMs === dateOf(original);
}

function dateOf(folder: EntryRecord): number {
  return folder.modifiedAtMs || folder.createdAtMs;
}

function recordOf(tables: TableReader, entryId: number): EntryRecord {
  return must(tables.get(entryTable, [entryId]), "what lies in a folder is there");
}

function moved({ entryId, parentId, name }: NumberedEntry, targetParentId: number, targetName: string): DomainEvent {
  return { kind: "entryMoved", entryId, sourceParentId: parentId, sourceName: name, targetParentId, targetName };
}
