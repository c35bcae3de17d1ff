import { HoldfastError, toHex } from "@holdfast/base";
import type { Disk } from "@holdfast/runtime";
import { createSimWorld } from "@holdfast/runtime/sim";
import { describe, expect, it } from "vitest";
import { keptFilesMaxFor } from "../config.ts";
import { inWorld, openStoreInWorld } from "../testing/store-in-world.ts";
import {
  describeChunkStore,
  readAll,
  sampleBytes,
  checksumsOf,
  sha256Of,
  wholeOf,
  writeChunk,
} from "./chunk-store.contract.ts";

const fileOf = (chunkId: number, lengthBytes = 100_000): string =>
  `/data/chunks/00/00/${chunkId.toString(16).padStart(16, "0")}.1.${lengthBytes}`;

describeChunkStore("FileChunkStore", (body) =>
  inWorld(({ store, inventory, machine }) =>
    body({
      store,
      inventory,
      damage: async ({ chunkId, lengthBytes }, offsetBytes) =>
        machine.disk.corrupt(fileOf(chunkId, lengthBytes), offsetBytes),
    }),
  ),
);

describe("FileChunkStore", () => {
  it("has all acknowledged replicas after a power cut, and no partial ones", async () => {
    const world = createSimWorld(3);
    const before = await openStoreInWorld(world);
    const bytes = sampleBytes(200_000);
    await world.settle(
      Promise.all([1, 2, 300, 70_000].map((chunkId) => writeChunk(before.store, chunkId, bytes))),
      10_000,
    );
    const half = await world.settle(before.store.beginWrite({ chunkId: 5, generation: 1, lengthBytes: 400_000 }), 1000);
    await world.settle(half.append(sampleBytes(300_000)), 1000);
    before.machine.powerCut();
    const after = await openStoreInWorld(world);
    expect(after.store.status()).toMatchObject({ chunkCount: 4, usedBytes: 800_000 });
    for (const chunkId of [1, 2, 300, 70_000]) {
      expect(
        await world.settle(readAll(after.store, wholeOf({ chunkId, generation: 1, lengthBytes: 0 })), 1000),
      ).toEqual(bytes);
    }
    expect(await world.settle(after.process.disk.list("/data/tmp"), 1000)).toEqual([]);
    expect(after.store.bucketDigests()).toEqual(before.store.bucketDigests());
  });

  it("never acknowledges a replica that a power cut can remove, at any moment", async () => {
    for (let seed = 0; seed < 30; seed++) {
      const world = createSimWorld(`cut ${seed}`);
      const before = await openStoreInWorld(world);
      const acknowledged: number[] = [];
      for (let chunkId = 1; chunkId <= 6; chunkId++) {
        const written = writeChunk(before.store, chunkId * 100, sampleBytes(50_000 * chunkId));
        written.then(
          () => acknowledged.push(chunkId * 100),
          () => undefined,
        );
      }
      await world.runFor(seed * 0.7);
      before.machine.powerCut();
      const after = await openStoreInWorld(world);
      for (const chunkId of acknowledged) {
        const read = await world.settle(
          readAll(after.store, wholeOf({ chunkId, generation: 1, lengthBytes: 0 })),
          1000,
        );
        expect(Buffer.compare(read, sampleBytes(500 * chunkId))).toBe(0);
      }
    }
  });

  it("marks its disk as failed permanently after a failed sync, and still reads from it", () =>
    inWorld(async ({ store, machine }) => {
      const chunk = await writeChunk(store, 1, sampleBytes(1000));
      machine.disk.failingSyncCount = 1;
      await expect(writeChunk(store, 2, sampleBytes(1000))).rejects.toMatchObject({ kind: "diskFailed" });
      await expect(writeChunk(store, 3, sampleBytes(1000))).rejects.toMatchObject({ kind: "diskFailed" });
      expect(store.status()).toMatchObject({ diskState: "failed", chunkCount: 1, activeWriteCount: 0 });
      expect(await readAll(store, wholeOf(chunk))).toEqual(sampleBytes(1000));
    }));

  it("fails only the write if there is no free file descriptor for syncing its folder", async () => {
    const world = createSimWorld(7);
    let hasDescriptors = true;
    const wrap = (disk: Disk): Disk => ({
      ...disk,
      async syncDirectory(path) {
        if (!hasDescriptors) throw new HoldfastError("tooBusy", "Too many files are open.");
        await disk.syncDirectory(path);
      },
    });
    const { store, machine } = await openStoreInWorld(world, {}, { wrap });
    const write = (chunkId: number) => world.settle(writeChunk(store, chunkId, sampleBytes(200_000)), 10_000);
    await write(1);
    hasDescriptors = false;
    await expect(write(2)).rejects.toMatchObject({ kind: "tooBusy" });
    expect(store.status()).toMatchObject({ diskState: "ok", chunkCount: 1 });
    hasDescriptors = true;
    const chunk = await write(2);
    machine.powerCut();
    const after = await openStoreInWorld(world);
    const read = await world.settle(readAll(after.store, wholeOf(chunk)), 1000);
    expect(Buffer.compare(read, sampleBytes(200_000))).toBe(0);
  });

  it("refuses with noSpace at 95 % and when the disk says so, and recovers when there is room", async () => {
    await inWorld(
      async ({ store }) => {
        await writeChunk(store, 1, sampleBytes(900_000));
        await expect(writeChunk(store, 2, sampleBytes(100_000))).rejects.toMatchObject({ kind: "noSpace" });
        await writeChunk(store, 3, sampleBytes(40_000));
        expect(store.status()).toMatchObject({ chunkCount: 2, capacityBytes: 1_000_000 });
      },
      { capacityBytesMax: 1_000_000 },
    );
    await inWorld(
      async ({ store, process, machine }) => {
        // Another process fills the disk between two checks.
        const other = await process.disk.open("/other", "create");
        await other.write(new Uint8Array(machine.disk.capacityBytes - 100_000), 0);
        await expect(writeChunk(store, 1, sampleBytes(300_000))).rejects.toMatchObject({ kind: "noSpace" });
        expect(store.status()).toMatchObject({ diskState: "full", chunkCount: 0, activeWriteCount: 0 });
        expect(await process.disk.list("/data/tmp")).toEqual([]);
        await process.disk.remove("/other");
        await process.timers.sleep(6000);
        expect(store.status().diskState).toBe("ok");
        await writeChunk(store, 1, sampleBytes(300_000));
      },
      {},
      { capacityBytes: 2_000_000 },
    );
  });

  it("respects a low limit on open files and can still read every replica", async () => {
    const keptFilesMax = keptFilesMaxFor(1024, 4);
    await inWorld(
      async ({ store, process }) => {
        const bytes = sampleBytes(100);
        const chunks = await Promise.all(Array.from({ length: 12 }, (_, at) => writeChunk(store, at + 1, bytes)));
        for (const chunk of chunks) expect(await store.readUnverified(wholeOf(chunk))).toEqual(bytes);
        // Only a file that is still open can be read after it was deleted.
        for (const { chunkId, lengthBytes } of chunks) await process.disk.remove(fileOf(chunkId, lengthBytes));
        const reads = await Promise.allSettled(chunks.map((chunk) => store.readUnverified(wholeOf(chunk))));
        expect(reads.filter(({ status }) => status === "fulfilled")).toHaveLength(8);
      },
      { keptFilesMax, activeWritesMax: 12 },
    );
    expect(keptFilesMaxFor(65_536, 1)).toBe(256);
  });

  it("limits the number of writes, and accepts new ones when others end", () =>
    inWorld(
      async ({ store }) => {
        const first = await store.beginWrite({ chunkId: 1, generation: 1, lengthBytes: 10 });
        await expect(store.beginWrite({ chunkId: 2, generation: 1, lengthBytes: 10 })).rejects.toMatchObject({
          kind: "tooBusy",
        });
        await first.abort();
        await writeChunk(store, 2, sampleBytes(10));
      },
      { activeWritesMax: 1 },
    ));

  it("makes a fast sender wait for a slow disk", () =>
    inWorld(async ({ store, machine, world }) => {
      machine.disk.stall();
      const write = await store.beginWrite({ chunkId: 1, generation: 1, lengthBytes: 16_000_000 });
      let acceptedBytes = 0;
      const sending = (async () => {
        for (; acceptedBytes < 16_000_000; acceptedBytes += 500_000) await write.append(sampleBytes(500_000));
      })();
      await world.machine("elsewhere").startProcess().timers.sleep(1000);
      expect(acceptedBytes).toBeLessThan(4_000_000);
      machine.disk.resume();
      await sending;
      expect(acceptedBytes).toBe(16_000_000);
      await write.abort();
    }));

  it("keeps trimmed replicas for a while and then unlinks them", () =>
    inWorld(async ({ store, process }) => {
      const chunk = await writeChunk(store, 1, sampleBytes(10));
      await store.trim(chunk, 42);
      expect(await process.disk.list("/data/trash")).toEqual([
        expect.stringMatching(/^\d+-42-0000000000000001\.1\.\d+$/),
      ]);
      await process.timers.sleep(120_000);
      expect(await process.disk.list("/data/trash")).toEqual([]);
    }));

  it("moves truncated files to quarantine at the first check and files with damaged footers at first use, and ignores unknown names", async () => {
    const world = createSimWorld(5);
    const before = await openStoreInWorld(world);
    await world.settle(
      Promise.all([1, 2].map((chunkId) => writeChunk(before.store, chunkId, sampleBytes(100_000)))),
      1000,
    );
    const torn = await world.settle(before.process.disk.open(fileOf(1), "readWrite"), 1000);
    await world.settle(torn.truncate(65_670), 1000);
    await world.settle(before.process.disk.open("/data/chunks/00/00/notes.txt", "create"), 1000);
    // A Synology NAS creates such folders everywhere.
    for (const folder of ["tmp", "prepared", "trash"])
      await world.settle(before.process.disk.makeDirectory(`/data/${folder}/@eaDir/thumbnails`), 1000);
    before.machine.disk.corrupt(fileOf(2), 100_000 + 8 + 20);
    before.process.crash();
    const { store, inventory, process } = await openStoreInWorld(world);
    await world.runFor(31_000);
    expect(store.status().chunkCount).toBe(1);
    await expect(world.settle(store.info({ chunkId: 2, generation: 1 }), 1000)).rejects.toMatchObject({
      kind: "dataLoss",
    });
    expect(inventory.events).toEqual(["corrupt 1.1", "corrupt 2.1"]);
    expect(await world.settle(process.disk.list("/data/quarantine"), 1000)).toHaveLength(2);
    expect(await world.settle(process.disk.list("/data/chunks/00/00"), 1000)).toEqual(["notes.txt"]);
  });

  it("replaces a damaged replica that nobody had read yet", () =>
    inWorld(async ({ store, machine, inventory }) => {
      const chunk = await store.beginWrite({ chunkId: 1, generation: 1, lengthBytes: 100_000 });
      await writeChunk(store, 1, sampleBytes(100_000));
      machine.disk.corrupt(fileOf(1), 100_000 + 8 + 20);
      await chunk.append(sampleBytes(100_000));
      await chunk.commit(checksumsOf(sampleBytes(100_000)));
      expect(inventory.events).toEqual(["added 1.1", "corrupt 1.1", "added 1.1"]);
      expect(await store.verify({ chunkId: 1, generation: 1 })).toBe(true);
      expect(store.has({ chunkId: 1, generation: 1 })).toBe(true);
    }));

  it("finds damage in the footer of a replica that was read a moment ago", () =>
    inWorld(async ({ store, machine, inventory }) => {
      const chunk = await writeChunk(store, 1, sampleBytes(100_000));
      await readAll(store, wholeOf(chunk));
      machine.disk.corrupt(fileOf(1), 100_000 + 8 + 20);
      expect(await store.verify(chunk)).toBe(false);
      expect(inventory.events).toEqual(["added 1.1", "corrupt 1.1"]);
    }));

  it("keeps nothing of a replica that is trimmed while it is written", () =>
    inWorld(async ({ store, process, inventory }) => {
      const write = await store.beginWrite({ chunkId: 1, generation: 1, lengthBytes: 1000 });
      await write.append(sampleBytes(1000));
      await store.trim({ chunkId: 1, generation: 1 }, 3);
      await expect(write.commit(checksumsOf(sampleBytes(1000)))).rejects.toMatchObject({ kind: "precondition" });
      expect(inventory.events).toEqual(["trimmed 1.1"]);
      expect(await process.disk.list("/data/tmp")).toEqual([]);
      await writeChunk(store, 1, sampleBytes(1000));
      expect(store.has({ chunkId: 1, generation: 1 })).toBe(true);
    }));

  it("reports a file that somebody else deleted", () =>
    inWorld(async ({ store, process, inventory }) => {
      const chunk = await writeChunk(store, 1, sampleBytes(10));
      await process.disk.remove(fileOf(1, 10));
      await expect(readAll(store, wholeOf(chunk))).rejects.toMatchObject({ kind: "dataLoss" });
      expect(inventory.events).toEqual(["added 1.1", "missing 1.1"]);
    }));

  it("is the format that docs/reference/formats/chunk-file.md describes", () =>
    inWorld(async ({ store, process }) => {
      await writeChunk(store, 1, sampleBytes(65_537));
      const file = await process.disk.readFile(fileOf(1, 65_537));
      expect(file.length).toBe(65_537 + 8 + 128);
      const footer = file.subarray(65_545);
      expect(toHex(footer.subarray(0, 32))).toBe(
        "48464348554e4b0a0001000000010000" + "0000000000000001" + "00000001" + "00010001",
      );
      expect(footer.subarray(32, 64)).toEqual(sha256Of(sampleBytes(65_537)));
      expect(toHex(footer.subarray(64, 67))).toBe("633100");
    }));
});

describe("the files that small reads keep open", () => {
  async function start() {
    const world = createSimWorld(5);
    const counts = { opened: 0, open: 0 };
    const wrap = (disk: Disk): Disk => ({
      ...disk,
      async open(path, mode) {
        const file = await disk.open(path, mode);
        if (mode !== "readCached") return file;
        const close = file.close.bind(file);
        counts.opened++;
        counts.open++;
        return Object.assign(file, { close: () => close().then(() => void counts.open--) });
      },
    });
    const subject = await openStoreInWorld(world, {}, { wrap });
    const chunk = await world.settle(writeChunk(subject.store, 1, sampleBytes(1000)), 1000);
    const read = () => world.settle(subject.store.readUnverified(wholeOf(chunk)), 1000);
    return { ...subject, counts, chunk, read };
  }

  it("are opened once, and closed within ten seconds however much they are read", async () => {
    const { world, counts, read } = await start();
    for (let second = 0; second < 10; second++) {
      await read();
      await world.runFor(1005);
    }
    expect(counts).toEqual({ opened: 1, open: 0 });
  });

  it("are closed when their replica is trimmed", async () => {
    const { world, store, chunk, counts, read } = await start();
    await read();
    await world.settle(store.trim(chunk, 1), 1000);
    expect(counts.open).toBe(0);
    await expect(read()).rejects.toMatchObject({ kind: "notFound" });
  });

  it("are reported as missing if they are gone", async () => {
    const { world, process, inventory, read, chunk } = await start();
    await world.settle(process.disk.remove(fileOf(1, chunk.lengthBytes)), 1000);
    await expect(read()).rejects.toMatchObject({ kind: "dataLoss" });
    expect(inventory.events).toContain("missing 1.1");
  });
});
