import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { EntryKind, EntrySchema } from "@holdfast/proto/model/v1/model";
import { expect, test } from "vitest";
import { comparisonOf } from "./entry-order.ts";
import { entryFromWire, formatEntrySize, mergeEntry } from "./entry.ts";

const folder = (fields: Omit<MessageInitShape<typeof EntrySchema>, "$typeName">) =>
  entryFromWire(create(EntrySchema, { kind: EntryKind.FOLDER, treeFolderCount: 0n, ...fields }));

test("a folder's size is the total of its contents, and is used for sorting", () => {
  const [small, large] = [folder({ name: "a", treeBytes: 5n }), folder({ name: "b", treeBytes: 2000n })];
  expect([small, large].sort(comparisonOf({ by: "size", isDescending: true }))).toEqual([large, small]);
});

test("an empty folder, a folder of empty files and an unknown size are formatted differently", () => {
  const folders = [folder({}), folder({ treeFolderCount: 1n }), folder({ treeFolderCount: undefined })];
  expect(folders.map(formatEntrySize)).toEqual(["Empty", "0 B", "–"]);
});

test("a late response does not replace a newer folder size", () => {
  const known = folder({ name: "old", treeBytes: 9n, treeRevision: 7n });
  const late = folder({ name: "new", treeBytes: 1n, treeRevision: 6n });
  expect(mergeEntry(late, known)).toMatchObject({ name: "new", sizeBytes: 9 });
  expect(mergeEntry(known, late)).toBe(known);
});
