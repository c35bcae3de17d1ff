/** Keeps what is known about shared entries in step with their rows. Entries without shares or links cost nothing here. */
import { must } from "@holdfast/base";
import type { EvolveContext } from "../../kernel/evolve-context.ts";
import { orderedCount, orderedInsert, orderedRemove } from "../../store/ordered-index.ts";
import type { Tables } from "../../store/tables.ts";
import { idKey } from "../../store/time-key.ts";
import type { EntryRecord } from "../entries/entry-record.ts";
import { touchFolders } from "../entries/etags.ts";
import { entryKind, entryTable } from "../entries/state.ts";
import { goneLinkedEntriesSet } from "../links/state.ts";
import { sharingBytes } from "../usage/metadata.ts";
import { addMetadata } from "../usage/sums.ts";
import { forgetMemberships, nameFamilyOf, rememberName } from "./history.ts";
import { familyOf } from "./names.ts";
import {
  goneEntriesSet,
  goneGranteesSet,
  hiddenSharesTable,
  nameFamilyTable,
  receivedSet,
  sharedBySet,
  trashedByGuestSet,
} from "./state.ts";

/** Notes that an entry's shares or links were changed: counts them, and changes the ETags of it and above it. */
export function countSharing(
  tables: Tables,
  entryId: number,
  { shares = 0, links = 0 }: { readonly shares?: number; readonly links?: number },
  context: EvolveContext,
): void {
  const before = must(tables.get(entryTable, [entryId]), "a shared entry is there");
  const shareCount = (before.shareCount ?? 0) + shares || undefined;
  const linkCount = (before.linkCount ?? 0) + links || undefined;
  const after = { ...before, shareCount, linkCount, revision: context.index };
  tables.set(entryTable, [entryId], after);
  addMetadata(tables, entryId, sharingBytes(after) - sharingBytes(before));
  reindexOwner(tables, entryId, before, after);
  reindexName(tables, entryId, { before, after }, context);
  touchFolders(tables, after.kind === entryKind.folder ? entryId : after.parentId, context);
}

/** After a change of an entry's `ownerId`. */
export function reindexOwner(tables: Tables, entryId: number, before: EntryRecord, after: EntryRecord): void {
  const [formerId, ownerId] = [before, after].map((entry) => (isShared(entry) ? entry.ownerId : undefined));
  if (formerId === ownerId) return;
  if (formerId !== undefined) orderedRemove(tables, sharedBySet(formerId), idKey(entryId));
  if (ownerId !== undefined) orderedInsert(tables, sharedBySet(ownerId), idKey(entryId));
}

/** After a change of an entry's name. */
export function reindexName(
  tables: Tables,
  entryId: number,
  { before, after }: { readonly before: EntryRecord; readonly after: EntryRecord },
  context: EvolveContext,
): void {
  const [formerName, name] = [before, after].map((entry) => (entry.shareCount === undefined ? undefined : entry.name));
  if (formerName === name) return;
  if (formerName !== undefined) unindexName(tables, entryId, before, context);
  if (name !== undefined)
    tables.set(nameFamilyTable, [nameFamilyOf(name)], {
      entries: [...familyOf(tables, name), { entryId, sinceMs: context.atMs }],
    });
}

/** After an entry has left the trash, in either direction. */
export function unindexTrashed(tables: Tables, entryId: number, { guestId }: EntryRecord): void {
  if (guestId !== undefined) orderedRemove(tables, trashedByGuestSet(guestId), idKey(entryId));
}

/** When an entry is deleted permanently. Its shares and links follow in steps of controllers. */
export function unindexPurged(tables: Tables, entryId: number, entry: EntryRecord, context: EvolveContext): void {
  unindexTrashed(tables, entryId, entry);
  if (isShared(entry)) orderedRemove(tables, sharedBySet(entry.ownerId), idKey(entryId));
  if (entry.linkCount !== undefined) orderedInsert(tables, goneLinkedEntriesSet, idKey(entryId));
  if (entry.shareCount === undefined) return;
  unindexName(tables, entryId, entry, context);
  orderedInsert(tables, goneEntriesSet, idKey(entryId));
}

/** When a person or a group is removed. Their shares follow in steps of `decideRemoveOrphans`. */
export function unindexGrantee(tables: Tables, granteeId: number): void {
  forgetMemberships(tables, granteeId);
  if (tables.get(hiddenSharesTable, [granteeId]) !== undefined) tables.delete(hiddenSharesTable, [granteeId]);
  if (orderedCount(tables, receivedSet(granteeId)) > 0) orderedInsert(tables, goneGranteesSet, idKey(granteeId));
}

function isShared({ shareCount, linkCount }: EntryRecord): boolean {
  return shareCount !== undefined || linkCount !== undefined;
}

function unindexName(tables: Tables, entryId: number, entry: EntryRecord, context: EvolveContext): void {
  const { name } = entry;
  const family = familyOf(tables, name);
  const sinceMs = family.find((one) => one.entryId === entryId)?.sinceMs;
  if (sinceMs !== undefined) rememberName(tables, { entryId, entry, sinceMs }, context);
  const entries = family.filter((one) => one.entryId !== entryId);
  if (entries.length === 0) tables.delete(nameFamilyTable, [nameFamilyOf(name)]);
  else tables.set(nameFamilyTable, [nameFamilyOf(name)], { entries });
}
