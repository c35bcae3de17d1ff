import { dayMs, must, roles } from "@holdfast/base";
import { beforeEach, describe, expect, test } from "vitest";
import { usedBytes } from "../../changes/checks/quota.ts";
import { giveWay } from "../../changes/deletion/giving-way.ts";
import { checkAgreement } from "../../testing/check-agreement.ts";
import { commitFile, moveEntry } from "../../testing/domain-world.ts";
import { WarningScene, type Client } from "../../testing/warning-scene.ts";
import { teamBucketName } from "../../tree/access/team-buckets.ts";
import { entryTable } from "../../tree/entries/entries.ts";
import { lossesSince } from "../../tree/past/losses.ts";
import { locate, locateFolder } from "../../tree/places/locate.ts";

let scene: WarningScene;
let ann: Client;
let laptop: Client;
let appId: number;

const mark = (entryId: number, isOn = true, client = ann) => client.run({ kind: "setAppData", entryId, isOn });
const isRecoverable = (entryId: number) => locate(scene.world.tables, entryId) !== undefined;
const trashOf = ({ principal }: Client) => scene.world.ask(principal, "listTrash", {});
const putting = (bucket: string, key: string, sizeBytes = 10) =>
  commitFile({
    object: { bucket, key, etag: "e", metadata: new Uint8Array(0) },
    sizeBytes,
    inlineContent: new Uint8Array(sizeBytes),
  });
const remove = (client: Client, bucket: string, key: string, versionId?: number) =>
  client.run({ kind: "deleteObjects", userId: 0, bucket, objects: [{ key, versionId: versionId?.toString() }] });

beforeEach(() => {
  scene = new WarningScene();
  ({ ann, laptop } = scene);
  appId = ann.folder(scene.rootId, "app");
  mark(appId);
});

test("only a session of the owner changes the setting or moves the folder", () => {
  ann.share(appId, scene.bob.principal.userId, roles.manager);
  for (const client of [laptop, scene.bob]) expect(mark(appId, false, client)).toBe("denied");
  expect(laptop.run(moveEntry({ entryId: appId, targetName: "Letters" }))).toBe("denied");
  expect([mark(scene.rootId), mark(ann.folder(appId, "inner"), false)]).toEqual(["invalidArgument", "precondition"]);
  ann.move(appId, scene.documentsId);
  expect(locateFolder(scene.world.tables, appId).appDataId).toBeUndefined();
});

test("a key that moves the parent of a marked folder cannot prune the documents that are saved there later", () => {
  const parentId = ann.folder(scene.rootId, "Backups");
  const photosId = ann.folder(parentId, "Photos");
  mark(photosId);
  laptop.move(parentId, scene.rootId, "Family");
  const survivesDeletion = () => {
    const fileId = laptop.put(photosId, "new.jpg");
    laptop.trash(fileId);
    return isRecoverable(fileId);
  };
  expect(survivesDeletion()).toBe(true);
  mark(photosId);
  expect(survivesDeletion()).toBe(false);
});

test("a folder is pruned only if no file that has left it still exists elsewhere", () => {
  const [notesId, ownId] = [ann.folder(appId, "notes"), laptop.folder(appId, "own")];
  laptop.trash(ann.put(notesId, "a"));
  laptop.move(laptop.put(ownId, "a.tmp"), ownId, "a");
  for (const id of [notesId, ownId]) laptop.trash(id);
  expect([notesId, ownId].map(isRecoverable)).toEqual([true, false]);
});

test("an app frees the space of what it renames, overwrites and deletes, without a warning", () => {
  const [first, second] = [laptop.folder(appId, "first"), laptop.folder(appId, "second")];
  const fileIds = laptop.fill(first, 30);
  laptop.fill(second, 30);
  scene.wait(2 * dayMs);
  for (const id of fileIds) laptop.move(id, appId, `moved ${id}`);
  for (const id of fileIds) laptop.put(appId, `moved ${id}`);
  expect(locate(scene.world.tables, fileIds[0] ?? 0)?.entry.versionCount).toBe(1);
  const newKey = ann.device("New key");
  for (const id of [...fileIds, second]) newKey.trash(id);
  expect([ann.texts(), usedBytes(scene.world.tables, ann.principal.userId)]).toEqual([[], 0]);
});

describe("documents keep the trash and the warning", () => {
  /** Each attack returns the entries that the thief then deletes. */
  const attacks: Record<string, (fileIds: number[]) => number[]> = {
    "moved in one by one"(fileIds) {
      for (const id of fileIds) laptop.move(id, appId);
      return fileIds;
    },
    "moved in with their folder"(fileIds) {
      laptop.move(scene.documentsId, appId);
      return fileIds;
    },
    "moved again inside"(fileIds) {
      laptop.move(scene.documentsId, appId);
      for (const id of fileIds) laptop.move(id, appId);
      return fileIds;
    },
    "deleted with a folder of the app"() {
      const folderId = laptop.folder(appId, "own");
      laptop.move(scene.documentsId, folderId);
      return [folderId];
    },
    "carried into a nested folder that was marked later"(fileIds) {
      const [folderId, nestedId] = [laptop.folder(appId, "own"), laptop.folder(appId, "nested")];
      laptop.move(scene.documentsId, folderId);
      mark(nestedId);
      laptop.move(folderId, nestedId);
      return fileIds;
    },
    "restored into the folder"(fileIds) {
      ann.trash(scene.documentsId);
      laptop.must({ kind: "restoreEntry", userId: 0, entryId: scene.documentsId, targetParentId: appId });
      return fileIds;
    },
    "in a folder that is no longer marked"(fileIds) {
      for (const isOn of [true, false]) mark(scene.documentsId, isOn);
      return fileIds;
    },
  };
  test.each(Object.entries(attacks))("%s", (_name, attack) => {
    const fileIds = laptop.fill(scene.documentsId, 30);
    scene.wait(2 * dayMs);
    for (const id of attack(fileIds)) laptop.trash(id);
    expect(fileIds.filter(isRecoverable)).toEqual(fileIds);
    expect(ann.warnings()).toMatchObject([{ fileCount: 30, lostCount: 0, appFolderId: 0n }]);
  });
});

test("a key prunes neither people's files nor those of another account", () => {
  ann.share(appId, scene.bob.principal.userId);
  const ids = [ann.put(appId, "a"), scene.bob.device("Key").put(appId, "b")];
  laptop.put(appId, "a");
  for (const id of ids) laptop.trash(id);
  const byHandId = laptop.put(appId, "d");
  ann.trash(byHandId);
  expect([...ids, byHandId].map(isRecoverable)).not.toContain(false);
});

test("an editor cannot bring a marked folder into another person's files", () => {
  const { bob, world } = scene;
  const bobsId = bob.folder(Number(world.ask(bob.principal, "resolvePath", { path: "/" }).entry?.entryId), "shared");
  bob.share(bobsId, ann.principal.userId);
  ann.move(appId, bobsId);
  expect(locateFolder(world.tables, appId)).toMatchObject({ ownerId: bob.principal.userId, appDataId: undefined });
});

test("application data stays out of the recent files", () => {
  const names = () => scene.world.ask(ann.principal, "listRecent", {}).files.map(({ entry }) => entry?.name);
  ann.put(scene.documentsId, "letter");
  ann.move(ann.put(scene.documentsId, "moved"), appId);
  laptop.put(appId, "block");
  expect(names()).toEqual(["letter"]);
  mark(appId, false);
  expect(names()).toEqual(["moved", "letter"]);
});

describe("an editor's key in a team folder with a quota", () => {
  function createTeam() {
    const { world, bob } = scene;
    world.must({
      kind: "createTeamFolder",
      userId: ann.principal.userId,
      name: "Ops",
      managerName: "ann@example.org",
      quotaBytes: 50,
    });
    const teamId = world.history.findLast((event) => event.kind === "teamFolderCreated")?.rootEntryId ?? 0;
    ann.share(teamId, bob.principal.userId);
    return { teamId, bucket: teamBucketName(teamId, "Ops"), key: bob.device("Key") };
  }

  test.each([false, true])("frees space at once only in application data (marked: %s)", (isOn) => {
    const { teamId, bucket, key } = createTeam();
    mark(teamId, isOn);
    for (let count = 0; count < 5; count++) {
      key.must(putting(bucket, `a/${count}`));
      remove(key, bucket, `a/${count}`);
    }
    const usedNow = () => usedBytes(scene.world.tables, locateFolder(scene.world.tables, teamId).ownerId);
    expect(usedNow()).toBe(isOn ? 0 : 50);
    key.must(putting(bucket, "last"));
    expect(usedNow()).toBe(isOn ? 10 : 50);
  });

  test("deletes its own versions, unless Object Lock protects them", () => {
    const { teamId, bucket, key } = createTeam();
    mark(teamId);
    ann.must({ kind: "setVersioning", userId: 0, bucket, versioning: {} });
    const survives = (name: string) => {
      const entryId = key.must(putting(bucket, name));
      const { versionId } = locateFolder(scene.world.tables, entryId).entry;
      for (const id of [undefined, versionId]) remove(key, bucket, name, id);
      return scene.world.tables.get(entryTable, [entryId]) !== undefined;
    };
    expect(survives("a/free")).toBe(false);
    ann.must({ kind: "enableObjectLock", entryId: teamId, defaultMode: "GOVERNANCE", defaultDays: 1 });
    expect(survives("a/locked")).toBe(true);
  });
});

describe("in an ordinary bucket", () => {
  const bucket = "Documents";
  const lostSince = (fromMs: number, entryId = scene.documentsId) =>
    scene.world.ask(ann.principal, "previewRewind", {
      terms: { entryId: BigInt(entryId), fromMs: BigInt(fromMs) },
    } as never).lostCount;

  test("the rewind counts the files that are gone permanently", () => {
    const keys = Array.from({ length: 30 }, (_, number) => `old/${number}`);
    for (const key of [...keys, "info"]) laptop.must(putting(bucket, key));
    scene.wait(2 * dayMs);
    const fromMs = scene.world.atMs - 5000;
    for (const key of ["new/0", "lock", "info"]) laptop.must(putting(bucket, key, 11));
    for (const key of [...keys, "lock"]) remove(laptop, bucket, key);
    expect(ann.warnings()).toMatchObject([{ fileCount: 31, lostCount: 0 }]);
    scene.wait(5000);
    expect(lostSince(fromMs)).toBe(0);
    const { tables, atMs } = scene.world;
    scene.world.fold(giveWay(tables, [scene.documentsId], { neededBytes: Infinity, atMs }).events);
    expect([lostSince(fromMs), lostSince(fromMs, appId), lostSince(scene.world.atMs)]).toEqual([31, 0, 0]);
    scene.world.runFor(31 * dayMs);
    scene.finish("history-expiry");
    expect([...lossesSince(scene.world.tables, ann.principal.userId, 0)]).toEqual([]);
  });

  test("a rewind counts the files of an emptied trash", () => {
    const folderId = ann.folder(scene.documentsId, "folder");
    const [fileId = 0] = ann.fill(folderId, 4);
    scene.wait(10_000);
    ann.move(fileId, appId);
    for (const id of [fileId, folderId]) ann.trash(id);
    ann.must({ kind: "emptyTrash", userId: 0 });
    scene.finish("purge");
    expect(lostSince(scene.world.atMs - 5000)).toBe(4);
  });

  test("the folders of deleted lock files are not listed in the trash, and go with their last version", () => {
    ann.must({ kind: "setVersioning", userId: 0, bucket, versioning: {} });
    ann.trash(ann.folder(appId, "by hand"));
    const locks = ["1", "2", "3"].map((name) => {
      const found = locateFolder(scene.world.tables, laptop.must(putting(bucket, `a/locks/${name}`)));
      remove(laptop, bucket, `a/locks/${name}`);
      return found;
    });
    expect(trashOf(ann)).toMatchObject({ totalCount: 1, entries: [{ name: "by hand" }] });
    for (const { entry } of locks) remove(laptop, bucket, `a/locks/${entry.name}`, entry.versionId);
    expect(locks.flatMap(({ ancestorIds }) => ancestorIds.slice(0, 2)).filter(isRecoverable)).toEqual([]);
    expect(trashOf(ann).totalCount).toBe(1);
    checkAgreement(scene.world);
  });

  test("the owner is notified when a file has half of the versions that it may have", () => {
    const { world } = scene;
    ann.must({ kind: "setVersioning", userId: 0, bucket, versioning: {} });
    const entryId = laptop.must(putting(bucket, "status"));
    world.tables.set(entryTable, [entryId], {
      ...must(world.tables.get(entryTable, [entryId]), "it exists"),
      versionCount: 4998,
    });
    for (let count = 0; count < 3; count++) laptop.must(putting(bucket, "status"));
    const { notifications } = world.ask(ann.principal, "listNotifications", {});
    expect(notifications.map(({ text }) => text)).toEqual([expect.stringMatching(/version 5,?000 of “status”/)]);
  });
});
