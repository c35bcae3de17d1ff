import { asAccount } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { expect, test } from "vitest";
import { commitFile, DomainWorld } from "../../testing/domain-world.ts";
import { recentFilesMax, recentTable } from "./list.ts";

function setUp() {
  const world = new DomainWorld();
  const { userId, rootId } = world.user();
  const open = (entryId: number) => world.run({ kind: "recordOpening", userId, entryId });
  const listed = (folderId = 0) =>
    world
      .ask(asAccount(userId, folderId), "listRecent", {})
      .files.map(({ entry, reason }) => `${entry?.name} ${reason}`);
  return { world, userId, rootId, open, listed };
}

test("Recent lists the files that the person worked on, if they are still accessible and not in the trash", () => {
  const { world, userId, rootId, open, listed } = setUp();
  const folderId = world.folder(userId, rootId, "Trips");
  const entryId = world.file(userId, folderId, "a");
  for (const name of ["b", "c"]) world.file(userId, rootId, name);
  world.must(commitFile({ userId, parentId: rootId, name: "b", conflict: ConflictPolicy.REPLACE, modifiedAtMs: 1 }));
  expect([open(entryId), open(folderId)]).toEqual([{}, "invalidArgument"]);
  expect([listed(), listed(folderId)]).toEqual([["a opened", "b changed", "c uploaded"], ["a opened"]]);
  world.must({ kind: "trashEntry", userId, entryId: folderId, onlyIfEmpty: false });
  expect(listed()).toEqual(["b changed", "c uploaded"]);
});

test("the stored files of an encrypted folder are not listed", () => {
  const { world, userId, rootId, listed } = setUp();
  for (const name of ["masterkey.cryptomator", "dir.c9r", "name.c9s", "a"]) world.file(userId, rootId, name);
  expect(listed()).toEqual(["a uploaded"]);
});

test("the files of a copied folder are not listed", () => {
  const { world, userId, rootId, listed } = setUp();
  const folderId = world.folder(userId, rootId, "Trips");
  const entryId = world.file(userId, folderId, "a");
  const copy = { kind: "copyEntry", userId, targetParentId: rootId, conflict: ConflictPolicy.FAIL } as const;
  world.must({ ...copy, entryId: folderId, targetName: "Trips 2" });
  world.must({ ...copy, entryId, targetName: "b" });
  expect(listed()).toEqual(["b uploaded", "a uploaded"]);
});

test("opening a file again immediately writes no event", () => {
  const { world, userId, rootId, open } = setUp();
  const entryIds = ["a", "b"].map((name) => world.file(userId, rootId, name));
  const countAfterOpening = () => {
    for (const entryId of entryIds) open(entryId);
    return world.history.filter(({ kind }) => kind === "fileOpened").length;
  };
  expect([countAfterOpening(), countAfterOpening()]).toEqual([2, 2]);
  world.atMs += 60_000;
  expect(countAfterOpening()).toBe(4);
});

test("uploading and deleting a large folder keeps the earlier files listed, and frees its slots", () => {
  const { world, userId, rootId, listed } = setUp();
  const upload = (parentId: number, count: number, prefix: string) => {
    for (let number = 0; number < count; number++) world.file(userId, parentId, `${prefix}${number}`);
  };
  upload(rootId, 10, "earlier");
  const folderId = world.folder(userId, rootId, "Photos");
  upload(folderId, 150, "photo");
  expect([listed().length, listed()[0]]).toEqual([recentFilesMax, "photo149 uploaded"]);
  world.must({ kind: "trashEntry", userId, entryId: folderId, onlyIfEmpty: false });
  expect(listed()).toHaveLength(10);
  world.atMs += 2 * 3_600_000;
  upload(rootId, 90, "later");
  expect(listed()).toHaveLength(recentFilesMax);
});

test("the list is bounded, and is deleted with its account", () => {
  const { world, userId, rootId, listed } = setUp();
  for (let count = 0; count <= recentFilesMax; count++) world.file(userId, rootId, `${count}`);
  expect([listed().length, listed().at(-1)]).toEqual([recentFilesMax, "0 uploaded"]);
  world.must({ kind: "removeUser", userId, heirId: world.user("bob@example.org").userId });
  expect(world.tables.get(recentTable, [userId])).toBeUndefined();
});
