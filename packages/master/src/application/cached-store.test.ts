import { HoldfastError } from "@holdfast/base";
import { WriteBuffer } from "@holdfast/domain/store";
import type { KeyValueChange, Timers } from "@holdfast/runtime";
import { createMemoryStore } from "@holdfast/runtime/sim";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { CachedStore } from "./cached-store.ts";

const key = (number: number): Uint8Array => Uint8Array.of(number);

describe("cached store", () => {
  it("returns what the store would return, whatever the size of the cache", () => {
    const step = fc.record({
      number: fc.nat(9),
      value: fc.option(fc.uint8Array({ maxLength: 40 })),
      isWrite: fc.boolean(),
    });
    fc.assert(
      fc.property(fc.array(step, { maxLength: 80 }), fc.constantFrom(1, 300, 1000, 1e9), (steps, halfBytes) => {
        const store = createMemoryStore();
        const cached = new CachedStore(store, { halfBytes });
        for (const { number, value, isWrite } of steps) {
          if (isWrite) void cached.write([{ key: key(number), value: value ?? undefined }]);
          expect(cached.get(key(number))).toEqual(store.get(key(number)));
        }
        for (let number = 0; number < 10; number++) expect(cached.get(key(number))).toEqual(store.get(key(number)));
      }),
    );
  });

  it("reads a row from the store once, also if it changes, and a missing row too", async () => {
    const store = createMemoryStore();
    let reads = 0;
    const cached = new CachedStore({
      get: (each) => {
        reads += 1;
        return store.get(each);
      },
      write: (batch) => store.write(batch),
      range: (range) => store.range(range),
      snapshot: () => store.snapshot(),
      close: () => store.close(),
    });
    const buffer = new WriteBuffer(cached);
    for (let count = 0; count < 5; count++) {
      await cached.write([{ key: key(1), value: key(count) }]);
      expect([buffer.get(key(1)), buffer.get(key(2))]).toEqual([key(count), undefined]);
    }
    expect(reads).toBe(2);
  });

  it("does not cache a new row that nobody reads", async () => {
    const cached = new CachedStore(createMemoryStore());
    expect(cached.get(key(1))).toBeUndefined();
    await cached.write([1, 2].map((number) => ({ key: key(number), value: key(7) })));
    expect(cached.rowCount()).toBe(0);
  });

  it("evicts unused rows and keeps used ones", () => {
    const cached = new CachedStore(createMemoryStore(), { halfBytes: 2000 });
    for (let number = 0; number < 200; number++) cached.get(key(number));
    expect(cached.rowCount()).toBeLessThan(40);
  });

  it("still returns a delayed write after dropping its cached rows", async () => {
    const cached = new CachedStore(createMemoryStore(), { timers: new ManualTimers() });
    await cached.write([{ key: key(1), value: key(7) }]);
    cached.get(key(1));
    cached.dropCachedRows();
    expect([cached.rowCount(), cached.get(key(1))]).toEqual([0, key(7)]);
  });

  it("does not cache large values", async () => {
    const cached = new CachedStore(createMemoryStore());
    await cached.write([{ key: key(1), value: new Uint8Array(100_000) }]);
    expect(cached.get(key(1))).toHaveLength(100_000);
    expect(cached.rowCount()).toBe(0);
  });
});

/** Timers that fire when the test says so. */
class ManualTimers implements Timers {
  private readonly waiting = new Set<() => void>();

  after(_delayMs: number, callback: () => void): { cancel(): void } {
    this.waiting.add(callback);
    return { cancel: () => void this.waiting.delete(callback) };
  }

  every(): never {
    throw new Error("the cached store asks for single timers only");
  }

  sleep(): never {
    throw new Error("the cached store does not sleep");
  }

  fire(): void {
    const due = [...this.waiting];
    this.waiting.clear();
    for (const callback of due) callback();
  }
}

describe("a cached store that delays writes", () => {
  const observed = (isBroken = false) => {
    const memory = createMemoryStore();
    const batches: { readonly changes: readonly KeyValueChange[]; readonly isDurable: boolean }[] = [];
    const timers = new ManualTimers();
    const cached = new CachedStore(
      {
        get: (each) => memory.get(each),
        write: async (changes, options) => {
          batches.push({ changes, isDurable: options?.isDurable ?? false });
          if (isBroken) throw new HoldfastError("diskFailed", "the disk is gone");
          await memory.write(changes);
        },
        range: (range) => memory.range(range),
        snapshot: () => memory.snapshot(),
        close: () => memory.close(),
      },
      { timers, halfBytes: 200 },
    );
    return { memory, batches, timers, cached };
  };

  it("returns written rows at once and writes them to the store as one batch", async () => {
    const { batches, timers, cached, memory } = observed();
    for (let round = 0; round < 5; round++) {
      await cached.write([
        { key: key(1), value: key(round) },
        { key: key(10 + round), value: new Uint8Array(70_000) },
      ]);
      expect(cached.get(key(1))).toEqual(key(round));
      expect(cached.get(key(10 + round))).toHaveLength(70_000);
    }
    await cached.write([{ key: key(10), value: undefined }]);
    expect(cached.get(key(10))).toBeUndefined();
    expect(batches).toEqual([]);
    timers.fire();
    expect(batches.map(({ changes }) => changes.length)).toEqual([6]);
    expect([memory.get(key(1)), memory.get(key(10))]).toEqual([key(4), undefined]);
    timers.fire();
    expect(batches).toHaveLength(1);
  });

  it("writes delayed rows together with a durable write, in one batch", async () => {
    const { batches, cached } = observed();
    await cached.write([{ key: key(1), value: key(1) }]);
    await cached.write([], { isDurable: true });
    expect(batches).toEqual([{ changes: [{ key: key(1), value: key(1) }], isDurable: true }]);
  });

  it("lists rows whose write is delayed", async () => {
    const { cached } = observed();
    await cached.write([{ key: key(1), value: key(1) }]);
    const rows: (readonly [Uint8Array, Uint8Array])[] = [];
    for await (const row of cached.range({})) rows.push(row);
    expect(rows).toEqual([[key(1), key(1)]]);
  });

  it("writes delayed rows before it closes", async () => {
    const { batches, cached } = observed();
    await cached.write([{ key: key(1), value: key(1) }]);
    await cached.close();
    expect(batches).toHaveLength(1);
  });

  it("makes writers wait for the store when too much is delayed", async () => {
    const { batches, cached } = observed();
    await cached.write([{ key: key(1), value: new Uint8Array(9 * 2 ** 20) }]);
    expect(batches).toHaveLength(1);
  });

  it("fails the next write after the store failed, and all later ones", async () => {
    const { batches, timers, cached } = observed(true);
    await cached.write([{ key: key(1), value: key(1) }]);
    timers.fire();
    await Promise.resolve();
    await expect(cached.write([{ key: key(2), value: key(2) }])).rejects.toMatchObject({ kind: "diskFailed" });
    expect(batches).toHaveLength(1);
  });
});
