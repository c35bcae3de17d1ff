import { asAccount, must } from "@holdfast/base";
import { contentOf, decideFileOfFolderCopy } from "@holdfast/domain/changes";
import { decideFreeOrphans } from "@holdfast/domain/cluster";
import { decideGiveUp } from "@holdfast/domain/files";
import { checkAgreement } from "@holdfast/domain/testing/check-agreement";
import { commitFile, DomainWorld, startUpload } from "@holdfast/domain/testing/domain-world";
import { entryTable, locateFolder, readVersion, uploadTable, versionsOf } from "@holdfast/domain/tree";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import type { UnreadableCursor } from "@holdfast/proto/fsck/v1/fsck";
import { expect, it } from "vitest";
import { applyWithoutLog } from "../../recovery/offline-master.ts";
import { TestMaster } from "../../testing/test-master.ts";
import { describeUpload } from "./describe-unreadable.ts";
import { listUnreadable } from "./list-unreadable.ts";
import { whyOrphansAreKept, type OrphansView } from "./orphans-kept.ts";

function cluster() {
  const world = new DomainWorld();
  const { userId, rootId } = world.user();
  const save = (name: string, sizeBytes: number, parentId = rootId) => {
    const chunks = world.written(sizeBytes);
    const saved = world.must(
      commitFile({ userId, parentId, name, sizeBytes, chunks, conflict: ConflictPolicy.REPLACE }),
    );
    return { ...saved, chunkIds: chunks.map(({ chunkId }) => chunkId) };
  };
  const lose = (chunkIds: readonly number[]) =>
    world.fold([1, 2, 3].map((nodeId) => ({ kind: "replicaLost", nodeId, chunkIds, reason: "missing", drillId: 0 })));
  const giveUp = (versionIds: readonly number[], more = {}) => {
    const { events, ...counts } = decideGiveUp(world.tables, {
      versionIds,
      uploadChunkIds: [],
      includeAway: false,
      ...more,
    });
    world.fold(events);
    checkAgreement(world);
    return counts;
  };
  const sizesOf = (entryId: number) => {
    const entry = world.tables.get(entryTable, [entryId]);
    return entry === undefined ? [] : [...versionsOf(world.tables, entry)].map(({ sizeBytes }) => sizeBytes);
  };
  return { world, userId, rootId, save, lose, giveUp, sizesOf };
}

it("lists every unreadable version once, in short pages, also for a chunk with many holders", async () => {
  const { world, userId, rootId, save, lose } = cluster();
  const [large, older, shared] = [save("large", 5000), save("saved", 10), save("shared", 20)];
  save("saved", 11);
  const content = contentOf(must(readVersion(world.tables, shared.versionId), "it was saved"));
  for (let number = 0; number < 600; number++) {
    const file = {
      parent: locateFolder(world.tables, rootId),
      name: `copy ${number}`,
      conflict: ConflictPolicy.FAIL,
      modifiedAtMs: 0,
    };
    const copied = decideFileOfFolderCopy(world.tables, { ...file, ...content }, asAccount(userId));
    if (copied.ok) world.apply(copied.value);
  }
  lose([...large.chunkIds.slice(1), ...older.chunkIds, ...shared.chunkIds]);
  const { store, stateMachine: machine } = new TestMaster();
  await applyWithoutLog({ store, machine }, world.history, 1);
  let pauseCount = 0;
  const source = { store, setKeys: [""], pause: async () => void pauseCount++ };
  const pages = [];
  for (
    let cursor: UnreadableCursor | undefined;
    pages.length === 0 || cursor !== undefined;
    cursor = pages.at(-1)?.next
  )
    pages.push(await listUnreadable(source, cursor));
  const versions = pages.flatMap((page) => page.versions);
  expect(pages.map((page) => page.versions.length)).toEqual([500, 103]);
  expect(new Set(versions.map(({ path }) => path)).size).toBe(603);
  expect(versions.filter(({ isCurrent }) => !isCurrent)).toMatchObject([
    { path: "/saved", ownerEmail: "ann@example.org" },
  ]);
  expect(pauseCount).toBeGreaterThan(1);
});

it("lists a visitor's upload under the owner of its folder", () => {
  const { world, userId, rootId, lose } = cluster();
  const [uploadId, chunks] = ["a".repeat(32), world.written(10)];
  world.must(startUpload({ uploadId, userId, parentId: rootId }));
  const part = { part: 0, chunks, lengthBytes: 10, sha256: new Uint8Array(32) };
  world.must({ kind: "storeUploadPart", uploadId, userId, ...part });
  const upload = must(world.tables.get(uploadTable, [uploadId]), "it was started");
  world.tables.set(uploadTable, [uploadId], { ...upload, uploaderId: 99, receiverId: userId });
  const { chunkId } = must(chunks[0], "it was written");
  lose([chunkId]);
  expect(describeUpload(world.tables, chunkId)).toMatchObject([{ ownerEmail: "ann@example.org" }]);
});

it("deletes only the requested versions that are unreadable, and keeps a file's readable versions", () => {
  const { world, userId, rootId, save, lose, giveUp, sizesOf } = cluster();
  const folderId = world.folder(userId, rootId, "folder");
  const [gone, fine, unnamed] = [save("gone", 5, folderId), save("fine", 6), save("unnamed", 7)];
  const [oldest, , current] = [save("saved", 1, folderId), save("saved", 2, folderId), save("saved", 3, folderId)];
  world.must({ kind: "trashEntry", userId, entryId: folderId, onlyIfEmpty: false });
  lose([gone, unnamed, oldest, current].flatMap(({ chunkIds }) => chunkIds));
  const counts = giveUp([gone, fine, oldest, current].map(({ versionId }) => versionId));
  expect(counts).toMatchObject({ deletedFileCount: 1, revertedFileCount: 1, olderVersionCount: 1 });
  expect([gone, fine, unnamed, current].map(({ entryId }) => sizesOf(entryId))).toEqual([[], [6], [7], [2, 2]]);
});

it("a file that falls back to an older version is not shown as changed by its owner", () => {
  const { world, userId, save, lose, giveUp } = cluster();
  const [, current] = [save("saved", 1), save("saved", 2), save("later", 3)];
  lose(current.chunkIds);
  giveUp([current.versionId]);
  const { files } = world.ask(asAccount(userId), "listRecent", {});
  expect(files.map(({ entry }) => entry?.name)).toEqual(["later", "saved"]);
});

it("deletes data that may be on offline nodes only on request, and cancels an affected upload", () => {
  const { world, userId, rootId, save, giveUp } = cluster();
  const { versionId } = save("file", 5);
  const uploadId = "a".repeat(32);
  world.must(startUpload({ uploadId, userId, parentId: rootId, name: "upload" }));
  const chunks = world.written(10);
  world.must({
    kind: "storeUploadPart",
    uploadId,
    userId,
    part: 0,
    chunks,
    lengthBytes: 10,
    sha256: new Uint8Array(32),
  });
  const uploadChunkIds = chunks.map(({ chunkId }) => chunkId);
  expect(giveUp([versionId], { uploadChunkIds, includeAway: true })).toMatchObject({
    deletedFileCount: 0,
    uploadCount: 0,
  });
  world.fold([1, 2, 3].map((nodeId) => ({ kind: "nodeDown", nodeId, reason: "silent", drillId: 0 })));
  expect(giveUp([versionId], { uploadChunkIds })).toMatchObject({ deletedFileCount: 0, uploadCount: 0 });
  expect(giveUp([versionId], { uploadChunkIds, includeAway: true })).toMatchObject({
    deletedFileCount: 1,
    uploadCount: 1,
  });
  expect(world.tables.get(uploadTable, [uploadId])).toBeUndefined();
});

it("never frees a chunk that a file or a running upload uses, or whose id the log never issued", () => {
  const { world, save } = cluster();
  const { chunkIds } = save("file", 5);
  world.fold([{ kind: "clusterRecovered", idFloor: 1000, grantedChunkIds: [] }]);
  const inFlight = world.written(5).map(({ chunkId }) => chunkId);
  const orphans = [...chunkIds, 500, 500, ...inFlight, 9000].map((chunkId) => ({ chunkId, generation: 1 }));
  expect(decideFreeOrphans(world.tables, { nodeId: 1, orphans }, world.context)).toMatchObject([{ chunkId: 500 }]);
});

it("keeps orphans while a file may still be recovered from them", () => {
  const machine = { name: "attic", isAway: false, earlierLabelsVersionId: 70 };
  const view = {
    checkingNodeNames: [],
    hasUnreadableChunks: false,
    hasExposedChunks: false,
    awayNodeNames: [],
    machines: [machine],
    knownVersionId: 70,
    mayRestoreAgain: false,
  };
  const why = (change: Partial<OrphansView>, includeAway = true) =>
    whyOrphansAreKept({ ...view, ...change }, includeAway);
  expect(why({})).toBeUndefined();
  expect(why({ checkingNodeNames: ["node-1"] })).toContain("still checking node-1");
  expect(why({ hasUnreadableChunks: true })).toContain("can't be read");
  expect(why({ hasExposedChunks: true })).toContain("may contain their parity");
  expect(why({ mayRestoreAgain: true })).toContain("confirm-original");
  expect(why({ knownVersionId: 69 })).toContain("attic has records of files that were not restored");
  expect(why({ machines: [{ ...machine, earlierLabelsVersionId: undefined }] })).toContain("has not yet reported");
  const away = { machines: [{ ...machine, isAway: true, earlierLabelsVersionId: undefined }] };
  expect([why(away, false), why(away, true)]).toEqual([expect.stringContaining("--include-offline"), undefined]);
});

it("lists a file that is hidden by a delete marker under its key, as an older version", async () => {
  const { world, userId, rootId, save, lose } = cluster();
  const bucket = { userId, bucket: "data" };
  const bucketId = world.folder(userId, rootId, "data");
  world.must({ kind: "setVersioning", ...bucket, versioning: {} });
  lose(save("file", 10, world.folder(userId, bucketId, "folder")).chunkIds);
  world.must({ kind: "deleteObjects", ...bucket, objects: [{ key: "folder/file" }] });
  const { store, stateMachine: machine } = new TestMaster();
  await applyWithoutLog({ store, machine }, world.history, 1);
  const { versions } = await listUnreadable({ store, setKeys: [""], pause: async () => undefined }, undefined);
  expect(versions).toMatchObject([{ path: "/data/folder/file", isCurrent: false }]);
});
