/**
 * The ransomware drill: one computer overwrites and renames files through nextcloudcmd while a colleague keeps editing,
 * and one rewind of that computer puts everything back. `HOLDFAST_DRILL_FILES` sets the number of files.
 */
import { hash, randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { rename, rm } from "node:fs/promises";
import { Role } from "@holdfast/proto/model/v1/model";
import { RewindState } from "@holdfast/proto/rewind/v1/model";
import { type EdgeClient, isHealthy, SeededCluster, signIn, testUser, untilShown } from "@holdfast/tests-harness";
import { expect, onTestFinished, test } from "vitest";
import { Workplace } from "../clients/client.ts";
import type { Recorded } from "../clients/recording-proxy.ts";
import { SyncFolder } from "../clients/sync-folder.ts";
import { differingPaths, type Hashes, localHashes, storedHashes, takeDate, untilRewound } from "./rewinds.ts";

const fileCount = Number(process.env["HOLDFAST_DRILL_FILES"] ?? 10_000);
const folderCount = Math.max(4, Math.ceil(fileCount / 250));
const numbers = [1, 2, 3];
const machineNames = numbers.map((number) => `m${number}`);

/** A synced folder, and the place of the project in it. */
interface Computer {
  readonly folder: SyncFolder;
  readonly project: string;
}

interface Drill {
  readonly cluster: SeededCluster;
  readonly admin: EdgeClient;
  readonly owner: EdgeClient;
  readonly projectId: bigint;
  readonly laptop: Computer;
  readonly colleague: Computer;
}

const documents = Array.from(
  { length: fileCount },
  (_, number) => `part ${number % folderCount}/document ${number}.dat`,
);
/** The files that the laptop changes in other ways. */
const others = [
  "overwritten.dat",
  "renamed.dat",
  "swap a.dat",
  "swap b.dat",
  "edited later.dat",
  "old/kept.dat",
  "old/deleted.dat",
];

test.skipIf(!existsSync("/usr/bin/nextcloudcmd"))(
  `one rewind puts back ${fileCount} files that a computer has encrypted, and keeps a colleague's work`,
  { timeout: 3_600_000 },
  async () => {
    const drill = await timed("setting up and the first sync", prepare);
    const { owner, projectId, laptop, colleague } = drill;
    const before = await storedHashes(owner, projectId);
    expect(differingPaths(await localHashes(laptop.folder.pathOf(laptop.project)), before)).toEqual([]);

    const fromMs = await takeDate(owner);
    const work = await timed("the attack", () => editDuring(colleague, attack(laptop)));
    await colleague.folder.sync();
    work["edited later.dat"] = await save(colleague, "edited later.dat");
    await colleague.folder.sync();
    await laptop.folder.sync();
    const [damaged, expected] = [await storedHashes(owner, projectId), { ...before, ...work }];
    expect(documents.filter((name) => name in damaged || !(`${name}.locked` in damaged))).toEqual([]);
    await expectEverywhere(drill, damaged);

    const { warnings } = await owner.warnings.listWarnings({});
    expect(warnings).toMatchObject([{ changer: { device: "a device" }, isOwn: true }]);
    const changer = warnings[0]?.changer?.changer;
    const start = async () =>
      (await owner.rewinds.startRewind({ terms: { entryId: projectId, fromMs, changer } })).rewindId;
    const rewindId = await timed("the rewind, during which the leader is killed", () => killLeaderDuring(drill, start));
    await timed("syncing both computers", () => expectEverywhere(drill, expected));

    const undo = async (id: bigint) => (await owner.rewinds.undoRewind({ rewindId: id })).rewindId;
    const undoId = await timed("the undo, during which the colleague syncs", () =>
      syncDuring(drill, colleague, () => undo(rewindId)),
    );
    // A single sync leaves "deleted.dat" in the laptop's journal, so the next rewind must give that file a new ETag.
    await expectEverywhere(drill, damaged, 1);
    await timed("undoing the undo, during which the laptop syncs", () => syncDuring(drill, laptop, () => undo(undoId)));
    await expectEverywhere(drill, expected);
  },
);

async function timed<T>(what: string, work: () => Promise<T>): Promise<T> {
  const startMs = performance.now();
  const result = await work();
  process.stdout.write(`${what}: ${((performance.now() - startMs) / 1000).toFixed(1)} s\n`);
  return result;
}

/** Starts three machines, and syncs a shared folder to two computers. They use a machine that is not the leader. */
async function prepare(): Promise<Drill> {
  const cluster = await SeededCluster.prepare(3);
  for (const number of numbers) cluster.machine(number).start();
  expect(await cluster.init()).toMatchObject({ code: 0 });
  for (const number of numbers) await cluster.machine(number).untilReady();
  const leader = await findLeader(await signIn(cluster.machine(1).origin));
  const admin = await signIn(cluster.machine((leader % 3) + 1).origin);
  const openComputer = async (project: string): Promise<Computer> => {
    const workplace = await Workplace.open({ url: admin.origin, admin });
    onTestFinished(() => workplace.close());
    return { project, folder: await SyncFolder.open(workplace, { program: "nextcloudcmd", isLarge: true }) };
  };
  const [laptop, colleague] = [await openComputer("Project"), await openComputer("Shared with me/Project")];
  for (const name of [...documents, ...others, "minutes.dat"]) await save(laptop, name);
  await laptop.folder.sync();
  const { api: owner } = laptop.folder.workplace;
  const projectId = await laptop.folder.workplace.idOf("/Project");
  await owner.share.setShares({
    entryId: projectId,
    granteeNames: [colleague.folder.workplace.api.email],
    role: Role.EDITOR,
  });
  await colleague.folder.sync();
  return { cluster, admin, owner, projectId, laptop, colleague };
}

/** Waits until all three machines are healthy, and returns the leader's number. */
async function findLeader(admin: EdgeClient): Promise<number> {
  const { machines } = await untilShown(admin, "three healthy machines", (overview) =>
    isHealthy(machineNames, overview),
  );
  return machineNames.indexOf(machines.find(({ masterRole }) => masterRole === "leader")?.name ?? "") + 1;
}

/** Saves random content, and returns its hash. Most files are stored in the log, and some on the nodes. */
async function save({ folder, project }: Computer, name: string): Promise<string> {
  const content = randomBytes(name.endsWith("0.dat") ? 20_000 : 1000);
  await folder.write(`${project}/${name}`, content);
  return hash("sha256", content);
}

async function attack(laptop: Computer): Promise<void> {
  const pathOf = (name: string): string => laptop.folder.pathOf(`${laptop.project}/${name}`);
  const move = (from: string, to: string) => rename(pathOf(from), pathOf(to));
  for (const name of documents) {
    await save(laptop, name);
    await move(name, `${name}.locked`);
  }
  for (const name of ["overwritten.dat", "edited later.dat", "READ ME/ransom note.dat"]) await save(laptop, name);
  await move("renamed.dat", "READ ME/renamed.dat");
  await move("swap a.dat", "swap c.dat");
  await move("old", "new");
  await laptop.folder.sync();
  await move("swap b.dat", "swap a.dat");
  await rm(pathOf("new/deleted.dat"));
  await laptop.folder.sync();
}

/** Keeps editing and syncing until the attack has ended, and returns the hashes of that work. */
async function editDuring(colleague: Computer, attacking: Promise<void>): Promise<Hashes> {
  const work: Hashes = {};
  const ending = new AbortController();
  const edit = async (): Promise<void> => {
    for (let round = 0; !ending.signal.aborted; round++) {
      for (const name of ["minutes.dat", `part ${round % folderCount}/notes ${round}.dat`])
        work[name] = await save(colleague, name);
      // A download fails if the laptop has just deleted its file.
      await colleague.folder.attempt();
      await colleague.folder.forgetFailures();
    }
  };
  await Promise.all([edit(), attacking.finally(() => ending.abort())]);
  return work;
}

/** Kills the leader's machine as soon as a rewind has made its first changes, and restarts it after the rewind. */
async function killLeaderDuring({ cluster, admin, owner }: Drill, start: () => Promise<bigint>): Promise<bigint> {
  const leader = await findLeader(admin);
  const survivor = await signIn(cluster.machine((leader % 3) + 1).origin, { ...testUser, email: owner.email });
  const rewindId = await start();
  await untilBegun(survivor, rewindId);
  await cluster.machine(leader).kill();
  const killedAtMs = Date.now();
  const rewind = await untilRewound(survivor, rewindId, ["/Project/edited later.dat"]);
  expect(rewind?.endedAtMs, "the rewind must outlast the leader").toBeGreaterThan(killedAtMs);
  cluster.machine(leader).start();
  await findLeader(admin);
  return rewindId;
}

/** Starts a rewind just before a computer lists the server's files, and lets the computer sync until it has ended. */
async function syncDuring({ owner }: Drill, { folder }: Computer, start: () => Promise<bigint>): Promise<bigint> {
  const started = Promise.withResolvers<bigint>();
  const isRunning = async () =>
    (await owner.rewinds.getRewind({ rewindId: await started.promise })).rewind?.state === RewindState.RUNNING;
  let wasRunning = false;
  folder.proxy.delays = async ({ method, headers }) => {
    if (method !== "PROPFIND" || headers["depth"] !== "1") return;
    folder.proxy.delays = undefined;
    started.resolve(start());
    await untilBegun(owner, await started.promise);
    wasRunning = await isRunning();
  };
  do {
    expectNoChanges((await folder.attempt()).requests);
    await folder.forgetFailures();
  } while (await isRunning());
  expect(wasRunning, "the client must list the files while the rewind runs").toBe(true);
  await untilRewound(owner, await started.promise);
  return started.promise;
}

/** Waits until a rewind has restored something. It polls without pauses, because a small rewind ends within moments. */
async function untilBegun({ rewinds }: EdgeClient, rewindId: bigint): Promise<void> {
  for (;;) {
    const { state, counts } = (await rewinds.getRewind({ rewindId })).rewind ?? {};
    if (state !== RewindState.RUNNING || (counts?.restored ?? 0) > 0) return;
  }
}

/**
 * If a folder is renamed and one of its files is deleted on the server, nextcloudcmd keeps that file in its journal. Its
 * next sync sends a DELETE, which is harmless only if the server answers that the file does not exist.
 */
function expectNoChanges(requests: readonly Recorded[]): void {
  const changes = requests.filter(
    ({ method, status }) => !["GET", "HEAD", "PROPFIND"].includes(method) && !(method === "DELETE" && status === 404),
  );
  expect(changes.map(({ method, path }) => `${method} ${path}`)).toEqual([]);
}

/** Checks that both computers get this tree without changing anything on the server. */
async function expectEverywhere(
  { owner, projectId, laptop, colleague }: Drill,
  expected: Hashes,
  syncCount = 2,
): Promise<void> {
  expect(differingPaths(await storedHashes(owner, projectId), expected)).toEqual([]);
  for (const { folder, project } of [laptop, colleague]) {
    for (let count = 0; count < syncCount; count++) expectNoChanges(await folder.sync());
    expect(differingPaths(await localHashes(folder.pathOf(project)), expected)).toEqual([]);
  }
}
