import { create } from "@bufbuild/protobuf";
import { compareBytes, HoldfastError, sharedWithMeId, teamFoldersId } from "@holdfast/base";
import {
  ListFolderResponseSchema,
  type ListFolderRequest,
  type ListFolderResponse,
} from "@holdfast/proto/master/v1/entries";
import type { Entry } from "@holdfast/proto/model/v1/model";
import type { QueryContext, Slices } from "../../kernel/feature.ts";
import { pageLimit } from "../../kernel/page-limit.ts";
import { absent } from "../../kernel/refusals.ts";
import { mapInSlices } from "../../kernel/sequences.ts";
import {
  idsIn,
  orderedIds,
  orderedOffsetAfter,
  orderedPage,
  orderedRank,
  type OrderedSet,
} from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { isClosed, type View } from "../../tree/access/access.ts";
import type { Collection } from "../../tree/access/collections.ts";
import { holderOf } from "../../tree/access/held-shares.ts";
import { placeInPublicBucket } from "../../tree/access/public-buckets.ts";
import type { VirtualFolder } from "../../tree/access/received-shares.ts";
import { hasRestrictedBelow } from "../../tree/access/restrictions.ts";
import { absentFolderNames, hasEverReceived } from "../../tree/access/share-names.ts";
import { childSortKey } from "../../tree/entries/collation.ts";
import { childrenSet, entryKind, entryTable, restrictedChildrenSet } from "../../tree/entries/entries.ts";
import { type EntryRecord } from "../../tree/entries/entry-record.ts";
import { clusterEtagSuffix } from "../../tree/entries/etags.ts";
import { entryOf } from "../../tree/evolve-entries.ts";
import { showAuthors } from "../../tree/listings/authors.ts";
import { collectionEntry, visibleItems } from "../../tree/listings/collection-items.ts";
import { readWireEntry } from "../../tree/listings/entry-message.ts";
import { isNamed, listReceived, virtualEntry, type ListedReceived } from "../../tree/listings/received-listing.ts";
import { entryWithAncestors, receivedEntries, rootOf, showChildren, shownEntry } from "../../tree/listings/shown.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";
import { hasTeamFolders, isTeamFolder } from "../../tree/places/team-folders.ts";

const cursorBytesMax = 2048;

/**
 * The default and maximum number of entries in a page. The maximum ensures that a page fits into one message, even if
 * every entry has the longest possible name.
 */
export const folderPageLimits = { whenZero: 200, max: 16_000 } as const;

/** The entry that `listedEntry` has resolved, and the view of the principal who made the request. */
export interface Listed extends Pick<QueryContext, "derive"> {
  readonly found: LocatedEntry | VirtualFolder | Collection;
  readonly view: View;
}

/**
 * An entry and its ancestors. If the entry is the root folder of an account that has ever received a share,
 * `virtualFolders` holds the account's virtual folders, even if they are empty.
 */
export interface Place {
  readonly entry: Entry;
  readonly ancestors: Entry[];
  readonly virtualFolders?: readonly Entry[];
}

/**
 * Returns an entry and its ancestors. The ETag of an account's root folder also covers its virtual folders, so that a
 * sync client that polls only the root learns of changes in shared folders.
 */
export function* getEntry(tables: TableReader, context: Listed): Slices<Place> {
  const { found, view } = context;
  if ("account" in found) {
    const all = yield* listReceived(tables, found.account, context);
    return { entry: virtualEntry(tables, found, all), ancestors: [rootOf(tables, found.account.userId)] };
  }
  if ("collectionId" in found)
    return {
      entry: yield* collectionEntry(tables, view, found, yield* visibleItems(tables, view, found)),
      ancestors: [],
    };
  const place = entryWithAncestors(tables, { found, view });
  yield* showAuthors(tables, view.principal, found, [place.entry]);
  const { principal } = view;
  const isRoot = found.entry.parentId === 0 && !found.isInTrash;
  if (!isRoot || principal.kind !== "account" || principal.userId !== found.ownerId) return place;
  if (principal.folderId !== 0 || !hasEverReceived(tables, holderOf(tables, principal.userId))) return place;
  const all = yield* listReceived(tables, principal, context);
  const folderIds = hasTeamFolders(tables, principal) ? [sharedWithMeId, teamFoldersId] : [sharedWithMeId];
  const virtualFolders = folderIds.map((folderId) => virtualEntry(tables, { account: principal, folderId }, all));
  for (const { entryId, childCount, tag } of virtualFolders)
    if (childCount > 0) place.entry.tag += `-${Number(entryId) === teamFoldersId ? "t" : ""}${tag}`;
  place.entry.receivedBytes = virtualFolders.reduce((sum, { treeBytes }) => sum + treeBytes, 0n);
  return { ...place, virtualFolders };
}

/** Returns a page of a folder, by offset or after a cursor. The cost does not depend on the size of the folder. */
export function* listFolder(
  tables: TableReader,
  request: ListFolderRequest,
  context: QueryContext & Listed,
): Slices<ListFolderResponse> {
  const { found, view, index } = context;
  const limit = pageLimit(request.limit, folderPageLimits);
  if ("account" in found)
    return create(ListFolderResponseSchema, {
      ...(yield* listVirtualFolder(tables, { ...context, found }, request, limit)),
      index,
    });
  if ("collectionId" in found)
    return create(ListFolderResponseSchema, {
      ...(yield* listCollection(tables, view, found, { ...request, limit })),
      index,
    });
  const { entryId, entry } = found;
  if (entry.kind !== entryKind.folder) throw absent("folder");
  const { entry: folder, ancestors } = yield* getEntry(tables, context);
  const set = childrenSet(entryId);
  const closed = yield* closedChildren(tables, view, found);
  let { offset } = request;
  // The request's offset counts only the children that are listed.
  for (const [id, { kind, name }] of closed) {
    if (orderedRank(tables, set, childSortKey({ kind, name, entryId: id })) <= offset) offset++;
    yield;
  }
  const page = yield* readPage(tables, set, { ...request, offset, closed, markAbove: found.restoreMark }, limit);
  yield* showChildren(tables, { found, view, inBucket: placeInPublicBucket(tables, found) }, page.entries);
  yield* showAuthors(tables, view.principal, found, page.entries);
  return create(ListFolderResponseSchema, {
    ...page,
    totalCount: entry.childCount - closed.size,
    folder,
    ancestors,
    index,
  });
}

/** Returns the rows of the restricted subfolders that a folder's listing leaves out, by id and in display order. */
export function* closedChildren(
  tables: TableReader,
  { principal }: View,
  { entryId }: LocatedEntry,
): Slices<ReadonlyMap<number, EntryRecord>> {
  const closed = new Map<number, EntryRecord>();
  for (const id of hasRestrictedBelow(tables, entryId) ? idsIn(tables, restrictedChildrenSet(entryId)) : []) {
    yield;
    if (isClosed(tables, principal, id)) closed.set(id, entryOf(tables, id));
  }
  return closed;
}

function* listVirtualFolder(
  tables: TableReader,
  context: Listed & { readonly found: VirtualFolder },
  request: ListFolderRequest,
  limit: number,
) {
  const { cursor, withAbsentFolders = false } = request;
  const { found: folder } = context;
  const { account, folderId } = folder;
  const all = yield* listReceived(tables, account, context);
  const listed = all.filter(isNamed).filter((one) => one.folderId === folderId && one.isVisible);
  const { rows, ...page } = pageAmong(listed, { ...request, limit });
  return {
    ...page,
    entries: yield* mapInSlices(rows, receivedEntries(tables, account.userId)),
    absentFolderNames: withAbsentFolders && cursor.length === 0 ? yield* absentIn(tables, folder, all) : [],
    folder: virtualEntry(tables, folder, all),
    ancestors: [rootOf(tables, account.userId)],
  };
}

function* listCollection(tables: TableReader, view: View, collection: Collection, request: ListFolderRequest) {
  const items = yield* visibleItems(tables, view, collection);
  const keyed = yield* mapInSlices(items, (found) => ({ found, key: childSortKey({ ...found.entry, ...found }) }));
  keyed.sort((one, other) => compareBytes(one.key, other.key));
  const { rows, ...page } = pageAmong(keyed, request);
  return {
    ...page,
    entries: yield* mapInSlices(rows, ({ found }) => shownEntry(tables, view, found)),
    folder: yield* collectionEntry(tables, view, collection, items),
  };
}

/** Returns a page of rows that are sorted by their keys. */
function pageAmong<Row extends { readonly key: Uint8Array }>(all: readonly Row[], request: ListFolderRequest) {
  const { offset, cursor, limit } = request;
  const rest = cursor.length > 0 ? all.filter(({ key }) => compareBytes(key, cursor) > 0) : all.slice(offset);
  return {
    rows: rest.slice(0, limit),
    cursor: (rest.length > limit ? rest[limit - 1]?.key : undefined) ?? new Uint8Array(0),
    totalCount: all.length,
  };
}

/** Returns the names of the folders that a client may still have in its copy of a virtual folder. */
function absentIn(tables: TableReader, { account, folderId }: VirtualFolder, all: readonly ListedReceived[]) {
  const isOfTeam = (entryId: number) => isTeamFolder(tables.get(entryTable, [entryId]));
  // A shared entry inside another shared folder is not listed. It is not reported as absent either, because clients
  // can still reach it through the outer folder.
  const reachableIds = new Set(
    all
      .filter(({ isVisible }) => isVisible)
      .filter((one) => one.folderId === folderId || (one.name === undefined && folderId === sharedWithMeId))
      .map(({ found }) => found.entryId),
  );
  // In an upgraded cluster, a client that gets a new app password may still have its team folders in "Shared with me".
  const isUpgraded = clusterEtagSuffix(tables) === "";
  const skipsTeams = folderId === sharedWithMeId && hasTeamFolders(tables, account) && !isUpgraded;
  const isListed = (entryId: number) => reachableIds.has(entryId) || (skipsTeams && isOfTeam(entryId));
  return absentFolderNames(tables, holderOf(tables, account.userId), folderId, isListed);
}

/** Throws `invalidArgument` if a cursor is longer than any sort key. */
export function checkCursor(cursor: Uint8Array): void {
  if (cursor.length > cursorBytesMax)
    throw new HoldfastError("invalidArgument", "The cursor does not belong to this list.");
}

/** Returns a page of the entries in a set, by offset or after a cursor. */
export function* readPage(
  tables: TableReader,
  set: OrderedSet,
  request: {
    readonly offset: number;
    readonly cursor: Uint8Array;
    readonly markAbove?: number | undefined;
    /** The entries to leave out. */
    readonly closed?: ReadonlyMap<number, EntryRecord>;
  },
  limit: number,
): Slices<{ readonly entries: Entry[]; readonly cursor: Uint8Array }> {
  checkCursor(request.cursor);
  const offset = request.cursor.length > 0 ? orderedOffsetAfter(tables, set, request.cursor) : request.offset;
  // Reading one extra id shows whether there is another page.
  const allIds = orderedIds(tables, set, { offset, limit: limit + 1 + (request.closed?.size ?? 0) });
  const ids = allIds.filter((id) => request.closed?.has(id) !== true);
  const entries: Entry[] = [];
  for (const entryId of ids.slice(0, limit)) {
    yield;
    const entry = readWireEntry(tables, entryId, request.markAbove);
    if (entry !== undefined) entries.push(entry);
  }
  const nextId = ids[limit];
  // After the trash is emptied, its entries stay at the end of the set until they are freed. They are not listed.
  const isLastPage = nextId === undefined || readWireEntry(tables, nextId) === undefined;
  const [cursor = new Uint8Array(0)] = isLastPage
    ? []
    : orderedPage(tables, set, { offset: offset + allIds.indexOf(ids[limit - 1] ?? 0), limit: 1 });
  return { entries, cursor };
}
