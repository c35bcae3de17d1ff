import { create } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import {
  FoundEntrySchema,
  SearchResponseSchema,
  type FoundEntry,
  type SearchRequest,
  type SearchResponse,
} from "@holdfast/proto/master/v1/master";
import { ownView } from "../../domain/files/entries/access.ts";
import { entryToWire } from "../../domain/files/entries/entry-message.ts";
import { ownerOf } from "../../domain/files/entries/new-owners.ts";
import { entryTable } from "../../domain/files/entries/state.ts";
import type { Granted } from "../../domain/kernel/feature.ts";
import { pageLimit, requestInteger } from "../../domain/kernel/request.ts";
import { ownAccount } from "../../domain/kernel/resources.ts";
import type { TableReader } from "../../domain/store/tables.ts";
import { filterBitsOf } from "./name-block.ts";
import type { NameIndex } from "./name-index.ts";
import { parseSearch } from "./search-form.ts";

const textLengthMax = 255;
/** Blocks that are read, folders that are looked up and names that miss a wildcard before other work gets a turn: a few milliseconds. */
const sliceReadsMax = 1024;

/** What a search needs access to. */
export const searchAccess = { account: ownAccount, view: ownView };
type Asker = Granted<typeof searchAccess>;

/** A page of the entries whose names match. The index only suggests them; the tables say who may see them. */
export function* search(
  tables: TableReader,
  names: NameIndex,
  request: SearchRequest,
  asker: Asker,
): Generator<undefined, SearchResponse, undefined> {
  if (request.text.length > textLengthMax)
    throw new HoldfastError("invalidArgument", `A search has at most ${textLengthMax} characters.`);
  const query = parseSearch(request.text);
  const { words } = query;
  const bits = words.flatMap((word) => filterBitsOf(word)).reverse();
  const limit = pageLimit(request.limit, { whenZero: 50, max: 200 });
  const beforeId = requestInteger(request.cursor, "cursor") || Infinity;
  const view = viewOf(tables, asker);
  const answer = create(SearchResponseSchema, { isIncomplete: !names.isComplete });
  let reads = 0;
  const seesOwner = memoised(view.seesOwner);
  const seesFolder = memoised((folderId) => {
    reads++;
    return view.locate(folderId) !== undefined;
  });
  for (const [firstId, block] of words.length === 0 ? [] : names.blocks()) {
    if (firstId >= beforeId || !block.mayContain(bits) || !block.ownerIds.some(seesOwner)) continue;
    for (const slot of block.find(words)) {
      if (firstId + slot >= beforeId || !seesFolder(block.parentIds[slot] ?? 0)) continue;
      if (!query.fits(block.nameAt(slot))) {
        reads++;
        continue;
      }
      const found = view.describe(firstId + slot);
      if (found === undefined) continue;
      if (answer.entries.length === limit) return { ...answer, cursor: BigInt(firstId + slot + 1) };
      answer.entries.push(found);
    }
    if (++reads < sliceReadsMax) continue;
    reads = 0;
    yield;
  }
  return answer;
}

/** The tables as the caller may see them. */
function viewOf(tables: TableReader, { account: { userId }, view: { topId, find: locate } }: Asker) {
  const describe = (entryId: number): FoundEntry | undefined => {
    const found = locate(entryId);
    if (found === undefined) return undefined;
    const { entry, ancestorIds } = found;
    const belowTop = ancestorIds.slice(0, topId === 0 ? -1 : ancestorIds.indexOf(topId));
    const folders = belowTop.map((id) => tables.get(entryTable, [id])?.name).reverse();
    return create(FoundEntrySchema, {
      entry: entryToWire(tables, entryId, entry),
      folderPath: `/${folders.join("/")}`,
    });
  };
  // `seesOwner` only spares the lookups of other accounts' names; `locate` judges. Sharing has to widen it.
  return { locate, describe, seesOwner: (ownerId: number) => ownerOf(tables, { ownerId }) === userId };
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
