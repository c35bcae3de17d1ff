import { create } from "@bufbuild/protobuf";
import { asAccount, HoldfastError, type Principal } from "@holdfast/base";
import {
  GetEntryResponseSchema,
  ListFolderResponseSchema,
  ListTrashResponseSchema,
  ResolvePathResponseSchema,
  TrashOriginSchema,
  type GetEntryRequest,
  type GetEntryResponse,
  type ListFolderRequest,
  type ListFolderResponse,
  type ListTrashRequest,
  type ListTrashResponse,
  type ResolvePathRequest,
  type ResolvePathResponse,
  type TrashOrigin,
} from "@holdfast/proto/master/v1/master";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { findAliveFolder, findEntry } from "../../domain/files/entries/access.ts";
import { usersTable } from "../../domain/accounts/users/state.ts";
import { childNamed } from "../../domain/files/entries/children.ts";
import { isGone } from "../../domain/files/entries/lookup.ts";
import { childrenSet, entryKind, entryTable, trashSet, type EntryRecord } from "../../domain/files/entries/state.ts";
import { orderedPage, orderedPageAfter, type OrderedSet } from "../../domain/store/ordered-index.ts";
import type { TableReader } from "../../domain/store/tables.ts";
import { idAtEnd } from "../../domain/store/time-key.ts";
import { entryToWire, readWireEntry } from "../../domain/files/entries/entry-message.ts";
import { pageLimit, requestInteger } from "../../domain/kernel/request.ts";

const pageDefaults = { whenZero: 200, max: 1000 } as const;
const cursorBytesMax = 2048;

/** Who asks a query. */
export function principalOf(request: { readonly userId: bigint; readonly withinFolderId: bigint }): Principal {
  return asAccount(
    requestInteger(request.userId, "user_id"),
    requestInteger(request.withinFolderId, "within_folder_id"),
  );
}

/** An entry that the user may see. Errors: `notFound`. */
export function readEntry(
  tables: TableReader,
  wish: { readonly entryId: bigint; readonly userId: bigint; readonly withinFolderId: bigint },
): { readonly entryId: number; readonly entry: EntryRecord } {
  const entryId = requestInteger(wish.entryId, "entry_id");
  const found = findEntry(tables, entryId, principalOf(wish), "read");
  if (!found.ok) throw absent("The file or folder");
  const { entry } = found.value;
  // For somebody who is limited to a folder, it is the top.
  return { entryId, entry: wish.entryId === wish.withinFolderId ? { ...entry, parentId: 0 } : entry };
}

/** An entry with the folders above it. For an entry in the trash these end at the trashed folder. */
export function getEntry(tables: TableReader, request: GetEntryRequest, index: bigint): GetEntryResponse {
  const { entryId, entry } = readEntry(tables, request);
  const ancestors: Entry[] = [];
  let parentId = entry.parentId;
  while (parentId !== 0) {
    const isTop = BigInt(parentId) === request.withinFolderId;
    const parent = tables.get(entryTable, [parentId]);
    // A purged folder hides the entries that are still below it.
    if (parent === undefined || isGone(tables, parent)) throw absent("The file or folder");
    ancestors.unshift(entryToWire(tables, parentId, isTop ? { ...parent, parentId: 0 } : parent));
    parentId = isTop ? 0 : parent.parentId;
  }
  return create(GetEntryResponseSchema, { entry: entryToWire(tables, entryId, entry), ancestors, index });
}

/** The entry at an absolute path. Names are compared in NFC, and empty parts are ignored. */
export function resolvePath(tables: TableReader, request: ResolvePathRequest, index: bigint): ResolvePathResponse {
  const user = tables.get(usersTable, [requestInteger(request.userId, "user_id")]);
  if (user === undefined) throw absent("The account");
  if (!request.path.startsWith("/") || request.path.includes("\0")) {
    throw new HoldfastError("invalidArgument", 'A path begins with "/" and holds no NUL.');
  }
  const top = { ...request, entryId: request.withinFolderId };
  let entryId = top.entryId === 0n ? user.rootEntryId : readEntry(tables, top).entryId;
  for (const name of request.path.normalize("NFC").split("/")) {
    if (name === "") continue;
    const child = childNamed(tables, entryId, name);
    if (child === undefined) throw absent("The path");
    entryId = child.entryId;
  }
  const entry = readWireEntry(tables, entryId);
  if (entry === undefined) throw absent("The path");
  return create(ResolvePathResponseSchema, { entry, index });
}

/** A page of a folder, by offset or after a cursor. Costs a few reads, however large the folder is. */
export function listFolder(tables: TableReader, request: ListFolderRequest, index: bigint): ListFolderResponse {
  const { entryId, entry } = readEntry(tables, { ...request, entryId: request.folderId });
  if (entry.kind !== entryKind.folder) throw absent("The folder");
  const page = readPage(tables, childrenSet(entryId), request);
  return create(ListFolderResponseSchema, {
    ...page,
    totalCount: entry.childCount,
    folder: entryToWire(tables, entryId, entry),
    index,
  });
}

/** A page of a user's trash, newest first. */
export function listTrash(tables: TableReader, request: ListTrashRequest, index: bigint): ListTrashResponse {
  const userId = requestInteger(request.userId, "user_id");
  const page = readPage(tables, trashSet(userId), { ...request, offset: 0 });
  // Most entries of a page come from few folders.
  const byFolder = new Map<bigint, TrashOrigin>();
  const originOf = (id: bigint): TrashOrigin => {
    const isThere = findAliveFolder(tables, Number(id), userId).ok;
    return create(TrashOriginSchema, { path: formerPath(tables, Number(id)), isThere });
  };
  const origins = page.entries.map(({ originParentId: id }) => {
    const origin = byFolder.get(id) ?? originOf(id);
    byFolder.set(id, origin);
    return origin;
  });
  return create(ListTrashResponseSchema, { ...page, origins, index });
}

/** A folder's former path, also through folders in the trash. Empty when one of them was purged. */
export function formerPath(tables: TableReader, folderId: number): string {
  const names: string[] = [];
  for (let id = folderId; ;) {
    const folder = tables.get(entryTable, [id]);
    if (folder === undefined || folder.isPurged) return "";
    const aboveId = folder.trashedAtMs > 0 ? folder.originParentId : folder.parentId;
    if (aboveId === 0) return `/${names.join("/")}`;
    names.unshift(folder.name);
    id = aboveId;
  }
}

function readPage(
  tables: TableReader,
  set: OrderedSet,
  request: { readonly offset: number; readonly limit: number; readonly cursor: Uint8Array },
): { readonly entries: Entry[]; readonly cursor: Uint8Array } {
  const limit = pageLimit(request.limit, pageDefaults);
  if (request.cursor.length > cursorBytesMax)
    throw new HoldfastError("invalidArgument", "The cursor is not one of this list.");
  // One key more than asked for shows whether there is another page.
  const keys =
    request.cursor.length > 0
      ? orderedPageAfter(tables, set, { key: request.cursor, limit: limit + 1 })
      : orderedPage(tables, set, { offset: request.offset, limit: limit + 1 });
  const entries: Entry[] = [];
  for (const key of keys.slice(0, limit)) {
    const entry = readWireEntry(tables, idAtEnd(key));
    if (entry !== undefined) entries.push(entry);
  }
  const next = keys[limit];
  // Entries of an emptied trash come last and are hidden from the owner.
  const isLastPage = next === undefined || readWireEntry(tables, idAtEnd(next)) === undefined;
  return { entries, cursor: isLastPage ? new Uint8Array(0) : (keys[limit - 1] ?? new Uint8Array(0)) };
}

/** The error for an entry that does not exist or belongs to another user. */
export function absent(what: string): HoldfastError {
  return new HoldfastError("notFound", `${what} does not exist (any more).`);
}
