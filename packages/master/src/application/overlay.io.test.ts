import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { toHex } from "@holdfast/base";
import {
  orderedCount,
  orderedInsert,
  orderedRemove,
  readerOf,
  tablesOf,
  WriteBuffer,
  type Tables,
} from "@holdfast/domain/store";
import { openLevelStore } from "@holdfast/runtime/node";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { CachedStore } from "./cached-store.ts";
import { Overlay } from "./overlay.ts";

const set = { family: 1, group: 7 };
const key = (number: number): Uint8Array => Uint8Array.of(number >> 8, number & 255);

describe("decisions on top of a LevelDB store", () => {
  let folder: string;
  let store: CachedStore;
  const open = async (): Promise<CachedStore> => new CachedStore(await openLevelStore(folder));
  const commit = async (change: (tables: Tables) => void): Promise<void> => {
    const buffer = new WriteBuffer(store);
    change(tablesOf(buffer));
    await store.write(buffer.changes());
  };
  beforeEach(async () => {
    folder = await mkdtemp(path.join(tmpdir(), "holdfast-overlay-"));
    store = await open();
  });
  afterEach(async () => {
    await store.close();
    await rm(folder, { recursive: true });
  });

  it("change no row in the cache or in the store", async () => {
    await commit((tables) => {
      for (let number = 0; number < 300; number++) orderedInsert(tables, set, key(2 * number));
    });
    // Reopens the store, so that rows are read from disk.
    await store.close();
    store = await open();
    const rows = async (): Promise<readonly string[]> => {
      const found: string[] = [];
      for await (const [name, stored] of store.range({}))
        found.push(`${toHex(name)} ${toHex(stored)} ${toHex(store.get(name) ?? new Uint8Array(0))}`);
      return found;
    };
    const before = await rows();
    const overlay = new Overlay(store);
    const push = (sequence: number, change: (tables: Tables) => void): void => {
      const buffer = new WriteBuffer(overlay);
      change(tablesOf(buffer));
      overlay.push(sequence, buffer);
    };
    for (let number = 0; number < 200; number++)
      push(number, (tables) => orderedInsert(tables, set, key(2 * number + 1)));
    push(200, (tables) => orderedRemove(tables, set, key(0)));
    expect(orderedCount(readerOf(overlay), set)).toBe(499);
    expect(await rows()).toEqual(before);
    expect(orderedCount(readerOf(store), set)).toBe(300);
  });
});
