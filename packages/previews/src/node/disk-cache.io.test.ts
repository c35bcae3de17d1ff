import { mkdir, mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { Origin } from "../cached-origins.ts";
import { DiskCache } from "./disk-cache.ts";

test("thumbnails are erased by origin, even after a restart, and a thumbnail with an unreadable origin is deleted immediately", async () => {
  const directory = await mkdtemp(path.join(tmpdir(), "holdfast-thumbnails-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const files = async () =>
    (await readdir(directory, { recursive: true })).filter((name) => name.endsWith("-small")).sort();
  const origins = [1, 2, 2 ** 40].map((entryId) => ({ ownerId: 7, entryId, versionId: entryId + 1 }));
  const first = new DiskCache(directory, 1e6);
  const added: Origin[] = [];
  first.onAdded = (origin) => added.push(origin);
  await first.list();
  for (const origin of origins)
    await first.write(`aa${origin.entryId}0-small`, { kind: "made", bytes: Buffer.from("page"), origin }, 0);
  expect(added).toEqual(origins);
  await writeFile(path.join(directory, (await files())[0] ?? ""), Buffer.alloc(40));

  const second = new DiskCache(directory, 1e6);
  const listed = await second.list();
  expect(listed.toSorted((one, other) => one.entryId - other.entryId)).toEqual(origins.slice(1));
  expect(await second.read("aa20-small", 0)).toMatchObject({ bytes: Buffer.from("page") });
  await second.erase(new Set(listed.filter(({ entryId }) => entryId === 2)));
  expect((await files()).map((file) => path.basename(file))).toEqual([`aa${2 ** 40}0-small`]);
});

test("an image that could not be erased is deleted by the next trim", async () => {
  const directory = await mkdtemp(path.join(tmpdir(), "holdfast-thumbnails-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const pictures = async () =>
    (await readdir(directory, { recursive: true })).filter((name) => name.endsWith("-small"));
  const cache = new DiskCache(directory, 1e6);
  await cache.list();
  const origin = { ownerId: 7, entryId: 1, versionId: 1 };
  await cache.write("aa1-small", { kind: "made", bytes: Buffer.from("page"), origin }, 0);
  const file = path.join(directory, ...(await pictures()));
  // A folder in the file's place makes the deletion fail, even for root.
  await rm(file);
  await mkdir(file);
  await cache.erase(new Set(await cache.list()));
  await rm(file, { recursive: true });
  await writeFile(file, "page");

  await cache.trim();
  expect(await pictures()).toEqual([]);
});

test("an owner who fills the cache loses their own oldest images, not those of others", async () => {
  const directory = await mkdtemp(path.join(tmpdir(), "holdfast-thumbnails-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const cache = new DiskCache(directory, 3500);
  await cache.list();
  for (const [entryId, ownerId] of [1, 2, 2, 2, 2].entries()) {
    const origin = { ownerId, entryId, versionId: 1 };
    await cache.write(`aa${entryId}-small`, { kind: "made", bytes: new Uint8Array(1000), origin }, 0);
  }
  expect((await cache.list()).map(({ entryId }) => entryId)).toEqual([0, 3, 4]);
});

test("a long video displaces its own segments, and not its owner's thumbnails", async () => {
  const directory = await mkdtemp(path.join(tmpdir(), "holdfast-thumbnails-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const cache = new DiskCache(directory, 3500);
  await cache.list();
  for (const [entryId, job] of ["small", "segment-0", "segment-1", "segment-2"].entries()) {
    const origin = { ownerId: 1, entryId, versionId: 1 };
    await cache.write(`aa-${job}`, { kind: "made", bytes: new Uint8Array(1000), origin }, 0);
  }
  expect((await cache.list()).map(({ entryId }) => entryId)).toEqual([0, 2, 3]);
});
