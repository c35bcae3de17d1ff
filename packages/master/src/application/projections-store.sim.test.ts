import { dataFormat } from "@holdfast/base";
import { replaceFile } from "@holdfast/runtime";
import { createSimWorld, type SimProcess, type SimWorld } from "@holdfast/runtime/sim";
import { describe, expect, it } from "vitest";
import { ProjectionsStore } from "./projections-store.ts";

const bytes = (...numbers: number[]): Uint8Array => Uint8Array.from(numbers);

async function open(world: SimWorld): Promise<{ store: ProjectionsStore; process: SimProcess }> {
  const process = world.machine("m").startProcess();
  const { disk, random } = process;
  const openStore = (path: string) => process.openStore(path);
  const removeStore = (path: string) => process.removeStore(path);
  const opened = disk
    .makeDirectory("/data")
    .then(() => ProjectionsStore.open({ disk, random, data: "/data", openStore, removeStore }, expect.unreachable));
  return { store: await world.settle(opened, 1000), process };
}

async function all(world: SimWorld, store: ProjectionsStore): Promise<number[][]> {
  const gather = async (): Promise<number[][]> => {
    const rows: number[][] = [];
    for await (const [key, value] of store.range({ end: bytes(0x60) })) rows.push([...key, ...value]);
    return rows;
  };
  return world.settle(gather(), 1000);
}

describe("the projections' store", () => {
  it("replaces its whole content, keeps it after a restart, and can replace it again", async () => {
    const world = createSimWorld(1);
    const first = await open(world);
    await world.settle(first.store.write([{ key: bytes(8), value: bytes(8) }], { isDurable: true }), 1000);
    for (let round = 2; round < 5; round++) {
      const replacement = await world.settle(first.store.replace(), 1000);
      await world.settle(replacement.write([{ key: bytes(round), value: bytes(round) }]), 1000);
      expect(first.store.get(bytes(round))).toBeUndefined();
      let swaps = 0;
      await world.settle(
        replacement.activate(() => swaps++),
        1000,
      );
      expect([swaps, await all(world, first.store)]).toEqual([1, [[round, round]]]);
    }
    await world.settle(first.store.close(), 1000);
    first.process.crash();
    const second = await open(world);
    expect(await all(world, second.store)).toEqual([[4, 4]]);
  });

  it("refuses a folder with a data format that is too old", async () => {
    const world = createSimWorld(5);
    const { store, process } = await open(world);
    await world.settle(store.close(), 1000);
    const pointer = new TextEncoder().encode("projections format 11 4e62e638\n");
    await world.settle(replaceFile(process.disk, "/data/projections.current", pointer), 1000);
    process.crash();
    await expect(open(world)).rejects.toThrow("with commit b56f2c7a");
  });

  it("starts with data format 13, and refuses a newer one than it knows", async () => {
    const world = createSimWorld(5);
    const first = await open(world);
    const pointer = await world.settle(first.process.disk.readFile("/data/projections.current"), 1000);
    expect(new TextDecoder().decode(pointer)).toMatch(/^projections format 13 [0-9a-f]{8}\n$/);
    await world.settle(first.store.raiseFormat(dataFormat + 1), 1000);
    await world.settle(first.store.close(), 1000);
    first.process.crash();
    await expect(open(world)).rejects.toMatchObject({
      kind: "invalidArgument",
      message: expect.stringContaining(`data format ${dataFormat + 1}; this version supports up to ${dataFormat}`),
    });
  });

  it("passes its data format on to a copy, also after a power cut right after the format was raised", async () => {
    const world = createSimWorld(5);
    const first = await open(world);
    await world.settle(first.store.raiseFormat(dataFormat), 1000);
    world.machine("m").powerCut();
    const { store } = await open(world);
    const copy = await world.settle(store.replace(), 1000);
    const copyAll = async (): Promise<void> => {
      for await (const [key, value] of store.range({})) await copy.write([{ key, value }]);
      await copy.activate(() => undefined);
    };
    await world.settle(copyAll(), 1000);
    expect(store.format).toBe(dataFormat);
  });

  it("finishes an activation when a newer replacement begins; an outdated replacement changes nothing", async () => {
    const world = createSimWorld(4);
    const { store } = await open(world);
    await world.settle(store.write([{ key: bytes(8), value: bytes(8) }], { isDurable: true }), 1000);
    const forgotten = await world.settle(store.replace(), 1000);
    const first = await world.settle(store.replace(), 1000);
    await expect(world.settle(forgotten.write([{ key: bytes(9), value: bytes(9) }]), 1000)).rejects.toMatchObject({
      kind: "precondition",
    });
    await world.settle(first.write([{ key: bytes(2), value: bytes(2) }]), 1000);
    const { disk } = world.machine("m");
    disk.syncStallMs = 3000;
    let swaps = 0;
    const activated = first.activate(() => swaps++);
    await world.runFor(10);
    const second = store.replace();
    disk.syncStallMs = 0;
    await world.settle(activated, 30_000);
    const next = await world.settle(second, 30_000);
    await world.settle(Promise.all([forgotten.discard(), first.discard()]), 1000);
    await world.runFor(100);
    expect([swaps, await all(world, store)]).toEqual([1, [[2, 2]]]);
    await world.settle(next.write([{ key: bytes(3), value: bytes(3) }]), 1000);
    await world.settle(
      next.activate(() => swaps++),
      1000,
    );
    expect([swaps, await all(world, store)]).toEqual([2, [[3, 3]]]);
  });

  it.each(["missing", "damaged"])("finds the active folder when the file that names it is %s", async (loss) => {
    const world = createSimWorld(3);
    const { store, process } = await open(world);
    const replacement = await world.settle(store.replace(), 1000);
    await world.settle(replacement.write([{ key: bytes(9), value: bytes(9) }]), 1000);
    await world.settle(
      replacement.activate(() => undefined),
      1000,
    );
    await world.settle(store.close(), 1000);
    // Stores are not on the simulated disk.
    await world.settle(process.disk.makeDirectory("/data/projections-b"), 1000);
    if (loss === "missing") await world.settle(process.disk.remove("/data/projections.current"), 1000);
    else world.machine("m").disk.corrupt("/data/projections.current", 12);
    process.crash();
    expect(await all(world, (await open(world)).store)).toEqual([[9, 9]]);
  });

  it("discards an incomplete replacement", async () => {
    const world = createSimWorld(2);
    const { store, process } = await open(world);
    await world.settle(store.write([{ key: bytes(8), value: bytes(8) }], { isDurable: true }), 1000);
    const half = await world.settle(store.replace(), 1000);
    await world.settle(half.write([{ key: bytes(7), value: bytes(7) }]), 1000);
    process.crash();
    const again = await open(world);
    expect(await all(world, again.store)).toEqual([[8, 8]]);
    const next = await world.settle(again.store.replace(), 1000);
    expect(next.get(bytes(7))).toBeUndefined();
    await world.settle(next.discard(), 1000);
  });

  it("has the complete old or new state after a power cut at any moment of the replacement", async () => {
    const seen = new Set<string>();
    for (let cutMs = 0; cutMs < 12; cutMs += 0.25) {
      const world = createSimWorld(`cut ${cutMs}`);
      const { store } = await open(world);
      await world.settle(store.write([{ key: bytes(8), value: bytes(8) }], { isDurable: true }), 1000);
      const replacement = await world.settle(store.replace(), 1000);
      await world.settle(replacement.write([2, 3].map((each) => ({ key: bytes(each), value: bytes(each) }))), 1000);
      replacement.activate(() => undefined).catch(() => undefined);
      await world.runFor(cutMs);
      world.machine("m").powerCut();
      const again = await open(world);
      seen.add(JSON.stringify(await all(world, again.store)));
    }
    expect([...seen].toSorted()).toEqual(["[[2,2],[3,3]]", "[[8,8]]"]);
  });
});
