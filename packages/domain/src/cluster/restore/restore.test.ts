import { must, type RestoreStart } from "@holdfast/base";
import { expect, test } from "vitest";
import { decideGiveUp } from "../../files/versions/give-up.ts";
import { inOneStep } from "../../kernel/sequences.ts";
import { replicationOf } from "../../kernel/state.ts";
import { parseTableKey } from "../../store/tables.ts";
import { checkChunks, rows } from "../../testing/check-agreement.ts";
import { commitFile, DomainWorld, testChunkSizeBytes } from "../../testing/domain-world.ts";
import { entryTable } from "../../tree/entries/entries.ts";
import { chunkAvailability, worstAvailability } from "../chunks/availability.ts";
import { copySetOf } from "../chunks/copy-set.ts";
import { chunkTable, nodeBucketTable } from "../chunks/tables.ts";
import { backupKeyTable } from "../machines/state.ts";
import { listNodes } from "../nodes/tables.ts";
import { decideEndRestore, decideRestoredReplicas, decideStartRestore, needsRestoring } from "./decide.ts";
import { clusterRestoreTable, isRestoring, replicationGoalOf } from "./state.ts";

const newNodeId = 4;

/** A cluster with two files and one garbage chunk, restored onto one new node. Each file has one chunk. */
function restoredWorld(start: Partial<RestoreStart> = {}) {
  const world = new DomainWorld();
  const { userId, rootId } = world.user();
  const store = (name: string) => {
    const chunks = world.written(testChunkSizeBytes);
    const file = { userId, parentId: rootId, name, sizeBytes: testChunkSizeBytes, chunks };
    const { entryId } = world.must(commitFile({ ...file, sha256: new Uint8Array(32) }));
    const { versionId } = must(world.tables.get(entryTable, [entryId]), "the file exists");
    return { entryId, versionId, ...must(chunks[0], "the file has a chunk") };
  };
  const [first, second, deleted] = [store("first"), store("second"), store("deleted")];
  const purge = ({ entryId }: typeof first): void => {
    world.must({ kind: "trashEntry", userId, entryId, onlyIfEmpty: false });
    world.must({ kind: "purgeEntry", userId, entryId });
  };
  purge(deleted);
  const chunkIds = rows(world, chunkTable.tag).map((key) => parseTableKey(chunkTable, key)[0]);
  const joined = must(
    world.history.find((event) => event.kind === "nodeJoined"),
    "a node has joined",
  );
  world.fold([
    { kind: "backupKeyChanged", recipient: "age1old" },
    { kind: "replicasForgotten", chunkIds },
  ]);
  world.fold([
    { kind: "clusterRecovered", idFloor: 1000, grantedChunkIds: [] },
    ...decideStartRestore(world.tables, {
      snapshotId: "a",
      snapshotAtMs: 1,
      nodeCount: 1,
      backupRecipient: "",
      ...start,
    }),
  ]);
  world.fold([{ ...joined, nodeId: newNodeId, nodeUuid: "4".repeat(32) }]);
  world.fold([{ kind: "replicaSearchEnded", idFloor: 1000 }]);
  const availabilityOf = ({ chunkId }: typeof first) =>
    chunkAvailability(world.tables, chunkId, must(world.tables.get(chunkTable, [chunkId]), "the chunk exists"));
  const confirm = (chunk: typeof first) => {
    const events = decideRestoredReplicas(world.tables, [{ ...chunk, nodeIds: [newNodeId] }], world.context);
    world.fold(events);
    return events.map(({ kind }) => kind);
  };
  const endRestore = () => {
    const sets = [first, second].map(({ chunkId }) => {
      const row = must(world.tables.get(chunkTable, [chunkId]), "the chunk exists");
      return { ...copySetOf(world.tables, chunkId, row), key: "", heldCount: 1, heldBytes: row.lengthBytes };
    });
    const events = decideEndRestore(world.tables, sets);
    world.fold(events);
    return events;
  };
  return { world, first, second, deleted, purge, availabilityOf, confirm, endRestore };
}

test("a restored cluster has none of the old nodes, replicas or garbage", () => {
  const { world, first, deleted } = restoredWorld();
  expect(listNodes(world.tables).map(({ nodeId }) => nodeId)).toEqual([newNodeId]);
  expect(rows(world, nodeBucketTable.tag)).toEqual([]);
  expect(world.tables.get(chunkTable, [first.chunkId])).toMatchObject({ placedNodeIds: [], confirmedNodeIds: [] });
  expect(world.tables.get(chunkTable, [deleted.chunkId])).toBeUndefined();
  expect(world.tables.get(clusterRestoreTable, [])?.totalBytes).toBe(2 * testChunkSizeBytes);
  checkChunks(world);
});

test("a chunk is neither lost nor given up until the restore has ended", () => {
  const { world, first, second, availabilityOf, confirm, endRestore } = restoredWorld();
  const giveUp = () =>
    decideGiveUp(world.tables, { versionIds: [second.versionId], uploadChunkIds: [], includeAway: true });
  expect(confirm(first)).toEqual(["replicaPlaced", "replicaConfirmed"]);
  expect(confirm(first)).toEqual([]);
  expect([first, second].map(availabilityOf)).toEqual(["readable", "restoring"]);
  expect(giveUp().events).toEqual([]);

  expect(endRestore()).toEqual([{ kind: "clusterRestoreEnded", missingChunkCount: 1 }]);
  expect([isRestoring(world.tables), endRestore()]).toEqual([false, []]);
  expect([availabilityOf(second), giveUp().deletedFileCount]).toEqual(["lost", 1]);
  // Another copy of the backup can still provide the chunk.
  confirm(second);
  expect(availabilityOf(second)).toBe("readable");
});

test("an offline chunk is worse than one that is being restored, in either order", () => {
  const { world, first, second, confirm } = restoredWorld();
  confirm(first);
  world.fold([{ kind: "nodeDown", nodeId: newNodeId, reason: "test", drillId: 0 }]);
  const chunkIds = [first.chunkId, second.chunkId];
  for (const order of [chunkIds, chunkIds.toReversed()])
    expect(inOneStep(worstAvailability(world.tables, order))).toBe("away");
});

test("a restored chunk is missing again only if its node has failed", () => {
  const { world, first, second, confirm, endRestore } = restoredWorld();
  const needs = () => [first, second].map(({ chunkId }) => needsRestoring(world.tables, chunkId));
  confirm(first);
  world.fold([{ kind: "nodeDown", nodeId: newNodeId, reason: "test", drillId: 0 }]);
  expect(needs()).toEqual([false, true]);
  world.fold([{ kind: "nodeFailed", nodeId: newNodeId, reason: "test" }]);
  expect(needs()).toEqual([true, true]);
  expect(endRestore()).toEqual([{ kind: "clusterRestoreEnded", missingChunkCount: 2 }]);
});

test("a late confirmation does not bring back a replica that has been trimmed since", () => {
  const { world, first, confirm } = restoredWorld();
  const { chunkId, generation } = first;
  const trim = { chunkId, generation, nodeId: newNodeId, term: 1, reason: "balanced", confirmedNodeIds: [5] };
  const joined = must(
    world.history.findLast((event) => event.kind === "nodeJoined"),
    "a node has joined",
  );
  world.fold([{ ...joined, nodeId: 5, nodeUuid: "5".repeat(32) }]);
  for (const nodeId of [newNodeId, 5]) world.fold([{ kind: "replicaConfirmed", chunkIds: [chunkId], nodeId }]);
  world.fold([{ kind: "trimOrdered", ...trim }]);
  world.fold([{ kind: "replicaTrimmed", chunkId, nodeId: newNodeId }]);
  expect(confirm(first)).not.toContain("replicaConfirmed");
});

test("the replica of a chunk that was deleted while it was being copied is trimmed", () => {
  const { world, first, purge, confirm } = restoredWorld();
  purge(first);
  world.fold([{ kind: "replicaTrimmed", chunkId: first.chunkId, nodeId: 0 }]);
  expect(confirm(first)).toEqual(["trimOrdered"]);
});

test.each([
  [{ nodeCount: 1 }, 1, 3],
  [{ nodeCount: 4 }, 3, 3],
  [{ nodeCount: 4, replication: 2 }, 2, 2],
])("with %o, the cluster keeps %i replicas at first, and %i once enough nodes have joined", (start, now, later) => {
  const { tables } = restoredWorld(start).world;
  expect([replicationOf(tables), replicationGoalOf(tables)]).toEqual([now, later]);
});

test("the key of the restore replaces an earlier backup key in the snapshot", () => {
  const { tables } = restoredWorld({ backupRecipient: "age1new" }).world;
  expect(tables.get(backupKeyTable, [])).toEqual({ recipient: "age1new", holderId: 0 });
});
