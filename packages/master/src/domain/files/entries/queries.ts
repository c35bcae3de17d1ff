import { create } from "@bufbuild/protobuf";
import { compareBytes, HoldfastError, type AccountPrincipal } from "@holdfast/base";
import {
  ListFolderResponseSchema,
  type ListFolderRequest,
  type ListFolderResponse,
} from "@holdfast/proto/master/v1/entries";
import type { Entry } from "@holdfast/proto/model/v1/model";
import type { QueryContext, Slices } from "../../kernel/feature.ts";
import { absent } from "../../kernel/refusals.ts";
import { pageLimit } from "../../kernel/request.ts";
import { orderedIds, orderedOffsetAfter, orderedPage, type OrderedSet } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import type { View } from "../tree/access.ts";
import { childrenSet, entryKind } from "../tree/entries.ts";
import { readWireEntry } from "../tree/entry-message.ts";
import { holderOf } from "../tree/held-shares.ts";
import type { LocatedEntry } from "../tree/locate.ts";
import { allReceived, inFolderOrder, sharedFolder } from "../tree/received-shares.ts";
import { absentFolderNames, hasEverReceived } from "../tree/share-names.ts";
import { entryWithAncestors, receivedEntry, rootOf, showChildren } from "../tree/shown.ts";

const cursorBytesMax = 2048;

/**
 * The default and maximum number of entries in a page. The maximum ensures that a page fits into one message, even if
 * every entry has the longest possible name.
 */
const folderPageLimits = { whenZero: 200, max: 16_000 } as const;
/** A query yields to other work after this many entries. */
export const sliceEntries = 1000;

/** The entry that `listedEntry` has resolved, and the view of the principal who made the request. */
export interface Listed {
  /** For the virtual folder "Shared with me", this is the account that the folder belongs to. */
  readonly found: LocatedEntry | AccountPrincipal;
  readonly view: View;
}

/**
 * An entry and its ancestors. If the entry is the root folder of an account that has ever received a share,
 * `sharedFolder` holds the virtual folder "Shared with me".
 */
export interface Place {
  readonly entry: Entry;
  readonly ancestors: Entry[];
  readonly sharedFolder?: Entry;
}

/**
 * Returns an entry and its ancestors. The ETag of an account's root folder also covers "Shared with me", so that a sync
 * client that polls only the root learns of changes in shared folders.
 */
export function* getEntry(tables: TableReader, { found, view }: Listed): Slices<Place> {
  if ("kind" in found) {
    const all = yield* allReceived(tables, holderOf(tables, found.userId));
    return { entry: sharedFolder(tables, found.userId, all), ancestors: [rootOf(tables, found.userId)] };
  }
  const place = entryWithAncestors(tables, { found, view });
  const { principal } = view;
  const isRoot = found.entry.parentId === 0 && !found.isInTrash;
  if (!isRoot || principal.kind !== "account" || principal.userId !== found.ownerId) return place;
  const holder = holderOf(tables, principal.userId);
  if (!hasEverReceived(tables, holder)) return place;
  const shared = sharedFolder(tables, principal.userId, yield* allReceived(tables, holder));
  if (shared.childCount > 0) place.entry.tag += `-${shared.tag}`;
  return { ...place, sharedFolder: shared };
}

/** Returns a page of a folder, by offset or after a cursor. The cost does not depend on the size of the folder. */
export function* listFolder(
  tables: TableReader,
  request: ListFolderRequest,
  { found, view, index }: QueryContext & Listed,
): Slices<ListFolderResponse> {
  const limit = pageLimit(request.limit, folderPageLimits);
  if ("kind" in found)
    return create(ListFolderResponseSchema, { ...(yield* listReceived(tables, found.userId, request, limit)), index });
  const { entryId, entry } = found;
  if (entry.kind !== entryKind.folder) throw absent("folder");
  const { entry: folder, ancestors } = yield* getEntry(tables, { found, view });
  const page = yield* readPage(tables, childrenSet(entryId), { ...request, markAbove: found.restoreMark }, limit);
  showChildren(tables, { found, view }, page.entries);
  return create(ListFolderResponseSchema, { ...page, totalCount: entry.childCount, folder, ancestors, index });
}

function* listReceived(tables: TableReader, userId: number, request: ListFolderRequest, limit: number) {
  const { offset, cursor, withAbsentFolders = false } = request;
  const holder = holderOf(tables, userId);
  const all = yield* allReceived(tables, holder);
  const listed = inFolderOrder(all).filter(({ isHidden }) => !isHidden);
  // A shared entry inside another shared folder is not listed here. It is not reported as absent either, because
  // clients can still reach it through the outer folder.
  const reachableIds = all
    .filter(({ found, isHidden }) => !found.isInTrash && !isHidden)
    .map(({ found }) => found.entryId);
  const wantsAbsent = withAbsentFolders && cursor.length === 0;
  const rest = cursor.length > 0 ? listed.filter(({ key }) => compareBytes(key, cursor) > 0) : listed.slice(offset);
  return {
    entries: rest.slice(0, limit).map((received) => receivedEntry(tables, userId, received)),
    cursor: (rest.length > limit ? rest[limit - 1]?.key : undefined) ?? new Uint8Array(0),
    totalCount: listed.length,
    absentFolderNames: wantsAbsent ? yield* absentFolderNames(tables, holder, new Set(reachableIds)) : [],
    folder: sharedFolder(tables, userId, all),
    ancestors: [rootOf(tables, userId)],
  };
}

/** Returns a page of the entries in a set, by offset or after a cursor. */
export function* readPage(
  tables: TableReader,
  set: OrderedSet,
  request: { readonly offset: number; readonly cursor: Uint8Array; readonly markAbove?: number | undefined },
  limit: number,
): Slices<{ readonly entries: Entry[]; readonly cursor: Uint8Array }> {
  if (request.cursor.length > cursorBytesMax)
    throw new HoldfastError("invalidArgument", "The cursor does not belong to this list.");
  const offset = request.cursor.length > 0 ? orderedOffsetAfter(tables, set, request.cursor) : request.offset;
  // Reading one extra id shows whether there is another page.
  const ids = orderedIds(tables, set, { offset, limit: limit + 1 });
  const entries: Entry[] = [];
  for (const [position, entryId] of ids.slice(0, limit).entries()) {
    if (position > 0 && position % sliceEntries === 0) yield;
    const entry = readWireEntry(tables, entryId, request.markAbove);
    if (entry !== undefined) entries.push(entry);
  }
  const nextId = ids[limit];
  // After the trash is emptied, its entries stay at the end of the set until they are freed. They are not listed.
  const isLastPage = nextId === undefined || readWireEntry(tables, nextId) === undefined;
  const [cursor = new Uint8Array(0)] = isLastPage
    ? []
    : orderedPage(tables, set, { offset: offset + limit - 1, limit: 1 });
  return { entries, cursor };
}
