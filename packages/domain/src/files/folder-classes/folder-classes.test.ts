import { dayMs, must } from "@holdfast/base";
import { describe, expect, it } from "vitest";
import { decideTrimExtra } from "../../cluster/chunks/decide-trims.ts";
import { readConversion } from "../../cluster/stripes/tables.ts";
import type { AdminCommandOf } from "../../kernel/commands.ts";
import { ClassWorld, fleetCommand, folderClassRequest } from "../../testing/class-world.ts";
import { commitFile } from "../../testing/domain-world.ts";
import { commitPacked, compactInto, packedFileBytes } from "../../testing/pack-commands.ts";
import { childNamed } from "../../tree/places/children.ts";
import { classedFolderIds, ownClassOf } from "../../tree/storage-classes/folder-classes.ts";
import { needsOwnNodes, planCompaction } from "../content/compaction.ts";
import { previewFolderClass } from "./decide.ts";
import { classPassDueAtMs } from "./pass.ts";

const request = (change: Partial<AdminCommandOf<"setFolderClass">>) =>
  fleetCommand({ case: "setFolderClass", value: folderClassRequest(change) });

/** The cluster has three replicas, "strong" has five, and "weak" has a parity class that is in force. */
function twoFolders() {
  const world = new ClassWorld();
  const [strong, weak] = [world.directory("strong"), world.directory("weak")];
  world.setClass(strong, "replicas-5");
  world.setClass(weak, "parity-1", true);
  world.settle();
  return { world, strong, weak, ...world.ann };
}

describe("the command", () => {
  it("finds a folder by its id, or by its owner and path", () => {
    const world = new ClassWorld();
    const inner = world.directory("Caf\u00e9", world.directory("Photos"));
    world.fold([{ kind: "teamFolderCreated", teamId: 50, rootEntryId: 50, name: "Atelier", quotaBytes: 0 }]);
    world.must(request({ owner: "Ann@example.org", path: "/Photos/Cafe\u0301/" }));
    world.must(request({ owner: "atelier", path: "/" }));
    world.must(request({ entryId: world.ann.rootId, storageClass: "replicas-3" }));
    const classes = [inner, 50, world.ann.rootId].map((id) => ownClassOf(world.tables, id));
    expect(classes).toEqual(["replicas-2", "replicas-2", "replicas-3"]);
    expect(world.decide(request({ entryId: inner }))).toMatchObject({ value: { events: [] } });
    world.must(request({ entryId: inner, isImmediate: true }));
    expect(readConversion(world.tables).immediateAtMs).toBeGreaterThan(0);
  });

  it("refuses unknown folders, files, unknown classes and too few machines", () => {
    const world = new ClassWorld();
    const entryId = world.directory("a");
    const refusals = [
      { entryId: 999 },
      { owner: "bob@example.org", path: "/" },
      { owner: "ann@example.org", path: "/b" },
      { owner: "ann@example.org", path: "/a\0" },
      { path: "/a" },
      { entryId: world.upload(entryId, "file") },
      { entryId, storageClass: "replicas-1" },
      { entryId, storageClass: "replicas-4" },
      { entryId, storageClass: "parity-2" },
    ].map((change) => world.run(request(change)));
    expect(refusals).toEqual([...Array(4).fill("notFound"), ...Array(5).fill("invalidArgument")]);
  });

  it("predicts the bytes of a change, without the subfolders that have their own class", () => {
    const { world, strong, weak, rootId } = twoFolders();
    for (const parentId of [rootId, rootId, strong, weak]) world.upload(parentId, "file");
    const preview = (change: Parameters<typeof request>[0]) =>
      previewFolderClass(world.tables, folderClassRequest(change), world.context);
    expect(preview({ entryId: rootId })).toMatchObject({
      value: { before: "replicas-3", after: "replicas-2", bytes: 2048, isDelayed: true },
    });
    expect(preview({ entryId: weak, storageClass: "" })).toMatchObject({
      value: { before: "parity-1", after: "replicas-3", bytes: 1024, isDelayed: false },
    });
  });
});

describe("a stronger class", () => {
  it("costs nothing until a folder has a class", () => {
    const world = new ClassWorld();
    world.move(world.upload(world.ann.rootId, "file", 200), world.directory("a"));
    world.fold([{ kind: "storageClassChanged", storageClass: "parity-1" }]);
    expect(classPassDueAtMs(world.tables)).toBe(Infinity);
  });

  it("reaches old versions, the trash and hidden objects, but not subfolders with their own class", () => {
    const world = new ClassWorld();
    const { userId, rootId } = world.ann;
    world.must({ kind: "createBucket", userId, bucket: "bucket" });
    world.must({ kind: "setVersioning", userId, bucket: "bucket", versioning: { isSuspended: false } });
    const put = (key: string): number => {
      const object = { bucket: "bucket", key, etag: "e", metadata: new Uint8Array(0) };
      return world.must(commitFile({ userId, object, sizeBytes: 9, chunks: world.written(9) })).entryId;
    };
    const [hidden, hiddenOutside] = [put("top/gone"), put("gone")];
    const bucketId = must(childNamed(world.tables, rootId, "bucket"), "a bucket").entryId;
    const top = must(childNamed(world.tables, bucketId, "top"), "a folder").entryId;
    const [inner, own] = [world.directory("inner", top), world.directory("own", top)];
    world.upload(inner, "versions");
    const files = [world.upload(inner, "versions"), world.upload(inner, "trashed"), hidden] as const;
    const spared = world.upload(own, "file");
    world.must({ kind: "deleteObjects", userId, bucket: "bucket", objects: [{ key: "top/gone" }, { key: "gone" }] });
    for (const entryId of [files[1], inner]) world.must({ kind: "trashEntry", userId, entryId, onlyIfEmpty: false });
    world.setClass(own, "replicas-3");
    world.settle();
    world.setClass(top, "replicas-4");
    world.settle();
    const classes = [world.classOf(...files), world.classOf(spared), world.classOf(hiddenOutside)];
    expect(classes).toEqual(["replicas-4", "replicas-3", "cluster"]);
    expect(classPassDueAtMs(world.tables)).toBe(Infinity);
  });

  it("applies to an upload and a copy in the same batch, and to a move in the next step", () => {
    const { world, strong, weak } = twoFolders();
    const [copied, moved] = [world.upload(weak, "copied"), world.upload(weak, "moved")];
    world.copy(copied, strong);
    expect(world.classOf(world.upload(strong, "new"), copied)).toBe("replicas-5");
    world.move(moved, strong);
    world.step();
    expect(world.classOf(moved)).toBe("replicas-5");
  });

  it("finds a file that is renamed during the walk", () => {
    const world = new ClassWorld();
    const folder = world.directory("folder");
    const files = Array.from({ length: 120 }, (_, at) => world.upload(folder, `file ${at}`));
    world.setClass(folder, "replicas-4");
    while (world.classOf(files[0] ?? 0) === "cluster") world.step();
    expect(world.classOf(files[119] ?? 0)).toBe("cluster");
    world.move(files[119] ?? 0, folder, "a");
    world.settle();
    expect(world.classOf(...files)).toBe("replicas-4");
  });
});

describe("a weaker class", () => {
  it("applies 30 days after a setting, also to the files that were uploaded meanwhile", () => {
    const { world, strong } = twoFolders();
    const old = world.upload(strong, "old");
    world.setClass(strong, "replicas-2");
    world.passDays(20);
    const young = world.upload(strong, "young");
    world.passDays(9.9);
    expect(world.classOf(old, young)).toBe("replicas-5");
    world.passDays(0.2);
    expect(world.classOf(old, young, world.upload(strong, "new"))).toBe("replicas-2");
    expect(classPassDueAtMs(world.tables)).toBe(Infinity);
  });

  it("applies 30 days after a move, a deletion of the stronger copy or a removal of the class", () => {
    const { world, strong, weak, rootId } = twoFolders();
    const [moved, original] = [world.upload(rootId, "moved"), world.upload(strong, "original")];
    const [copy, stays] = [world.copy(original, weak), world.upload(strong, "stays")];
    world.move(moved, weak);
    world.purge(original);
    world.setClass(strong, "");
    world.passDays(29.9);
    expect([world.classOf(moved), world.classOf(copy, stays)]).toEqual(["replicas-3", "replicas-5"]);
    world.passDays(0.2);
    expect([world.classOf(moved, copy), world.classOf(stays)]).toEqual(["parity-1", "cluster"]);
    expect(classedFolderIds(world.tables)).toEqual([weak]);
  });

  it("starts the delay again after a move back, and after a move to a still weaker folder", () => {
    const { world, strong, weak, rootId } = twoFolders();
    const [returned, sunk] = [world.upload(strong, "returned"), world.upload(strong, "sunk")];
    for (const file of [returned, sunk]) world.move(file, rootId);
    world.passDays(29);
    world.move(returned, strong);
    world.settle();
    world.move(returned, rootId);
    world.move(sunk, weak);
    world.passDays(29);
    expect(world.classOf(returned, sunk)).toBe("replicas-5");
  });

  it("does not wait for direct uploads, however large", () => {
    const { world, weak } = twoFolders();
    const files = [world.upload(weak, "small"), world.upload(weak, "large", 300)];
    world.settle();
    expect(world.classOf(...files)).toBe("parity-1");
  });

  it("can be confirmed, which covers neither stronger holders nor later moves", () => {
    const { world, strong, weak } = twoFolders();
    const [before, after, kept] = [world.upload(strong, "a"), world.upload(strong, "b"), world.upload(strong, "c")];
    world.move(before, weak);
    world.copy(before, weak, "twin");
    world.copy(kept, weak);
    world.setClass(weak, "parity-1", true);
    world.move(after, weak);
    world.settle();
    expect([world.classOf(before), world.classOf(after, kept)]).toEqual(["parity-1", "replicas-5"]);
    world.purge(kept);
    world.settle();
    expect(world.classOf(must(childNamed(world.tables, weak, "c"), "a copy").entryId)).toBe("replicas-5");
  });

  it("is not brought forward by a jump of the clock", () => {
    const { world, strong, weak } = twoFolders();
    const [moved, stays] = [world.upload(strong, "moved"), world.upload(strong, "stays")];
    world.move(moved, weak);
    world.setClass(strong, "replicas-2");
    world.passDays(0);
    world.atMs += 400 * dayMs;
    world.passDays(29.9);
    expect(world.classOf(moved, stays, world.upload(strong, "new"))).toBe("replicas-5");
  });
});

describe("the class of the cluster", () => {
  it("trims nothing from a folder that has the old class when it is lowered", () => {
    const world = new ClassWorld();
    const folder = world.directory("folder");
    const [inside, outside] = [world.upload(folder, "file"), world.upload(world.ann.rootId, "file")];
    const chunkIds = [...world.chunksOf(inside), ...world.chunksOf(outside)];
    for (const nodeId of [1, 2, 3]) world.fold([{ kind: "replicaConfirmed", nodeId, chunkIds }]);
    const trimCounts = () =>
      chunkIds.map((chunkId) => decideTrimExtra(world.tables, [{ chunkId, nodeId: 1 }], world.context).length);
    world.setClass(folder, "replicas-3");
    world.fold([{ kind: "replicationChanged", replication: 2 }]);
    expect(trimCounts()).toEqual([0, 0]);
    world.settle();
    expect(trimCounts()).toEqual([0, 1]);
  });

  it("raises the chunks that a weaker folder shares with other files", () => {
    const { world, weak, rootId } = twoFolders();
    const [shared, alone] = [world.upload(weak, "shared"), world.upload(weak, "alone")];
    world.copy(shared, rootId);
    world.fold([{ kind: "storageClassChanged", storageClass: "replicas-4" }]);
    world.settle();
    expect([world.classOf(shared), world.classOf(alone)]).toEqual(["replicas-4", "parity-1"]);
  });
});

it("rewrites a pack with more replicas on its own nodes, and keeps its delay", () => {
  const { world, strong, weak, userId } = twoFolders();
  world.fold([{ kind: "replicationChanged", replication: 2 }]);
  const pack = world.written(10 * packedFileBytes);
  const [kept = 0, ...others] = commitPacked({ userId, parentId: strong }, pack).map((one) => world.must(one).entryId);
  const chunkIds = world.chunksOf(kept);
  for (const nodeId of [1, 2, 3]) world.fold([{ kind: "replicaConfirmed", nodeId, chunkIds }]);
  world.move(kept, weak);
  for (const entryId of others) world.purge(entryId);
  world.settle();
  expect(needsOwnNodes(world.tables, chunkIds[0] ?? 0)).toBe(true);
  expect(planCompaction(world.tables, 0, chunkIds)).toEqual([]);
  const narrow = world.written(packedFileBytes);
  expect(world.run(compactInto(world.tables, narrow))).toBe("precondition");
  const command = { kind: "grantChunks", gateway: "gateway-1", count: 1, avoidNodeIds: [] } as const;
  const chunkId = world.must({ ...command, replacedPackId: chunkIds[0] }).grant?.chunks[0]?.chunkId ?? 0;
  const wide = narrow.map((chunk) => ({ ...chunk, chunkId, nodeIds: [1, 2, 3], confirmedNodeIds: [1, 2, 3] }));
  world.must(compactInto(world.tables, wide));
  world.settle();
  expect([world.chunksOf(kept), world.classOf(kept)]).toEqual([[chunkId], "replicas-5"]);
});

it("follows files to a new owner, and forgets the class of a deleted folder", () => {
  const { world, strong, weak, userId, rootId } = twoFolders();
  const bob = world.user("bob@example.org");
  world.setClass(bob.rootId, "replicas-4");
  const given = world.directory("given", weak);
  const [transferred, inherited, own] = [world.upload(given, "a"), world.upload(rootId, "b"), world.upload(weak, "c")];
  world.purge(strong);
  expect(classedFolderIds(world.tables)).toEqual([weak, bob.rootId]);
  world.settle();
  world.must({ kind: "offerTransfer", userId, entryId: given, receiverName: "bob@example.org", keptRole: 0 });
  world.must({ kind: "acceptTransfer", userId: bob.userId, entryId: given });
  world.settle();
  expect(world.classOf(transferred)).toBe("replicas-4");
  world.fold([{ kind: "userRemoved", userId, heirId: bob.userId, rootEntryId: rootId, folderName: "Ann" }]);
  world.settle();
  expect([world.classOf(inherited), world.classOf(own)]).toEqual(["replicas-4", "parity-1"]);
});

it("classifies the chunks again after an off-site restore", () => {
  const { world, strong } = twoFolders();
  const file = world.upload(strong, "file");
  world.fold([
    { kind: "replicasForgotten", chunkIds: world.chunksOf(file) },
    { kind: "clusterRestoreStarted", snapshotId: "s", snapshotAtMs: 1, replicationGoal: 3 },
  ]);
  world.settle();
  expect(world.classOf(file)).toBe("cluster");
  world.fold([{ kind: "clusterRestoreEnded", missingChunkCount: 0 }]);
  world.settle();
  expect(world.classOf(file)).toBe("replicas-5");
});

it("changes few rows in each step for a file with many chunks and a chunk with many holders", () => {
  const { world, strong, weak, rootId } = twoFolders();
  const folder = world.directory("folder");
  const [large, shared] = [world.upload(folder, "large", 1000), world.upload(folder, "shared")];
  for (let count = 0; count < 450; count++) world.copy(shared, folder, `copy ${count}`);
  const last = world.copy(shared, strong);
  world.settle();
  world.largestBatchRows = 0;
  world.setClass(folder, "replicas-2", true);
  expect(world.settle()).toBeGreaterThan(10);
  expect(world.largestBatchRows).toBeLessThan(700);
  expect([world.classOf(large), world.classOf(shared)]).toEqual(["replicas-2", "replicas-5"]);
  // The review has read some of the holders when one of them moves to a stronger folder.
  world.move(last, weak);
  world.setClass(weak, "parity-1", true);
  world.step();
  world.move(shared, rootId);
  world.passDays(31);
  expect(world.classOf(shared)).toBe("replicas-3");
});
