import { tablesOf, WriteBuffer } from "@holdfast/domain/store";
import { entryKind, entryTable, newRecord } from "@holdfast/domain/tree";
import type { KeyValueStore } from "@holdfast/runtime";

/** This is far above the ids that a new cluster assigns. */
const firstId = 1_000_000;
const folderEntries = 20;

/**
 * Writes a tree of folders and entries into the tables of stopped masters. The entries are useful only for search,
 * because no other table is filled.
 */
export async function fillNames(
  stores: readonly KeyValueStore[],
  { ownerId, rootId }: { readonly ownerId: number; readonly rootId: number },
  names: readonly string[],
): Promise<void> {
  const batchRows = 8192;
  for (let start = 0; start < names.length; start += batchRows) {
    const buffer = new WriteBuffer({ get: () => undefined });
    const tables = tablesOf(buffer);
    for (const [offset, name] of names.slice(start, start + batchRows).entries()) {
      const position = start + offset;
      const isFolder = position % folderEntries === 0;
      const parentNumber = Math.floor(position / folderEntries ** (isFolder ? 2 : 1));
      const parentId = position === 0 ? rootId : firstId + parentNumber * folderEntries;
      const fields = { name, ownerId, parentId, kind: isFolder ? entryKind.folder : entryKind.file };
      tables.set(entryTable, [firstId + position], newRecord(fields, { index: 1, atMs: 1, actor: "bench" }));
    }
    await Promise.all(stores.map((store) => store.write(buffer.changes())));
  }
}
