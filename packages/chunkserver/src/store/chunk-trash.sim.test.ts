import { createSimWorld } from "@holdfast/runtime/sim";
import { describe, expect, it } from "vitest";
import { inWorld, openStoreInWorld } from "../testing/store-in-world.ts";
import { sampleBytes, writeChunk } from "./chunk-store.contract.ts";

const mebibyte = 1024 * 1024;

describe("replicas in the trash", () => {
  it("can be restored after a restart unless they are damaged, and are then no longer deleted", async () => {
    const world = createSimWorld("restore");
    const settle = <T>(promise: Promise<T>) => world.settle(promise, 1000);
    const before = await openStoreInWorld(world, { trashRetentionMs: 60_000 });
    const keys = [1, 2].map((chunkId) => ({ chunkId, generation: 1 }));
    for (const { chunkId } of keys)
      await settle(before.store.trim(await settle(writeChunk(before.store, chunkId, sampleBytes(10))), 7));
    const name = (await settle(before.process.disk.list("/data/trash"))).find((one) => one.includes("2.1."));
    const damaged = await settle(before.process.disk.open(`/data/trash/${name}`, "readWrite"));
    await settle(damaged.write(new Uint8Array(10), 0));
    before.process.crash();
    const { store } = await openStoreInWorld(world, { trashRetentionMs: 60_000 });
    expect([...store.listTrash()]).toHaveLength(2);
    for (const key of keys) await settle(store.restore(key));
    await world.runFor(100_000);
    expect(keys.map((key) => store.has(key))).toEqual([true, false]);
    expect(await settle(store.verify({ chunkId: 1, generation: 1 }))).toBe(true);
    expect([store.status().waitingBytes, [...store.listTrash()]]).toEqual([0, []]);
  });

  it("do not include a replica that the leader wants to be deleted immediately", async () => {
    const world = createSimWorld("skip");
    const { store, process } = await openStoreInWorld(world, { trashRetentionMs: 60_000 });
    const key = await world.settle(writeChunk(store, 1, sampleBytes(10)), 1000);
    await world.settle(store.trim(key, 7, true), 1000);
    expect(await world.settle(process.disk.list("/data/trash"), 1000)).toEqual([]);
    expect(store.status()).toMatchObject({ usedBytes: 0, waitingBytes: 0 });
  });

  it("keep their age over a restart; replicas from an earlier release are deleted too", async () => {
    const world = createSimWorld("age");
    const before = await openStoreInWorld(world, { trashRetentionMs: 60_000 });
    await world.settle(
      before.store.trim(await world.settle(writeChunk(before.store, 1, sampleBytes(10)), 1000), 7),
      1000,
    );
    const old = await world.settle(before.process.disk.open("/data/trash/7-00000000000000aa.1", "create"), 1000);
    await world.settle(old.write(sampleBytes(500), 0), 1000);
    await world.settle(before.process.timers.sleep(40_000), 60_000);
    before.process.crash();
    const { store, process } = await openStoreInWorld(world, { trashRetentionMs: 60_000 });
    expect(store.status().waitingBytes).toBeGreaterThan(500);
    await world.settle(process.timers.sleep(30_000), 60_000);
    expect(await world.settle(process.disk.list("/data/trash"), 1000)).toEqual(["7-00000000000000aa.1"]);
    await world.settle(process.timers.sleep(40_000), 60_000);
    expect(await world.settle(process.disk.list("/data/trash"), 1000)).toEqual([]);
    expect(store.status().waitingBytes).toBe(0);
  });

  it.each([
    { clock: "is corrected soon", correctedOffsetMs: 0, keptCount: 1 },
    { clock: "is right", correctedOffsetMs: 3_600_000, keptCount: 0 },
  ])(
    "expire on time if the clock shows a later hour at the start, and $clock",
    async ({ correctedOffsetMs, keptCount }) => {
      const world = createSimWorld("clock");
      const before = await openStoreInWorld(world, { trashRetentionMs: 60_000 });
      const key = await world.settle(writeChunk(before.store, 1, sampleBytes(10)), 1000);
      await world.settle(before.store.trim(key, 7), 1000);
      before.process.crash();
      before.machine.wallOffsetMs = 3_600_000;
      const { store, machine } = await openStoreInWorld(world, { trashRetentionMs: 60_000 });
      await world.runFor(10_000);
      machine.wallOffsetMs = correctedOffsetMs;
      await world.runFor(30_000);
      expect([...store.listTrash()]).toHaveLength(keptCount);
      await world.runFor(30_000);
      expect([...store.listTrash()]).toEqual([]);
    },
  );

  it("are kept for the period that the leader announces, even if they were trimmed earlier", async () => {
    const world = createSimWorld("ordered");
    let retentionMs = 60_000;
    const { store } = await openStoreInWorld(
      world,
      { trashRetentionMs: 60_000 },
      { leaderTrashRetentionMs: () => retentionMs },
    );
    await world.settle(store.trim(await world.settle(writeChunk(store, 1, sampleBytes(10)), 1000), 7), 1000);
    retentionMs = 200_000;
    await world.runFor(190_000);
    expect(store.status().waitingBytes).toBeGreaterThan(0);
    await world.runFor(20_000);
    expect(store.status().waitingBytes).toBe(0);
  });

  it("are deleted early, oldest first, when new replicas need the space", () =>
    inWorld(
      async ({ store, process }) => {
        const chunks = [];
        for (let chunkId = 1; chunkId <= 17; chunkId++)
          chunks.push(await writeChunk(store, chunkId, sampleBytes(mebibyte)));
        await expect(writeChunk(store, 99, sampleBytes(2 * mebibyte))).rejects.toMatchObject({ kind: "noSpace" });
        for (const chunk of chunks) await store.trim(chunk, 1);
        const names = await process.disk.list("/data/trash");
        expect(names.length).toBeGreaterThan(10);
        expect(names.at(-1)).toContain("0000000000000011");
        for (let chunkId = 20; chunkId < 37; chunkId++) await writeChunk(store, chunkId, sampleBytes(mebibyte));
        expect(store.status()).toMatchObject({ chunkCount: 17, waitingBytes: 0, diskState: "ok" });
      },
      { trashRetentionMs: 86_400_000 },
      { capacityBytes: 20 * mebibyte },
    ));
});

describe("two nodes on one disk", () => {
  it.each(["shared", "2", "3", "4", "5", "6"])(
    "leave 5 % of it free, whichever node writes (seed %s)",
    async (seed) => {
      const world = createSimWorld(seed);
      const one = await openStoreInWorld(world, {}, { capacityBytes: 40 * mebibyte });
      const other = await openStoreInWorld(world, {}, { dataDirectory: "/other" });
      const fill = async (store: typeof one.store, firstId: number): Promise<void> => {
        const writes = Array.from({ length: 60 }, (_, index) =>
          writeChunk(store, firstId + index, sampleBytes(mebibyte)),
        );
        const settled = await Promise.allSettled(writes);
        expect(settled.filter(({ status }) => status === "fulfilled").length).toBeGreaterThan(5);
      };
      await world.settle(Promise.all([fill(one.store, 1), fill(other.store, 1001)]), 600_000);
      const { freeBytes } = await world.settle(one.process.disk.space("/"), 1000);
      expect(freeBytes).toBeGreaterThan(2 * mebibyte);
      expect(freeBytes).toBeLessThan(8 * mebibyte);
    },
  );

  it("leave 5 % free also if they fill the disk between two checks", async () => {
    const world = createSimWorld("fast");
    const limits = { spaceCheckIntervalMs: 600_000 };
    const nodes = [await openStoreInWorld(world, limits, { capacityBytes: 100 * mebibyte })];
    for (const dataDirectory of ["/2", "/3", "/4"])
      nodes.push(await openStoreInWorld(world, limits, { dataDirectory }));
    let stored = 0;
    for (let round = 1; round <= 30; round++) {
      const writes = nodes.map(({ store }) => writeChunk(store, round, sampleBytes(mebibyte)));
      const settled = await world.settle(Promise.allSettled(writes), 60_000);
      stored += settled.filter(({ status }) => status === "fulfilled").length;
    }
    expect(stored).toBeGreaterThan(80);
    expect(stored).toBeLessThan(95);
  });
});
