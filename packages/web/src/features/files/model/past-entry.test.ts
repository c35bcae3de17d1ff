import { create } from "@bufbuild/protobuf";
import { EntrySchema } from "@holdfast/proto/model/v1/model";
import { afterEach, expect, test } from "vitest";
import { entriesOf, resetDrive, storeEntries } from "../drive-store.ts";
import { entryAt, requestFor } from "./past-entry.ts";

afterEach(resetDrive);

const file = (name: string, revision: bigint) => create(EntrySchema, { entryId: 5n, parentId: 2n, name, revision });

test("a past entry replaces that of another time, but never the present one", () => {
  storeEntries([
    entryAt(file("now", 9n), undefined),
    entryAt(file("later", 8n), 2000),
    entryAt(file("first", 3n), 1000),
  ]);
  expect(entriesOf([5])).toMatchObject([{ id: 5, parentId: 2, name: "now" }]);
  expect(entriesOf([5], 1000)).toMatchObject([{ id: 5, parentId: 2, name: "first" }]);
  expect(requestFor(5, 1000)).toEqual({ entryId: 5n, atMs: 1000n });
});

test("the URLs of a file include the time only if the file is no longer the same", () => {
  const queries = [{}, { hasChanged: true }, { hasMoved: true }, { isDeleted: true }].map(
    (past) => entryAt(create(EntrySchema, { entryId: 5n, past }), 1000).past?.query,
  );
  expect(queries).toEqual(["", "at=1000&", "at=1000&", "at=1000&"]);
});
