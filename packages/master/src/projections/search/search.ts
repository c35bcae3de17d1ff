import { create } from "@bufbuild/protobuf";
import { fileKinds, HoldfastError, parseSearch, phrase } from "@holdfast/base";
import { SortKey } from "@holdfast/proto/master/v1/entries";
import {
  SearchFilterSchema,
  SearchResponseSchema,
  type NewestPage,
  type SearchFilter,
  type SearchRequest,
  type SearchResponse,
} from "@holdfast/proto/master/v1/search";
import { sortedPage, type SortedPage, type SortedRow } from "../../domain/files/entries/sorted-page.ts";
import { ownView } from "../../domain/files/tree/access.ts";
import { readWireEntry } from "../../domain/files/tree/entry-message.ts";
import { holderOf } from "../../domain/files/tree/held-shares.ts";
import { resolveOwnerId } from "../../domain/files/tree/new-owners.ts";
import { allReceived } from "../../domain/files/tree/received-shares.ts";
import { entryWithFolderPath } from "../../domain/files/tree/shown.ts";
import type { Granted, Slices } from "../../domain/kernel/feature.ts";
import { pageLimit, requestInteger } from "../../domain/kernel/request.ts";
import { ownAccount } from "../../domain/kernel/resources.ts";
import type { TableReader } from "../../domain/store/tables.ts";
import { filterBitsOf, type NameBlock } from "./name-block.ts";
import type { NameIndex } from "./name-index.ts";

const textLengthMax = 255;
/** A search yields to other work after this many blocks, row lookups and matches, which take a few milliseconds. */
const sliceReadsMax = 1024;

/** The access that a search requires. */
export const searchAccess = { account: ownAccount, view: ownView };
export type Asker = Granted<typeof searchAccess>;

/** Returns a page of the matching entries. The index only suggests them; the tables decide who may see them. */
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
 * Returns the ids of a `NewestPage`. It searches the blocks with the latest dates first. Once the page is full, a slot
 * that is older than the page's last entry costs only one comparison.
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
    const dateMs = block.datesMs[slot] ?? 0;
    return (dateMs === 0 || (dateMs >= fromMs && dateMs < beforeMs)) && isWantedKind[block.kinds[slot] ?? 0] === true;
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

/** Where a search looks. */
interface Candidates {
  readonly blocks: ReturnType<NameIndex["blocks"]>;
  /** Restricts the search to these used slots, in descending order. The names of the others are not read. */
  readonly slotsIn?: (block: NameBlock) => readonly number[];
  /** Restricts the search to the descendants of this folder. As in the request, 0 means no restriction. */
  readonly belowId?: number;
}

/**
 * Yields the matches in folders that the asker can see, block by block, with the highest id of each block first. It
 * yields undefined when other work should get a turn.
 */
export function* matches(
  tables: TableReader,
  { blocks, slotsIn, belowId = 0 }: Candidates,
  request: SearchRequest,
  { account, view }: Asker,
): Generator<SortedRow | undefined, void, undefined> {
  const { text, filter } = request;
  const query = parseSearch(text, request);
  // With only a filter, the empty word matches every name.
  const words = query.words.length === 0 && filter !== undefined ? [""] : query.words;
  const bits = words.flatMap((word) => filterBitsOf(word)).reverse();
  const halvesBits = query.halves.map((halves) => halves.map((half) => filterBitsOf(half)));
  const mayMatch = (block: NameBlock) =>
    block.mayContain(bits) && halvesBits.every((halves) => halves.some((half) => block.mayContain(half)));
  const passes = filter === undefined ? () => true : filterTest(filter);
  const beforeId = requestInteger(request.cursor, "cursor") || Infinity;
  const by = request.order?.by;
  const needsDate =
    by === SortKey.DATE || (request.newest ?? filter?.modifiedFromMs ?? filter?.modifiedBeforeMs) !== undefined;
  let reads = 0;
  const shared = (yield* allReceived(tables, holderOf(tables, account.userId))).map(({ found }) => found);
  const sharedIds = new Set(shared.filter(({ isInTrash }) => !isInTrash).map(({ entryId }) => entryId));
  const ownerIds = new Set([account.userId, ...shared.map(({ ownerId }) => ownerId)]);
  // This is only a shortcut that skips the blocks of other accounts. `view` makes the access decision.
  const seesOwner = memoised((storedId) => {
    const { ownerId, isTransferring } = resolveOwnerId(tables, storedId);
    return isTransferring || ownerIds.has(ownerId);
  });
  const seesFolder = memoised((folderId) => {
    reads++;
    const found = view.find(folderId);
    return found !== undefined && (belowId === 0 || folderId === belowId || found.ancestorIds.includes(belowId));
  });
  const slotsOf = (block: NameBlock): readonly number[] =>
    slotsIn?.(block).filter((slot) => text === "" || words.every((word) => block.nameAt(slot).includes(word))) ??
    block.find(words);
  const rowAt = (block: NameBlock, slot: number, entryId: number): SortedRow => {
    const kind = fileKinds[block.kinds[slot] ?? 0] ?? "other";
    const dateMs = block.datesMs[slot] ?? 0;
    const row = { entryId, name: block.nameAt(slot), kind, dateMs, sizeBytes: block.sizesBytes[slot] ?? 0 };
    if (!(needsDate && dateMs === 0) && !(by === SortKey.SIZE && kind === "folder")) return row;
    reads++;
    const { modifiedAtMs = 0n, treeBytes = 0n } = readWireEntry(tables, entryId) ?? {};
    return { ...row, dateMs: Number(modifiedAtMs), sizeBytes: row.sizeBytes + Number(treeBytes) };
  };
  for (const [firstId, block] of words.length === 0 ? [] : blocks) {
    if (firstId >= beforeId || !mayMatch(block) || !block.ownerIds.some(seesOwner)) continue;
    const slots = slotsOf(block).filter((slot) => firstId + slot < beforeId);
    for (const slot of slots) {
      const row = rowAt(block, slot, firstId + slot);
      if (!passes(row) || !query.fits(row.name)) continue;
      const isReceived = belowId === 0 && sharedIds.has(row.entryId);
      if (isReceived ? view.find(row.entryId) === undefined : !seesFolder(block.parentIds[slot] ?? 0)) continue;
      reads++;
      yield row;
    }
    // Testing a name costs a fraction of a read. The cost grows with the length of the search text.
    reads += 1 + (slots.length * (8 + text.length)) / textLengthMax;
    if (reads < sliceReadsMax) continue;
    reads = 0;
    yield;
  }
}

/** Returns the test for a search filter. Errors: `invalidArgument` for an unknown kind. */
function filterTest(filter: SearchFilter): (row: SortedRow) => boolean {
  const known = new Set<string>(fileKinds);
  if (!filter.kinds.every((kind) => known.has(kind)))
    throw new HoldfastError("invalidArgument", `The file type must be one of: ${fileKinds.join(", ")}.`);
  const kinds = new Set(filter.kinds.length === 0 ? known : filter.kinds);
  if ((filter.sizeFromBytes ?? filter.sizeBelowBytes) !== undefined) kinds.delete("folder");
  const [fromMs, beforeMs] = [Number(filter.modifiedFromMs ?? 0), Number(filter.modifiedBeforeMs ?? Infinity)];
  const [fromBytes, belowBytes] = [Number(filter.sizeFromBytes ?? 0), Number(filter.sizeBelowBytes ?? Infinity)];
  return ({ kind, dateMs, sizeBytes }) =>
    dateMs >= fromMs && dateMs < beforeMs && sizeBytes >= fromBytes && sizeBytes < belowBytes && kinds.has(kind);
}

function memoised(ask: (id: number) => boolean): (id: number) => boolean {
  const answers = new Map<number, boolean>();
  return (id) => {
    const known = answers.get(id);
    if (known !== undefined) return known;
    const answer = ask(id);
    answers.set(id, answer);
    return answer;
  };
}
