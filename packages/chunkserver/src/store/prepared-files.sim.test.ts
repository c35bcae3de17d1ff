import { equalBytes, HoldfastError } from "@holdfast/base";
import type { Disk } from "@holdfast/runtime";
import { createSimWorld, type SimWorld } from "@holdfast/runtime/sim";
import { describe, expect, inject, it } from "vitest";
import { inWorld, openStoreInWorld, startStoreInWorld, type StoreInWorld } from "../testing/store-in-world.ts";
import { readAll, sampleBytes, wholeOf, writeChunk } from "./chunk-store.contract.ts";

type Wrap = (disk: Disk) => Disk;

const keyOf = (chunkId: number) => ({ chunkId, generation: 1, lengthBytes: 1500 });
const bytesOf = (chunkId: number): Uint8Array => sampleBytes(1500, chunkId);
const asItIs: Wrap = (disk) => disk;
const withoutLinks: Wrap = (disk) => ({
  ...disk,
  link: () => Promise.reject(new HoldfastError("diskFailed", "EPERM")),
});

/** Makes one small write, because a node starts to prepare files only after its first small write. */
async function warmUp({ store, process }: StoreInWorld): Promise<void> {
  await writeChunk(store, 1, bytesOf(1));
  await process.timers.sleep(150);
}

/**
 * Writes and trims chunks, then stops the store. `promised` records for each chunk whether it must exist from then on.
 */
async function work(node: StoreInWorld, promised: Map<number, boolean>): Promise<void> {
  const { store, process } = node;
  const write = async (chunkId: number): Promise<void> => {
    await writeChunk(store, chunkId, bytesOf(chunkId));
    promised.set(chunkId, true);
  };
  await Promise.all([write(2), write(300)]);
  promised.delete(2);
  await store.trim(keyOf(2), 1);
  promised.set(2, false);
  await process.timers.sleep(150);
  await write(3);
  await store.close();
}

/** Advances the simulation by `stepCount` steps. Returns false if `running` finished earlier. */
async function interrupt(world: SimWorld, running: Promise<unknown>, stepCount: number): Promise<boolean> {
  let hasEnded = false;
  void running.then(() => (hasEnded = true));
  const lastStep = world.scheduler.executedCount + stepCount;
  await world.runUntil(() => hasEnded || world.scheduler.executedCount >= lastStep, 10_000);
  return !hasEnded;
}

/**
 * Restarts the store and returns the first broken guarantee, if any. Every chunk that the restarted store lists is
 * expected to exist from then on.
 */
async function restart(world: SimWorld, wrap: Wrap, promised: Map<number, boolean>): Promise<string | undefined> {
  const { store, machine } = await openStoreInWorld(world, {}, { wrap });
  for (const chunkId of [1, 2, 3, 300]) {
    const isThere = store.has(keyOf(chunkId));
    if (promised.get(chunkId) === !isThere) return isThere ? "a trimmed replica is back" : "a replica is lost";
    promised.set(chunkId, isThere);
    if (!isThere) continue;
    const read = await world.settle(readAll(store, wholeOf(keyOf(chunkId))), 1000).catch(() => new Uint8Array(0));
    if (!equalBytes(read, bytesOf(chunkId))) return "a replica is damaged";
  }
  return machine.disk.data.list("/data/prepared").length > 0 ? "prepared files are left" : undefined;
}

/**
 * Cuts the power or kills the process after each step of `work`, and sometimes again during the next start. Once a
 * start succeeds, it cuts the power one more time. Returns the first broken guarantee.
 */
async function cutAtEveryStep(wrap: Wrap, roundCount: number): Promise<string | undefined> {
  for (let round = 0; round < roundCount; round++)
    for (let stepCount = 1, isInterrupted = true; isInterrupted; stepCount++) {
      const world = createSimWorld(`${round} ${stepCount}`);
      const node = await openStoreInWorld(world, {}, { wrap });
      const { machine } = node;
      const end = (): void => (round % 2 === 0 ? machine.powerCut() : machine.processes()[0]?.crash());
      await world.settle(warmUp(node), 1000);
      const promised = new Map([[1, true]]);
      isInterrupted = await interrupt(world, work(node, promised), stepCount);
      end();
      if (world.random.chance(0.5)) {
        await interrupt(world, startStoreInWorld(world, {}, { wrap }), world.random.integer(30));
        end();
      }
      const brokenAtOnce = await restart(world, wrap, promised);
      machine.powerCut();
      const broken = brokenAtOnce ?? (await restart(world, wrap, promised));
      if (broken !== undefined) return `${broken} (round ${round}, step ${stepCount})`;
    }
  return undefined;
}

describe("prepared files", () => {
  it("make a small replica durable with one sync", () =>
    inWorld(async (node) => {
      await warmUp(node);
      node.machine.disk.syncStallMs = 10;
      const startedAtMs = node.world.nowMs();
      await writeChunk(node.store, 2, bytesOf(2));
      expect(node.world.nowMs() - startedAtMs).toBeLessThan(20);
      await node.store.close();
      expect(node.machine.disk.data.list("/data/prepared")).toEqual([]);
    }));

  it.each([
    ["with", asItIs],
    ["without", withoutLinks],
  ])("keep every promise after a power cut or a kill at every step, %s hard links", async (_, wrap) => {
    expect(await cutAtEveryStep(wrap, inject("isSoak") ? 40 : 2)).toBeUndefined();
  });

  const skippingSyncOf =
    (folder: string): Wrap =>
    (disk) => ({ ...disk, syncDirectory: async (path) => (path === folder ? undefined : disk.syncDirectory(path)) });
  const skippingDataSync: Wrap = (disk) => ({
    ...disk,
    overwriteDurably: async (path, parts) => (await disk.open(path, "readWrite")).writeParts(parts, 0),
  });
  it.each([
    ["their names are", skippingSyncOf("/data/prepared")],
    ["their bytes are", skippingDataSync],
    ["their final names are", skippingSyncOf("/data/chunks/00/01")],
  ])("break a promise in that test if %s not synced", async (_, wrap) => {
    expect(await cutAtEveryStep(wrap, 10)).toMatch(/^a (trimmed )?replica is/);
  });

  it("are rewritten before they are accepted if their sync has failed", async () => {
    for (let seed = 0; seed < 5; seed++) {
      const world = createSimWorld(seed);
      const node = await openStoreInWorld(world);
      await world.settle(warmUp(node), 1000);
      node.machine.disk.failingSyncCount = 1;
      await expect(world.settle(writeChunk(node.store, 2, bytesOf(2)), 1000)).rejects.toMatchObject({
        kind: "diskFailed",
      });
      await expect(world.settle(node.store.trim(keyOf(2), 1), 1000)).rejects.toMatchObject({ kind: "diskFailed" });
      node.process.crash();
      const promised = new Map<number, boolean>();
      expect(await restart(world, asItIs, promised)).toBeUndefined();
      expect(promised.get(2)).toBe(true);
      node.machine.powerCut();
      expect(await restart(world, asItIs, promised)).toBeUndefined();
    }
  });

  it("leave nothing of a write that finds the disk full, and are recovered on a full disk", async () => {
    const world = createSimWorld("full");
    const node = await openStoreInWorld(world);
    const { disk } = node.machine;
    await world.settle(warmUp(node), 1000);
    await world.settle(writeChunk(node.store, 2, bytesOf(2)), 1000);
    disk.foreignBytes = disk.capacityBytes;
    await expect(world.settle(writeChunk(node.store, 3, bytesOf(3)), 1000)).rejects.toMatchObject({ kind: "noSpace" });
    node.machine.powerCut();
    const promised = new Map<number, boolean>().set(2, true).set(3, false);
    expect(await restart(world, asItIs, promised)).toBeUndefined();
  });

  it("are optional: a write still succeeds if they have been deleted", () =>
    inWorld(async (node) => {
      const { store, process } = node;
      await warmUp(node);
      for (const name of await process.disk.list("/data/prepared")) await process.disk.remove(`/data/prepared/${name}`);
      expect(await readAll(store, wholeOf(await writeChunk(store, 2, bytesOf(2))))).toEqual(bytesOf(2));
    }));
});
