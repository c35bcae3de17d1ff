import { HoldfastError } from "@holdfast/base";
import type { Disk } from "@holdfast/runtime";
import { createSimWorld } from "@holdfast/runtime/sim";
import { expect, test } from "vitest";
import { openStoreInWorld } from "../testing/store-in-world.ts";
import { readAll, sampleBytes, wholeOf, writeChunk } from "./chunk-store.contract.ts";

const folder = "/data/chunks/00/00";
const legacyNames = ["0000000000000001.1", "0000000000000002.1", "0000000000000003.1"];
const currentNames = legacyNames.map((name) => `${name}.100`);
const first = { chunkId: 1, generation: 1, lengthBytes: 100 };

async function worldWithLegacyNames(seed = 1) {
  const world = createSimWorld(seed);
  const { store, machine, process } = await openStoreInWorld(world);
  for (const chunkId of [1, 2, 3]) await world.settle(writeChunk(store, chunkId, sampleBytes(100)), 1000);
  await world.settle(store.close(), 1000);
  process.crash();
  const { data } = machine.disk;
  for (const name of legacyNames) data.rename(`${folder}/${name}.100`, `${folder}/${name}`);
  data.syncDirectory(folder);
  return { world, machine, data, digests: store.bucketDigests() };
}

test.each([1, 2, 3, 4])("renaming survives a power cut, and later starts read only names (seed %i)", async (seed) => {
  const { world, machine, data, digests } = await worldWithLegacyNames(seed);
  const renamed = Promise.withResolvers<void>();
  data.onMove = () => renamed.resolve();
  await openStoreInWorld(world);
  await world.settle(renamed.promise, 5000);
  machine.powerCut();
  const { process } = await openStoreInWorld(world);
  await world.runFor(5000);
  process.crash();
  expect(data.list(folder)).toEqual(currentNames);
  const wrap = (disk: Disk): Disk => ({
    ...disk,
    stat: (path) => (path.startsWith(folder) ? Promise.reject(new Error(`${path} was examined`)) : disk.stat(path)),
  });
  expect((await openStoreInWorld(world, {}, { wrap })).store.bucketDigests()).toEqual(digests);
});

test.each(["noSpace", "diskFailed"] as const)("files that cannot be renamed (%s) remain usable", async (kind) => {
  const { world, data, digests } = await worldWithLegacyNames();
  const wrap = (disk: Disk): Disk => ({ ...disk, rename: () => Promise.reject(new HoldfastError(kind, "Refused.")) });
  const { store } = await openStoreInWorld(world, {}, { wrap });
  await world.runFor(5000);
  await world.settle(store.checkFiles("full"), 1000);
  expect(store.bucketDigests()).toEqual(digests);
  expect(await world.settle(readAll(store, wholeOf(first)), 1000)).toHaveLength(100);
  await world.settle(store.trim(first, 1, true), 1000);
  expect(data.list(folder)).toEqual(legacyNames.slice(1));
});

test("a legacy file goes to quarantine if its size is impossible or its replica has another file", async () => {
  const { world, data } = await worldWithLegacyNames();
  data.file(`${folder}/${legacyNames[0]}`).truncate(5);
  data.link(`${folder}/${legacyNames[1]}`, `${folder}/${currentNames[1]}`);
  await openStoreInWorld(world);
  await world.runFor(5000);
  expect([data.list(folder), data.list("/data/quarantine").length]).toEqual([currentNames.slice(1), 2]);
});

test("files are renamed only after the format was raised, and a read that overlaps the renaming succeeds", async () => {
  const { world, data } = await worldWithLegacyNames();
  const renamed = Promise.withResolvers<void>();
  data.onMove = () => renamed.resolve();
  const wrap = (disk: Disk): Disk => ({
    ...disk,
    open: (path, mode) => renamed.promise.then(() => disk.open(path, mode)),
  });
  let isRaised = false;
  const { store, inventory } = await openStoreInWorld(world, {}, { wrap, hasCurrentFormat: () => isRaised });
  const reading = readAll(store, wholeOf(first));
  await world.runFor(5000);
  expect(data.list(folder)).toEqual(legacyNames);
  isRaised = true;
  expect(await world.settle(reading, 5000)).toHaveLength(100);
  expect(inventory.events).toEqual([]);
});
