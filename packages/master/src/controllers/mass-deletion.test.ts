import { recentVersionsMax } from "@holdfast/base";
import { decideContinuePurge, freedAtOnceMax, trashCount } from "@holdfast/domain/changes";
import { chunkTable, decideReplicaReport, decideTrimGarbage, garbageTable, trimTable } from "@holdfast/domain/cluster";
import { parseTableKey } from "@holdfast/domain/store";
import { commitFile, DomainWorld, moveEntry, testChunkSizeBytes } from "@holdfast/domain/testing/domain-world";
import { entryTable, versionTable } from "@holdfast/domain/tree";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { beforeEach, describe, expect, it } from "vitest";
import { flushReplicasMax } from "../services/fleet/replica-report-buffer.ts";
import { chunksPerBatchMax } from "./garbage/controller.ts";

/**
 * The maximum number of rows that one batch may change. A master applies that many rows in a few tens of milliseconds.
 */
const rowsMax = 1200;
const costMax = 200;

let world: DomainWorld;
let userId: number;
let rootId: number;

beforeEach(() => {
  world = new DomainWorld();
  ({ userId, rootId } = world.user());
});

function chunkedFile(parentId: number, name: string, chunkCount: number): number {
  const sizeBytes = chunkCount * testChunkSizeBytes;
  const chunks = world.written(sizeBytes);
  return world.must(commitFile({ userId, parentId, name, sizeBytes, chunks, conflict: ConflictPolicy.REPLACE }))
    .entryId;
}

/** Carries out everything that follows a purge, as the leader's controllers and the nodes would. */
function freeAll(): void {
  while (world.apply(decideContinuePurge(world.tables, costMax)) > 0);
  for (;;) {
    const chunkIds = world.view.rowsOf(garbageTable.tag).map(([key]) => parseTableKey(garbageTable, key)[0]);
    if (chunkIds.length === 0) break;
    world.fold(decideTrimGarbage(world.tables, chunkIds.slice(0, chunksPerBatchMax), world.context));
  }
  const ordered = world.view.rowsOf(trimTable.tag).map(([key]) => parseTableKey(trimTable, key));
  for (const nodeId of [1, 2, 3]) {
    const chunkIds = ordered.filter(([orderedNodeId]) => orderedNodeId === nodeId).map(([, chunkId]) => chunkId);
    const nothing = { added: [], corrupt: [], listed: [], missingChunkIds: [] };
    for (let first = 0; first < chunkIds.length; first += flushReplicasMax) {
      const trimmed = chunkIds
        .slice(first, first + flushReplicasMax)
        .map((chunkId) => ({ chunkId, generation: 1, lengthBytes: testChunkSizeBytes }));
      world.fold(decideReplicaReport(world.tables, { nodeId, trimmed, ...nothing }, world.context));
    }
  }
}

describe("a folder of many files", () => {
  it("is moved, deleted and freed in batches that each change few rows", () => {
    const folder = world.folder(userId, rootId, "photos");
    const other = world.folder(userId, rootId, "other");
    for (let number = 0; number < 400; number++) chunkedFile(folder, `photo ${number}`, 1);
    world.largestBatchRows = 0;
    world.must(moveEntry({ userId, entryId: folder, targetParentId: other }));
    world.must({ kind: "purgeEntry", entryId: other, userId });
    expect(world.largestBatchRows).toBeLessThan(20);
    while (world.apply(decideContinuePurge(world.tables, costMax)) > 0);
    expect(world.view.rowsOf(garbageTable.tag)).toHaveLength(400);
    expect(world.largestBatchRows).toBeLessThan(rowsMax);
    expect(world.view.rowsOf(entryTable.tag)).toHaveLength(1);
  });
});

describe("a large file", () => {
  it("disappears immediately, and its chunks are freed in steps", () => {
    const entryId = chunkedFile(rootId, "film", 250);
    chunkedFile(rootId, "film", 150);
    world.largestBatchRows = 0;
    world.must({ kind: "purgeEntry", entryId, userId });
    expect(world.tables.get(entryTable, [entryId])).toBeUndefined();
    expect(world.view.rowsOf(garbageTable.tag)).toEqual([]);
    freeAll();
    expect(world.largestBatchRows).toBeLessThan(rowsMax);
    expect(world.view.rowsOf(versionTable.tag)).toEqual([]);
    expect(world.view.rowsOf(chunkTable.tag)).toEqual([]);
  });

  it("is replaced just as quickly when its oldest version must be deleted", () => {
    const entryId = chunkedFile(rootId, "film", 10 * freedAtOnceMax);
    const oldest = world.tables.get(entryTable, [entryId])?.versionId ?? 0;
    for (let version = 1; version < recentVersionsMax; version++) chunkedFile(rootId, "film", 1);
    world.largestBatchRows = 0;
    chunkedFile(rootId, "film", 1);
    expect(world.largestBatchRows).toBeLessThan(40);
    expect(world.tables.get(versionTable, [oldest])).toMatchObject({ entryId: 0 });
    freeAll();
    expect(world.tables.get(versionTable, [oldest])).toBeUndefined();
    expect(world.view.rowsOf(chunkTable.tag)).toHaveLength(recentVersionsMax);
  });
});

describe("an emptied trash", () => {
  function trash(name: string): number {
    const entryId = world.file(userId, rootId, name);
    world.must({ kind: "trashEntry", entryId, userId, onlyIfEmpty: false });
    return entryId;
  }

  it("is emptied by one small batch, and keeps items that are trashed afterwards", () => {
    const [old] = Array.from({ length: 500 }, (_, number) => trash(`f ${number}`));
    world.largestBatchRows = 0;
    world.must({ kind: "emptyTrash", userId });
    expect(world.largestBatchRows).toBe(3);
    expect(trashCount(world.tables, userId)).toBe(0);
    expect(world.run({ kind: "restoreEntry", entryId: old ?? 0, userId, targetParentId: 0 })).toBe("notFound");
    expect(world.run({ kind: "purgeEntry", entryId: old ?? 0, userId })).toBe("notFound");
    // Even if the clock stops or goes back, newly trashed items must not count as emptied.
    world.atMs = 1;
    const fresh = trash("fresh");
    expect(trashCount(world.tables, userId)).toBe(1);
    while (world.apply(decideContinuePurge(world.tables, costMax)) > 0);
    expect(world.largestBatchRows).toBeLessThan(rowsMax);
    expect(trashCount(world.tables, userId)).toBe(1);
    world.must({ kind: "restoreEntry", entryId: fresh, userId, targetParentId: 0 });
    expect(world.view.rowsOf(entryTable.tag)).toHaveLength(2);
  });

  it("can be emptied again while it is still being freed, and emptying it when it is empty changes nothing", () => {
    trash("a");
    world.must({ kind: "emptyTrash", userId });
    expect(world.decide({ kind: "emptyTrash", userId })).toMatchObject({ value: { events: [] } });
    trash("b");
    world.must({ kind: "emptyTrash", userId });
    while (world.apply(decideContinuePurge(world.tables, 1)) > 0);
    expect(world.view.rowsOf(entryTable.tag)).toHaveLength(1);
    expect(world.decide({ kind: "emptyTrash", userId })).toMatchObject({ value: { events: [] } });
  });
});
