import { decodeFileTime, emailBytesMax, fileKinds, HoldfastError, safeInteger } from "@holdfast/base";
import type { SortedRow } from "@holdfast/domain/files";
import { accountByEmail } from "@holdfast/domain/kernel";
import { authorSetter, readWireEntry } from "@holdfast/domain/tree";
import { SortKey } from "@holdfast/proto/master/v1/entries";
import { type SearchFilter, type SearchRequest } from "@holdfast/proto/master/v1/search";
import { unknownDateMs, type NameBlock } from "./name-block.ts";
import type { NameIndex } from "./name-index.ts";
import type { NameTest } from "./name-tests.ts";
import type { SearchScope } from "./search-scope.ts";

/** The estimated fixed cost of testing one name, expressed as a number of compared characters. */
const charactersPerName = 8;
/** The number of compared characters that cost as much as reading a row. */
const charactersPerRow = 128;

/** The part of the name index that a search examines. */
interface Candidates {
  readonly blocks: ReturnType<NameIndex["blocks"]>;
  /** Returns the slots of a block to examine, in descending order. The names in other slots are not read. */
  readonly slotsIn?: (block: NameBlock) => readonly number[];
}

/**
 * Yields the entries that pass the test and the request's filter, and that the asker can see. Matches are produced
 * block by block, in descending id order within each block. The generator yields undefined when it should pause to let
 * other work run.
 */
export function* matches(
  scope: SearchScope,
  { blocks, slotsIn }: Candidates,
  request: SearchRequest,
  test: NameTest,
): Generator<SortedRow | undefined, void, undefined> {
  const { meter } = scope.tables;
  const nameCost = (charactersPerName + request.text.length) / charactersPerRow;
  const passesFilter = request.filter === undefined ? () => true : filterTest(request.filter);
  const isByAuthor = authorTest(scope, request);
  // The request for the first page has the cursor 0, which means that there is no upper limit.
  const beforeId = safeInteger(request.cursor, "cursor") || Infinity;
  const rowAt = rowReader(scope, request);
  for (const [firstId, block] of blocks) {
    if (meter.isSliceFull()) yield;
    // The block's text and filter do not have the names under which shares are listed.
    const hasAlias = scope.aliasBlockIds.has(firstId);
    if (firstId >= beforeId || !(hasAlias || test.mayMatch(block)) || !scope.mightSeeBlock(firstId, block)) continue;
    const slots = slotsIn?.(block) ?? (hasAlias ? block.slotsWhere(() => true) : test.slotsOf(block));
    for (const slot of slots) {
      meter.charge(nameCost);
      if (meter.isSliceFull()) yield;
      const entryId = firstId + slot;
      if (entryId >= beforeId || !test.fits(block, slot, entryId)) continue;
      const row = rowAt(block, slot, entryId);
      if (!passesFilter(row) || !scope.seesEntry(entryId, block.parentIds[slot] ?? 0)) continue;
      meter.charge(1);
      if (isByAuthor(entryId)) yield row;
    }
    meter.charge(1);
  }
}

/**
 * Returns a function that builds the row for a slot of the index. The function reads the tables only if the request
 * needs a date or a folder size that the index does not hold.
 */
function rowReader({ tables, treeBytesOf }: SearchScope, { order, newest, filter }: SearchRequest) {
  const needsFolderSize = order?.by === SortKey.SIZE;
  const needsDate =
    order?.by === SortKey.DATE || (newest ?? filter?.modifiedFromMs ?? filter?.modifiedBeforeMs) !== undefined;
  return (block: NameBlock, slot: number, entryId: number): SortedRow => {
    const kind = fileKinds[block.kinds[slot] ?? 0] ?? "other";
    const dateMs = block.datesMs[slot] ?? unknownDateMs;
    const row = { entryId, name: block.nameAt(slot), kind, dateMs, sizeBytes: block.sizesBytes[slot] ?? 0 };
    const lacksValue = (needsDate && dateMs === unknownDateMs) || (needsFolderSize && kind === "folder");
    if (!lacksValue) return row;
    const { modifiedAtMs = 0n, treeBytes = 0n, restrictedTotals } = readWireEntry(tables, entryId) ?? {};
    const belowBytes = restrictedTotals === undefined ? Number(treeBytes) : treeBytesOf(entryId);
    return { ...row, dateMs: decodeFileTime(modifiedAtMs), sizeBytes: row.sizeBytes + belowBytes };
  };
}

/** Returns the test for the person who last changed a file. It reads the tables, so it comes after all other tests. */
function authorTest({ tables }: SearchScope, { filter }: SearchRequest): (entryId: number) => boolean {
  if (filter?.changedByEmail === undefined) return () => true;
  // The extra character keeps an address that is too long from matching an account.
  const userId = accountByEmail(tables, filter.changedByEmail.slice(0, emailBytesMax + 1))?.userId;
  const setAuthor = authorSetter(tables);
  return (entryId) => {
    const entry = readWireEntry(tables, entryId);
    if (entry !== undefined) setAuthor(entry);
    return Number(entry?.changedBy?.userId) === userId;
  };
}

/** Returns the test for a search filter. Throws `invalidArgument` if the filter names an unknown file type. */
function filterTest(filter: SearchFilter): (row: SortedRow) => boolean {
  const known = new Set<string>(fileKinds);
  if (!filter.kinds.every((kind) => known.has(kind)))
    throw new HoldfastError("invalidArgument", `The file type must be one of: ${fileKinds.join(", ")}.`);
  const kinds = new Set(filter.kinds.length === 0 ? known : filter.kinds);
  if ((filter.sizeFromBytes ?? filter.sizeBelowBytes) !== undefined) kinds.delete("folder");
  const [fromMs, beforeMs] = [
    decodeFileTime(filter.modifiedFromMs ?? -Infinity),
    decodeFileTime(filter.modifiedBeforeMs ?? Infinity),
  ];
  const [fromBytes, belowBytes] = [Number(filter.sizeFromBytes ?? 0), Number(filter.sizeBelowBytes ?? Infinity)];
  return ({ kind, dateMs, sizeBytes }) =>
    dateMs >= fromMs && dateMs < beforeMs && sizeBytes >= fromBytes && sizeBytes < belowBytes && kinds.has(kind);
}
