import { create } from "@bufbuild/protobuf";
import { EntrySchema } from "@holdfast/proto/model/v1/model";
import { expect, onTestFinished, test } from "vitest";
import { applyEntry } from "./apply-change.ts";
import { folderPages, resetDrive, setFolderPages, storeEntries } from "./drive-store.ts";
import { entryFromWire } from "./model/entry.ts";
import { emptyFolderPages, idsOf, withPage } from "./model/folder-pages.ts";

test("a restored entry appears even if the tab missed its deletion and listed the folder without it", () => {
  onTestFinished(resetDrive);
  const entry = entryFromWire(create(EntrySchema, { entryId: 2n, parentId: 1n, name: "Trips", revision: 5n }));
  storeEntries([entry]);
  setFolderPages(1, withPage(emptyFolderPages, 0, { ids: [], totalCount: 0, readAtIndex: 6 }));
  applyEntry({ ...entry, revision: 7 }, { sourceParentId: 0, atIndex: 7 });
  expect(idsOf(folderPages(1))).toEqual([2]);
});
