import { existsSync } from "node:fs";
import { cp, mkdir, readdir, readFile, rm, truncate, writeFile } from "node:fs/promises";
import path from "node:path";
import { dayMs, HoldfastError, must, stringifyChecksummed } from "@holdfast/base";
import { segmentsIn } from "@holdfast/catalogue/archive";
import { expect, it, onTestFinished, vi } from "vitest";
import { Archiver } from "../../../supervisor/src/backups/archiver.ts";
import { isBackupDamaged, writeBackup } from "../../../supervisor/src/backups/backup-folder.ts";
import { describeEarlierArchives } from "../../../supervisor/src/backups/earlier-archives.ts";
import { leaderOf, restore, rowsOf, startCluster, startMachine } from "../../test/archived-cluster.ts";
import { SegmentCipher } from "./segment-cipher.ts";

async function archived() {
  const cluster = await startCluster();
  const machine = await startMachine(cluster);
  for (const name of ["salaries.csv", "b"]) await cluster.save(name).then(machine.update);
  const expectComplete = async () =>
    expect(await restore([machine])).toMatchObject({
      rows: await rowsOf(cluster.state),
      flaw: undefined,
      warnings: [],
    });
  const { bases, logs } = await machine.list();
  const files = {
    base: `${bases[0]?.path}/metadata.age`,
    block: `${bases[0]?.path}/blocks/${(await readdir(`${bases[0]?.path}/blocks`))[0]}`,
    log: `${logs[0]?.path}`,
    position: `${machine.folder}/position.json`,
    folder: machine.folder,
  };
  return { cluster, machine, files, expectComplete };
}

it("reveals nothing to a machine without the keys", async () => {
  const { files } = await archived();
  for (const file of [files.base, files.block, files.log])
    expect(await readFile(file, "latin1")).not.toMatch(/salaries|ann@example|authority/);
  const segment = must([...segmentsIn(await readFile(files.log))][1], "it exists");
  expect(["join", ""].map((secret) => new SegmentCipher(secret).decrypt(segment)?.entries.length)).toEqual([
    1,
    undefined,
  ]);
});

it("restores a copy of a backup that shared its blocks, unless a block is forged or missing", async () => {
  const { cluster, machine } = await archived();
  const at = (...names: string[]) => path.join(machine.dataPath, ...names);
  await writeBackup(at("first"), cluster.fetchBackup(), undefined);
  await writeBackup(at("second"), cluster.fetchBackup(), at("first"));
  const names = await readdir(at("first", "blocks"));
  expect(await readdir(at("second", "blocks"))).toEqual(names);
  await rm(at("first"), { recursive: true });
  await cp(at("second"), at("copy"), { recursive: true });
  const restoreCopy = () => restore([], { backupFile: at("copy", "metadata.age") });
  expect((await restoreCopy()).rows).toEqual(await rowsOf(cluster.state));
  expect(await isBackupDamaged(at("copy"))).toBe(false);

  const block = at("copy", "blocks", names[0] ?? "");
  for (const [problem, damage] of Object.entries({
    damaged: () => writeFile(block, "forged"),
    missing: () => rm(block),
  })) {
    await damage();
    await expect(restoreCopy()).rejects.toThrow(`${block} is ${problem}`);
    expect(await isBackupDamaged(at("copy"))).toBe(true);
  }
});

it.each([
  { isCompacted: false, baseCount: 1 },
  { isCompacted: true, baseCount: 2 },
])("repairs a damaged segment (the leader has compacted it: $isCompacted)", async ({ isCompacted, baseCount }) => {
  const { cluster, machine, expectComplete } = await archived();
  await machine.damageEntry(cluster.log.length - 1);
  if (isCompacted) cluster.controls.firstIndex = cluster.log.length;
  await startMachine(cluster, machine.dataPath);
  await expectComplete();
  expect((await machine.list()).bases).toHaveLength(baseCount);
  expect((await startMachine(cluster, machine.dataPath)).reports).toEqual([]);
});

it.each(["current", "compacted", "of another history"])(
  "follows the log with a local master that is %s",
  async (kind) => {
    const cluster = await startCluster();
    const local = await leaderOf(cluster.world);
    const fetchSegment = vi.fn(cluster.link.fetchSegment);
    const machine = await startMachine({
      link: { ...cluster.link, fetchSegment, fetchLocalSegment: local.link.fetchLocalSegment },
    });
    await cluster.save("a");
    await local.commit();
    if (kind === "compacted") local.controls.firstIndex = local.log.length;
    if (kind === "of another history") local.log.unshift(...local.log.slice(0, 1));
    fetchSegment.mockClear();

    await machine.log.follow({ epoch: 0, index: cluster.log.length }, new AbortController().signal);

    expect(fetchSegment).toHaveBeenCalledTimes(kind === "current" ? 0 : 1);
    expect(await restore([machine])).toMatchObject({ rows: await rowsOf(cluster.state), flaw: undefined });
  },
);

it.each(["base", "log", "position", "folder"] as const)("replaces a deleted %s while it runs", async (part) => {
  const { machine, files, expectComplete } = await archived();
  await rm(files[part], { recursive: true });
  await machine.update();
  await expectComplete();
});

it.each(["base", "log", "position"] as const)("replaces a truncated %s when it starts", async (part) => {
  const { cluster, machine, files, expectComplete } = await archived();
  await truncate(files[part], 30);
  await startMachine(cluster, machine.dataPath);
  await expectComplete();
});

it("takes a new base when the leader no longer has the next entry, and admits the gap until then", async () => {
  const { cluster, machine, expectComplete } = await archived();
  await cluster.save("missed");
  cluster.controls.firstIndex = cluster.log.length;
  await machine.follow();
  expect((await restore([machine])).flaw).toBe("recordsDamaged");
  await machine.update();
  await expectComplete();
});

it("takes a base every week, and keeps five with the whole log after them", async () => {
  const { cluster, machine, files } = await archived();
  for (let week = 1; week <= 6; week++) {
    cluster.world.atMs += 8 * dayMs;
    await cluster.save(`week ${week}`);
    const restarted = await startMachine(cluster, machine.dataPath);
    await cluster.save(`after base ${week}`).then(restarted.follow);
  }
  const { bases } = await machine.list();
  expect([bases.length, existsSync(files.log)]).toEqual([5, false]);
  for (const base of bases.slice(1)) await rm(base.path, { recursive: true });
  expect((await restore([machine])).rows).toEqual(await rowsOf(cluster.state));
});

it("keeps the archive of an earlier epoch, and reports its last revocation but not its routine entries", async () => {
  const { cluster, machine } = await archived();
  cluster.world.fold([{ kind: "userDisabled", userId: cluster.userId }]);
  const changeNumber = BigInt(cluster.world.batches.length);
  cluster.world.fold([{ kind: "nodeDown", nodeId: 1, reason: "silent", drillId: 0 }]);
  await cluster.commit().then(machine.follow);
  const earlier = { earlierLabelsVersionId: 3n, earlierLabelsPosition: { idFloor: 0n, changeNumber } };
  expect(await describeEarlierArchives(machine.nodePath, 1000)).toEqual(earlier);
  await truncate(path.join(machine.folder, "position.json"), 9);
  cluster.world.fold([{ kind: "clusterRecovered", idFloor: 1000, grantedChunkIds: [] }]);
  await cluster.commit();
  await startMachine(cluster, machine.dataPath);
  expect(await describeEarlierArchives(machine.nodePath, 1000)).toEqual({
    earlierLabelsVersionId: BigInt(Number.MAX_SAFE_INTEGER),
  });
});

it.each([0, 7])("deletes recovery records only when a base replaces them (their epoch: %i)", async (idFloor) => {
  const { cluster, machine } = await archived();
  const records = path.join(machine.nodePath, "labels");
  await mkdir(records);
  await writeFile(`${records}/position.json`, stringifyChecksummed({ idFloor, versionId: 1, changeNumber: 1 }));
  await rm(machine.folder, { recursive: true });
  async function* fetchBase(signal: AbortSignal) {
    yield* cluster.link.fetchBase(signal);
    throw new HoldfastError("unavailable", "The leader is stopping.");
  }
  await expect(startMachine({ link: { ...cluster.link, fetchBase } }, machine.dataPath)).rejects.toThrow("stopping");
  expect([existsSync(records), await readdir(machine.folder)]).toEqual([
    true,
    [`log-0-${cluster.log.length}`, "position.json"],
  ]);
  await startMachine(cluster, machine.dataPath);
  expect(existsSync(records)).toBe(idFloor !== 0);
});

it("archives a revocation during a slow download of a base, reports its lag, and catches up when it stops", async () => {
  const { cluster, machine, expectComplete } = await archived();
  await rm(machine.folder, { recursive: true });
  const [started, slow] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  async function* fetchBase(signal: AbortSignal) {
    for await (const piece of cluster.link.fetchBase(signal)) {
      started.resolve();
      yield slow.promise.then(() => piece);
    }
  }
  const archiver = new Archiver(machine.dataPath, { ...cluster.link, fetchBase }, expect.unreachable);
  const stopping = new AbortController();
  onTestFinished(() => stopping.abort());
  const lagAfterAnswer = () => {
    archiver.onAnswer({ epoch: 0, index: cluster.log.length }, stopping.signal);
    return archiver.condition().archiveLagMs;
  };
  const untilArchived = () => vi.waitFor(() => expect(cluster.controls.archivedIndex).toBe(cluster.log.length), 20_000);
  lagAfterAnswer();
  await Promise.all([started.promise, untilArchived()]);
  await cluster.save("revocation");
  cluster.controls.events.dispatchEvent(new Event("revocation"));
  await untilArchived();
  expect(lagAfterAnswer()).toBeGreaterThan(0n);
  slow.resolve();
  await vi.waitFor(() => expect(lagAfterAnswer()).toBe(0n), 20_000);
  await cluster.save("last");
  stopping.abort();
  await archiver.stop();
  await expectComplete();
});

it("archives entries that need several messages, and takes a new base when the log has outgrown the old one", async () => {
  const { cluster, machine, expectComplete } = await archived();
  for (let number = 0; number < 9; number++) {
    cluster.world.fold([]);
    // A batch without a request id does not store its outcome, so only the log grows.
    Object.assign(must(cluster.world.batches.at(-1), "it exists"), { outcome: new Uint8Array(4 << 20) });
    await cluster.commit().then(machine.follow);
  }
  await expectComplete();
  await startMachine(cluster, machine.dataPath);
  const { bases, logs } = await machine.list();
  expect([bases.length, logs.length]).toEqual([2, 9]);
});
