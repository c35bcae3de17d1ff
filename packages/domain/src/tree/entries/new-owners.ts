/**
 * Entries get a new owner when an account is removed or a folder is transferred. That can affect any number of entries,
 * so the event does not update their stored `ownerId`. After an account is removed, its entries keep the old id
 * permanently. After a transfer, a controller updates the ids in the background. Always use `ownerOf` to find an
 * entry's owner.
 */
import { concatBytes } from "@holdfast/base";
import { idPart } from "../../store/key-codec.ts";
import {
  orderedFamily,
  orderedInsert,
  orderedPage,
  orderedRemove,
  type OrderedSet,
} from "../../store/ordered-index.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { idAtEnd, idKey } from "../../store/time-key.ts";
import { blob, later, optionalFlag, record, uint } from "../../store/value-codec.ts";
import { entryTable } from "./entries.ts";
import type { EntryRecord } from "./entry-record.ts";

interface NewOwnerRecord {
  /** The new owner of a removed account's files. It is 0 if the account still exists or had no files. */
  readonly heirId: number;
  /** Set while some entries with this `ownerId` may be inside a folder that was transferred to another owner. */
  readonly isTransferring?: boolean | undefined;
}

/**
 * The accounts whose entries have a new owner; key: the former owner's id. Other accounts have no row, so a single read
 * shows whether a stored `ownerId` is up to date.
 */
export const newOwnerTable = defineTable({
  name: "heir",
  tag: 0x58,
  keyParts: [idPart],
  value: record<NewOwnerRecord>({ heirId: uint, isTransferring: later(optionalFlag) }),
});

/** The removed accounts whose files now belong to this account; keys by `idKey`. */
export function inheritedSet(heirId: number): OrderedSet {
  return { family: orderedFamily.inherited, group: heirId };
}

/** The removed accounts whose trashed items have not all been passed to the new owner yet; keys by `idKey`. */
export const adoptingSet: OrderedSet = { family: orderedFamily.adopting, group: 0 };

/**
 * The folders whose children still need their `ownerId` updated after a transfer, keyed by folder id. The update
 * resumes with the first child after `afterKey`. Every entry that a transfer has not reached yet is below one of these
 * folders.
 */
export const pendingFolderTable = defineTable({
  name: "pendingFolder",
  tag: 0x3e,
  keyParts: [idPart],
  value: record<{ readonly afterKey: Uint8Array }>({ afterKey: blob }),
});

/** The folders in `pendingFolderTable`; keys by `idKey`. */
export const pendingFoldersSet: OrderedSet = { family: orderedFamily.transferring, group: 0 };

/**
 * The transfers that may still be in progress; keys: new owner, former owner. It is cleared when no folder is pending.
 */
const transfersSet: OrderedSet = { family: orderedFamily.transferring, group: 1 };

/** Returns the account or team folder that owns an entry. */
export function ownerOf(tables: TableReader, entry: Pick<EntryRecord, "ownerId" | "parentId">): number {
  const { ownerId, isTransferring } = resolveOwnerId(tables, entry.ownerId);
  if (!isTransferring) return ownerId;
  const top = tables.get(entryTable, [folderIdsAbove(tables, entry).at(-1) ?? 0]);
  return top === undefined ? ownerId : resolveOwnerId(tables, top.ownerId).ownerId;
}

/**
 * Returns the current owner for a stored `ownerId`. If `isTransferring` is set, some entries with that id may already
 * belong to other owners.
 */
export function resolveOwnerId(
  tables: TableReader,
  storedId: number,
): { readonly ownerId: number; readonly isTransferring: boolean } {
  let isTransferring = false;
  for (let ownerId = storedId; ;) {
    const row = tables.get(newOwnerTable, [ownerId]);
    isTransferring ||= row?.isTransferring === true;
    if (row === undefined || row.heirId === 0) return { ownerId, isTransferring };
    ownerId = row.heirId;
  }
}

/**
 * Returns every stored `ownerId` that an account's entries can have. During a transfer, other owners' entries can have
 * these ids too, so check `ownerOf` for each entry that an index returns.
 */
export function ownersOf(tables: TableReader, userId: number): ReadonlySet<number> {
  const ownerIds = new Set(withInherited(tables, userId));
  const transfers = allKeys(tables, transfersSet);
  if (!transfers.some((key) => ownerIds.has(idAtEnd(key.subarray(0, 8))))) return ownerIds;
  return new Set([...ownerIds, ...transfers.flatMap((key) => withInherited(tables, idAtEnd(key)))]);
}

function withInherited(tables: TableReader, userId: number): readonly number[] {
  const ownerIds: number[] = [];
  const pending = [userId];
  for (let id = pending.pop(); id !== undefined; id = pending.pop()) {
    ownerIds.push(id);
    for (const key of allKeys(tables, inheritedSet(id)).toReversed()) pending.push(idAtEnd(key));
  }
  return ownerIds;
}

/** Records that a folder was transferred, so that a controller updates the `ownerId` of the entries inside it. */
export function beginFollowing(
  tables: Tables,
  folderId: number,
  { formerOwnerId, ownerId }: { readonly formerOwnerId: number; readonly ownerId: number },
): void {
  tables.set(newOwnerTable, [formerOwnerId], { heirId: 0, isTransferring: true });
  orderedInsert(tables, transfersSet, concatBytes([idKey(ownerId), idKey(formerOwnerId)]));
  markPending(tables, folderId);
}

/** Queues all children of a folder for an update of their `ownerId`. */
export function markPending(tables: Tables, folderId: number): void {
  tables.set(pendingFolderTable, [folderId], { afterKey: new Uint8Array(0) });
  orderedInsert(tables, pendingFoldersSet, idKey(folderId));
}

/**
 * Records that all children of a folder have their new owner. If no other folder is pending, all transfers are marked
 * as complete.
 */
export function unmarkPending(tables: Tables, folderId: number): void {
  tables.delete(pendingFolderTable, [folderId]);
  orderedRemove(tables, pendingFoldersSet, idKey(folderId));
  if (orderedPage(tables, pendingFoldersSet, { offset: 0, limit: 1 }).length > 0) return;
  for (const key of allKeys(tables, transfersSet)) {
    orderedRemove(tables, transfersSet, key);
    const heirId = tables.get(newOwnerTable, [idAtEnd(key)])?.heirId ?? 0;
    if (heirId === 0) tables.delete(newOwnerTable, [idAtEnd(key)]);
    else tables.set(newOwnerTable, [idAtEnd(key)], { heirId });
  }
}

/** Returns whether a transfer may still have to update an entry's `ownerId`. */
export function isPending(tables: TableReader, entry: EntryRecord): boolean {
  if (!resolveOwnerId(tables, entry.ownerId).isTransferring) return false;
  return folderIdsAbove(tables, entry).some((folderId) => tables.get(pendingFolderTable, [folderId]) !== undefined);
}

/** Returns the ids of an entry's ancestors, nearest first. */
function folderIdsAbove(tables: TableReader, { parentId }: Pick<EntryRecord, "parentId">): readonly number[] {
  const folderIds: number[] = [];
  for (let id = parentId; id !== 0; id = tables.get(entryTable, [id])?.parentId ?? 0) folderIds.push(id);
  return folderIds;
}

function allKeys(tables: TableReader, set: OrderedSet): readonly Uint8Array[] {
  return orderedPage(tables, set, { offset: 0, limit: Infinity });
}
