/** Selects the activity that a reader may see. `sentences.ts` puts it into words. */
import { must, roleOf, roles, type AccountPrincipal } from "@holdfast/base";
import { ListActivityResponseSchema, type ListActivityResponse } from "@holdfast/proto/master/v1/activity";
import { messageOf } from "@holdfast/proto/plain";
import type { ActivityKind, ActivityKinds } from "../../kernel/activity.ts";
import type { Slices } from "../../kernel/feature.ts";
import { usersTable } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import type { View } from "../tree/access.ts";
import { entryKind } from "../tree/entries.ts";
import { holderOf, shareOf } from "../tree/held-shares.ts";
import type { LocatedEntry } from "../tree/locate.ts";
import { wayBack } from "../tree/lookup.ts";
import { readVersion } from "../tree/versions.ts";
import { visitorActorId } from "./actors.ts";
import { lineOf, type ItemGroup, type SeenItem } from "./sentences.ts";
import { activityRowsOf, type ActivityItem } from "./state.ts";

/** The query yields to other work after this many items. */
const sliceItemsMax = 500;
/** One query reads the activity of at most this many present and former owners. */
const ownersMax = 4;
/** If a row has more items than this, they are summarised in one line. */
const singleLinesMax = 3;

/** Who asks, and the entry whose activity they want. */
interface Asking {
  readonly account: AccountPrincipal;
  readonly view: View;
  readonly found: LocatedEntry;
}

/** A page of what happened to an entry and to everything below it, newest first. */
export function* listActivity(
  tables: TableReader,
  kinds: ActivityKinds,
  { offset, limit }: { readonly offset: number; readonly limit: number },
  asking: Asking,
): Slices<ListActivityResponse> {
  const { account, found } = asking;
  const pathIds = new Set([found.entryId, ...found.ancestorIds]);
  // Activity stays with the owner under whom it happened. The loop adds the entry's former owners as it finds them.
  const ownerIds = new Set([found.ownerId]);
  const groups: ItemGroup[] = [];
  let itemCount = 0;
  for (const ownerId of ownerIds) {
    const visiblePartOf = createFilter(tables, asking, ownerId);
    const ofOwner: ItemGroup[] = [];
    for (const { actorId, row } of activityRowsOf(tables, ownerId)) {
      const kind = must(kinds.get(row.kind), "every stored kind of activity is declared");
      const seen: SeenItem[] = [];
      for (const item of row.items) {
        const isBetweenOwners = kind.isMove === true && item.granteeId !== 0;
        if (isBetweenOwners && pathIds.has(item.entryId) && ownerIds.size < ownersMax) ownerIds.add(item.granteeId);
        // Both owners have an item for such a move, and the present owner's was listed already.
        if (isBetweenOwners && ownerId !== found.ownerId && item.granteeId === found.ownerId) continue;
        const visible = visiblePartOf(kind, actorId, item);
        if (visible !== undefined) seen.push(visible);
      }
      for (const items of splitIntoLines(kind, seen)) ofOwner.push({ kind, actorId, sender: row.sender, items });
      itemCount += row.items.length;
      if (itemCount < sliceItemsMax) continue;
      itemCount = 0;
      yield;
    }
    groups.push(...newestFirst(ofOwner));
  }
  const reader = { userId: account.userId, entryId: found.entryId };
  const lines = groups.slice(offset, offset + limit).map((group) => lineOf(tables, group, reader));
  return messageOf(ListActivityResponseSchema, { lines, hasMore: groups.length > offset + limit });
}

function newestFirst(groups: readonly ItemGroup[]): readonly ItemGroup[] {
  return groups
    .map((group) => ({ group, sequence: Math.max(...group.items.map(({ sequence }) => sequence)) }))
    .toSorted((one, other) => other.sequence - one.sequence)
    .map(({ group }) => group);
}

function splitIntoLines({ grouping }: ActivityKind, items: readonly SeenItem[]): readonly (readonly SeenItem[])[] {
  if (grouping === "byEntry") return [...Map.groupBy(items, ({ entryId, role }) => `${entryId} ${role}`).values()];
  const areFew = items.length <= singleLinesMax && items.every(({ entryId }) => entryId !== 0);
  return areFew || grouping === "separate" ? items.map((item) => [item]) : [items];
}

/**
 * Creates the filter for the activity that happened under `ownerId`. The filter returns the part of an item that
 * concerns the entry and that the reader may know, or undefined. The reader must be able to read a folder now, and a
 * guest must also have held a share of it at the time of the action.
 */
function createFilter(tables: TableReader, { account, view, found }: Asking, ownerId: number) {
  const holder = holderOf(tables, account.userId);
  const find = cached(view.find);
  // A folder that is in the trash now counts as the folder that it came from.
  const outsideTrash = cached((folderId) => wayBack(tables, { originParentId: 0, parentId: folderId }).folderId);
  const heldSinceMs = cached((entryId) => shareOf(tables, holder, entryId)?.atMs ?? Infinity);
  const isInside = (folder: LocatedEntry | undefined) =>
    folder !== undefined && (folder.entryId === found.entryId || folder.ancestorIds.includes(found.entryId));
  const manages = (located: LocatedEntry | undefined) =>
    located !== undefined && roleOf(account.userId, located) >= roles.manager;
  // Several ranges of added files can include the entry, but it was added only once.
  let isAdditionListed = false;

  return (kind: ActivityKind, actorId: number, stored: ActivityItem): SeenItem | undefined => {
    const isAddition = isAmongAdded(tables, found, { actorId, item: stored });
    if (isAddition && isAdditionListed) return undefined;
    const item = isAddition ? narrowToFile(stored, found) : stored;
    const { entryId } = item;
    if (found.entry.kind === entryKind.file && entryId !== found.entryId) return undefined;
    const heldBeforeMs = kind.grantsAccess === true ? item.atMs + 1 : item.atMs;
    const wasHeld = (sharedIds: readonly number[]) =>
      ownerId === account.userId || sharedIds.some((id) => heldSinceMs(id) < heldBeforeMs);
    const knownFolder = (folderId: number, sharedIds: readonly number[]) =>
      folderId !== 0 && wasHeld(sharedIds) ? find(outsideTrash(folderId)) : undefined;
    const sharedAboveIds = item.sharedIds.filter((id) => id !== entryId);
    const folder = knownFolder(item.folderId, sharedAboveIds);
    const source = knownFolder(item.sourceFolderId, item.sourceSharedIds);
    // Guests don't see the folder around a shared entry, so they don't learn that the entry moves.
    const wasEntryHeld = kind.isMove !== true && wasHeld(item.sharedIds.filter((id) => id === entryId));
    const isAbout = entryId === found.entryId && (wasEntryHeld || folder !== undefined || source !== undefined);
    const isSharedItself = wasEntryHeld && item.sharedIds[0] === entryId;
    const isBelow = isInside(folder) || isInside(source) || (isSharedItself && isInside(find(entryId)));
    if (!isAbout && !isBelow) return undefined;
    const entry = find(entryId);
    const isManaged = manages(entry ?? folder);
    if (kind.visibleTo === "managers" && !isManaged) return undefined;
    if (kind.visibleTo === "owner" && roleOf(account.userId, found) !== roles.owner) return undefined;
    isAdditionListed ||= isAddition;
    // A range of ids does not prove that a file was added to this folder.
    const isFolderCertain = !isAddition || stored.entryId === entryId || found.entry.parentId === item.folderId;
    return {
      ...item,
      // A reader who sees only one end of a move learns only the name that the entry had there.
      ...(kind.isMove === true && source === undefined && { formerName: "" }),
      ...(kind.isMove === true && folder === undefined && { name: item.formerName, formerName: "" }),
      folder: isFolderCertain && folder?.entryId === item.folderId ? folder : undefined,
      source: source?.entryId === item.sourceFolderId ? source : undefined,
      isReadable: entry !== undefined,
      isManaged,
    };
  };
}

/** Whether an item's range of added files includes a file. The range can also span the ids of other people's files. */
function isAmongAdded(
  tables: TableReader,
  { entryId, entry }: LocatedEntry,
  { actorId, item }: { readonly actorId: number; readonly item: ActivityItem },
): boolean {
  const { firstFileId, lastFileId } = item;
  if (entry.kind !== entryKind.file || entryId < firstFileId || entryId > lastFileId) return false;
  if (entryId === firstFileId || entryId === lastFileId) return true;
  const first = readVersion(tables, entry.oldestVersionId);
  if (first?.createdAtMs !== entry.createdAtMs) return false;
  // The author of a visitor's file is the link, which is not an account.
  const authorId = first.authorId ?? 0;
  return actorId === visitorActorId ? tables.get(usersTable, [authorId]) === undefined : authorId === actorId;
}

/** The item for one file in a range of added files. It gets the lowest sequence, because all else happened later. */
function narrowToFile(item: ActivityItem, { entryId, entry }: LocatedEntry): ActivityItem {
  const name = entryId === item.entryId ? item.name : entry.name;
  return { ...item, entryId, name, count: 1, folderCount: 0, datedAtMs: entry.createdAtMs, sequence: 0 };
}

function cached<T>(compute: (id: number) => T): (id: number) => T {
  const known = new Map<number, T>();
  return (id) => {
    if (!known.has(id)) known.set(id, compute(id));
    return known.get(id) as T;
  };
}
