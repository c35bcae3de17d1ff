import { HoldfastError, minuteMs } from "@holdfast/base";
import type { Disk } from "@holdfast/runtime";
import { createSimWorld } from "@holdfast/runtime/sim";
import { expect, test } from "vitest";
import { openStoreInWorld } from "../testing/store-in-world.ts";
import { ChunkPaths } from "./chunk-paths.ts";
import { readAll, sampleBytes, wholeOf, writeChunk } from "./chunk-store.contract.ts";

const paths = new ChunkPaths("/data");
const fileOf = (chunkId: number): string => paths.file({ chunkId, generation: 1, lengthBytes: 100 });
/** This chunk is in the same folder as chunk 1. */
const largeId = 2 ** 40 + 1;

async function storeWith(chunkIds: readonly number[], wrap = (disk: Disk) => disk) {
  const world = createSimWorld(7);
  const { store, machine, inventory } = await openStoreInWorld(world, {}, { wrap });
  const settle = <T>(work: Promise<T>): Promise<T> => world.settle(work, minuteMs);
  for (const chunkId of chunkIds) await settle(writeChunk(store, chunkId, sampleBytes(100)));
  await world.runFor(1000);
  const takeEvents = (): string[] => inventory.events.splice(0).sort();
  takeEvents();
  return { world, store, settle, takeEvents, disk: machine.disk, data: machine.disk.data };
}

test("deleted and truncated files are reported within a minute, although nobody reads them", async () => {
  const { world, store, data, takeEvents } = await storeWith([1, 2, 300, largeId]);
  data.remove(fileOf(largeId));
  data.file(fileOf(300)).truncate(0);
  await world.runFor(minuteMs);
  expect(takeEvents()).toEqual(["corrupt 300.1", `missing ${largeId}.1`]);
  expect(store.status()).toMatchObject({ chunkCount: 2, diskState: "ok", disks: [{ lostFileCount: 1 }] });
});

test("a read of one missing file reveals the others immediately, and their folders are created again", async () => {
  const { world, store, data, settle, takeEvents } = await storeWith([1, 300]);
  data.rename(paths.chunks, "/elsewhere");
  data.rename(paths.temporary, "/tmp");
  const reading = settle(readAll(store, wholeOf({ chunkId: 1, generation: 1, lengthBytes: 100 })));
  await expect(reading).rejects.toMatchObject({ kind: "dataLoss" });
  await world.runFor(500);
  expect(takeEvents()).toEqual(["missing 1.1", "missing 300.1"]);
  await settle(writeChunk(store, 300, sampleBytes(600_000)));
  expect(store.status()).toMatchObject({ chunkCount: 1, diskState: "ok" });
});

test("an unmounted disk fails without being written to, and its intact replicas count again when it returns", async () => {
  const { world, store, disk, data, takeEvents } = await storeWith([1, 2]);
  disk.corrupt(fileOf(2), 0);
  data.rename("/data", "/unmounted");
  await world.runFor(minuteMs);
  expect(takeEvents()).toEqual(["missing 1.1", "missing 2.1"]);
  expect([store.status().diskState, data.stat("/data")]).toEqual(["failed", undefined]);
  data.rename("/unmounted", "/data");
  await world.runFor(minuteMs);
  expect(takeEvents()).toEqual(["added 1.1"]);
});

test("a read-only disk fails but keeps its replicas, until they cannot be read either", async () => {
  const checkWritable = () => Promise.reject(new HoldfastError("diskFailed", "EROFS"));
  const { world, store, disk, takeEvents } = await storeWith([1], (real) => ({ ...real, checkWritable }));
  await world.runFor(minuteMs);
  expect([store.status().diskState, takeEvents()]).toEqual(["failed", []]);
  disk.isFailed = true;
  await world.runFor(minuteMs);
  expect(takeEvents()).toEqual(["missing 1.1"]);
});

test("the check is overdue while the disk hangs", async () => {
  const { world, store, disk } = await storeWith([1]);
  disk.stall();
  await world.runFor(3 * minuteMs);
  expect(store.status().disks).toMatchObject([{ isCheckOverdue: true }]);
  disk.resume();
  await world.runFor(1000);
  expect(store.status().disks).toMatchObject([{ isCheckOverdue: false }]);
});

test("a replica that is trimmed during a check is not reported as missing", async () => {
  const chunkIds = Array.from({ length: 40 }, (_, index) => index + 1);
  const { store, settle, takeEvents } = await storeWith(chunkIds);
  for (const chunkId of chunkIds)
    await settle(Promise.all([store.checkFiles("full"), store.trim({ chunkId, generation: 1 }, 1)]));
  expect(takeEvents().filter((event) => !event.startsWith("trimmed"))).toEqual([]);
});

test("a quick check lists the changed folders and one more in turn, and a full check lists all", async () => {
  const changedAtMs = new Map<string, number>();
  const listed: string[] = [];
  const chunkIds = Array.from({ length: 3 * 256 }, (_, index) => 256 + index);
  const { store, data, settle, takeEvents } = await storeWith(chunkIds, (real) => ({
    ...real,
    list: (path) => (listed.push(path.slice(-2)), real.list(path)),
    stat: (path) => real.stat(path).then((stat) => stat && { ...stat, changedAtMs: changedAtMs.get(path) ?? 0 }),
  }));
  const foldersListedBy = async (depth: "quick" | "full"): Promise<string> => {
    listed.length = 0;
    await settle(store.checkFiles(depth));
    return listed.sort().join();
  };
  expect([await foldersListedBy("quick"), await foldersListedBy("quick")]).toEqual(["01,02,03", "02"]);
  expect(await foldersListedBy("full")).toBe("01,02,03");
  data.remove(fileOf(256));
  changedAtMs.set(paths.folder(256), 1);
  expect([await foldersListedBy("quick"), takeEvents()]).toEqual(["01,03", ["missing 256.1"]]);
});
