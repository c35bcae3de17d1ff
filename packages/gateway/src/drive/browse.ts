import { create } from "@bufbuild/protobuf";
import { HoldfastError, must } from "@holdfast/base";
import type { Entry, EntryKind } from "@holdfast/proto/model/v1/model";
import {
  GetEntryRequestSchema,
  ListFolderRequestSchema,
  ListLargestRequestSchema,
  ListTrashRequestSchema,
  ResolvePathRequestSchema,
  SearchRequestSchema,
  type LargeEntry,
  type SearchResponse,
  type TrashOrigin,
} from "@holdfast/proto/master/v1/master";
import { seenBy } from "./actor.ts";
import { readOwnUsage, type OwnUsage } from "./own-usage.ts";
import type { Caller, Masters, RequestScope } from "./ports.ts";

const pathBytesMax = 16_384;
const pageRowsMax = 1000;

/** An entry with its parent folders, root first. */
export interface EntryInPlace {
  readonly entry: Entry;
  readonly ancestors: readonly Entry[];
  readonly index: bigint;
}

export interface FolderPage {
  readonly folder: Entry;
  readonly ancestors: readonly Entry[];
  readonly entries: readonly Entry[];
  readonly totalCount: number;
  /** Empty on the last page. */
  readonly cursor: Uint8Array;
  readonly index: bigint;
}

export interface FolderPageRequest {
  /** 0 = the caller's root. */
  readonly folderId: bigint;
  readonly offset: number;
  /** 0 = 200. */
  readonly limit: number;
  readonly cursor: Uint8Array;
}

/**
 * Queries about files and folders. The masters check the caller's permissions; entries of other users are `notFound`.
 */
export interface Browse {
  /** By id, or by absolute path if the id is 0. Errors: notFound, invalidArgument. */
  getEntry(
    caller: Caller,
    which: { readonly entryId: bigint; readonly path: string },
    scope: RequestScope,
  ): Promise<EntryInPlace>;
  /** Errors: notFound, invalidArgument. */
  listFolder(caller: Caller, page: FolderPageRequest, scope: RequestScope): Promise<FolderPage>;
  /** Space used by the caller's files, and what is left for more. */
  getUsage(caller: Caller, scope: RequestScope): Promise<OwnUsage>;
  /** The largest files or folders, without those in the trash. */
  listLargest(
    caller: Caller,
    options: { readonly kind: EntryKind; readonly limit: number },
    scope: RequestScope,
  ): Promise<readonly LargeEntry[]>;
  /** By name, newest first. Errors: invalidArgument. */
  search(
    caller: Caller,
    page: { readonly text: string; readonly limit: number; readonly cursor: bigint },
    scope: RequestScope,
  ): Promise<SearchResponse>;
  /** Newest first. */
  listTrash(
    caller: Caller,
    page: { readonly limit: number; readonly cursor: Uint8Array },
    scope: RequestScope,
  ): Promise<TrashPage>;
}

export interface TrashPage {
  readonly entries: readonly Entry[];
  /** The former folder of each entry. */
  readonly origins: readonly TrashOrigin[];
  readonly cursor: Uint8Array;
}

/** Implements `Browse` with the masters' queries. */
export function createBrowse(masters: Masters): Browse {
  const entryById = async (caller: Caller, entryId: bigint, scope: RequestScope): Promise<EntryInPlace> => {
    const request = create(GetEntryRequestSchema, { ...seenBy(caller), entryId });
    const answer = await masters.queries.getEntry(request, scope);
    return {
      entry: must(answer.entry, "a found entry is in the answer"),
      ancestors: answer.ancestors,
      index: answer.index,
    };
  };

  return {
    async getEntry(caller, { entryId, path }, scope) {
      if (entryId !== 0n) return entryById(caller, entryId, scope);
      const request = create(ResolvePathRequestSchema, { ...seenBy(caller), path: checkedPath(path) });
      const answer = await masters.queries.resolvePath(request, scope);
      const found = must(answer.entry, "a found entry is in the answer");
      return entryById(caller, found.entryId, scope);
    },

    async listFolder(caller, page, scope) {
      if (page.limit > pageRowsMax)
        throw new HoldfastError("invalidArgument", `A page has at most ${pageRowsMax} rows. Ask for fewer.`);
      const folderId = page.folderId === 0n ? caller.rootEntryId : page.folderId;
      const request = create(ListFolderRequestSchema, { ...seenBy(caller), ...page, folderId });
      const [answer, place] = await Promise.all([
        masters.queries.listFolder(request, scope),
        entryById(caller, folderId, scope),
      ]);
      const { entries, totalCount, cursor, index } = answer;
      return { folder: answer.folder ?? place.entry, ancestors: place.ancestors, entries, totalCount, cursor, index };
    },

    getUsage: async (caller, scope) => readOwnUsage(masters, caller, scope),

    async listLargest({ userId }, options, scope) {
      return (await masters.queries.listLargest(create(ListLargestRequestSchema, { ...options, userId }), scope))
        .entries;
    },

    search: (caller, page, scope) =>
      masters.queries.search(create(SearchRequestSchema, { ...page, ...seenBy(caller) }), scope),

    async listTrash(caller, page, scope) {
      const request = create(ListTrashRequestSchema, { ...page, userId: caller.userId });
      return masters.queries.listTrash(request, scope);
    },
  };
}

function checkedPath(path: string): string {
  if (!path.startsWith("/"))
    throw new HoldfastError("invalidArgument", "A path begins with '/'. Nothing was looked up.");
  if (path.length > pathBytesMax)
    throw new HoldfastError("invalidArgument", "The path is too long. Nothing was looked up.");
  if (path.includes("\0"))
    throw new HoldfastError("invalidArgument", "A path has no NUL character. Nothing was looked up.");
  return path;
}
