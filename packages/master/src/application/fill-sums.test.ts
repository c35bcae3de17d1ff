import { decideContinuePurge } from "@holdfast/domain/changes";
import { isDerivedKey, orderedPage, readerOf, tablesOf, WriteBuffer } from "@holdfast/domain/store";
import { commitFile, DomainWorld, moveEntry, startUpload } from "@holdfast/domain/testing/domain-world";
import { commandOf, operation } from "@holdfast/domain/testing/random-file-commands";
import {
  folderSumsTable,
  largeFileBytesMin,
  largeFilesSet,
  metadataBytesOf,
  rowBytes,
  trashSumsTable,
  uploadMetadataTable,
} from "@holdfast/domain/tree";
import { createMemoryStore } from "@holdfast/runtime/sim";
import fc from "fast-check";
import { describe, expect, inject, it } from "vitest";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import { fillSums } from "./fill-sums.ts";

/** Returns the sums that the events have maintained, and the sums recomputed from the entries. */
async function sumsBothWays(world: DomainWorld): Promise<readonly [kept: unknown, filled: unknown]> {
  const store = createMemoryStore();
  const rows = world.view.all().filter(([key]) => !isDerivedKey(key));
  await store.write(rows.map(([key, value]) => ({ key, value })));
  await fillSums(store);
  const entryIds = Array.from({ length: 60 }, (_, entryId) => entryId);
  const [kept, filled] = [world.tables, readerOf(store)].map((tables) => ({
    folders: entryIds.map((entryId) => tables.get(folderSumsTable, [entryId])),
    trashes: [1, 2].map((owner) => tables.get(trashSumsTable, [owner])),
  }));
  return [kept, filled];
}

describe("sums of used space", () => {
  it("stay correct through every change, and equal the recomputed sums", async () => {
    const world = new DomainWorld();
    const { userId, rootId } = world.user();
    const folder = world.folder(userId, rootId, "a");
    const inner = world.folder(userId, folder, "b");
    const other = world.folder(userId, rootId, "c");
    const file = (parentId: number, name: string, sizeBytes: number): number => {
      const chunks = world.written(sizeBytes);
      const request = { userId, parentId, name, sizeBytes, chunks, conflict: ConflictPolicy.REPLACE };
      return world.must(commitFile(request)).entryId;
    };
    const large = file(inner, "large", largeFileBytesMin);
    file(inner, "large", 1000);
    file(inner, "large", 2 * largeFileBytesMin);
    file(folder, "small", 10);
    const sums = (folderId: number): unknown => world.tables.get(folderSumsTable, [folderId]);
    const both = {
      fileCount: 2,
      bytes: 2 * largeFileBytesMin + 10,
      oldBytes: largeFileBytesMin + 1000,
      folderCount: 3,
      metadataBytes: 192 * rowBytes,
    };
    expect([sums(rootId), sums(folder)]).toEqual([both, { ...both, folderCount: 1 }]);
    world.must(startUpload({ userId, parentId: rootId, name: "u", uploadId: "a".repeat(32), partSizeBytes: 1024 }));

    world.must(moveEntry({ userId, entryId: inner, targetParentId: other }));
    const moved = {
      fileCount: 1,
      bytes: 2 * largeFileBytesMin,
      oldBytes: largeFileBytesMin + 1000,
      folderCount: 1,
      metadataBytes: 192 * rowBytes,
    };
    const left = { fileCount: 1, bytes: 10, oldBytes: 0, folderCount: 0, metadataBytes: 0 };
    expect([sums(rootId), sums(folder), sums(other)]).toEqual([both, left, moved]);
    let [kept, filled] = await sumsBothWays(world);
    expect(kept).toEqual(filled);

    world.must({ kind: "trashEntry", entryId: other, userId, onlyIfEmpty: false });
    expect(world.tables.get(trashSumsTable, [userId])).toEqual({ ...moved, folderCount: 2 });
    expect(sums(rootId)).toEqual({ ...left, folderCount: 1 });
    [kept, filled] = await sumsBothWays(world);
    expect(kept).toEqual(filled);

    world.must({ kind: "emptyTrash", userId });
    expect(world.tables.get(trashSumsTable, [userId])).toBeUndefined();
    [kept, filled] = await sumsBothWays(world);
    expect(kept).toEqual(filled);
    while (world.apply(decideContinuePurge(world.tables, 2)) > 0);
    expect(orderedPage(world.tables, largeFilesSet(userId), { offset: 0, limit: 10 })).toEqual([]);
    expect(world.run({ kind: "purgeEntry", entryId: large, userId })).toBe("notFound");
    [kept, filled] = await sumsBothWays(world);
    expect(kept).toEqual(filled);
  });
});

it("a recount after any commands gives the totals that the events kept, and replaces outdated ones", async () => {
  const operations = fc.array(operation, { minLength: 60, maxLength: 120, size: "max" });
  const property = fc.asyncProperty(operations, async (played) => {
    const world = new DomainWorld();
    for (const email of ["ann@example.org", "bob@example.org"]) world.user(email);
    const stage = { tables: world.tables, written: (lengthBytes: number) => world.written(lengthBytes) };
    for (const one of played) {
      const command = commandOf(stage, one);
      if (command !== undefined) world.run(command);
    }
    const store = createMemoryStore();
    const outdated = new WriteBuffer(store);
    tablesOf(outdated).set(uploadMetadataTable, [1], { bytes: 7 });
    const rows = world.view.all().filter(([key]) => !isDerivedKey(key));
    await store.write([...rows.map(([key, value]) => ({ key, value })), ...outdated.changes()]);
    await fillSums(store);
    const [kept, filled] = [world.tables, readerOf(store)].map((tables) =>
      [1, 2].map((userId) => [metadataBytesOf(tables, userId), tables.get(uploadMetadataTable, [userId])]),
    );
    expect(filled).toEqual(kept);
  });
  await fc.assert(property, { numRuns: inject("isSoak") ? 200 : 10 });
});
