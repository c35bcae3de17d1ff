import { randomBytes } from "node:crypto";
import { concatBytes, dayMs, equalBytes, ignoringKinds, must } from "@holdfast/base";
import { expect, test } from "vitest";
import { MemoryTarget } from "../testing/memory-target.ts";
import {
  copyOf,
  createInMemory,
  flipBit,
  metadataOf,
  namesIn,
  open,
  ports,
  randomChunks,
  sampleRun,
  unreadableAmong,
  type SampleChunk,
} from "../testing/sample-backups.ts";

const randomBlocks = (count: number, lengthBytes: number) =>
  Array.from({ length: count }, () => randomBytes(lengthBytes));

async function write(target: MemoryTarget, blocks: readonly Uint8Array[], chunks: readonly SampleChunk[] = []) {
  await using writer = await (await open(target, { objectBytes: 1 << 20 })).beginSnapshot(sampleRun);
  await writer.writeMetadata(blocks);
  await writer.addChunks(chunks, ({ bytes }) => Promise.resolve([bytes]));
  return await writer.finish({ fileCount: 0, fileBytes: 0 });
}

async function expectMetadata(target: MemoryTarget, id: string, expected: readonly Uint8Array[]): Promise<void> {
  expect(equalBytes(await metadataOf(await open(target), id), concatBytes(expected))).toBe(true);
}

const blocks = randomBlocks(10, 4000);
const { target: base } = await createInMemory();
const first = await write(base, blocks);
const object = must(namesIn(base, "objects")[0], "the blocks are in an object");

test("a snapshot uploads only the blocks that have changed, and outlives the snapshot that it shares them with", async () => {
  const { target, repository } = await createInMemory();
  // The list of these blocks and the list of chunks are long enough to be stored as blocks too.
  const [many, chunks] = [randomBlocks(2100, 100), randomChunks(2100, 8)];
  const old = await write(target, many, chunks);
  const changed = many.toSpliced(1000, 1, ...randomBlocks(2, 100));
  const { id, uploadedBytes } = await write(target, changed, chunks.slice(1));
  expect(uploadedBytes).toBeLessThan(32_000);

  const damaged = copyOf(target);
  damaged.files.delete(namesIn(target, "objects").at(-1) ?? "");
  const dropOld = { snapshotIds: [old.id] };
  expect(await (await open(damaged)).prune(dropOld)).toMatchObject({ obstacle: { kind: "damagedSnapshot" } });
  expect(namesIn(damaged, "objects")).toEqual(namesIn(target, "objects").slice(0, -1));

  expect(await repository.prune(dropOld)).toMatchObject({ obstacle: undefined });
  await expectMetadata(target, id, changed);
  expect(await unreadableAmong(repository, chunks.slice(1))).toEqual([]);
  expect(await repository.prune({ snapshotIds: [id] })).toMatchObject({ storedBytes: 0 });
});

test("the next backup replaces a damaged block without a verification, which repairs earlier snapshots too", async () => {
  const target = copyOf(base);
  flipBit(target, object, 10_000);
  await expect(metadataOf(await open(target), first.id)).rejects.toMatchObject({ kind: "dataLoss" });
  const report = await (await open(copyOf(target))).verify({ depth: "full", allowsIncomplete: true });
  expect(report).toMatchObject({ damagedSnapshotIds: [first.id], lostChunkCount: 0 });

  const second = await write(target, blocks);
  expect(await (await open(target)).verify({ depth: "existence" })).toMatchObject({
    damagedSnapshotIds: [],
    problems: [`The file ${object} is damaged.`],
  });
  await (await open(target)).prune({ snapshotIds: [] });
  expect(target.files.has(object)).toBe(false);
  for (const { id } of [first, second]) await expectMetadata(target, id, blocks);
});

test("a backup fails or is complete if a prune with a wrong clock deletes its blocks at any step", async () => {
  const yearAhead = { ports: { ...ports, clock: { ...ports.clock, wallMs: () => Date.now() + 365 * dayMs } } };
  for (let step = 0, hasPruned = true; hasPruned; step++) {
    const target = copyOf(base);
    const connection = new MemoryTarget({ files: target.files });
    let count = 0;
    connection.before = async ({ method }) => {
      if (method !== "get" && count++ === step)
        await (await open(target, yearAhead)).prune({ snapshotIds: [first.id] });
    };
    const snapshot = await write(connection, blocks).catch(ignoringKinds("unavailable"));
    if (snapshot !== undefined) await expectMetadata(target, snapshot.id, blocks);
    hasPruned = count > step;
  }
});
