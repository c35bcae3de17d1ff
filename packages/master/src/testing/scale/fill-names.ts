import { must } from "@holdfast/base";
import { orderedInsert, tablesOf } from "@holdfast/domain/store";
import { WriteBuffer } from "@holdfast/domain/testing/write-buffer";
import { childrenSet, childSortKey, entryKind, entryTable, newRecord } from "@holdfast/domain/tree";
import type { KeyValueStore } from "@holdfast/runtime";

/** This is far above the ids that a new cluster assigns. */
const firstId = 1_000_000;
const folderEntries = 20;

/**
 * Writes a tree of folders and entries into the tables of stopped masters. The entries are useful only for search,
 * because they have no versions and no totals.
 */
export async function fillNames(
  stores: readonly KeyValueStore[],
  { ownerId, rootId }: { readonly ownerId: number; readonly rootId: number },
  names: readonly string[],
): Promise<void> {
  const batchRows = 8192;
  for (let start = 0; start < names.length; start += batchRows) {
    const buffer = new WriteBuffer(must(stores[0], "a cluster has a master"));
    const tables = tablesOf(buffer);
    for (const [offset, name] of names.slice(start, start + batchRows).entries()) {
      const position = start + offset;
      const isFolder = position % folderEntries === 0;
      const parentNumber = Math.floor(position / folderEntries ** (isFolder ? 2 : 1));
      const parentId = position === 0 ? rootId : firstId + parentNumber * folderEntries;
      const fields = { name, ownerId, parentId, kind: isFolder ? entryKind.folder : entryKind.file };
      tables.set(entryTable, [firstId + position], newRecord(fields, { index: 1, atMs: 1, actor: "bench" }));
      orderedInsert(tables, childrenSet(parentId), childSortKey({ ...fields, entryId: firstId + position }));
      const parent = must(tables.get(entryTable, [parentId]), "a folder comes before its children");
      tables.set(entryTable, [parentId], { ...parent, childCount: parent.childCount + 1 });
    }
    await Promise.all(stores.map((store) => store.write(buffer.changes())));
  }
}
