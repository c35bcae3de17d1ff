import { replaceFile } from "@holdfast/runtime";
import { createMemoryStore, createSimWorld } from "@holdfast/runtime/sim";
import { expect, test } from "vitest";
import { CheckedStore } from "./checked-store.ts";
import { ChecksumFile } from "./checksum-file.ts";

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
