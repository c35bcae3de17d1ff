import { create } from "@bufbuild/protobuf";
import { HoldfastError, must, phrase, type FileKind } from "@holdfast/base";
import type { FoundEntry } from "@holdfast/proto/master/v1/entries";
import { NewestPageSchema, SearchFilterSchema } from "@holdfast/proto/master/v1/search";
import type { Entry, Version } from "@holdfast/proto/model/v1/model";
import { entryAfter } from "./entry-after.ts";
import type { Requester } from "./requester.ts";

/** An entry with the path of the folder that it is in, or was in. */
export interface ListedEntry {
  readonly entry: Entry;
  readonly folderPath: string;
}

/** The filter of `EntryLists.newest`. An omitted field matches everything. */
export interface NewestQuery {
  /** A query in the syntax of the web app's search field. */
  readonly text?: string | undefined;
  readonly kinds?: readonly FileKind[] | undefined;
  readonly modifiedFromMs?: number | undefined;
  readonly modifiedBeforeMs?: number | undefined;
  readonly belowFolderId?: bigint | undefined;
}

/** The largest page that the masters return. */
const pageEntriesMax = 1000;

/** Gives access to a caller's starred entries, search results, trash and file versions. Errors: as for `FileSystem`. */
export class EntryLists {
  readonly #requester: Requester;

  constructor(requester: Requester) {
    this.#requester = requester;
  }

  /** Lists the starred entries that are not in the trash, most recently starred first. */
  async starred(): Promise<readonly ListedEntry[]> {
    return (await this.#requester.query("listStarred", {})).entries.map(listed);
  }

  /**
   * Returns the ids of all starred entries, so that they can be marked in a listing. Never send these ids to the
   * client, because the caller may have lost access to some of the entries.
   */
  async starredIds(): Promise<ReadonlySet<bigint>> {
    const { entryIds } = await this.#requester.query("listStarred", { isIdsOnly: true });
    return new Set(entryIds);
  }

  /** Adds or removes a star. Errors: invalidArgument (the top folder), precondition (too many stars). */
  async setStar(entryId: bigint, isStarred: boolean): Promise<void> {
    await this.#requester.execute("setStar", { entryId, isStarred });
  }

  /**
   * Yields all matches, most recently modified first. While the leader's index is incomplete, this method throws
   * `unavailable` rather than omit matches.
   */
  async *newest(query: NewestQuery, pageEntries: number): AsyncGenerator<ListedEntry> {
    const { text = "", kinds = [], modifiedFromMs = 0, modifiedBeforeMs = Infinity, belowFolderId = 0n } = query;
    const filter = create(SearchFilterSchema, {
      kinds: [...kinds],
      modifiedFromMs: boundedMs(modifiedFromMs),
      modifiedBeforeMs: boundedMs(modifiedBeforeMs),
    });
    let newest = create(NewestPageSchema, { limit: Math.min(pageEntries, pageEntriesMax), belowFolderId });
    for (;;) {
      const { entries, isIncomplete, knowsNewest } = await this.#requester.query("search", { text, filter, newest });
      if (isIncomplete || !knowsNewest)
        throw new HoldfastError("unavailable", phrase("The server is still starting. Search again in a moment."));
      yield* entries.map(listed);
      // A page can be short because entries were deleted in the meantime, so only an empty page marks the end.
      const last = entries.at(-1)?.entry;
      if (last === undefined) return;
      const after = { afterModifiedAtMs: last.modifiedAtMs, afterEntryId: last.entryId };
      newest = { ...newest, ...after, limit: pageEntriesMax };
    }
  }

  /**
   * Yields the content of a trashed folder page by page. The id 0 stands for the trash itself. `folderPath` is empty if
   * an entry's original folder no longer exists.
   */
  async *trash(folderId: bigint): AsyncGenerator<readonly ListedEntry[]> {
    let cursor: Uint8Array = new Uint8Array(0);
    do {
      const page = await this.#requester.query("listTrash", { folderId, cursor, limit: pageEntriesMax });
      yield page.entries.map((entry, position) => ({ entry, folderPath: page.origins[position]?.path ?? "" }));
      ({ cursor } = page);
    } while (cursor.length > 0);
  }

  /** Restores an entry from the trash to its former path. If its name is in use there, a number is added. */
  async restore(entryId: bigint): Promise<Entry> {
    return entryAfter(await this.#requester.execute("restoreEntry", { entryId }));
  }

  /** Permanently deletes everything in the caller's own trash. */
  async emptyTrash(): Promise<void> {
    await this.#requester.execute("emptyTrash", {});
  }

  /** Lists a file's versions, newest first, including the current one. */
  async versions(entryId: bigint): Promise<readonly Version[]> {
    return (await this.#requester.query("listVersions", { entryId })).versions;
  }
}

/** Returns the full path of a listed entry. */
export function pathOf({ entry, folderPath }: ListedEntry): string {
  return `${folderPath === "/" ? "" : folderPath}/${entry.name}`;
}

/**
 * Returns the path of the folder that contains an entry. `ancestors` must begin with the caller's top folder, as
 * returned by `FileSystem.stat`.
 */
export function folderPathOf(ancestors: readonly Entry[]): string {
  const names = ancestors.slice(1).map(({ name }) => name);
  return `/${names.join("/")}`;
}

function listed({ entry, folderPath }: FoundEntry): ListedEntry {
  return { entry: must(entry, "a found entry is in the answer"), folderPath };
}

function boundedMs(atMs: number): bigint {
  return BigInt(Math.min(Math.max(0, Math.floor(atMs)), Number.MAX_SAFE_INTEGER));
}
