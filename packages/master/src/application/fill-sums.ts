import { updateUploadTotals } from "@holdfast/domain/files";
import {
  orderedCursorTable,
  orderedFamily,
  orderedNodeTable,
  readerOf,
  tablesOf,
  WriteBuffer,
  type TableReader,
} from "@holdfast/domain/store";
import {
  addSums,
  entryKind,
  entryTable,
  folderMetadataBytes,
  folderSumsTable,
  isGone,
  isTrashedItself,
  noSums,
  setSums,
  sumsFilledTable,
  sumsOf,
  trashSumsTable,
  uploadMetadataTable,
  uploadTable,
  type EntryRecord,
  type SumsRecord,
} from "@holdfast/domain/tree";
import type { KeyValueStore } from "@holdfast/runtime";
import { tableRange } from "../indexes/table-range.ts";

const batchRowsMax = 1024;

/** Whether the tables contain all the sums that `domain/usage` defines. Version 0.1.0 stored no metadata sums. */
export function areSumsFilled(tables: TableReader): boolean {
  return tables.get(sumsFilledTable, [])?.hasMetadata === true;
}

/**
 * Recomputes the sums for all folders, trashes and uploads in tables written by version 0.1.0. Nothing else may write
 * to the store while this function runs. Afterwards, events keep the sums up to date. A crash causes the computation to
 * start again from the beginning, because only the last batch marks the sums as complete.
 */
export async function fillSums(store: KeyValueStore): Promise<void> {
  const output = new BatchedOutput(store);
  const folders = new Map<number, EntryRecord>();
  const direct = new Map<number, SumsRecord>();
  const trashes = new Map<number, SumsRecord>();
  const reader = readerOf(store);
  for await (const [[entryId], entry] of tableRange(store, entryTable)) {
    if (entry.kind === entryKind.folder) {
      folders.set(entryId, entry);
      add(direct, entryId, { metadataBytes: folderMetadataBytes(reader, entryId, entry) });
      if (entry.parentId !== 0) add(direct, entry.parentId, { folderCount: 1 });
      else if (isTrashedItself(entry) && !isGone(reader, entry)) add(trashes, entry.ownerId, { folderCount: 1 });
      continue;
    }
    const sums = sumsOf(reader, entryId, entry);
    if (entry.parentId !== 0) add(direct, entry.parentId, sums);
    else if (!isGone(reader, entry)) add(trashes, entry.ownerId, sums);
    await output.writeIfFull();
  }
  for (const [folderId, sums] of sumsWithAllBelow(folders, direct)) {
    const folder = folders.get(folderId);
    if (folder === undefined || folder.isPurged) continue;
    setSums(output.tables, folderSumsTable, folderId, sums);
    if (isTrashedItself(folder) && !isGone(reader, folder)) add(trashes, folder.ownerId, sums);
    await output.writeIfFull();
  }
  for (const [ownerId, sums] of trashes) setSums(output.tables, trashSumsTable, ownerId, sums);
  await clearUploadTotals(store, output);
  for await (const [[uploadId], upload] of tableRange(store, uploadTable)) {
    updateUploadTotals(output.tables, uploadId, undefined, upload);
    await output.writeIfFull();
  }
  output.tables.set(sumsFilledTable, [], { hasCounts: true, hasMetadata: true });
  await output.finish();
}

/**
 * Deletes the stored upload totals. They may be out of date, because version 0.1.0 finishes uploads without updating
 * the totals.
 */
async function clearUploadTotals(store: KeyValueStore, output: BatchedOutput): Promise<void> {
  const prefix: [number] = [orderedFamily.linkUploads];
  for await (const [key] of tableRange(store, uploadMetadataTable)) output.tables.delete(uploadMetadataTable, key);
  for await (const [key] of tableRange(store, orderedNodeTable, { prefix }))
    output.tables.delete(orderedNodeTable, key);
  for await (const [key] of tableRange(store, orderedCursorTable, { prefix }))
    output.tables.delete(orderedCursorTable, key);
}

function add(sums: Map<number, SumsRecord>, id: number, change: Partial<SumsRecord>): void {
  sums.set(id, addSums(sums.get(id) ?? noSums, change));
}

/** Adds the sums of each folder's direct children to that folder and to all its ancestors. */
function sumsWithAllBelow(
  folders: ReadonlyMap<number, EntryRecord>,
  direct: ReadonlyMap<number, SumsRecord>,
): ReadonlyMap<number, SumsRecord> {
  const all = new Map<number, SumsRecord>();
  for (const [folderId, sums] of direct)
    for (let id = folderId; id !== 0; id = folders.get(id)?.parentId ?? 0) add(all, id, sums);
  return all;
}

/** Collects changed rows, and writes them to the store in bounded batches. */
class BatchedOutput {
  readonly #store: KeyValueStore;
  #buffer: WriteBuffer;

  constructor(store: KeyValueStore) {
    this.#store = store;
    this.#buffer = new WriteBuffer(store);
  }

  get tables(): ReturnType<typeof tablesOf> {
    return tablesOf(this.#buffer);
  }

  async writeIfFull(): Promise<void> {
    if (this.#buffer.rowCount() >= batchRowsMax) await this.finish();
  }

  async finish(): Promise<void> {
    const buffer = this.#buffer;
    this.#buffer = new WriteBuffer(this.#store);
    await this.#store.write(buffer.changes());
  }
}
