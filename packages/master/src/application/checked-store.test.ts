import { RowChecksums } from "@holdfast/catalogue/format";
import type { KeyValueChange, KeyValueStore } from "@holdfast/runtime";
import { createSeededRandom, MemoryStoreData } from "@holdfast/runtime/sim";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { CheckedStore, type CheckedStoreOptions } from "./checked-store.ts";

const keyOf = (number: number): Uint8Array => Uint8Array.of(0x07, number >> 8, number & 0xff);
const put = (number: number, byte = 1): KeyValueChange => ({ key: keyOf(number), value: Uint8Array.of(byte, 2, 3) });

async function open(data: MemoryStoreData, options: Partial<CheckedStoreOptions> = {}) {
  const reasons: string[] = [];
  data.release();
  const store = await CheckedStore.open(data.open(), {
    random: createSeededRandom(1),
    isDigestRequired: true,
    onDamage: (reason) => reasons.push(reason),
    ...options,
  });
  return { store, reasons };
}

async function filled(rowCount: number) {
  const data = new MemoryStoreData();
  const opened = await open(data, { isDigestRequired: false });
  await opened.store.write(Array.from({ length: rowCount }, (_, number) => put(number)));
  return { data, ...opened };
}

async function readAll(source: Pick<KeyValueStore, "range">) {
  const rows = [];
  for await (const row of source.range({})) rows.push(row);
  return rows;
}

const batches = fc.array(
  fc.array(
    fc
      .tuple(fc.nat(60), fc.option(fc.nat(3)))
      .map(([number, byte]) => (byte === null ? { key: keyOf(number), value: undefined } : put(number, byte))),
  ),
);
const damage = fc.constantFrom("drop", "changeKey", "changeValue");
const position = fc.double({ min: 0, max: 0.999, noNaN: true });

describe("a checked store", () => {
  it("reports no damage for intact rows, including rows written during loading or while snapshots are open", async () => {
    const property = fc.asyncProperty(batches, batches, async (whileLoading, later) => {
      const { data } = await filled(40);
      const { store, reasons } = await open(data, { awaitedRowsMax: 1 });
      for (const batch of whileLoading) void store.write(batch);
      const view = await store.snapshot();
      const before = await readAll(view);
      for (const batch of later) await store.write(batch);
      for (let number = 0; number <= 60; number++) [view, store].forEach((source) => source.get(keyOf(number)));
      expect(await readAll(view)).toEqual(before);
      expect(await readAll(store)).toHaveLength(store.digest.rowCount + 1);
      expect(reasons).toEqual([]);
      await open(data);
    });
    await fc.assert(property);
  });

  it("does not open with a damaged row", async () => {
    const property = fc.asyncProperty(damage, position, async (kind, at) => {
      const { data } = await filled(20);
      data.damage(kind, at);
      await expect(open(data)).rejects.toMatchObject({ kind: "dataLoss" });
    });
    await fc.assert(property);
  });

  it("fails a full scan, such as for a backup, if a row is damaged", async () => {
    const property = fc.asyncProperty(damage, position, async (kind, at) => {
      const { data, store, reasons } = await filled(20);
      data.damage(kind, at);
      await expect(readAll(await store.snapshot())).rejects.toMatchObject({ kind: "unavailable" });
      expect(reasons).toHaveLength(1);
    });
    await fc.assert(property);
  });

  it("refuses an earlier value of a row", async () => {
    const { data, store, reasons } = await filled(2);
    await store.write([put(0, 9)]);
    data.map.set(keyOf(0), put(0).value);
    expect(() => store.get(keyOf(0))).toThrow("is repairing its database");
    expect(reasons).toHaveLength(1);
  });

  it("never returns a deleted row that has reappeared, and reports it as damage", async () => {
    const { data, store, reasons } = await filled(2);
    await store.write([{ key: keyOf(1), value: undefined }]);
    data.map.set(keyOf(1), put(1).value);
    expect(store.get(keyOf(1))).toBeUndefined();
    const view = await store.snapshot();
    expect(() => view.get(keyOf(1))).toThrow("is repairing its database");
    await expect(readAll(store)).rejects.toThrow("is repairing its database");
    expect(reasons).toHaveLength(2);
  });

  it("reports damage that it finds while loading in the background", async () => {
    const { data } = await filled(200);
    data.damage("drop", 0.9);
    const { reasons } = await open(data, { awaitedRowsMax: 10 });
    await expect.poll(() => reasons).toEqual([expect.stringContaining("199 are stored, 200 were written")]);
  });

  it("trusts rows that an earlier version may have written, and checks them from then on", async () => {
    const { data } = await filled(3);
    data.map.set(keyOf(9), Uint8Array.of(9));
    await open(data, { isDigestRequired: false });
    expect((await open(data)).store.digest.rowCount).toBe(4);
  });
});

it("the checksums of rows behave like a map, through growth and removals", () => {
  const random = createSeededRandom(2);
  const checksums = new RowChecksums(random);
  const model = new Map<number, number | undefined>();
  for (let step = 1; step <= 150_000; step++) {
    const number = random.integer(60_000);
    const checksum = random.chance(0.3) ? undefined : step;
    if (checksums.set(keyOf(number), checksum) !== model.get(number)) expect.unreachable(`step ${step}`);
    model.set(number, checksum);
  }
  expect([...model].filter(([number, checksum]) => checksums.get(keyOf(number)) !== checksum)).toEqual([]);
});
