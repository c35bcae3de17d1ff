import { must } from "@holdfast/base";
import { evolve } from "@holdfast/domain";
import { addToUsage, nextIds, noteId, type EvolveContext } from "@holdfast/domain/kernel";
import { readerOf, tablesOf } from "@holdfast/domain/store";
import { WriteBuffer } from "@holdfast/domain/testing/write-buffer";
import { addAboveFile, entryTable, sumsOf } from "@holdfast/domain/tree";
import type { KeyValueChange, KeyValueStore } from "@holdfast/runtime";
import { readProgress } from "../../application/fold-entry.ts";
import { candidateRows, chunkRows, copySetChunkRows, setCopySets, setInventories } from "./fill-chunks.ts";
import {
  largeFileRows,
  entryIdOf,
  fileOf,
  fileRows,
  folderCount,
  folderRows,
  orderRows,
  versionRows,
  type ScaleFiles,
} from "./fill-files.ts";
import { ScaleReplicas, type ScaleInventories } from "./scale-replicas.ts";
import { scaleChunkBytes, type ScaleSize } from "./scale-size.ts";

/** Rows written in one batch. */
const batchRows = 8192;

export interface FilledStore {
  readonly inventories: ScaleInventories;
  readonly setCount: number;
  readonly rowCount: number;
}

/**
 * Adds the files and chunks of a large cluster to a stopped master's projections. The nodes must already have joined,
 * and the cluster must have no files.
 *
 * Applying the events for ten million files takes more than an hour, so this function writes the rows directly, table
 * by table in key order. A test checks that the rows match those produced by each file's events (`chunksGranted`,
 * `fileCreated`, `chunkPlaced`, `versionCommitted`).
 */
export async function fillStore(store: KeyValueStore, size: ScaleSize): Promise<FilledStore> {
  const replicas = new ScaleReplicas(size);
  const sets = replicas.sets();
  const inventories = replicas.inventories();
  const { appliedIndex, atMs } = readProgress(readerOf(store));
  const files = await foldFolders(store, { size, context: { index: appliedIndex, atMs, actor: "bench" } });
  const reader = readerOf(store);
  const folderOf = (folderId: number) => must(reader.get(entryTable, [folderId]), "the folder was folded");
  const holderOf = (chunkId: number) => {
    const number = fileOf(size, chunkId);
    return { holderEntryId: entryIdOf(files, number), holderVersionId: number };
  };
  let rowCount = 0;
  for (const rows of [
    orderRows(files),
    folderRows(files, folderOf),
    fileRows(files),
    largeFileRows(files),
    versionRows(files),
    chunkRows(replicas, holderOf),
    copySetChunkRows(sets),
    candidateRows(size.chunkCount),
  ])
    rowCount += await writeAll(store, rows);
  const buffer = new WriteBuffer(store);
  const tables = tablesOf(buffer);
  setCopySets(tables, sets);
  setInventories(tables, inventories);
  noteId(tables, "grant", 1);
  noteId(tables, "chunk", size.chunkCount);
  noteId(tables, "version", files.count);
  noteId(tables, "entry", entryIdOf(files, files.count));
  addToUsage(tables, files.ownerId, { files: files.count, bytes: size.chunkCount * scaleChunkBytes });
  for (let number = 1; number <= files.count; number++) {
    const entryId = entryIdOf(files, number);
    const entry = must(reader.get(entryTable, [entryId]), "the file was written");
    addAboveFile(tables, entry, sumsOf(reader, entryId, entry));
  }
  await store.write(buffer.changes());
  await store.write([], { isDurable: true });
  return { inventories, setCount: sets.keys.length, rowCount: rowCount + buffer.changes().length };
}

/** Creates an account and its folders by applying their events. */
async function foldFolders(
  store: KeyValueStore,
  { size, context }: { readonly size: ScaleSize; readonly context: EvolveContext },
): Promise<ScaleFiles> {
  const buffer = new WriteBuffer(store);
  const tables = tablesOf(buffer);
  const [userId = 1] = nextIds(tables, "user");
  const [rootEntryId = 1] = nextIds(tables, "entry");
  const user = { userId, email: "scale@example.org", passwordHash: "$argon2id$x", isAdmin: false, rootEntryId };
  evolve(tables, { kind: "userCreated", ...user, phone: "", channels: [] }, context);
  const files = {
    ownerId: userId,
    count: fileOf(size, size.chunkCount),
    size,
    firstFolderId: rootEntryId + 1,
    context,
  };
  for (let number = 1; number <= folderCount(files); number++) {
    const folder = { entryId: rootEntryId + number, parentId: rootEntryId, name: `folder ${number}`, ownerId: userId };
    evolve(tables, { kind: "folderCreated", ...folder, modifiedAtMs: 0 }, context);
  }
  await store.write(buffer.changes());
  return files;
}

async function writeAll(store: KeyValueStore, rows: Iterable<KeyValueChange>): Promise<number> {
  let rowCount = 0;
  let batch: KeyValueChange[] = [];
  let written: Promise<void> = Promise.resolve();
  for (const row of rows) {
    batch.push(row);
    if (batch.length < batchRows) continue;
    rowCount += batch.length;
    await written;
    written = store.write(batch);
    batch = [];
  }
  await written;
  await store.write(batch);
  return rowCount + batch.length;
}
