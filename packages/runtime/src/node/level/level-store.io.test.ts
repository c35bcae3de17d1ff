import { mkdtempDisposable, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { expect, test } from "vitest";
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
