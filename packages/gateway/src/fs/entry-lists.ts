import { create } from "@bufbuild/protobuf";
import { HoldfastError, must, type FileKind } from "@holdfast/base";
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

/**
 * The lists of a caller's entries that are not folders: stars, search results, the trash and versions. Errors: as for
 * `FileSystem`.
 */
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
   * Returns the ids of all starred entries, for marking a listing. Never reveal them, because the caller may have lost
   * access to some.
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
   * Yields all matches, most recently modified first. It throws `unavailable` rather than omit any while the leader's
   * index is incomplete.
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
        throw new HoldfastError("unavailable", "The cluster is starting. Search again in a moment.");
      yield* entries.map(listed);
      // Entries that were deleted meanwhile make a page short, so only an empty one is the end.
      const last = entries.at(-1)?.entry;
      if (last === undefined) return;
      const after = { afterModifiedAtMs: last.modifiedAtMs, afterEntryId: last.entryId };
      newest = { ...newest, ...after, limit: pageEntriesMax };
    }
  }

  /**
   * Yields pages of a trashed folder, or of the trash itself for the id 0. `folderPath` is empty if the original folder
   * is gone.
   */
  async *trash(folderId: bigint): AsyncGenerator<readonly ListedEntry[]> {
    let cursor: Uint8Array = new Uint8Array(0);
    do {
      const page = await this.#requester.query("listTrash", { folderId, cursor, limit: pageEntriesMax });
      yield page.entries.map((entry, position) => ({ entry, folderPath: page.origins[position]?.path ?? "" }));
      ({ cursor } = page);
    } while (cursor.length > 0);
  }

  /** Puts an entry of the trash back at its former path. A name that is taken gets a number. */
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

/** The path of an entry that was found. */
export function pathOf({ entry, folderPath }: ListedEntry): string {
  return `${folderPath === "/" ? "" : folderPath}/${entry.name}`;
}

/**
 * Returns the path of the last of these ancestors. They begin with the caller's top folder, as in `FileSystem.stat`.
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
