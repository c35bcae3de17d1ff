import { dayMs, must, roles } from "@holdfast/base";
import { decideContinuePurge, isSponsor } from "@holdfast/domain/changes";
import { counterTable } from "@holdfast/domain/kernel";
import { commitFile, DomainWorld, moveEntry } from "@holdfast/domain/testing/domain-world";
import {
  entryKind,
  journalRowsMax,
  lineageOf,
  locateFolder,
  trashSumsTable,
  type ObjectLock,
} from "@holdfast/domain/tree";
import fc from "fast-check";
import { expect, it } from "vitest";
import { applyWithoutLog } from "../recovery/recover-files.ts";
import { filesOf, History } from "../testing/recorded-history.ts";
import { TestMaster } from "../testing/test-master.ts";
import { positionAfter } from "./list-records.ts";

const actions = [
  ...["save", "save", "folder", "move", "move", "trash", "restore", "purge", "empty", "purgeVersion"],
  ...["free", "fetch", "rewrite"],
];
const steps = fc.array(fc.tuple(fc.constantFrom(...actions), fc.nat(), fc.nat(), fc.constantFrom("a", "b", "c")), {
  minLength: 15,
  maxLength: 40,
});

/** Carries out one random step of a history. A step that the masters refuse changes nothing, and is not an error. */
async function act(history: History, [action, one, other, name]: readonly [string, number, number, string]) {
  const { world } = history;
  const { userId, rootId } = history.account;
  const entries = Array.from({ length: 80 }, (_, at) => lineageOf(world.tables, at + 1)[0] ?? []).flat();
  const entry = must(entries[one % entries.length], "there is a root");
  const { entryId } = entry;
  const folders = entries.filter(({ kind }) => kind === entryKind.folder);
  const parentId = folders[other % folders.length]?.entryId ?? rootId;
  if (action === "save") history.save(parentId, name);
  if (action === "folder")
    world.run({ kind: "createFolder", userId, parentId, name, keepExisting: false, modifiedAtMs: 0 });
  if (action === "move") world.run(moveEntry({ userId, entryId, targetParentId: parentId, targetName: name }));
  if (action === "trash") world.run({ kind: "trashEntry", userId, entryId, onlyIfEmpty: false });
  if (action === "restore") world.run({ kind: "restoreEntry", userId, entryId, targetParentId: 0 });
  if (action === "purge") world.run({ kind: "purgeEntry", userId, entryId });
  if (action === "empty") world.run({ kind: "emptyTrash", userId });
  if (action === "purgeVersion") world.run({ kind: "purgeVersion", userId, entryId, versionId: entry.oldestVersionId });
  if (action === "free") world.apply(decideContinuePurge(world.tables, 3));
  if (action === "fetch" || action === "rewrite") await history.fetch({ isRewrite: action === "rewrite" });
}

it("after any history, a restore has every file where it was last, with or without a backup", async () => {
  await fc.assert(
    fc.asyncProperty(steps, steps, fc.boolean(), async (before, after, hasBackup) => {
      const history = new History();
      const empty = await history.backUp();
      for (const step of before) await act(history, step);
      const backup = hasBackup ? await history.backUp() : empty;
      const backedUp = new Map((await filesOf(backup)).map(({ entryId, contents }) => [entryId, contents]));
      for (const step of after) await act(history, step);
      await history.fetch();
      const expected = (await filesOf(await history.leader())).flatMap(({ entryId, path, contents }) => {
        const known = backedUp.get(entryId) ?? [];
        return [`${path}=${contents.filter((one) => known.includes(one) || one === contents.at(-1)).join()}`];
      });
      // A trashed entry may have had a number added to its name, if its former folder has another entry with that name.
      const plain = (lines: string[]) => lines.map((line) => line.replace(/^(trash:.)( \(\d+\))+/, "$1")).toSorted();
      const restored = await history.restore(backup);
      expect(plain(restored)).toEqual(plain(expected));
      const trashedCount = restored.filter((line) => line.startsWith("trash:")).length;
      expect(backup.tables.get(trashSumsTable, [history.account.userId])?.fileCount ?? 0).toBe(trashedCount);
    }),
    { numRuns: 100 },
  );
});

/** Creates a backup that contains /folder/file, and then deletes the folder and the file. */
async function deletedAfterBackup() {
  const history = new History();
  const { userId, rootId } = history.account;
  const entryId = history.world.folder(userId, rootId, "folder");
  history.save(entryId, "file");
  await history.fetch();
  const backup = await history.backUp();
  history.world.must({ kind: "purgeEntry", userId, entryId });
  return { history, backup };
}

it("deletes nothing permanently when a record is damaged", async () => {
  const { history, backup } = await deletedAfterBackup();
  await history.fetch();
  history.records.push(undefined);
  expect(await history.restore(backup)).toEqual(["trash:folder/file=1"]);
});

it.each(["damaged", "cut short", "of another log"])("concludes nothing from a listing that is %s", async (flaw) => {
  const { history, backup } = await deletedAfterBackup();
  if (flaw === "of another log") history.world.fold([{ kind: "clusterRecovered", idFloor: 1000, grantedChunkIds: [] }]);
  await history.fetch({ isRewrite: true });
  if (flaw === "damaged") history.records.unshift(undefined);
  if (flaw === "cut short") history.records.pop();
  expect(await history.restore(backup)).toEqual(["/folder/file=1"]);
});

it("keeps a file that the new owner took out of a removed account's folder before deleting that", async () => {
  const history = new History();
  const { world, account } = history;
  const newOwner = world.user("carol@example.org");
  const folderId = world.folder(account.userId, account.rootId, "folder");
  const entryId = world.file(account.userId, folderId, "file");
  await history.fetch();
  const backup = await history.backUp();
  world.must({ kind: "removeUser", userId: account.userId, heirId: newOwner.userId });
  world.must(moveEntry({ userId: newOwner.userId, entryId, targetParentId: newOwner.rootId, targetName: "mine" }));
  world.must({ kind: "purgeEntry", userId: newOwner.userId, entryId: folderId });
  await history.fetch();
  expect(await history.restore(backup)).toEqual(["/mine=1"]);
});

it("asks for a full listing when the journal does not reach back to a machine's position", () => {
  const { tables } = new DomainWorld();
  tables.set(counterTable, ["journal:last"], { value: journalRowsMax + 5 });
  const needsFull = (changeNumber?: number) => positionAfter(tables, { versionId: 1, changeNumber }).needsFullListing;
  expect([needsFull(undefined), needsFull(4), needsFull(5)]).toEqual([true, true, false]);
});

it("repeats a move into a shared folder, and still knows whose shares came along", async () => {
  const history = new History();
  const { world, account } = history;
  const [bob, cy] = [world.user("bob@example.org"), world.user("cy@example.org")];
  const share = (userId: number, entryId: number, granteeId: number) =>
    world.must({ kind: "setShares", userId, entryId, granteeIds: [granteeId], granteeNames: [], role: roles.editor });
  const [offerId, inboxId] = [
    world.folder(account.userId, account.rootId, "Offer"),
    world.folder(bob.userId, bob.rootId, "Inbox"),
  ];
  for (const _ of [1, 2]) history.save(offerId, "file");
  share(account.userId, offerId, cy.userId);
  share(bob.userId, inboxId, account.userId);
  const backup = await history.backUp();
  world.must(moveEntry({ userId: account.userId, entryId: offerId, targetParentId: inboxId }));
  await history.fetch();
  expect(await history.restore(backup)).toEqual(["/Inbox/Offer/file=1,2"]);
  const offer = locateFolder(backup.tables, offerId);
  expect([offer.ownerId, isSponsor(backup.tables, account.userId, offer)]).toEqual([bob.userId, true]);
});

it("repeats transfers, and brings back the files of a team folder that the backup lacks", async () => {
  const history = new History();
  const { world } = history;
  const { userId, rootId } = history.account;
  const logosId = world.folder(userId, rootId, "Logos");
  const draftsId = world.folder(userId, logosId, "Drafts");
  const fileId = world.file(userId, logosId, "old", Uint8Array.of(7));
  await history.fetch();
  const backup = await history.backUp();
  world.must({ kind: "createTeamFolder", userId, name: "Design", quotaBytes: 0, managerName: "ann@example.org" });
  world.must(moveEntry({ userId, entryId: fileId, targetParentId: draftsId }));
  world.must({ kind: "offerTransfer", userId, entryId: logosId, receiverName: "Design", keptRole: 0 });
  history.save(logosId, "new");
  await history.fetch();
  expect(await history.restore(backup)).toEqual(["Design/Logos/Drafts/old=7", "Design/Logos/new=1"]);
  const none = new TestMaster();
  await applyWithoutLog({ store: none.store, machine: none.stateMachine }, new DomainWorld().history, 1);
  expect(await history.restore(none)).toEqual(["Design/Logos/Drafts/old=7", "Design/Logos/new=1"]);
});

it("deletes no file for a delete marker, although its folder went and the trash was emptied", async () => {
  const history = new History();
  const { world } = history;
  const { userId, rootId } = history.account;
  const bucket = "data";
  world.atMs = Date.UTC(2026, 6);
  const put = (key: string, lock?: ObjectLock) => {
    const object = { bucket, key, etag: "e", metadata: new Uint8Array(0), lock };
    world.must(commitFile({ userId, object, inlineContent: Uint8Array.of(7), sizeBytes: 1 }));
  };
  world.writer = { folderId: 0, mayLockObjects: true };
  world.must({ kind: "fleet", request: { case: "setRetentionLimit", value: { days: 36_525 } }, candidateChunkIds: [] });
  world.must({ kind: "createBucket", userId, bucket, hasObjectLock: true });
  put("a/locked", { retentionMode: "COMPLIANCE", retainUntilMs: Date.UTC(2027, 5) });
  put("b/expired", { retentionMode: "COMPLIANCE", retainUntilMs: Date.UTC(2026, 7) });
  put("c/plain");
  await history.fetch();
  const backup = await history.backUp();
  const objects = ["a/locked", "b/expired", "c/plain"].map((key) => ({ key }));
  world.must({ kind: "deleteObjects", userId, bucket, objects });
  await history.fetch();
  world.must({ kind: "trashEntry", userId, entryId: world.file(userId, rootId, "other"), onlyIfEmpty: false });
  world.must({ kind: "emptyTrash", userId });
  await history.fetch();
  expect(await history.restore(backup)).toEqual(["/data/expired=7", "/data/locked=7", "/data/plain=7"]);
});

it("keeps a locked file if a record is damaged and the clock of the restore may be ahead", async () => {
  const history = new History();
  const { world } = history;
  const { userId } = history.account;
  const bucket = "data";
  const lock = { retentionMode: "COMPLIANCE", retainUntilMs: dayMs };
  const object = { bucket, key: "a/locked", etag: "e", metadata: new Uint8Array(0), lock };
  world.must({ kind: "createBucket", userId, bucket, hasObjectLock: true });
  world.fold([{ kind: "lifecycleTimeNoted" }]);
  world.must(commitFile({ userId, object, inlineContent: Uint8Array.of(7), sizeBytes: 1 }));
  await history.fetch();
  const backup = await history.backUp();
  world.must({ kind: "deleteObjects", userId, bucket, objects: [{ key: object.key }] });
  await history.fetch();
  history.records[history.records.findIndex((record) => record?.row !== undefined)] = undefined;
  expect(await history.restore(backup)).toEqual(["/data/a/locked=7"]);
});
