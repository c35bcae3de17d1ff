import { create } from "@bufbuild/protobuf";
import { fileKinds, HoldfastError, phrase } from "@holdfast/base";
import {
  SearchFilterSchema,
  SearchResponseSchema,
  type NewestPage,
  type SearchRequest,
  type SearchResponse,
} from "@holdfast/proto/master/v1/search";
import { sortedPage, type SortedPage, type SortedRow } from "../../domain/files/entries/sorted-page.ts";
import { entryWithFolderPath } from "../../domain/files/tree/shown.ts";
import type { Slices } from "../../domain/kernel/feature.ts";
import { pageLimit, requestInteger } from "../../domain/kernel/request.ts";
import type { TableReader } from "../../domain/store/tables.ts";
import { matches, sliceReadsMax, type Asker } from "./matches.ts";
import { unknownDateMs, type NameBlock } from "./name-block.ts";
import type { NameIndex } from "./name-index.ts";

const textLengthMax = 255;

/**
 * Returns a page of the matching entries. The index only suggests candidates, and the tables decide which of them the
 * caller may see.
 */
export function* search(
  tables: TableReader,
  names: NameIndex,
  request: SearchRequest,
  asker: Asker,
): Slices<SearchResponse> {
  if (request.text.length > textLengthMax)
    throw new HoldfastError(
      "invalidArgument",
      phrase("A search can have at most {count} characters.", { count: textLengthMax }),
    );
  const limit = pageLimit(request.limit, { whenZero: 50, max: 200 });
  const answer = create(SearchResponseSchema, { isIncomplete: !names.isComplete, knowsFilters: true });
  const describe = (entryId: number) => entryWithFolderPath(tables, asker.view, entryId);
  if (request.newest !== undefined) {
    const entryIds = yield* newestMatches(tables, names, { request, page: request.newest }, asker);
    return { ...answer, entries: entryIds.flatMap((id) => describe(id) ?? []), knowsNewest: true };
  }
  const rows = matches(tables, { blocks: names.blocks() }, request, asker);
  const { order } = request;
  if (order !== undefined) {
    const page = yield* sortedPage(rows, { order, cursor: request.orderCursor, limit });
    return { ...answer, ...describePage(tables, asker, page), orderCursor: page.cursor };
  }
  for (const row of rows) {
    if (row === undefined) yield;
    const found = row && describe(row.entryId);
    if (row === undefined || found === undefined) continue;
    if (answer.entries.length === limit) return { ...answer, cursor: BigInt(row.entryId + 1) };
    answer.entries.push(found);
  }
  return answer;
}

/** Describes the entries of a sorted page, leaving out those that the asker can no longer see. */
export function describePage(
  tables: TableReader,
  { view }: Asker,
  { entryIds, keys, totalCount }: SortedPage,
): Pick<SearchResponse, "entries" | "sortKeys" | "totalCount"> {
  const knownPaths = new Map<bigint, string>();
  const found = entryIds.map((entryId) => entryWithFolderPath(tables, view, entryId, knownPaths));
  const sortKeys = keys.filter((_key, position) => found[position] !== undefined);
  return { entries: found.filter((one) => one !== undefined), sortKeys, totalCount };
}

/**
 * Returns the entry ids for a `NewestPage`. The blocks with the latest dates are searched first. Once the page is full,
 * any slot that is older than the page's last entry is rejected with a single comparison.
 */
function* newestMatches(
  tables: TableReader,
  names: NameIndex,
  { request, page }: { readonly request: SearchRequest; readonly page: NewestPage },
  asker: Asker,
): Slices<readonly number[]> {
  const limit = pageLimit(page.limit, { whenZero: 200, max: 1000 });
  const belowId = requestInteger(page.belowFolderId, "below_folder_id");
  const { filter = create(SearchFilterSchema) } = request;
  const last = {
    entryId: Number(page.afterEntryId),
    dateMs: page.afterEntryId === 0n ? Infinity : Number(page.afterModifiedAtMs),
  };
  const beforeMs = Math.min(Number(filter.modifiedBeforeMs ?? Infinity), last.dateMs + 1);
  let fromMs = Number(filter.modifiedFromMs ?? 0);
  const isWantedKind = fileKinds.map((kind) => filter.kinds.length === 0 || filter.kinds.includes(kind));
  const isCandidate = (block: NameBlock, slot: number): boolean => {
    const dateMs = block.datesMs[slot] ?? unknownDateMs;
    const mayBeInRange = dateMs === unknownDateMs || (dateMs >= fromMs && dateMs < beforeMs);
    return mayBeInRange && isWantedKind[block.kinds[slot] ?? 0] === true;
  };
  const slotsIn = (block: NameBlock) => block.slotsWhere((slot) => isCandidate(block, slot));
  const dated = [];
  for (const placed of names.blocks()) {
    dated.push({ placed, latestMs: placed[1].latestDateBefore(beforeMs) });
    if (dated.length % sliceReadsMax === 0) yield;
  }
  // Subtracting two infinite dates gives NaN, which `|| 0` turns into a tie.
  const blocks = dated.sort((left, right) => right.latestMs - left.latestMs || 0).map(({ placed }) => placed);
  const newestOf = (rows: SortedRow[]): SortedRow[] => rows.sort(newestFirst).slice(0, limit);
  let best: SortedRow[] = [];
  for (const row of matches(tables, { blocks, slotsIn, belowId }, { ...request, filter }, asker)) {
    if (row === undefined) yield;
    else if (newestFirst(last, row) < 0) best.push(row);
    if (best.length < 2 * limit) continue;
    best = newestOf(best);
    fromMs = best.at(-1)?.dateMs ?? fromMs;
  }
  return newestOf(best).map(({ entryId }) => entryId);
}

type Dated = Pick<SortedRow, "dateMs" | "entryId">;

function newestFirst(left: Dated, right: Dated): number {
  return right.dateMs - left.dateMs || right.entryId - left.entryId;
}
