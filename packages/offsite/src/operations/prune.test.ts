import { dayMs, HoldfastError, ignoringKinds } from "@holdfast/base";
import fc from "fast-check";
import { expect, inject, test } from "vitest";
import type { Repository, RepositoryOptions } from "../repository.ts";
import { MemoryTarget, type TargetCall } from "../testing/memory-target.ts";
import {
  backUp,
  copyOf,
  createInMemory,
  dyingAt,
  flipBit,
  namesIn,
  open,
  ports,
  randomChunks,
  restoreAll,
  sampleRun,
  unreadableAmong,
} from "../testing/sample-backups.ts";

// Without the old snapshot, the first object is mostly used, the second is mostly unused, and the third is unused.
const chunks = randomChunks(12);
const keptChunks = chunks.slice(1, 5);
const { target: base, repository: original } = await createInMemory();
const [old, kept] = [await backUp(original, chunks), await backUp(original, keptChunks)];
const [mostlyUsed = "", mostlyUnused = "", unused = ""] = namesIn(base, "objects");
const dropOld = { snapshotIds: [old.id] };

/** With this clock, a prune takes the marker of a running backup for an abandoned one. */
const yearAhead = { ports: { ...ports, clock: { ...ports.clock, wallMs: () => Date.now() + 365 * dayMs } } };
const connect = ({ files }: MemoryTarget) => new MemoryTarget({ files });
const leftoversOf = (target: MemoryTarget) =>
  ["runs", "deletions", "damage"].flatMap((folder) => namesIn(target, folder));

test("unused objects are deleted, mostly unused ones are rewritten, and other files are left alone", async () => {
  const target = copyOf(base);
  await target.put("objects/notes.txt", []);
  const reader = await open(target);
  expect(await unreadableAmong(reader, keptChunks)).toEqual([]);
  const report = await (await open(target)).prune(dropOld);
  expect(report).toMatchObject({ deletedSnapshotIds: [old.id], obstacle: undefined });
  expect(report.deletedBytes - report.rewrittenBytes).toBeGreaterThan(7000);
  expect(namesIn(target, "objects")).toEqual([mostlyUsed, "objects/notes.txt", expect.any(String)]);
  expect([await restoreAll(target), leftoversOf(target)]).toEqual([[kept.id], []]);
  // A restore that began before the prune finds the chunk that has moved.
  expect(await unreadableAmong(reader, keptChunks)).toEqual([]);
  expect(await reader.prune(dropOld)).toMatchObject({ deletedBytes: 0, storedBytes: report.storedBytes });
  await expect(reader.prune({ snapshotIds: ["../config"] })).rejects.toMatchObject({ kind: "notFound" });
});

test("a snapshot that the target omits from its listing keeps its data", async () => {
  const target = copyOf(base);
  const faulty = connect(target);
  faulty.list = async (folder) => (await target.list(folder)).filter(({ name }) => name !== `snapshots/${old.id}`);
  const report = await (await open(faulty)).prune({ snapshotIds: [] });
  expect(report).toMatchObject({ deletedBytes: 0, obstacle: { kind: "incompleteListing" } });
  expect(await restoreAll(target)).toEqual([old.id, kept.id]);
});

test("a prune may die at every step, and a later backup and prune complete its work", async () => {
  const counting = copyOf(base);
  await (await open(counting)).prune(dropOld);
  for (const [step, { method }] of counting.calls.entries()) {
    if (method !== "put" && method !== "delete") continue;
    for (const moment of ["before", "after"] as const) {
      for (const next of inject("isSoak") ? [keptChunks, chunks] : [moment === "before" ? keptChunks : chunks]) {
        const target = copyOf(base);
        const dying = await open(dyingAt(target, step, moment));
        await expect(dying.prune(dropOld)).rejects.toMatchObject({ kind: "unavailable" });
        expect(await restoreAll(target)).toContain(kept.id);
        const { id } = await backUp(await open(target), next);
        expect(await (await open(target)).prune(dropOld)).toMatchObject({ obstacle: undefined });
        expect([await restoreAll(target), leftoversOf(target)]).toEqual([[kept.id, id], []]);
        expect(namesIn(target, "parts")).toHaveLength(4);
        if (next === keptChunks) expect(namesIn(target, "objects")).toHaveLength(2);
      }
    }
  }
});

test("a prune leaves the data of another cluster's running backup alone", async () => {
  const target = copyOf(base);
  await using writer = await (await open(target)).beginSnapshot({ ...sampleRun, writerId: "restored copy" });
  await writer.writeMetadata([]);
  await writer.addChunks(chunks, () => Promise.reject(new Error("the target has every chunk")));
  expect(await (await open(target)).prune(dropOld)).toMatchObject({ obstacle: { kind: "targetInUse" } });
  await writer.finish({ fileCount: 0, fileBytes: 0 });
  expect(await (await open(target)).prune(dropOld)).toMatchObject({ deletedBytes: 0, obstacle: undefined });
  expect(await unreadableAmong(await open(target), chunks)).toEqual([]);
});

type Task = (repository: Repository) => Promise<unknown>;
const pruning: Task = (repository) => repository.prune(dropOld);
const backingUp: Task = (repository) => backUp(repository, chunks, { writerId: "restored copy" });

/** Starts a task, and holds up its calls from the first one that `isDue` accepts until `resume` is called. */
async function pausedAt(
  target: MemoryTarget,
  isDue: (calls: readonly TargetCall[]) => boolean,
  task: Task,
  options: Partial<RepositoryOptions> = yearAhead,
) {
  const connection = connect(target);
  const [paused, resumed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const repository = await open(connection, options);
  connection.before = () => (isDue(connection.calls) ? (paused.resolve(), resumed.promise) : undefined);
  const done = task(repository).catch(ignoringKinds("unavailable"));
  const isPaused = await Promise.race([paused.promise.then(() => true), done.then(() => false)]);
  return { isPaused, resume: () => (resumed.resolve(), done) };
}

/** The short form does not pause at reads, which only return what a listing has already shown. */
const isStep = ({ method }: TargetCall) => inject("isSoak") || method !== "get";
const countOf = (calls: readonly TargetCall[], method: TargetCall["method"], folder: string) =>
  calls.filter((call) => call.method === method && call.name.startsWith(folder)).length;

test.each([
  ["a backup", "a prune", backingUp, pruning] as const,
  ["a prune", "a backup", pruning, backingUp] as const,
  // The next test covers the dangerous order of two prunes at a lower cost.
  ...(inject("isSoak") ? [["a prune", "another prune", pruning, pruning] as const] : []),
])("%s may pause at every step while %s runs, even with a wrong clock", async (_, __, pausing, running) => {
  for (let step = 0, isPaused = true; isPaused; step++) {
    const target = copyOf(base);
    const task = await pausedAt(target, (calls) => calls.filter(isStep).length > step, pausing);
    await running(await open(target, yearAhead));
    await task.resume();
    expect(await restoreAll(target)).toContain(kept.id);
    ({ isPaused } = task);
  }
});

test("two prunes that prefer different copies of a chunk do not delete both", async () => {
  const target = copyOf(base);
  // The first prune has rewritten a chunk, and is about to announce that it deletes the old copy.
  const random = { ...ports.random, bytes: (count: number) => ports.random.bytes(count).fill(0xff, 0, 4) };
  const isAtSecondNotice = (calls: readonly TargetCall[]) => countOf(calls, "put", "deletions") === 2;
  const first = await pausedAt(target, isAtSecondNotice, pruning, { ports: { ...ports, random } });
  // The second prune prefers the old copy because of its lower id, and has deleted the new one.
  const second = await pausedAt(target, (calls) => countOf(calls, "delete", "deletions") === 1, pruning);
  expect(namesIn(target, "objects")).toEqual([mostlyUsed, mostlyUnused]);
  expect(await first.resume()).toMatchObject({ obstacle: { kind: "targetInUse" } });
  expect(await second.resume()).toMatchObject({ obstacle: undefined });
  expect(await restoreAll(target)).toEqual([kept.id]);
});

test("backups and prunes may interleave in any order, with wrong clocks", async () => {
  const bursts = fc.array(fc.tuple(fc.nat(2), fc.integer({ min: 1, max: 25 })), { minLength: 10, maxLength: 20 });
  const property = fc.asyncProperty(bursts, async (schedule) => {
    const target = copyOf(base);
    const waiting: (() => void)[][] = [[], [], []];
    let isFree = false;
    const tasks = [pruning, pruning, backingUp].map(async (task, at) => {
      const connection = connect(target);
      connection.before = () => (isFree ? undefined : new Promise<void>((resolve) => waiting[at]?.push(resolve)));
      return task(await open(connection, yearAhead)).catch(ignoringKinds("unavailable"));
    });
    for (const [at, callCount] of schedule)
      for (let call = 0; call < callCount; call++) {
        await ports.timers.sleep(0);
        waiting[at]?.shift()?.();
      }
    isFree = true;
    for (const resume of waiting.flat()) resume();
    await Promise.all(tasks);
    expect(await restoreAll(target)).toContain(kept.id);
  });
  await fc.assert(property, { numRuns: inject("isSoak") ? 500 : 5 });
});

test("an intact copy is not deleted in favour of one with undetected damage", async () => {
  const twin = copyOf(base);
  twin.files.delete(mostlyUsed);
  await backUp(await open(twin), chunks.slice(0, 4));
  const duplicate = namesIn(twin, "objects").at(-1) ?? "";
  for (const damaged of [mostlyUsed, duplicate]) {
    const target = copyOf(base);
    await target.put(duplicate, [twin.files.get(duplicate)?.bytes ?? new Uint8Array()]);
    flipBit(target, damaged, 1500);
    for (let round = 0; round < 2; round++) await (await open(target)).prune({ snapshotIds: [] });
    expect([await restoreAll(target), target.files.has(damaged)]).toEqual([[old.id, kept.id], false]);
  }
});

test("the intact chunks of a damaged object are saved once, and the object stays while its lost chunk is needed", async () => {
  const target = copyOf(base);
  flipBit(target, unused, 1500);
  const repository = await open(target);
  await repository.verify({ depth: "full" });
  expect((await repository.prune({ snapshotIds: [] })).rewrittenBytes).toBeGreaterThan(3000);
  expect(await repository.prune({ snapshotIds: [] })).toMatchObject({ rewrittenBytes: 0, deletedBytes: 0 });
  flipBit(target, unused, 1500);
  await restoreAll(target);
});

test.each([`snapshots/${old.id}`, `parts/${old.id}-chunks-0`])(
  "no data is deleted while a file of a snapshot is damaged",
  async (name) => {
    const target = copyOf(base);
    flipBit(target, name, 20);
    const repository = await open(target);
    const obstacle = { kind: "damagedSnapshot", message: expect.stringContaining(old.id) as string };
    expect(await repository.prune({ snapshotIds: [] })).toMatchObject({ deletedBytes: 0, obstacle });
    expect(await repository.prune(dropOld)).toMatchObject({ deletedSnapshotIds: [old.id], obstacle: undefined });
  },
);

test("an append-only target receives backups, says that it is not pruned, and is not written to by a prune", async () => {
  const target = copyOf(base);
  target.fault = "appendOnly";
  const repository = await open(target);
  const { id } = await backUp(repository, keptChunks);
  const before = target.files.size;
  expect(await repository.prune(dropOld)).toMatchObject({
    deletedSnapshotIds: [],
    obstacle: { kind: "deletionRefused" },
  });
  expect([target.files.size, await restoreAll(target)]).toEqual([before, [old.id, kept.id, id]]);
});

test("with Object Lock, expired data is deleted although recent files are locked", async () => {
  const target = copyOf(base);
  target.before = ({ method, name }) => {
    if (method === "delete" && !base.files.has(name)) throw new HoldfastError("denied", "The object is locked.");
  };
  const repository = await open(target);
  await backUp(repository, keptChunks);
  expect(await repository.prune(dropOld)).toMatchObject({
    deletedSnapshotIds: [old.id],
    obstacle: { kind: "deletionRefused" },
  });
  expect(namesIn(target, "objects")).toEqual([mostlyUsed, mostlyUnused]);
  await backUp(repository, chunks);
  expect(await restoreAll(target)).toHaveLength(3);
});

test("a full target is pruned", async () => {
  const target = copyOf(base);
  target.capacityBytes = target.storedBytes;
  expect(await (await open(target)).prune(dropOld)).toMatchObject({ obstacle: undefined });
  expect(namesIn(target, "objects")).toHaveLength(2);
});
