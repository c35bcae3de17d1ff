/** Which activity somebody is shown. `sentences.ts` puts it into words. */
import { ListActivityResponseSchema, type ListActivityResponse } from "@holdfast/proto/master/v1/master";
import { messageOf } from "@holdfast/proto/plain";
import { roleOf, roles, type AccountPrincipal } from "@holdfast/base";
import type { Slices } from "../../kernel/feature.ts";
import { usersTable } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import type { View } from "../entries/access.ts";
import type { LocatedEntry } from "../entries/locate.ts";
import { wayBack } from "../entries/lookup.ts";
import { entryKind } from "../entries/state.ts";
import { readVersion } from "../entries/versions.ts";
import { holderOf, shareOf } from "../shares/held.ts";
import { lineOf, type Happening, type SeenItem } from "./sentences.ts";
import { activityRowsOf, visitorActorId, type ActivityItem, type ActivityRow } from "./state.ts";

const sliceItemsMax = 500;
/** The most owners, present and former, whose activity one query reads. */
const ownersMax = 4;
/** Up to so many actions of a row get a line each. */
const singleLinesMax = 3;

/** An entry, and who asks about it. */
interface Asking {
  readonly account: AccountPrincipal;
  readonly view: View;
  readonly found: LocatedEntry;
}

/** A page of what happened to an entry and below it, newest first. */
export function* listActivity(
  tables: TableReader,
  { offset, limit }: { readonly offset: number; readonly limit: number },
  asking: Asking,
): Slices<ListActivityResponse> {
  const { account, found } = asking;
  const wayIds = new Set([found.entryId, ...found.ancestorIds]);
  // Activity stays with the owner under whom it happened. The loop adds the former owners of the entry as it finds them.
  const ownerIds = new Set([found.ownerId]);
  const happenings: Happening[] = [];
  let itemCount = 0;
  for (const ownerId of ownerIds) {
    const see = createJudge(tables, asking, ownerId);
    const ofOwner: Happening[] = [];
    for (const { actorId, row } of activityRowsOf(tables, ownerId)) {
      const isBetweenOwners = ({ granteeId }: ActivityItem) => row.kind === "moved" && granteeId !== 0;
      for (const item of row.items)
        if (isBetweenOwners(item) && wayIds.has(item.entryId) && ownerIds.size < ownersMax)
          ownerIds.add(item.granteeId);
      const isTold = (item: ActivityItem) =>
        ownerId !== found.ownerId && isBetweenOwners(item) && item.granteeId === found.ownerId;
      const seen = row.items.flatMap((item) => (isTold(item) ? [] : (see(row, actorId, item) ?? [])));
      for (const items of groupsOf(row, seen)) ofOwner.push({ kind: row.kind, actorId, sender: row.sender, items });
      itemCount += row.items.length;
      if (itemCount < sliceItemsMax) continue;
      itemCount = 0;
      yield;
    }
    happenings.push(...newestFirst(ofOwner));
  }
  const lines = happenings
    .slice(offset, offset + limit)
    .map((one) => lineOf(tables, one, { userId: account.userId, entryId: found.entryId }));
  return messageOf(ListActivityResponseSchema, { lines, hasMore: happenings.length > offset + limit });
}

function newestFirst(happenings: readonly Happening[]): readonly Happening[] {
  return happenings
    .map((one) => ({ one, sequence: Math.max(...one.items.map(({ sequence }) => sequence)) }))
    .toSorted((one, other) => other.sequence - one.sequence)
    .map(({ one }) => one);
}

/** The items of a row that share a line. */
function groupsOf({ kind }: ActivityRow, items: readonly SeenItem[]): readonly (readonly SeenItem[])[] {
  if (kind === "shared" || kind === "unshared")
    return [...Map.groupBy(items, ({ entryId, role }) => `${entryId} ${role}`).values()];
  const isSingle = items.length <= singleLinesMax && items.every(({ entryId }) => entryId !== 0);
  const isEach = isSingle || kind.startsWith("link") || kind === "handedOver" || kind === "lockBroken";
  return isEach ? items.map((item) => [item]) : [items];
}

/**
 * Returns a function that gives the part of an item which concerns the entry and which the principal may know. They must be
 * able to read a place now, and a guest must also have held a share of it when it happened.
 * `ownerId` is the owner under whom it happened.
 */
function createJudge(tables: TableReader, { account, view, found }: Asking, ownerId: number) {
  const holder = holderOf(tables, account.userId);
  const find = cached(view.find);
  const aliveIdOf = cached((folderId) => wayBack(tables, { originParentId: 0, parentId: folderId }).folderId);
  const heldSinceMs = cached((entryId) => shareOf(tables, holder, entryId)?.atMs ?? Infinity);
  const isInside = (folder: LocatedEntry | undefined) =>
    folder !== undefined && (folder.entryId === found.entryId || folder.ancestorIds.includes(found.entryId));
  const mayShare = (located: LocatedEntry | undefined) =>
    located !== undefined && roleOf(account.userId, located) >= roles.manager;

  let isAdditionTold = false;

  return (row: ActivityRow, actorId: number, whole: ActivityItem): SeenItem | undefined => {
    const isAddition = isAmongAdded(tables, found, { actorId, item: whole });
    if (isAddition && isAdditionTold) return undefined;
    const item = isAddition ? onlyFile(whole, found) : whole;
    const { entryId } = item;
    if (found.entry.kind === entryKind.file && entryId !== found.entryId) return undefined;
    // A share begins with its own line.
    const beforeMs = row.kind === "shared" ? item.atMs + 1 : item.atMs;
    const wasHeld = (sharedIds: readonly number[]) =>
      ownerId === account.userId || sharedIds.some((id) => heldSinceMs(id) < beforeMs);
    // What is in the trash now counts for the folder that it was in.
    const place = (folderId: number, sharedIds: readonly number[]) =>
      folderId !== 0 && wasHeld(sharedIds) ? find(aliveIdOf(folderId)) : undefined;
    const aboveIds = item.sharedIds.filter((id) => id !== entryId);
    const folder = place(item.folderId, aboveIds);
    const source = place(item.sourceFolderId, item.sourceSharedIds);
    // The top of a share has no folder for its guests, so they don't learn that it moves.
    const isSelf = row.kind !== "moved" && wasHeld(item.sharedIds.filter((id) => id === entryId));
    const isAbout = entryId === found.entryId && (isSelf || folder !== undefined || source !== undefined);
    const isBelow =
      isInside(folder) || isInside(source) || (isSelf && item.sharedIds[0] === entryId && isInside(find(entryId)));
    if (!isAbout && !isBelow) return undefined;
    const entry = find(entryId);
    const knowsLinks = mayShare(entry ?? folder);
    if (row.kind.startsWith("link") && !knowsLinks) return undefined;
    if (row.kind === "trashEmptied" && roleOf(account.userId, found) !== roles.owner) return undefined;
    isAdditionTold ||= isAddition;
    // The range of ids does not prove that a file was added to this folder.
    const isFolderKnown = !isAddition || whole.entryId === entryId || found.entry.parentId === item.folderId;
    return {
      ...item,
      // Each name belongs to one end of a move.
      name: row.kind === "moved" && folder === undefined ? item.formerName : item.name,
      formerName: row.kind === "moved" && (folder === undefined || source === undefined) ? "" : item.formerName,
      folder: isFolderKnown && folder?.entryId === item.folderId ? folder : undefined,
      source: source?.entryId === item.sourceFolderId ? source : undefined,
      isReadable: entry !== undefined,
      knowsLinks,
    };
  };
}

/** Added files are known only by the range of their ids, which can also hold those of other files. */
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
  // The author of a visitor's file is the link, which is no account.
  const authorId = first.authorId ?? 0;
  return actorId === visitorActorId ? tables.get(usersTable, [authorId]) === undefined : authorId === actorId;
}

function onlyFile(item: ActivityItem, { entryId, entry }: LocatedEntry): ActivityItem {
  const name = entryId === item.entryId ? item.name : entry.name;
  // Whatever else happened to it came later.
  return { ...item, entryId, name, count: 1, folderCount: 0, datedAtMs: entry.createdAtMs, sequence: 0 };
}

function cached<T>(compute: (id: number) => T): (id: number) => T {
  const known = new Map<number, T>();
  return (id) => {
    if (!known.has(id)) known.set(id, compute(id));
    return known.get(id) as T;
  };
}
