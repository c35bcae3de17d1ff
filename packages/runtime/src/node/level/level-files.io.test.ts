import { cp, mkdtemp, readdir, readFile, rm, truncate, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { createSeededRandom } from "../../sim/seeded-random.ts";
import { lockNodeDirectory } from "../disk/directory-lock.ts";
import { verifyLevelFiles } from "./level-files.ts";
import { openLevelStore, probeLevelStore } from "./level-store.ts";

const root = await mkdtemp(join(tmpdir(), "holdfast-level-"));
const [original, folder] = [join(root, "original"), join(root, "copy")];
const random = createSeededRandom(1);

/** Leaves one table from the first round, and a journal of several blocks from the second. */
beforeAll(async () => {
  for (const round of [1, 2]) {
    const store = await openLevelStore(original);
    for (let row = 0; row < 200; row++) {
      const value = row % 2 === 0 ? random.bytes(400) : new Uint8Array(400);
      await store.write([{ key: Uint8Array.of(round, row), value }]);
    }
    await store.close();
  }
});
beforeEach(async () => {
  await rm(folder, { recursive: true, force: true });
  await cp(original, folder, { recursive: true });
});
afterAll(() => rm(root, { recursive: true }));

async function fileLike(pattern: RegExp): Promise<string> {
  return join(folder, (await readdir(folder)).find((name) => pattern.test(name)) ?? "none");
}

/** Returns the offsets at which a flipped bit goes undetected. LevelDB itself never sees these files. */
async function unnoticedFlips(file: string, offsets: (sizeBytes: number) => readonly number[]): Promise<number[]> {
  const bytes = await readFile(file);
  const unnoticed: number[] = [];
  for (const offset of offsets(bytes.length)) {
    await writeFile(file, Uint8Array.from(bytes).with(offset, (bytes[offset] ?? 0) ^ (1 << random.integer(8))));
    await verifyLevelFiles(folder).then(
      () => unnoticed.push(offset),
      (error: unknown) => expect(error).toMatchObject({ kind: "dataLoss" }),
    );
  }
  return unnoticed;
}

test("intact files pass", async () => {
  await expect(verifyLevelFiles(folder)).resolves.toBeUndefined();
});

test("a flipped bit is found in the data, the filter and the indexes of a table", async () => {
  const offsets = (sizeBytes: number) =>
    Array.from({ length: 120 }, (_, step) =>
      step % 2 === 0 ? random.integer(sizeBytes - 48) : sizeBytes - 45 - random.integer(700),
    );
  expect(await unnoticedFlips(await fileLike(/\.ldb$/), offsets)).toEqual([]);
});

test("a flipped bit is found in a journal, where LevelDB would silently skip records", async () => {
  const firstHeader = [0, 1, 2, 3, 4, 5, 6];
  const offsets = () => [...firstHeader, ...Array.from({ length: 60 }, () => random.integer(32_000))];
  expect(await unnoticedFlips(await fileLike(/\.log$/), offsets)).toEqual([]);
});

test("a journal whose last write is unfinished opens with the earlier writes", async () => {
  await truncate(await fileLike(/\.log$/), 50_000);
  const store = await openLevelStore(folder);
  expect([store.get(Uint8Array.of(2, 0))?.length, store.get(Uint8Array.of(2, 199))]).toEqual([400, undefined]);
  await store.close();
});

test.each([/^CURRENT$/, /^MANIFEST/, /\.ldb$/])("a store without %s is refused as damaged", async (name) => {
  await rm(await fileLike(name));
  await expect(openLevelStore(folder)).rejects.toMatchObject({ kind: "dataLoss" });
});

test("a folder can be locked although the files of its lock are damaged", async () => {
  await (await lockNodeDirectory(folder)).release();
  await writeFile(join(folder, "lock", "CURRENT"), "");
  const lock = await lockNodeDirectory(folder);
  await expect(lockNodeDirectory(folder)).rejects.toMatchObject({ kind: "precondition" });
  await lock.release();
});

test("the probe of a file system leaves nothing behind", async () => {
  await probeLevelStore(join(root, "probe"));
  expect(await readdir(root)).not.toContain("probe");
});
