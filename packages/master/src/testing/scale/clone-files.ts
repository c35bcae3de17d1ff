import { must } from "@holdfast/base";
import { evolve } from "@holdfast/domain";
import { addToUsage, nextIds, noteId, type EvolveContext } from "@holdfast/domain/kernel";
import { DecodedRows, orderedIds, orderedInsert, readerOf, tablesOf, type Tables } from "@holdfast/domain/store";
import { writeChanges } from "@holdfast/domain/testing/check-row";
import { WriteBuffer } from "@holdfast/domain/testing/write-buffer";
import { addAboveFile, childrenSet, childSortKey, entryTable, sumsOf } from "@holdfast/domain/tree";
import type { KeyValueStore } from "@holdfast/runtime";
import { readProgress } from "../../application/fold-entry.ts";

const all = { offset: 0, limit: Infinity };
const firstRootId = 1;
const batchFolders = 100;

/**
 * Adds an account to a stopped master's tables, with copies of the first account's top-level folders and their packed
 * files. This is many times faster than copying them through the log. The copies refer to the same packs without
 * holding them, so no file may be deleted afterwards.
 */
export async function cloneFiles(store: KeyValueStore): Promise<void> {
  const reader = readerOf(store);
  const { appliedIndex, atMs } = readProgress(reader);
  const context = { index: appliedIndex, atMs, actor: "bench" };
  const [[userId = 0], [rootEntryId = 0]] = [nextIds(reader, "user"), nextIds(reader, "entry")];
  const user = { userId, email: `${userId}@example.org`, passwordHash: "$argon2id$x", isAdmin: false, rootEntryId };
  await change(store, (tables) => evolve(tables, { kind: "userCreated", ...user, phone: "", channels: [] }, context));
  const folderIds = orderedIds(reader, childrenSet(firstRootId), all);
  for (let at = 0; at < folderIds.length; at += batchFolders)
    await change(store, (tables) => {
      for (const id of folderIds.slice(at, at + batchFolders))
        cloneFolder(tables, id, { parentId: rootEntryId, ownerId: userId }, context);
    });
  await store.write([], { isDurable: true });
}

function change(store: KeyValueStore, work: (tables: Tables) => void): Promise<void> {
  const buffer = new WriteBuffer(store);
  const rows = new DecodedRows(readerOf(store));
  work(rows);
  writeChanges(rows, tablesOf(buffer));
  return store.write(buffer.changes());
}

function cloneFolder(
  tables: Tables,
  sourceId: number,
  place: Record<"parentId" | "ownerId", number>,
  context: EvolveContext,
): void {
  const rowOf = (id: number) => must(tables.get(entryTable, [id]), "a listed entry exists");
  // A file whose version is embedded in its row has the same id as that version.
  const parentId = Math.max(...nextIds(tables, "entry"), ...nextIds(tables, "version"));
  evolve(
    tables,
    { kind: "folderCreated", ...place, entryId: parentId, name: rowOf(sourceId).name, modifiedAtMs: 0 },
    context,
  );
  const files = orderedIds(tables, childrenSet(sourceId), all)
    .map(rowOf)
    .filter(({ onlyVersion }) => onlyVersion);
  for (const [position, source] of files.entries()) {
    const entryId = parentId + position + 1;
    const file = { ...source, parentId, ownerId: place.ownerId, versionId: entryId, oldestVersionId: entryId };
    tables.set(entryTable, [entryId], file);
    orderedInsert(tables, childrenSet(parentId), childSortKey({ kind: file.kind, name: file.name, entryId }));
    addAboveFile(tables, file, sumsOf(tables, entryId, file));
    addToUsage(tables, place.ownerId, { files: 1, bytes: file.sizeBytes });
  }
  tables.set(entryTable, [parentId], { ...rowOf(parentId), childCount: files.length });
  for (const kind of ["entry", "version"] as const) noteId(tables, kind, parentId + files.length);
}
