import { randomBytes } from "node:crypto";
import { mkdtempDisposable, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { expect, test } from "vitest";
import type { KeyValueStore } from "../../ports/key-value-store.ts";
import { openLevelStore } from "./level-store.ts";

test("reads that are still in progress when the store closes fail with `precondition`", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), "holdfast-level-"));
  const store = await openLevelStore(folder.path);
  await store.write(
    Array.from({ length: 300 }, (_, n) => ({ key: Uint8Array.of(n >> 8, n), value: Uint8Array.of(1) })),
  );
  const snapshot = await store.snapshot();
  const started = store.range({})[Symbol.asyncIterator]();
  await started.next();
  const ranges = [store.range({}), snapshot.range({}), { [Symbol.asyncIterator]: () => started }];
  await store.close();
  const closed = { kind: "precondition" };
  for (const range of ranges) await expect(Readable.from(range).toArray()).rejects.toMatchObject(closed);
  await expect(snapshot.sizeBytesEstimate()).rejects.toMatchObject(closed);
  expect(() => snapshot.get(Uint8Array.of(0, 0))).toThrow(/was closed/);
});

test.each(["CURRENT", "MANIFEST", ".log", ".ldb"])("an open store notices that %s was deleted", async (part) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), "holdfast-level-"));
  const first = await openLevelStore(folder.path);
  await first.write([{ key: new TextEncoder().encode("\n 99:1["), value: Uint8Array.of(1) }]);
  await first.close();
  const store = await openLevelStore(folder.path);
  expect(await store.findMissingFile?.()).toBeUndefined();
  for (const name of await readdir(folder.path)) if (name.includes(part)) await rm(join(folder.path, name));
  expect(await store.findMissingFile?.()).toContain(part);
  await store.close();
});

/** Writes and deletes 256 rows, so that LevelDB compacts its files repeatedly. Returns how often a row came back. */
async function overwriteRows(store: KeyValueStore): Promise<number> {
  const keys = Array.from({ length: 256 }, (_, number) => Uint8Array.of(number * 101));
  const values = [...Array.from({ length: 10 }, () => randomBytes(20_000)), undefined];
  let foundCount = 0;
  for (const [position, key] of keys.entries()) {
    await store.write(values.map((value) => ({ key, value })));
    foundCount += keys.slice(0, position).filter((one) => store.get(one) !== undefined).length;
  }
  return foundCount;
}

test("no deleted row reappears while a snapshot and a range are open, and both keep their rows", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), "holdfast-level-"));
  const store = await openLevelStore(folder.path, { writeBufferSizeBytes: 1 << 20 });
  const rows = Array.from({ length: 20 }, (_, at) => [Uint8Array.of(at), new Uint8Array(50_000).fill(at)] as const);
  await store.write(rows.map(([key, value]) => ({ key, value })));
  const [snapshot, range] = [await store.snapshot(), store.range({})[Symbol.asyncIterator]()];
  await range.next();
  expect(await overwriteRows(store)).toBe(0);
  expect(rows.map(([key]) => [key, snapshot.get(key)])).toEqual(rows);
  const ranges = [{}, { start: Uint8Array.of(3), end: Uint8Array.of(17) }, { limit: 9 }];
  const readAll = () => Promise.all(ranges.map((one) => Readable.from(snapshot.range(one)).toArray()));
  for (const found of [await readAll(), await readAll()])
    expect(found).toEqual([rows, rows.slice(3, 17), rows.slice(0, 9)]);
  expect(await Readable.from({ [Symbol.asyncIterator]: () => range }).toArray()).toEqual(rows.slice(1));
  await store.close();
});

test("the oldest snapshot refuses lookups when former values need too much memory, but its ranges work", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), "holdfast-level-"));
  const store = await openLevelStore(folder.path);
  const [key, value] = [Uint8Array.of(1), new Uint8Array(1 << 20)];
  await store.write([{ key, value }]);
  const [oldest, next] = await Promise.all(Array.from({ length: 64 }, () => store.snapshot()));
  await store.write([{ key, value: undefined }]);
  expect(() => oldest?.get(key)).toThrow(expect.objectContaining({ kind: "unavailable" }));
  expect(await Readable.from(oldest?.range({}) ?? []).toArray()).toEqual([[key, value]]);
  expect(next?.get(key)).toEqual(value);
  await store.close();
});
