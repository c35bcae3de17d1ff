import { dayMs } from "@holdfast/base";
import { silentLogger } from "@holdfast/observability";
import { replaceFile } from "@holdfast/runtime";
import { createMemoryStore, createSimWorld } from "@holdfast/runtime/sim";
import { expect, test } from "vitest";
import { CheckedStore } from "./checked-store.ts";
import { ChecksumFile, savedRowsMin } from "./checksum-file.ts";
import { openStoredTables } from "./stored-tables.ts";

test.each(["intact", "damaged", "outdated"])(
  "a damaged row is not served if the saved checksums are %s",
  async (state) => {
    const world = createSimWorld(1);
    const { disk, random } = world.machine("master").startProcess();
    const [store, saved] = [createMemoryStore(), new ChecksumFile({ disk, data: "/data" })];
    const options = { random, saved, onDamage: () => undefined };
    const [good, bad] = [Uint8Array.of(1), Uint8Array.of(2)];
    const restart = async () => {
      await disk.makeDirectory("/data");
      const before = await CheckedStore.open(store, { ...options, isDigestRequired: false });
      await before.write([good, bad].map((key) => ({ key, value: key })));
      await before.saveChecksums(saved);
      const flipped = (await disk.readFile("/data/checksums-1")).map((byte, at) => (at === 99 ? ~byte : byte));
      if (state === "damaged") await replaceFile(disk, "/data/checksums-1", flipped);
      if (state === "outdated") await before.write([{ key: good, value: bad }]);
      await store.write([{ key: bad, value: good }]);
      return CheckedStore.open(store, { ...options, isDigestRequired: true });
    };
    const opening = world.settle(restart(), 60_000);
    if (state !== "intact") return expect(opening).rejects.toThrow("do not match their digest");
    const after = await opening;
    expect(after.get(good)).toEqual(good);
    expect(() => after.get(bad)).toThrow("repairing");
  },
);

test("restarts from saved checksums neither postpone the scrub nor start it again", async () => {
  const world = createSimWorld(1);
  const process = world.machine("master").startProcess();
  const { disk, random, clock, timers } = process;
  const stores = { openStore: (path: string) => process.openStore(path), removeStore: async () => undefined };
  const open = () => openStoredTables({ ...stores, disk, random, clock, data: "/data", logger: silentLogger });
  const restartDaily = async () => {
    await disk.makeDirectory("/data");
    let tables = await open();
    const keys = Array.from({ length: savedRowsMin }, (_, at) => Uint8Array.of(0xfd, at >> 16, at >> 8, at));
    await tables.projections.write(keys.map((key) => ({ key, value: key })));
    await tables.noteScrub();
    for (const dayCount of [1, 2]) {
      await tables.projections.close();
      await timers.sleep(dayMs);
      tables = await open();
      expect(Math.round(tables.scrubAgeMs / dayMs)).toBe(dayCount);
    }
    expect(tables.scrubStart).toBeUndefined();
    await tables.noteScrub(keys[50_000]);
    await tables.projections.close();
    tables = await open();
    expect(tables.scrubStart).toEqual(keys[50_000]);
    expect(tables.scrubAgeMs).toBeGreaterThan(dayMs);
  };
  await world.settle(restartDaily(), 3 * dayMs);
});
