import { folderDepthMax } from "@holdfast/domain/changes";
import { tablesOf } from "@holdfast/domain/store";
import { MemoryView } from "@holdfast/domain/testing/memory-view";
import { entryKind, entryTable, newRecord } from "@holdfast/domain/tree";
import { expect, test } from "vitest";
import { FolderPaths, namesOf } from "./folder-paths.ts";

test("the paths of a very deep tree read each folder once, and end at the depth limit", () => {
  const depth = 5000;
  const tables = tablesOf(new MemoryView());
  for (let id = 1; id <= depth; id++) {
    const folder = { parentId: id - 1, name: String(id), kind: entryKind.folder, ownerId: 1 };
    tables.set(entryTable, [id], newRecord(folder, { index: 1, atMs: 1, actor: "" }));
  }
  let readCount = 0;
  const paths = new FolderPaths({ ...tables, get: (table, key) => (readCount++, tables.get(table, key)) });
  for (let id = depth; id > 0; id--) paths.of(id);
  expect(readCount).toBe(depth);
  expect(namesOf(paths.of(3))).toEqual(["2", "3"]);
  expect(namesOf(paths.of(depth))).toHaveLength(folderDepthMax);
});
