import { fileKinds, HoldfastError, parseSearch } from "@holdfast/base";
import { SortKey } from "@holdfast/proto/master/v1/entries";
import { type SearchFilter, type SearchRequest } from "@holdfast/proto/master/v1/search";
import { type SortedRow } from "../../domain/files/entries/sorted-page.ts";
import { ownView } from "../../domain/files/tree/access.ts";
import { readWireEntry } from "../../domain/files/tree/entry-message.ts";
import { holderOf } from "../../domain/files/tree/held-shares.ts";
import { memoised } from "../../domain/files/tree/ids.ts";
import { resolveOwnerId } from "../../domain/files/tree/new-owners.ts";
import { allReceived } from "../../domain/files/tree/received-shares.ts";
import type { Granted, Slices } from "../../domain/kernel/feature.ts";
import { requestInteger } from "../../domain/kernel/request.ts";
import { ownAccount } from "../../domain/kernel/resources.ts";
import type { TableReader } from "../../domain/store/tables.ts";
import { filterBitsOf, unknownDateMs, type NameBlock } from "./name-block.ts";
import type { NameIndex } from "./name-index.ts";

/**
 * A search yields to other work after this many reads, which take a few milliseconds. Each block, row lookup and match
 * counts as one read.
 */
export const sliceReadsMax = 1024;
/** The estimated fixed cost of testing one name, expressed as a number of compared characters. */
const charactersPerName = 8;
/** The number of compared characters that count as one read. */
const charactersPerRead = 255;

/** The access that a search requires. */
export const searchAccess = { account: ownAccount, view: ownView };
/** The caller of a search, with the access that the caller has been granted. */
export type Asker = Granted<typeof searchAccess>;

/** The part of the name index that a search examines. */
interface Candidates {
  readonly blocks: ReturnType<NameIndex["blocks"]>;
  /** Returns the slots of a block to examine, in descending order. The names in other slots are not read. */
  readonly slotsIn?: (block: NameBlock) => readonly number[];
  /** Restricts the search to the descendants of this folder. The value 0 means that there is no restriction. */
  readonly belowId?: number;
}

/** The work that a search has done since it last yielded to other work. */
interface Slice {
  reads: number;
}

/**
 * Yields the matching entries in folders that the asker can see. Matches are produced block by block, in descending id
 * order within each block. The generator yields undefined when it should pause to let other work run.
 */
export function* matches(
  tables: TableReader,
  { blocks, slotsIn, belowId = 0 }: Candidates,
  request: SearchRequest,
  asker: Asker,
): Generator<SortedRow | undefined, void, undefined> {
  const names = nameTests(request, slotsIn);
  const passesFilter = request.filter === undefined ? () => true : filterTest(request.filter);
  // The request for the first page has the cursor 0, which means that there is no upper limit.
  const beforeId = requestInteger(request.cursor, "cursor") || Infinity;
  const slice: Slice = { reads: 0 };
  const { mightSeeOwner, seesEntry } = yield* accessTests(tables, asker, belowId, slice);
  const rowAt = rowReader(tables, request, slice);
  if (names.matchesNothing) return;
  for (const [firstId, block] of blocks) {
    if (firstId >= beforeId || !names.mayMatch(block) || !block.ownerIds.some(mightSeeOwner)) continue;
    const slots = names.slotsOf(block).filter((slot) => firstId + slot < beforeId);
    for (const slot of slots) {
      const row = rowAt(block, slot, firstId + slot);
      if (!passesFilter(row) || !names.fits(row.name) || !seesEntry(row.entryId, block.parentIds[slot] ?? 0)) continue;
      slice.reads++;
      yield row;
    }
    slice.reads += 1 + (slots.length * (charactersPerName + request.text.length)) / charactersPerRead;
    if (slice.reads < sliceReadsMax) continue;
    slice.reads = 0;
    yield;
  }
}

/**
 * Returns the tests that compare names with the search text. They range from a cheap test of a whole block to an exact
 * test of one name.
 */
function nameTests(request: SearchRequest, slotsIn: Candidates["slotsIn"]) {
  const { text, filter } = request;
  const query = parseSearch(text, request);
  // If the request has a filter but no text, search for the empty word, which matches every name.
  const words = query.words.length === 0 && filter !== undefined ? [""] : query.words;
  const bits = words.flatMap((word) => filterBitsOf(word)).reverse();
  const halvesBits = query.halves.map((halves) => halves.map((half) => filterBitsOf(half)));
  return {
    matchesNothing: words.length === 0,
    mayMatch: (block: NameBlock): boolean =>
      block.mayContain(bits) && halvesBits.every((halves) => halves.some((half) => block.mayContain(half))),
    slotsOf: (block: NameBlock): readonly number[] =>
      slotsIn?.(block).filter((slot) => text === "" || words.every((word) => block.nameAt(slot).includes(word))) ??
      block.find(words),
    fits: (name: string): boolean => query.fits(name),
  };
}

interface AccessTests {
  /**
   * A quick test that lets a search skip the blocks of other accounts. It grants no access; `seesEntry` decides that.
   */
  readonly mightSeeOwner: (storedOwnerId: number) => boolean;
  readonly seesEntry: (entryId: number, parentId: number) => boolean;
}

/** Loads the shares that the caller has received, and returns the access tests. See `Candidates` for `belowId`. */
function* accessTests(
  tables: TableReader,
  { account, view }: Asker,
  belowId: number,
  slice: Slice,
): Slices<AccessTests> {
  const shared = (yield* allReceived(tables, holderOf(tables, account.userId))).map(({ found }) => found);
  const sharedIds = new Set(shared.filter(({ isInTrash }) => !isInTrash).map(({ entryId }) => entryId));
  const ownerIds = new Set([account.userId, ...shared.map(({ ownerId }) => ownerId)]);
  const isEverywhere = belowId === 0;
  const seesFolder = memoised((folderId) => {
    slice.reads++;
    const found = view.find(folderId);
    return found !== undefined && (isEverywhere || folderId === belowId || found.ancestorIds.includes(belowId));
  });
  return {
    mightSeeOwner: memoised((storedOwnerId) => {
      const { ownerId, isTransferring } = resolveOwnerId(tables, storedOwnerId);
      return isTransferring || ownerIds.has(ownerId);
    }),
    // A shared entry is visible to the asker even if the entry's parent folder is not.
    seesEntry: (entryId, parentId) =>
      isEverywhere && sharedIds.has(entryId) ? view.find(entryId) !== undefined : seesFolder(parentId),
  };
}

/**
 * Returns a function that builds the row for a slot of the index. The function reads the tables only if the request
 * needs a date or a folder size that the index does not hold.
 */
function rowReader(tables: TableReader, { order, newest, filter }: SearchRequest, slice: Slice) {
  const needsFolderSize = order?.by === SortKey.SIZE;
  const needsDate =
    order?.by === SortKey.DATE || (newest ?? filter?.modifiedFromMs ?? filter?.modifiedBeforeMs) !== undefined;
  return (block: NameBlock, slot: number, entryId: number): SortedRow => {
    const kind = fileKinds[block.kinds[slot] ?? 0] ?? "other";
    const dateMs = block.datesMs[slot] ?? unknownDateMs;
    const row = { entryId, name: block.nameAt(slot), kind, dateMs, sizeBytes: block.sizesBytes[slot] ?? 0 };
    const lacksValue = (needsDate && dateMs === unknownDateMs) || (needsFolderSize && kind === "folder");
    if (!lacksValue) return row;
    slice.reads++;
    const { modifiedAtMs = 0n, treeBytes = 0n } = readWireEntry(tables, entryId) ?? {};
    return { ...row, dateMs: Number(modifiedAtMs), sizeBytes: row.sizeBytes + Number(treeBytes) };
  };
}

/** Returns the test for a search filter. Throws `invalidArgument` if the filter names an unknown file type. */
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
