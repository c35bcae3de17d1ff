/** Changes many files with one app password, as ransomware would, and then rewinds the changes of that device. */
import { randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { RewindState } from "@holdfast/proto/rewind/v1/model";
import { percentile, signInAsNewUser, spread } from "@holdfast/tests-harness";
import type { Measurement } from "../measurement.ts";
import { DriveRequests } from "../noisy-neighbour/drive-requests.ts";
import { Connection, expectSame } from "../versus/connection.ts";
import {
  clientCount,
  type Cost,
  costOf,
  createFolder,
  describeGoal,
  nameFiles,
  type NamedFile,
  putInBatches,
  type Site,
  type StoredFile,
  takeDate,
  timeEach,
} from "./site.ts";

/** Files are overwritten, or else deleted and uploaded under new names, which is how a sync client sends an encryption. */
type Attack = "overwritten" | "replaced";

/** Sends requests until a promise settles, and returns their durations in ms. */
type Bystander = (until: Promise<unknown>) => Promise<readonly number[]>;

const filesPerFolder = 1000;
const [goodBytes, badBytes] = [1000, 1024];
/** Uploading every file with its own request would take minutes, so the rest are uploaded in batches. */
const singleUploadsMax = 8000;

/** Compares each rewind with the uploads that it undoes, and times another user's requests before and during it. */
export async function measureRewinds(
  site: Site,
  attacks: readonly Attack[],
  { fileCount, scale }: { readonly fileCount: number; readonly scale: number },
): Promise<readonly Measurement[]> {
  console.log(`rewind: storing ${fileCount} files ...`);
  const entryId = await createFolder(site.owner, "documents");
  const names: NamedFile[] = [];
  while (names.length < fileCount) {
    const parentId = await createFolder(site.owner, `folder ${names.length}`, entryId);
    names.push(...nameFiles(parentId, Math.min(filesPerFolder, fileCount - names.length)));
  }
  const files = await putInBatches(site, names, goodBytes);
  const bystander = await prepareBystander(site);
  const measurements: Measurement[] = [];
  for (const attack of attacks) {
    const fromMs = await takeDate(site);
    const uploads = await changeFiles(site, files, attack);
    await expectTotals(site, entryId, fileCount, badBytes);
    await bystander(delay(1000 * scale));
    const quietMs = await bystander(delay(8000 * scale));
    console.log(`rewind: rewinding ${fileCount} ${attack} files ...`);
    let busyMs: readonly number[] = [];
    const cost = await costOf(site, async () => {
      const rewinding = rewind(site, entryId, fromMs);
      [busyMs] = await Promise.all([bystander(rewinding), rewinding]);
    });
    await expectTotals(site, entryId, fileCount, goodBytes);
    const what = `rewind: ${fileCount} ${attack} files`;
    const ratio = percentile(busyMs, 0.99) / percentile(quietMs, 0.99);
    measurements.push(...compareWithUploads(what, cost, uploads), {
      what: `${what}, another user's p99`,
      value: Math.round(100 * ratio),
      unit: "% of the p99 before",
      detail: `${describeGoal("at most 200 %", ratio <= 2)}; during: ${spread(busyMs)}; before: ${spread(quietMs)}`,
    });
  }
  return measurements;
}

/** One way to upload the changed files. `cost` is extrapolated from `count` files to all files. */
interface Uploads {
  readonly how: string;
  readonly count: number;
  readonly cost: Cost;
}

async function changeFiles(site: Site, files: readonly StoredFile[], attack: Attack): Promise<readonly Uploads[]> {
  if (attack === "replaced") {
    console.log(`rewind: deleting ${files.length} files ...`);
    await costOf(site, () =>
      timeEach(site, files, (connection, { entryId }) =>
        site.device.call(connection, "TrashEntry", { entryId: String(entryId) }),
      ),
    );
  }
  console.log(`rewind: uploading ${files.length} ${attack} files ...`);
  const targets = files.map(({ parentId, name }) => ({
    parentId,
    name: attack === "replaced" ? `${name}.locked` : name,
  }));
  const singleCount = Math.min(singleUploadsMax, Math.ceil(files.length / 2));
  const measure = async (how: string, count: number, work: () => Promise<unknown>): Promise<Uploads> => {
    const [{ durationMs, cpuMs }, factor] = [await costOf(site, work), files.length / count];
    return { how, count, cost: { durationMs: durationMs * factor, cpuMs: cpuMs * factor } };
  };
  return [
    await measure(`one by one with ${clientCount} clients`, singleCount, () =>
      timeEach(site, targets.slice(0, singleCount), (connection, { parentId, name }) =>
        site.device.upload(connection, String(parentId), name, [randomBytes(badBytes)]),
      ),
    ),
    await measure("in batches", files.length - singleCount, () =>
      putInBatches(site, targets.slice(singleCount), badBytes),
    ),
  ];
}

function compareWithUploads(what: string, rewindCost: Cost, uploads: readonly Uploads[]): Measurement[] {
  const describe = ({ durationMs, cpuMs }: Cost): string =>
    `${(durationMs / 1000).toFixed(1)} s and ${(cpuMs / 1000).toFixed(1)} s of processor time`;
  return uploads.map(({ how, count, cost }) => {
    const ratio = cost.durationMs / rewindCost.durationMs;
    return {
      what: `${what}, compared with uploading them ${how}`,
      value: ratio,
      unit: "times as fast",
      detail: `${describeGoal("at least 10", ratio >= 10)}; rewind: ${describe(rewindCost)}; uploads: ${describe(cost)}, extrapolated from ${count} files`,
    };
  });
}

async function rewind({ owner, deviceId }: Site, entryId: bigint, fromMs: bigint): Promise<void> {
  const userId = (await owner.session.whoAmI({})).account?.userId ?? 0n;
  const { rewindId } = await owner.rewinds.startRewind({ terms: { entryId, fromMs, changer: { userId, deviceId } } });
  for (;;) {
    const { state, counts } = (await owner.rewinds.getRewind({ rewindId })).rewind ?? {};
    if (state === RewindState.RUNNING) await delay(100);
    else if (state === RewindState.DONE) return expectSame(counts?.skipped, 0);
    else throw new Error(`The rewind ended in state ${state}.`);
  }
}

/** The changed files are larger than the originals, so the folder's totals show whether every file has changed. */
async function expectTotals({ owner }: Site, entryId: bigint, fileCount: number, sizeBytes: number): Promise<void> {
  const { treeFileCount, treeBytes } = (await owner.drive.getEntry({ entryId })).entry ?? {};
  expectSame(`${treeFileCount} files, ${treeBytes} bytes`, `${fileCount} files, ${fileCount * sizeBytes} bytes`);
}

/** Creates another account, which lists a folder, uploads a file and downloads it, one request at a time. */
async function prepareBystander({ admin, origins }: Site): Promise<Bystander> {
  const account = await signInAsNewUser(admin);
  const drive = new DriveRequests(account.token);
  const folderId = String(await createFolder(account, "listed"));
  let [uploadCount, fileId] = [0, ""];
  const requests: readonly ((connection: Connection) => Promise<unknown>)[] = [
    async (connection) => (fileId = await drive.upload(connection, "0", `${uploadCount++}.bin`, [randomBytes(16_384)])),
    (connection) => drive.get(connection, fileId, "content"),
    (connection) => drive.call(connection, "ListFolder", { folderId }),
  ];
  using first = await Connection.open(account.origin);
  for (let number = 0; number < 50; number++) await drive.upload(first, folderId, `${number}.bin`, [randomBytes(100)]);
  return async (until) => {
    const ending = new AbortController();
    void Promise.allSettled([until]).then(() => ending.abort());
    using connection = await Connection.open(origins.at(-1) ?? "");
    const durationsMs: number[] = [];
    while (!ending.signal.aborted)
      for (const request of requests) {
        const startMs = performance.now();
        await request(connection);
        durationsMs.push(performance.now() - startMs);
        await delay(10);
      }
    return durationsMs;
  };
}
