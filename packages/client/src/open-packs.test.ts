import { create } from "@bufbuild/protobuf";
import { ChunkLayoutSchema } from "@holdfast/proto/master/v1/master";
import type { DiskFile } from "@holdfast/runtime";
import { createSimWorld } from "@holdfast/runtime/sim";
import { expect, test } from "vitest";
import { OpenPacks } from "./open-packs.ts";

const extentIn = (chunkId: bigint, address = "here:1") =>
  create(ChunkLayoutSchema, { chunkId, offsetBytes: 1, lengthBytes: 2, places: [{ address }] });

async function start() {
  const world = createSimWorld(1);
  const { clock, timers, disk } = world.machine("here").startProcess();
  void disk.createDurably("/pack", [Uint8Array.of(1, 2, 3)]);
  await world.runFor(100);
  const files: DiskFile[] = [];
  const localReplicas = {
    isLocal: (address: string) => address === "here:1",
    open: async () => files[files.push(await disk.open("/pack", "readCached")) - 1],
  };
  const packs = new OpenPacks({ clock, timers, localReplicas, keptFilesMax: 2 });
  /** Returns the bytes that the node is told of. */
  const askNode = async (chunkId: bigint, answerMs = 1) => {
    const call = packs.beginCall("here:1", "cluster", extentIn(chunkId));
    await world.runFor(answerMs);
    call?.onAnswer();
    await world.runFor(20);
    return call?.localReadBytes;
  };
  const openCount = () => files.filter((file) => file.readIfCached?.(0, 1) !== undefined).length;
  return { world, packs, askNode, openCount };
}

test("a pack is read without its node from the third time on, and the node learns how much", async () => {
  const { packs, askNode } = await start();
  await askNode(1n);
  expect(packs.read(extentIn(1n))).toBeUndefined();
  await askNode(1n);
  expect([packs.read(extentIn(1n)), packs.read(extentIn(1n))]).toEqual([Uint8Array.of(2, 3), Uint8Array.of(2, 3)]);
  expect([await askNode(1n), await askNode(1n)]).toEqual([4, 0]);
});

test("it is not read if its node is no longer among its places, is silent, or is slow", async () => {
  const { world, packs, askNode } = await start();
  for (const chunkId of [1n, 1n]) await askNode(chunkId);
  expect(packs.read(extentIn(1n, "there:1"))).toBeUndefined();
  await world.runFor(100);
  expect(packs.read(extentIn(1n))).toBeUndefined();
  await askNode(1n, 100);
  expect(packs.read(extentIn(1n))).toBeUndefined();
  await askNode(1n);
  expect(packs.read(extentIn(1n))).toBeDefined();
});

test("few files stay open, and none for long", async () => {
  const { world, askNode, openCount } = await start();
  for (const chunkId of [1n, 1n, 2n, 2n, 3n, 3n]) await askNode(chunkId);
  expect(openCount()).toBe(2);
  await world.runFor(2500);
  expect(openCount()).toBe(0);
});
