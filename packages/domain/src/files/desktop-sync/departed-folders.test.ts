import { dayMs, roles } from "@holdfast/base";
import { expect, test } from "vitest";
import { decideContinuePurge } from "../../changes/deletion/purge.ts";
import { upkeepEvents } from "../../history/expiry/expiry.ts";
import type { EventOf } from "../../kernel/events.ts";
import { checkAgreement, rows } from "../../testing/check-agreement.ts";
import { DomainWorld, moveEntry } from "../../testing/domain-world.ts";
import { tombstoneTable } from "../../tree/past/tombstones.ts";

/** Records the start of a client's run. The id of the user's first app password is the user's own id. */
function startRun(world: DomainWorld, userId: number, fields: Partial<EventOf<"syncProgressRecorded">> = {}): void {
  const progress = { deviceId: userId, runIndex: 0, versionIds: [], changedFolderId: 0 };
  const pairing = { pairingKey: 1, clearedIndex: 0, waitingFolderId: 0, relistsWaiting: true, hasEarlierRuns: false };
  world.fold([{ kind: "syncProgressRecorded", userId, ...progress, ...pairing, ...fields }]);
}

/** Ann shares "P" with Bo and Cy, and only Cy can open its restricted subfolder. She then empties her trash. */
function start({ hasClients }: { readonly hasClients: boolean }) {
  const world = new DomainWorld();
  const { userId, rootId } = world.user();
  const [bo, cy] = [world.user("bo@example.org").userId, world.user("cy@example.org").userId];
  for (const id of hasClients ? [bo, cy] : []) startRun(world, id);
  const folder = (parentId: number, name: string) => world.folder(userId, parentId, name);
  const trash = (entryId: number) => world.must({ kind: "trashEntry", userId, entryId, onlyIfEmpty: false });
  const share = (entryId: number, granteeIds: number[]) =>
    world.must({ kind: "setShares", userId, entryId, granteeIds, granteeNames: [], role: roles.viewer });
  const sharedId = folder(rootId, "P");
  trash(folder(sharedId, "deleted before the share"));
  share(sharedId, [bo, cy]);
  const [goneId, movedId] = [folder(sharedId, "gone"), folder(sharedId, "moved")];
  folder(goneId, "open");
  const closedId = folder(goneId, "closed");
  world.fold([{ kind: "restrictionSet", entryId: closedId, isOn: true }]);
  share(closedId, [cy]);
  folder(closedId, "secret");
  world.must(moveEntry({ userId, entryId: movedId, targetParentId: rootId }));
  folder(movedId, "private");
  for (const entryId of [goneId, movedId]) trash(entryId);
  world.must({ kind: "emptyTrash", userId });
  const list = (id: number, path: string) =>
    world.ask({ kind: "account", userId: id, folderId: 0, deviceId: id }, "listDeletedFolders", {
      path: `/Shared with me/P${path}`,
      pairingKey: 1,
    });
  const purgeOne = () => world.apply(decideContinuePurge(world.tables, 1)) > 0;
  return { world, bo, cy, list, purgeOne, tombstoneCount: () => rows(world, tombstoneTable.tag).length };
}

test("at every step of a permanent deletion, a client sees the deleted folders that its user could open", () => {
  const { bo, cy, list, purgeOne } = start({ hasClients: true });
  const namesFor = (id: number) => ["", "/gone", "/gone/closed", "/moved"].map((path) => list(id, path).names.sort());
  do {
    expect(namesFor(bo)).toEqual([["gone"], ["closed", "open"], [], []]);
    expect(namesFor(cy)).toEqual([["gone"], ["closed", "open"], ["secret"], []]);
  } while (purgeOne());
});

test("the names of permanently deleted folders expire with the history", () => {
  const { world, bo, list, purgeOne, tombstoneCount } = start({ hasClients: true });
  while (purgeOne());
  const wait = (days: number) =>
    world.runFor(days * dayMs, () => {
      while (world.apply({ events: upkeepEvents(world.tables), outcome: {} }) > 0);
    });
  wait(29);
  expect(list(bo, "").names).toEqual(["gone"]);
  wait(3);
  expect([list(bo, "").names, tombstoneCount()]).toEqual([[], 0]);
  checkAgreement(world);
});

test("no names are kept if no desktop client uses the cluster", () => {
  const { purgeOne, tombstoneCount } = start({ hasClients: false });
  while (purgeOne());
  expect(tombstoneCount()).toBe(0);
});

/** Ann shares "P", which contains "sub/deep", with Bo. Each step takes a second. */
function shared() {
  const world = new DomainWorld();
  const { userId, rootId } = world.user();
  const bo = world.user("bo@example.org").userId;
  const ids = new Map([["", rootId]]);
  const id = (name: string) => ids.get(name) ?? 0;
  const step =
    <A extends unknown[]>(act: (...names: A) => unknown) =>
    (...names: A) => {
      act(...names);
      world.runFor(1000, () => undefined);
    };
  const ann = {
    create: step((parent: string, name: string) => ids.set(name, world.folder(userId, id(parent), name))),
    trash: step((name: string) => world.must({ kind: "trashEntry", userId, entryId: id(name), onlyIfEmpty: false })),
    move: step((name: string, parent: string, targetName: string = "") =>
      world.must(moveEntry({ userId, entryId: id(name), targetParentId: id(parent), targetName })),
    ),
    restrict: step((name: string, isOn: boolean) => world.fold([{ kind: "restrictionSet", entryId: id(name), isOn }])),
    share: step((name: string = "P") =>
      world.must({
        kind: "setShares",
        userId,
        entryId: id(name),
        granteeIds: [bo],
        granteeNames: [],
        role: roles.editor,
      }),
    ),
    unshare: step(() => world.fold([{ kind: "shareRemoved", entryId: id("P"), granteeId: bo, userId }])),
  };
  for (const [parent, name] of [
    ["", "P"],
    ["P", "sub"],
    ["sub", "deep"],
    ["", "private"],
  ] as const)
    ann.create(parent, name);
  ann.share();
  startRun(world, bo);
  const account = { kind: "account", userId: bo, folderId: 0, deviceId: bo } as const;
  const list = (path: string, { deviceId = bo, pairingKey = 1, syncedDepth = 0 } = {}) =>
    world.ask({ ...account, deviceId }, "listDeletedFolders", {
      path: `/Shared with me/P${path}`,
      pairingKey,
      syncedDepth,
    });
  const placeholdersIn = (name: string) =>
    world.ask(account, "listFolder", { folderId: BigInt(id(name)), isListing: true, withAbsentFolders: true })
      .absentFolderNames;
  return { world, bo, ann, list, placeholdersIn };
}

test("a folder that left between two shares is shown, unless it also arrived between them", () => {
  const { ann, list, placeholdersIn } = shared();
  ann.create("P", "moved");
  ann.unshare();
  for (const parent of ["P", "sub"]) ann.create(parent, "unseen");
  ann.create("P", "brief");
  for (const name of ["brief", "sub"]) ann.trash(name);
  ann.move("moved", "private");
  ann.share();
  expect([list("").names, list("/sub").names, placeholdersIn("P")]).toEqual([["sub"], ["deep"], ["moved"]]);
});

test("what left a folder before it came into the share, or while it was restricted, is not shown", () => {
  const { ann, list, placeholdersIn } = shared();
  ann.create("private", "X");
  ann.restrict("sub", true);
  for (const parent of ["X", "sub"]) {
    for (const name of ["trashed", "moved"]) ann.create(parent, name);
    ann.trash("trashed");
    ann.move("moved", "private", `from ${parent}`);
  }
  ann.move("X", "P");
  ann.restrict("sub", false);
  for (const name of ["X", "sub"]) expect([list(`/${name}`).names, placeholdersIn(name)]).toEqual([[], []]);
  for (const name of ["X", "sub"]) ann.trash(name);
  expect([list("/X").names, list("/sub").names]).toEqual([[], ["deep"]]);
});

test("a folder that is moved out of reach is shown as it was if there is no room for a placeholder", () => {
  for (const hide of ["create", "trash"] as const) {
    const { ann, list } = shared();
    ann.create("deep", "known");
    ann.move("deep", "private");
    ann.create("deep", "secret");
    if (hide === "create") ann.create("sub", "deep");
    else ann.trash("sub");
    expect(list("/sub/deep").names).toEqual(["known"]);
  }
});

test("a deleted folder is shown at its old path after its parent has been renamed and replaced", () => {
  const { ann, list } = shared();
  ann.create("sub", "stays");
  ann.trash("deep");
  ann.move("sub", "P", "old");
  ann.create("P", "sub");
  expect([list("/sub").names, list("/old").names]).toEqual([["deep"], ["deep"]]);
});

test("a restricted folder keeps its placeholder when it is deleted, alone or with its parent", () => {
  const { ann, list, placeholdersIn } = shared();
  ann.create("P", "alone");
  for (const name of ["alone", "deep"]) ann.restrict(name, true);
  for (const name of ["alone", "sub"]) ann.trash(name);
  expect(placeholdersIn("P")).toEqual(["alone", "sub"]);
  expect([list("").names, list("/sub").names, list("/sub/deep").isDeleted]).toEqual([["sub"], ["deep"], false]);
});

test("each pairing finishes by itself, and a new app password continues where the old one was", () => {
  const { world, bo, ann, list } = shared();
  startRun(world, bo, { pairingKey: 2 });
  ann.trash("sub");
  startRun(world, bo, { pairingKey: 2, clearedIndex: Number(list("").index) });
  startRun(world, bo, { deviceId: 77 });
  startRun(world, bo, { pairingKey: 3 });
  startRun(world, bo, { pairingKey: 4, hasEarlierRuns: true });
  const clients = [{}, { pairingKey: 2 }, { deviceId: 77 }, { pairingKey: 3 }, { pairingKey: 4 }];
  expect(clients.map((client) => list("", client).names)).toEqual([["sub"], [], ["sub"], [], ["sub"]]);
});
