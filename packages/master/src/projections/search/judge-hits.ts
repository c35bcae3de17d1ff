import { create } from "@bufbuild/protobuf";
import { hitsAtOnceMax, HoldfastError } from "@holdfast/base";
import { sortedPage, type SortedRow } from "@holdfast/domain/files";
import { pageLimit, type Slices } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import { entryDescriber, entryTable } from "@holdfast/domain/tree";
import {
  JudgeHitsResponseSchema,
  SearchRequestSchema,
  type JudgeHitsRequest,
  type JudgeHitsResponse,
} from "@holdfast/proto/master/v1/search";
import { LooseNames } from "./loose-names.ts";
import { looseTerms } from "./loose-terms.ts";
import { matches } from "./matches.ts";
import { blockEntries, type NameBlock } from "./name-block.ts";
import type { NameIndex } from "./name-index.ts";
import { exactTest } from "./name-tests.ts";
import { searchScope, type Asker, type SearchScope } from "./search-scope.ts";
import { describePage } from "./search.ts";

/**
 * Filters the hits from a gateway's search index, and returns one page of results. A hit is kept only if the caller may
 * read the file, the file is outside the trash and passes the filter, and the indexed version is still current. Throws
 * `invalidArgument` if the request has too many hits, or if a hit has no version.
 */
export function* judgeHits(
  tables: TableReader,
  names: NameIndex,
  request: JudgeHitsRequest,
  asker: Asker,
): Slices<JudgeHitsResponse> {
  const { entryIds, versionIds, order, orderCursor: cursor } = request;
  if (entryIds.length > hitsAtOnceMax || entryIds.length !== versionIds.length)
    throw new HoldfastError(
      "invalidArgument",
      `A request can have at most ${hitsAtOnceMax} hits, and needs a version for each.`,
    );
  // The gateway asks for one result more than its largest page, to find out whether another page follows.
  const limit = pageLimit(request.limit, { whenZero: 50, max: 201 });
  const scope = yield* searchScope(tables, names, asker, request.filter?.folderId);
  const answer = create(JudgeHitsResponseSchema, { isIncomplete: scope.isIncomplete });
  const positions = new Map(entryIds.map((entryId, position) => [Number(entryId), position]));
  const positionOf = (entryId: number) => positions.get(entryId) ?? 0;
  const isCurrent = (entryId: number) =>
    tables.get(entryTable, [entryId])?.versionId === Number(versionIds[positionOf(entryId)]);
  const rows = visibleHits(scope, positions, request);
  if (order !== undefined) {
    const current = kept(rows, ({ entryId }) => isCurrent(entryId));
    const page = yield* sortedPage(current, { order, cursor, limit });
    return { ...answer, ...(yield* describePage(tables, asker, page)) };
  }
  const visibleIds: number[] = [];
  for (const row of rows) {
    if (row === undefined) yield;
    else visibleIds.push(row.entryId);
  }
  const describe = entryDescriber(tables, asker.view);
  for (const entryId of visibleIds.sort((one, other) => positionOf(one) - positionOf(other))) {
    yield;
    const found = isCurrent(entryId) ? describe(entryId) : undefined;
    if (found !== undefined) answer.entries.push(found);
    if (answer.entries.length === limit) break;
  }
  return answer;
}

/** The matching rows. An undefined item tells the consumer to yield to other work. */
type Rows = Iterable<SortedRow | undefined>;

/**
 * Runs a name search over the hits. It omits a hit that a search for `exceptText` finds by name, and a hit whose name
 * and path lack one of its missing terms.
 */
function visibleHits(
  scope: SearchScope,
  positions: ReadonlyMap<number, number>,
  { nameText: text, exceptText, loose, missingTerms, filter, order }: JudgeHitsRequest,
): Rows {
  const descendingIds = [...positions.keys()].sort((one, other) => other - one);
  const idsByFirstId = Map.groupBy(descendingIds, (entryId) => entryId - (entryId % blockEntries));
  const blocks = scope.names.blocks().filter(([firstId]) => idsByFirstId.has(firstId));
  const idsByBlock = new Map(blocks.map(([firstId, block]) => [block, idsByFirstId.get(firstId)]));
  const slotsIn = (block: NameBlock) =>
    (idsByBlock.get(block) ?? []).map((entryId) => entryId % blockEntries).filter((slot) => block.hasName(slot));
  const request = create(SearchRequestSchema, { text, filter: filter ?? {}, order });
  const wanted = exactTest(scope, request);
  const except = exactTest(scope, { text: exceptText });
  const looseNames = new LooseNames(scope, looseTerms(exceptText, loose));
  const fits: typeof wanted.fits = (block, slot, entryId) =>
    looseNames.supplies(block, entryId, missingTerms[positions.get(entryId) ?? 0] ?? 0) &&
    wanted.fits(block, slot, entryId) &&
    !except.fits(block, slot, entryId) &&
    !looseNames.fits(block, entryId);
  return matches(scope, { blocks, slotsIn }, request, { ...wanted, fits });
}

function* kept(rows: Rows, isKept: (row: SortedRow) => boolean): Rows {
  for (const row of rows) if (row === undefined || isKept(row)) yield row;
}
