/** Tracks the empty S3 folders that are in the trash only because the history needs them. The trash does not list them. */
import {
  orderedFamily,
  orderedFirstWithPrefix,
  orderedInsert,
  orderedRemove,
  type OrderedSet,
} from "../../store/ordered-index.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { newestFirstKey } from "../../store/time-key.ts";
import { entryKind, type EntryRecord } from "./entry-record.ts";

/** The unlisted part of an owner's `trashSet`, with the same keys. */
export function unlistedTrashSet(ownerId: number): OrderedSet {
  return { family: orderedFamily.unlistedTrash, group: ownerId };
}

/** Returns whether an entry is an unlisted folder in the trash. */
export function isUnlisted(tables: TableReader, entryId: number, { kind, ownerId, trashedAtMs }: EntryRecord): boolean {
  if (kind !== entryKind.folder) return false;
  return orderedFirstWithPrefix(tables, unlistedTrashSet(ownerId), newestFirstKey(trashedAtMs, entryId)) !== undefined;
}

/** Hides a folder that has just entered a trash. */
export function addUnlisted(tables: Tables, entryId: number, { ownerId, trashedAtMs }: EntryRecord): void {
  orderedInsert(tables, unlistedTrashSet(ownerId), newestFirstKey(trashedAtMs, entryId));
}

/** Forgets an entry that leaves a trash, and returns whether it was unlisted. */
export function removeUnlisted(tables: Tables, entryId: number, { kind, ownerId, trashedAtMs }: EntryRecord): boolean {
  return (
    kind === entryKind.folder && orderedRemove(tables, unlistedTrashSet(ownerId), newestFirstKey(trashedAtMs, entryId))
  );
}
