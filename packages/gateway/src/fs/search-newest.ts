import { create } from "@bufbuild/protobuf";
import { HoldfastError, keptModifiedAtMs, phrase, type FileKind } from "@holdfast/base";
import { NewestPageSchema, SearchFilterSchema } from "@holdfast/proto/master/v1/search";
import { listedEntryOf, pageEntriesMax, type ListedEntry } from "./listed-entry.ts";
import type { Requester } from "./requester.ts";

/** How often an incomplete search is repeated. Each attempt waits until the master has loaded more names. */
const retriesMax = 20;

/** The filter of `searchNewest`. An omitted field matches everything. */
export interface NewestQuery {
  /** A query in the syntax of the web app's search field. */
  readonly text?: string | undefined;
  readonly kinds?: readonly FileKind[] | undefined;
  readonly modifiedFromMs?: number | undefined;
  readonly modifiedBeforeMs?: number | undefined;
  readonly belowFolderId?: bigint | undefined;
}

/**
 * Yields all matches, most recently modified first. If the names take too long to load, this function throws
 * `unavailable` rather than omit matches.
 */
export async function* searchNewest(
  requester: Requester,
  query: NewestQuery,
  pageEntries: number,
): AsyncGenerator<ListedEntry> {
  const { text = "", kinds = [], modifiedFromMs = -Infinity, modifiedBeforeMs = Infinity, belowFolderId = 0n } = query;
  const filter = create(SearchFilterSchema, {
    kinds: [...kinds],
    modifiedFromMs: boundedMs(modifiedFromMs),
    modifiedBeforeMs: boundedMs(modifiedBeforeMs),
  });
  let newest = create(NewestPageSchema, { limit: Math.min(pageEntries, pageEntriesMax), belowFolderId });
  for (let retryCount = 0; ;) {
    const { entries, isIncomplete } = await requester.query("search", { text, filter, newest });
    if (isIncomplete && retryCount++ < retriesMax) continue;
    if (isIncomplete)
      throw new HoldfastError("unavailable", phrase("The server is still starting. Search again in a moment."));
    yield* entries.map(listedEntryOf);
    // A page can be short because entries were deleted in the meantime, so only an empty page marks the end.
    const last = entries.at(-1)?.entry;
    if (last === undefined) return;
    const after = { afterModifiedAtMs: last.modifiedAtMs, afterEntryId: last.entryId };
    newest = { ...newest, ...after, limit: pageEntriesMax };
  }
}

function boundedMs(atMs: number): bigint {
  return atMs === 0 ? 0n : BigInt(atMs === Infinity ? Number.MAX_SAFE_INTEGER : keptModifiedAtMs(atMs));
}
