import { create } from "@bufbuild/protobuf";
import { HoldfastError, must, phrase, safeInteger } from "@holdfast/base";
import {
  GetTreeResponseSchema,
  TreeEntrySchema,
  type GetTreeRequest,
  type GetTreeResponse,
  type TreeEntry,
} from "@holdfast/proto/master/v1/archives";
import { EntryKind } from "@holdfast/proto/model/v1/model";
import type { QueryContext, Slices } from "../../kernel/feature.ts";
import { absent } from "../../kernel/refusals.ts";
import { orderedIds } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { isClosed, type View } from "../../tree/access/access.ts";
import { visibleCollection } from "../../tree/access/collections.ts";
import { childrenSet, entryKind, entryTable } from "../../tree/entries/entries.ts";
import type { EntryRecord } from "../../tree/entries/entry-record.ts";
import { visibleItems } from "../../tree/listings/collection-items.ts";
import { shownEntry } from "../../tree/listings/shown.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";
import { modificationTime, readVersion } from "../../tree/versions/versions.ts";

/** The maximum number of entries in one answer. It is limited because the answer must fit into one message. */
const entriesMax = 200_000;
const pageEntries = 1000;

/** Returns the requested files, folders and collections with everything in them. */
export function* getTree(
  tables: TableReader,
  request: GetTreeRequest,
  { index, view }: QueryContext & { readonly view: View },
): Slices<GetTreeResponse> {
  const entries: TreeEntry[] = [];
  const collaboratorEntryIds: bigint[] = [];
  const { principal } = view;
  function* addSubtree(top: LocatedEntry, topDepth: number): Slices<void> {
    for (const entry of walk(tables, view, top.entryId)) {
      if (entry.depth === 0) entry.name = shownEntry(tables, view, top).name;
      entry.depth += topDepth;
      addToTree(entries, entry);
      yield;
    }
  }
  for (const wanted of request.entryIds) {
    yield;
    const entryId = safeInteger(wanted, "entry_ids");
    const found = view.find(entryId);
    const collection = found === undefined ? visibleCollection(tables, principal, entryId) : undefined;
    if (found === undefined && collection === undefined) throw absent("oneOfItems");
    if (principal.kind !== "account" || principal.userId !== found?.ownerId) collaboratorEntryIds.push(wanted);
    if (request.isCheck === true) continue;
    if (found !== undefined) yield* addSubtree(found, 0);
    if (collection === undefined) continue;
    const folder = { name: collection.name, kind: EntryKind.FOLDER, modifiedAtMs: BigInt(collection.createdAtMs) };
    addToTree(entries, create(TreeEntrySchema, { entryId: wanted, ...folder }));
    for (const item of yield* visibleItems(tables, view, collection)) yield* addSubtree(item, 1);
  }
  return create(GetTreeResponseSchema, { entries, index, collaboratorEntryIds });
}

/** Appends an entry to the answer of `getTree`. Errors: `tooLarge`. */
export function addToTree(entries: TreeEntry[], entry: TreeEntry): void {
  if (entries.length === entriesMax)
    throw new HoldfastError(
      "tooLarge",
      phrase("You can download at most {limit} files and folders at a time. Select fewer items.", {
        limit: entriesMax,
      }),
    );
  entries.push(entry);
}

/** Yields a subtree depth first, keeping one iterator for each open folder. */
function* walk(tables: TableReader, { principal }: View, topId: number): Generator<TreeEntry, void, undefined> {
  const open: Iterator<number, undefined>[] = [[topId].values()];
  for (let siblings = open.at(-1); siblings !== undefined; siblings = open.at(-1)) {
    const { value: entryId } = siblings.next();
    if (entryId === undefined) {
      open.pop();
      continue;
    }
    const entry = must(tables.get(entryTable, [entryId]), "a folder's child exists");
    if (isClosed(tables, principal, entryId, entry)) continue;
    yield treeEntry(tables, entryId, entry, open.length - 1);
    if (entry.childCount > 0) open.push(childIds(tables, entryId, entry.childCount));
  }
}

function* childIds(tables: TableReader, folderId: number, childCount: number): Generator<number, undefined> {
  for (let offset = 0; offset < childCount; offset += pageEntries)
    yield* orderedIds(tables, childrenSet(folderId), { offset, limit: pageEntries });
}

function treeEntry(tables: TableReader, entryId: number, entry: EntryRecord, depth: number): TreeEntry {
  const isFolder = entry.kind === entryKind.folder;
  const version = isFolder ? undefined : readVersion(tables, entry.versionId);
  const modifiedAtMs = modificationTime(entry, (version ?? entry).createdAtMs);
  return create(TreeEntrySchema, {
    entryId: BigInt(entryId),
    depth,
    name: entry.name,
    kind: isFolder ? EntryKind.FOLDER : EntryKind.FILE,
    versionId: BigInt(entry.versionId),
    sizeBytes: BigInt(entry.sizeBytes),
    modifiedAtMs: BigInt(modifiedAtMs),
    ...(version?.crc32 === undefined ? {} : { crc32: version.crc32 }),
  });
}
