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

/** What `EntryLists.newest` looks for. What is left out holds for everything. */
export interface NewestQuery {
  /** As typed into the page's search. */
  readonly text?: string | undefined;
  readonly kinds?: readonly FileKind[] | undefined;
  readonly modifiedFromMs?: number | undefined;
  readonly modifiedBeforeMs?: number | undefined;
  readonly belowFolderId?: bigint | undefined;
}

/** The masters' limit. */
const pageEntriesMax = 1000;

/** A caller's entries other than by folder: stars, search, the trash and versions. Errors: as for `FileSystem`. */
export class EntryLists {
  readonly #requester: Requester;

  constructor(requester: Requester) {
    this.#requester = requester;
  }

  /** The last one first, without those in the trash. */
  async starred(): Promise<readonly ListedEntry[]> {
    return (await this.#requester.query("listStarred", {})).entries.map(listed);
  }

  /** For marking entries. Never show the ids: some may be out of the caller's reach. */
  async starredIds(): Promise<ReadonlySet<bigint>> {
    const { entryIds } = await this.#requester.query("listStarred", { isIdsOnly: true });
    return new Set(entryIds);
  }

  /** Errors: invalidArgument (the top folder), precondition (too many stars). */
  async setStar(entryId: bigint, isStarred: boolean): Promise<void> {
    await this.#requester.execute("setStar", { entryId, isStarred });
  }

  /** All matches, those that were modified last first. None is left out: while the leader can't tell, it is unavailable. */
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

  /** Pages of the trash (0), or of a folder in it. `folderPath` is empty if that folder is gone. */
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

  /** Deletes all in the caller's own trash permanently. */
  async emptyTrash(): Promise<void> {
    await this.#requester.execute("emptyTrash", {});
  }

  /** Newest first, with the current one. */
  async versions(entryId: bigint): Promise<readonly Version[]> {
    return (await this.#requester.query("listVersions", { entryId })).versions;
  }
}

/** The path of an entry that was found. */
export function pathOf({ entry, folderPath }: ListedEntry): string {
  return `${folderPath === "/" ? "" : folderPath}/${entry.name}`;
}

/** The path of the folder below these, which begin with the caller's top folder as in `FileSystem.stat`. */
export function folderPathOf(ancestors: readonly Entry[]): string {
  return `/${ancestors
    .slice(1)
    .map(({ name }) => name)
    .join("/")}`;
}

function listed({ entry, folderPath }: FoundEntry): ListedEntry {
  return { entry: must(entry, "a found entry is in the answer"), folderPath };
}

function boundedMs(atMs: number): bigint {
  return BigInt(Math.min(Math.max(0, Math.floor(atMs)), Number.MAX_SAFE_INTEGER));
}
