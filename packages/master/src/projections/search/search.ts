import { create } from "@bufbuild/protobuf";
import { decodeFileTime, fileKinds, HoldfastError, phrase, searchLengthMax } from "@holdfast/base";
import { isAuditOn } from "@holdfast/domain/audit";
import { sortedPage, type SortedPage, type SortedRow } from "@holdfast/domain/files";
import { mapInSlices, pageLimit, type Slices } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import { entryDescriber } from "@holdfast/domain/tree";
import {
  SearchFilterSchema,
  SearchResponseSchema,
  type NewestPage,
  type SearchRequest,
  type SearchResponse,
} from "@holdfast/proto/master/v1/search";
import { LooseNames } from "./loose-names.ts";
import { looseTerms } from "./loose-terms.ts";
import { matches } from "./matches.ts";
import { unknownDateMs, type NameBlock } from "./name-block.ts";
import type { NameIndex } from "./name-index.ts";
import { exactTest } from "./name-tests.ts";
import { searchScope, type Asker, type SearchScope } from "./search-scope.ts";

/** A cursor is an entry id plus one. This value is added to it once the exact matches have ended. */
const firstLooseCursor = 2n ** 62n;
/** No entry id is below this cursor, so it comes after all exact and loose matches. */
const endCursor = 1n;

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
  if (request.text.length > searchLengthMax)
    throw new HoldfastError(
      "invalidArgument",
      phrase("A search can have at most {count} characters.", { count: searchLengthMax }),
    );
  const limit = pageLimit(request.limit, { whenZero: 50, max: 200 });
  const scope = yield* searchScope(tables, names, asker, request.filter?.folderId ?? request.newest?.belowFolderId);
  const answer = create(SearchResponseSchema, { isIncomplete: scope.isIncomplete });
  if (isAuditOn(tables)) answer.isAudited = true;
  const describe = entryDescriber(tables, asker.view);
  if (request.newest !== undefined) {
    const entryIds = yield* newestMatches(scope, request, request.newest);
    return { ...answer, entries: yield* mapInSlices(entryIds, describe) };
  }
  const loose = new LooseNames(scope, looseTerms(request.text, request.loose));
  const rows = exactThenLoose(scope, loose, request);
  const { order } = request;
  if (order === undefined) {
    for (const row of rows) {
      if (row === undefined) yield;
      const found = row && describe(row.entryId);
      if (row === undefined || found === undefined) continue;
      const cursor = BigInt(row.entryId + 1) + (row.isLoose === true ? firstLooseCursor : 0n);
      if (answer.entries.length === limit) return { ...answer, cursor };
      answer.entries.push(found);
    }
  } else {
    const page = yield* sortedPage(rows, { order, cursor: request.orderCursor, limit });
    Object.assign(answer, yield* describePage(tables, asker, page), { orderCursor: page.cursor });
  }
  return { ...answer, namedTerms: request.loose?.wantsNamedTerms === true ? yield* loose.namedTerms(request) : [] };
}

/** Yields the exact matches and then the loose ones, starting at the request's cursor. See `matches`. */
function* exactThenLoose(
  scope: SearchScope,
  loose: LooseNames,
  request: SearchRequest,
): Generator<(SortedRow & { readonly isLoose?: boolean }) | undefined, void, undefined> {
  const candidates = { blocks: scope.names.blocks() };
  const exact = exactTest(scope, request);
  const isAfterExact = request.cursor >= firstLooseCursor;
  if (!isAfterExact) yield* matches(scope, candidates, request, exact);
  const test = request.cursor === endCursor ? undefined : yield* loose.test();
  if (test === undefined) return;
  const rest = { ...request, cursor: isAfterExact ? request.cursor - firstLooseCursor : 0n };
  const fits: typeof test.fits = (...entry) => test.fits(...entry) && !exact.fits(...entry);
  for (const row of matches(scope, candidates, rest, { ...test, fits })) yield row && { ...row, isLoose: true };
}

/** Describes the entries of a sorted page, leaving out those that the asker can no longer see. */
export function* describePage(
  tables: TableReader,
  { view }: Asker,
  { entryIds, keys, totalCount }: SortedPage,
): Slices<Pick<SearchResponse, "entries" | "sortKeys" | "totalCount">> {
  const entries = yield* mapInSlices(entryIds, entryDescriber(tables, view));
  const foundIds = new Set(entries.map(({ entry }) => Number(entry?.entryId)));
  return { entries, sortKeys: keys.filter((_key, position) => foundIds.has(entryIds[position] ?? 0)), totalCount };
}

/**
 * Returns the entry ids for a `NewestPage`. The blocks with the latest dates are searched first. Once the page is full,
 * any slot that is older than the page's last entry is rejected with a single comparison.
 */
function* newestMatches(scope: SearchScope, request: SearchRequest, page: NewestPage): Slices<readonly number[]> {
  const { tables, names } = scope;
  const limit = pageLimit(page.limit, { whenZero: 200, max: 1000 });
  const { filter = create(SearchFilterSchema) } = request;
  const last = {
    entryId: Number(page.afterEntryId),
    dateMs: page.afterEntryId === 0n ? Infinity : decodeFileTime(page.afterModifiedAtMs),
  };
  const beforeMs = Math.min(decodeFileTime(filter.modifiedBeforeMs ?? Infinity), last.dateMs + 1);
  let fromMs = decodeFileTime(filter.modifiedFromMs ?? -Infinity);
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
    tables.meter.charge(1);
    yield;
  }
  // Subtracting two infinite dates gives NaN, which `|| 0` turns into a tie.
  const blocks = dated.sort((left, right) => right.latestMs - left.latestMs || 0).map(({ placed }) => placed);
  const newestOf = (rows: SortedRow[]): SortedRow[] => rows.sort(newestFirst).slice(0, limit);
  let best: SortedRow[] = [];
  const filtered = { ...request, filter };
  for (const row of matches(scope, { blocks, slotsIn }, filtered, exactTest(scope, filtered))) {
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
