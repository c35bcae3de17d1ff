import { HoldfastError } from "@holdfast/base";
import {
  DecodedRows,
  defineTable,
  idPart,
  orderedCount,
  orderedInsert,
  orderedRemove,
  readerOf,
  record,
  StepMeter,
  tableKey,
  text,
  type ByteView,
  type Table,
} from "@holdfast/domain/store";
import { checkRow } from "@holdfast/domain/testing/check-row";
import { createMemoryStore, createSimWorld } from "@holdfast/runtime/sim";
import fc from "fast-check";
import { expect, it, vi } from "vitest";
import { rowOf } from "../testing/row-of.ts";
import { dumpRows } from "../testing/test-master.ts";
import { CheckedStore } from "./checked-store.ts";
import { RowMap } from "./row-map.ts";

const table = defineTable({
  name: "sample",
  tag: 0x80,
  keyParts: [idPart],
  value: record<{ name: string }>({ name: text }),
});
const row = (id: number, name?: string) => rowOf(table, [id], name === undefined ? undefined : { name });
const nameIn = (view: ByteView, id = 1) => readerOf(view).get(table, [id])?.name;
const meter = new StepMeter();

function setUp(memoryBytesMax = 1e9, store = createMemoryStore()) {
  const waiting = new Set<() => void>();
  const after = (_delayMs: number, run: () => void) => (waiting.add(run), { cancel: () => void waiting.delete(run) });
  const map = new RowMap(store, { timers: { after }, memoryBytesMax, checkRow });
  return { store, map, fireTimers: () => waiting.forEach((run) => (waiting.delete(run), run())) };
}

it("keeps proposed, applied and stored rows apart, whatever it evicts", async () => {
  const action = fc.constantFrom("propose", "propose", "commit", "commit", "lose", "write", "shrink", "digest");
  const steps = fc.array(fc.tuple(action, fc.nat(3), fc.option(fc.string(), { nil: undefined })), { minLength: 30 });
  const options = { random: createSimWorld(1).random, isDigestRequired: false, onDamage: () => undefined };
  const property = fc.asyncProperty(steps, fc.constantFrom(1, 2000, 1e9), async (actions, memoryBytesMax) => {
    const store = await CheckedStore.open(createMemoryStore(), options);
    const { map } = setUp(memoryBytesMax, store);
    const applied = new Map<number, string | undefined>();
    const inFlight: { id: number; name: string | undefined; withdraw: () => void }[] = [];
    for (const [kind, id, name] of actions) {
      if (kind === "propose") inFlight.push({ id, name, withdraw: map.propose([row(id, name)], meter) });
      if (kind === "lose") for (const one of inFlight.splice(0)) one.withdraw();
      if (kind === "write") await map.write([]);
      if (kind === "shrink") map.shrinkTo(0);
      if (kind === "digest") map.digest();
      for (const one of inFlight.splice(0, kind === "commit" ? 1 : 0)) {
        map.apply([row(one.id, one.name)]);
        applied.set(one.id, one.name);
        one.withdraw();
      }
      const latest = inFlight.findLast((one) => one.id === id) ?? { name: applied.get(id) };
      expect([nameIn(map, id), map.proposedTables(meter).get(table, [id])?.name]).toEqual([
        applied.get(id),
        latest.name,
      ]);
    }
    const digest = map.digest();
    await map.write([]);
    expect(store.digest.sharedBytes()).toEqual(digest);
    for (const id of [0, 1, 2, 3]) expect(nameIn(store, id)).toBe(applied.get(id));
  });
  await fc.assert(property, { numRuns: 50 });
});

it("reads, encodes and writes a row once, however often it changes", async () => {
  const { store, map, fireTimers } = setUp();
  const [get, write, encode] = [vi.spyOn(store, "get"), vi.spyOn(store, "write"), vi.fn(table.value.encode)];
  for (const name of ["a", "b", "c"]) {
    map.apply([rowOf({ ...table, value: { ...table.value, encode } }, [1], { name })]);
    // `checkRow` has encoded the value.
    encode.mock.calls.pop();
    await map.writeSoon();
    expect(nameIn(map)).toBe(name);
  }
  fireTimers();
  expect([get, write, encode].map(({ mock }) => mock.calls.length)).toEqual([1, 1, 1]);
  expect(nameIn(store)).toBe("c");
});

it("shares a value until it is evicted, and charges the same either way", async () => {
  const { map } = setUp(20_000);
  map.apply([row(1, "x".repeat(1022))]);
  await map.write([]);
  const counted = new StepMeter();
  const read = () => map.read(table, [1], counted);
  const first = read();
  expect(read()).toBe(first);
  expect(counted.cost).toBe(4);
  for (let id = 2; id < 40; id++) nameIn(map, id);
  const second = read();
  expect(second).not.toBe(first);
  map.shrinkTo(0);
  expect(read()).not.toBe(second);
});

it("charges a slice less for a row that it reads again, also on an outdated snapshot", async () => {
  const { map } = setUp();
  map.apply([row(1, "x".repeat(1022))]);
  const snapshot = await map.snapshot();
  const counted = new StepMeter();
  const costOfSlice = (view: ByteView) => {
    counted.nextSlice([].values(), Infinity);
    for (let count = 0; count < 16; count++) readerOf(view, counted).get(table, [1]);
    return Math.round(counted.cost);
  };
  const costs = [costOfSlice(map), costOfSlice(map), costOfSlice(snapshot)];
  map.apply([row(2, "b")]);
  expect([...costs, costOfSlice(snapshot), costOfSlice(snapshot)]).toEqual([3, 3, 3, 3, 3]);
});

it("finds the same row by its id and by its encoded key, and keeps tables and large ids apart", () => {
  const { map } = setUp();
  const keys: [Table<number[], { name: string }>, number[]][] = [0x80, 0x81].flatMap((tag) =>
    [[], [0], [1], [2 ** 45 - 1], [2 ** 45], [2 ** 53 - 2], [2 ** 53 - 1]].map((key) => [{ ...table, tag }, key]),
  );
  map.apply(keys.map(([one, key], position) => rowOf(one, key, { name: `${position}` })));
  for (const [position, [one, key]] of keys.entries()) {
    const value = { name: `${position}` };
    expect([map.read(one, key, meter), map.get(tableKey(one, key))]).toEqual([value, table.value.encode(value)]);
  }
  for (const id of [-1, 1 / 256]) expect(() => nameIn(map, id)).toThrow("a key integer");
});

it("forgets the rows and missing keys that nobody uses any more, long before it is full", async () => {
  const { store, map } = setUp();
  map.apply([row(1, "busy"), row(2, "idle")]);
  await map.write([]);
  for (const id of [1, 2, 3]) nameIn(map, id);
  const get = vi.spyOn(store, "get");
  for (let writeCount = 0; writeCount < 600; writeCount++) {
    await map.write([]);
    nameIn(map, 1);
  }
  expect(get).not.toHaveBeenCalled();
  expect([nameIn(map, 2), nameIn(map, 3)]).toEqual(["idle", undefined]);
  expect(get).toHaveBeenCalledTimes(2);
});

it.each<[string, (map: RowMap) => Promise<unknown>]>([
  ["a durable write", (map) => map.write([], { isDurable: true })],
  ["a range", dumpRows],
  ["closing", (map) => map.close()],
  ["too many bytes", (map) => (map.apply([], 9 * 2 ** 20), map.writeSoon())],
  ["too many rows", (map) => (map.apply(Array.from({ length: 4097 }, (_, id) => row(id + 2))), map.writeSoon())],
])("writes its changes early because of %s", async (_name, act) => {
  const { store, map } = setUp();
  const write = vi.spyOn(store, "write");
  map.apply([row(1, "a")]);
  await act(map);
  expect(write.mock.calls.map(([batch]) => batch[0]?.value)).toEqual([table.value.encode({ name: "a" })]);
});

it("hides later changes from a snapshot, and forgets all changes when the store is replaced", async () => {
  const { map } = setUp();
  map.apply([row(1, "a")]);
  const snapshot = await map.snapshot();
  map.apply([row(1, "b")]);
  map.propose([row(1, "c")], meter);
  expect(nameIn(snapshot)).toBe("a");
  map.forget();
  await map.write([]);
  expect(map.proposedTables(meter).get(table, [1])).toEqual({ name: "a" });
});

it("does not write again after the store has failed", async () => {
  const { store, map, fireTimers } = setUp();
  const write = vi.spyOn(store, "write").mockRejectedValueOnce(new HoldfastError("diskFailed", "the disk is gone"));
  map.apply([row(1, "a")]);
  await map.writeSoon();
  fireTimers();
  await Promise.resolve();
  await expect(map.writeSoon()).rejects.toMatchObject({ kind: "diskFailed" });
  expect(write).toHaveBeenCalledOnce();
});

it("does not let a decision change the nodes of an ordered set, even if they are Buffers", () => {
  const { map } = setUp();
  const set = { family: 1, group: 7 };
  const [first, second] = [new DecodedRows(readerOf(map)), new DecodedRows(readerOf(map))];
  for (let number = 0; number < 200; number++) orderedInsert(first, set, Uint8Array.of(number));
  map.apply(
    first.changes().map((one) => (one.value instanceof Uint8Array ? { ...one, value: Buffer.from(one.value) } : one)),
  );
  for (let number = 0; number < 100; number++) orderedInsert(second, set, Uint8Array.of(number, 1));
  orderedRemove(second, set, Uint8Array.of(0));
  expect([orderedCount(second, set), orderedCount(readerOf(map), set)]).toEqual([299, 200]);
});
