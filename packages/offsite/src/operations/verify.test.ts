import { HoldfastError, must } from "@holdfast/base";
import { expect, test } from "vitest";
import { idOfName, partName } from "../format/names.ts";
import { openRepository } from "../open-repository.ts";
import { MemoryTarget } from "../testing/memory-target.ts";
import {
  backUp,
  backupKey,
  backupRecipient,
  copyOf,
  createInMemory,
  flipBit,
  metadataOf,
  namesIn,
  open,
  ports,
  randomChunks,
  restoreAll,
  unreadableAmong,
} from "../testing/sample-backups.ts";

const chunks = randomChunks(12);
const { target: base, repository: original } = await createInMemory();
const snapshot = await backUp(original, chunks);
const baseCache = new MemoryTarget();
await (await open(base, { cache: baseCache })).verify({ depth: "existence" });
const [first = "", second = ""] = namesIn(base, "objects");

const fileOf = (target: MemoryTarget, name: string) => must(target.files.get(name), "the file exists");
const truncate = (target: MemoryTarget, lengthBytes: number) =>
  void (fileOf(target, first).bytes = fileOf(target, first).bytes.slice(0, lengthBytes));
function swap(target: MemoryTarget, left: string, right: string): void {
  const file = fileOf(target, left);
  target.files.set(left, fileOf(target, right)).set(right, file);
}

function misplace(target: MemoryTarget): void {
  const folder = first.startsWith("objects/00/") ? "objects/01/" : "objects/00/";
  target.files.set(folder + first.slice(folder.length), fileOf(target, first)).delete(first);
}

/** Each kind of damage, and the chunks that it destroys. */
const damages: readonly [string, (target: MemoryTarget) => unknown, readonly number[]][] = [
  ["has a flipped bit in a chunk", (target) => flipBit(target, first, 1500), [1]],
  ["has a flipped bit in the length of its index", (target) => flipBit(target, first, 0), []],
  ["has a flipped bit in its first index", (target) => flipBit(target, first, 30), []],
  ["has a flipped bit in its last index", (target) => flipBit(target, first, -30), []],
  ["has lost its last byte", (target) => truncate(target, -1), []],
  ["is truncated", (target) => truncate(target, 2500), [2, 3]],
  ["is empty", (target) => truncate(target, 0), [0, 1, 2, 3]],
  ["is missing", (target) => target.files.delete(first), [0, 1, 2, 3]],
  ["is in the wrong folder", misplace, [0, 1, 2, 3]],
  ["is swapped with another", (target) => swap(target, first, second), [0, 1, 2, 3, 4, 5, 6, 7]],
];

test.each(damages)("an object that %s is reported, returns no wrong byte, and is replaced", async (_, damage, lost) => {
  for (const cache of [undefined, copyOf(baseCache)]) {
    const target = copyOf(base);
    const reopen = () => open(target, { cache });
    const expected = lost.map((position) => chunks[position]);
    damage(target);
    expect(await unreadableAmong(await reopen(), chunks)).toEqual(expected);
    const report = await (await reopen()).verify({ depth: "full" });
    expect(report).toMatchObject({
      lostChunkCount: lost.length,
      damagedSnapshotIds: lost.length > 0 ? [snapshot.id] : [],
    });
    expect(chunks.filter((chunk) => report.isLost(chunk))).toEqual(expected);
    expect(report.problems).not.toEqual([]);

    // The next run also repairs the older snapshot, and a prune then removes every trace.
    await backUp(await reopen(), chunks);
    expect((await (await reopen()).verify({ depth: "full" })).problems).toEqual([]);
    await (await reopen()).prune({ snapshotIds: [] });
    expect(await restoreAll(target)).toHaveLength(2);
    // Files whose names do not belong to the format are never deleted.
    const objects = namesIn(target, "objects").filter((name) => idOfName("objects", name) !== undefined);
    expect([objects.length, namesIn(target, "damage")]).toEqual([3, []]);
  }
});

test("damage that a machine without a cache has found is repaired by a machine with one", async () => {
  const target = copyOf(base);
  swap(target, first, second);
  await (await open(target)).verify({ depth: "existence" });
  await backUp(await open(target, { cache: copyOf(baseCache) }), chunks);
  expect(await restoreAll(target)).toHaveLength(2);
});

test("an object that is listed but cannot be found is reported and replaced", async () => {
  const target = copyOf(base);
  const get = target.get.bind(target);
  target.get = async (name, options) => (name === first ? undefined : get(name, options));
  const cache = copyOf(baseCache);
  expect(await (await open(target, { cache })).verify({ depth: "full" })).toMatchObject({ lostChunkCount: 4 });
  await backUp(await open(target, { cache }), chunks);
  expect(await restoreAll(target)).toHaveLength(2);
});

test("damaged key files are reported, and are replaced if the backup key's public half is known", async () => {
  const target = copyOf(base);
  for (const name of namesIn(target, "keys")) flipBit(target, name, -1);
  const repository = await open(target);
  expect(await repository.verify({ depth: "existence" })).toMatchObject({ damagedSnapshotIds: [snapshot.id] });
  expect(await repository.verify({ depth: "existence", backupRecipient })).toMatchObject({
    damagedSnapshotIds: [],
    problems: [expect.stringContaining("has been replaced")],
  });
  expect((await openRepository({ target, ports }, { backupKey })).id).toBe(repository.id);
  expect(await repository.verify({ depth: "existence", backupRecipient })).toMatchObject({ problems: [] });
});

test("a check of existence reads no intact object, and portions read every file in turn", async () => {
  const target = copyOf(base);
  const repository = await open(target);
  expect(await repository.verify({ depth: "existence" })).toMatchObject({ objectCount: 3, readBytes: 0, problems: [] });
  for (const name of namesIn(target, "objects")) flipBit(target, name, 1500);
  flipBit(target, `parts/${snapshot.id}-metadata-0`, -1);
  const reports = [];
  for (let start = 0; reports.length < 4; start += reports.at(-1)?.coveredLength ?? 0)
    reports.push(await repository.verify({ depth: { start, length: 0, bytesMin: 1 } }));
  expect(reports.map(({ readObjectCount }) => readObjectCount).sort((left, right) => left - right)).toEqual([
    0, 1, 1, 1,
  ]);
  expect(reports.at(-1)).toMatchObject({ lostChunkCount: 3 });
  expect(reports.filter(({ problems }) => problems.join().includes("-metadata-0"))).toHaveLength(1);
  await expect(repository.verify({ depth: "full", snapshotIds: ["0"] })).rejects.toMatchObject({ kind: "notFound" });
});

test("a check of existence finds missing and truncated objects", async () => {
  const target = copyOf(base);
  truncate(target, 2500);
  target.files.delete(second);
  const repository = await open(target);
  expect(await repository.verify({ depth: "existence" })).toMatchObject({ lostChunkCount: 6 });
  await expect(repository.readChunk(must(chunks[3], "it exists"))).rejects.toThrow(`${first} in memory is damaged`);
});

test("a read error that has passed no longer counts after a full verification", async () => {
  const target = copyOf(base);
  const repository = await open(target);
  await repository.verify({ depth: "existence" });
  target.before = ({ name }) => {
    if (name === first) throw new HoldfastError("dataLoss", "The disk cannot read this sector.");
  };
  expect(await repository.verify({ depth: "full" })).toMatchObject({ lostChunkCount: 4 });
  target.before = undefined;
  expect(await (await open(target)).verify({ depth: "full" })).toMatchObject({ lostChunkCount: 0, problems: [] });
  expect(namesIn(target, "damage")).toEqual([]);
});

test("a read-only target is verified, and an unreachable one is not reported as damaged", async () => {
  const target = copyOf(base);
  const repository = await open(target);
  flipBit(target, first, 1500);
  target.fault = "readOnly";
  const report = await repository.verify({ depth: "full" });
  expect([report.lostChunkCount, report.problems[0]]).toEqual([1, expect.stringContaining("could not be recorded")]);
  target.fault = "unreachable";
  await expect(unreadableAmong(repository, chunks)).rejects.toMatchObject({ kind: "unavailable" });
  await expect(repository.verify({ depth: "full" })).rejects.toMatchObject({ kind: "unavailable" });
});

test.each(["snapshots/ID", "parts/ID-metadata-0", "parts/ID-chunks-0"])(
  "a swapped %s is reported, and does not affect other snapshots",
  async (pattern) => {
    const target = copyOf(base);
    const repository = await open(target);
    const other = await backUp(repository, chunks.slice(0, 1));
    target.files.set(pattern.replace("ID", snapshot.id), fileOf(target, pattern.replace("ID", other.id)));
    expect(await repository.verify({ depth: "full" })).toMatchObject({
      snapshotCount: 2,
      damagedSnapshotIds: [snapshot.id],
    });
    await metadataOf(repository, other.id);
    if (pattern.includes("chunks")) await metadataOf(repository, snapshot.id);
    else await expect(metadataOf(repository, snapshot.id)).rejects.toMatchObject({ kind: "dataLoss" });
  },
);

test("a damaged list of chunks does not hide a damaged object", async () => {
  const target = copyOf(base);
  flipBit(target, partName(snapshot.id, "chunks", 0), 30);
  flipBit(target, first, 1500);
  expect((await (await open(target)).verify({ depth: "full" })).problems).toContain(`The file ${first} is damaged.`);
});
