/**
 * Entries get another owner when an account is removed, and when a folder is transferred. There may be any number of them,
 * so the event leaves their `ownerId` as it is: for good after a removal, and until a controller has followed a transfer.
 * Ask `ownerOf` whose an entry is.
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
  /** Who has the files of a removed account; 0 = it was not removed, or had none. */
  readonly heirId: number;
  /** Some of the entries with this `ownerId` may lie in a folder that was transferred. */
  readonly isTransferring?: boolean | undefined;
}

/** Key: a former owner. Other owners have no row, so that one read tells whether an `ownerId` is right. */
export const newOwnerTable = defineTable({
  name: "heir",
  tag: 0x58,
  keyParts: [idPart],
  value: record<NewOwnerRecord>({ heirId: uint, isTransferring: later(optionalFlag) }),
});

/** Removed accounts whose files an account has; keys by `idKey`. */
export function inheritedSet(heirId: number): OrderedSet {
  return { family: orderedFamily.inherited, group: heirId };
}

/** Removed accounts whose trash still holds something for the new owner; keys by `idKey`. */
export const adoptingSet: OrderedSet = { family: orderedFamily.adopting, group: 0 };

/**
 * Folders whose children after `afterKey` have yet to follow a transfer; key: folder id. Every entry that has yet to
 * follow lies below one of them.
 */
export const pendingFolderTable = defineTable({
  name: "pendingFolder",
  tag: 0x3e,
  keyParts: [idPart],
  value: record<{ readonly afterKey: Uint8Array }>({ afterKey: blob }),
});

/** The same folders; keys by `idKey`. */
export const pendingFoldersSet: OrderedSet = { family: orderedFamily.transferring, group: 0 };

/** The transfers since no folder was pending; keys: new owner, former owner. */
const transfersSet: OrderedSet = { family: orderedFamily.transferring, group: 1 };

/** The account or the team folder to which an entry belongs. */
export function ownerOf(tables: TableReader, entry: Pick<EntryRecord, "ownerId" | "parentId">): number {
  const { ownerId, isTransferring } = resolveOwnerId(tables, entry.ownerId);
  if (!isTransferring) return ownerId;
  const top = tables.get(entryTable, [folderIdsAbove(tables, entry).at(-1) ?? 0]);
  return top === undefined ? ownerId : resolveOwnerId(tables, top.ownerId).ownerId;
}

/** Who has the entries with an `ownerId`. With `isTransferring`, others may have some of them. */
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
 * Each `ownerId` that an account's entries can have. While a transfer is being followed, entries of others can have these
 * too, so check the owner of what an index gives.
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

/** Notes that what is below a folder has another owner now. */
export function beginFollowing(
  tables: Tables,
  folderId: number,
  { formerOwnerId, ownerId }: { readonly formerOwnerId: number; readonly ownerId: number },
): void {
  tables.set(newOwnerTable, [formerOwnerId], { heirId: 0, isTransferring: true });
  orderedInsert(tables, transfersSet, concatBytes([idKey(ownerId), idKey(formerOwnerId)]));
  markPending(tables, folderId);
}

/** All of a folder's children have to follow a transfer. */
export function markPending(tables: Tables, folderId: number): void {
  tables.set(pendingFolderTable, [folderId], { afterKey: new Uint8Array(0) });
  orderedInsert(tables, pendingFoldersSet, idKey(folderId));
}

/** All of a folder's children have followed. After the last folder, every `ownerId` is right again. */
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

/** Whether an entry may have yet to follow a transfer. */
export function isPending(tables: TableReader, entry: EntryRecord): boolean {
  if (!resolveOwnerId(tables, entry.ownerId).isTransferring) return false;
  return folderIdsAbove(tables, entry).some((folderId) => tables.get(pendingFolderTable, [folderId]) !== undefined);
}

/** Nearest first. */
function folderIdsAbove(tables: TableReader, { parentId }: Pick<EntryRecord, "parentId">): readonly number[] {
  const folderIds: number[] = [];
  for (let id = parentId; id !== 0; id = tables.get(entryTable, [id])?.parentId ?? 0) folderIds.push(id);
  return folderIds;
}

function allKeys(tables: TableReader, set: OrderedSet): readonly Uint8Array[] {
  return orderedPage(tables, set, { offset: 0, limit: Infinity });
}
