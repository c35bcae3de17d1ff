import { existsSync } from "node:fs";
import { readdir, readFile, rm } from "node:fs/promises";
import path from "node:path";
import { CommandLine, signIn, waitFor } from "@holdfast/tests-harness";
import { makeContent, sha256Of } from "../workload/contents.ts";
import type { Shape } from "./cases.ts";
import { httpsFlags, RunningCluster } from "./running-cluster.ts";

/** A file that the cluster has acknowledged. */
export interface StoredFile {
  /** The file's path below the account's root folder, such as "early/3fa9c2". */
  readonly path: string;
  readonly entryId: bigint;
  readonly bytes: Buffer;
  readonly storage: "staged" | "pack" | "chunk";
}

/** The data folder of a stopped cluster, with a file of every kind. Every case works on a copy of it. */
export interface Fixture {
  readonly dataPath: string;
  readonly shape: Shape;
  /** The sorted paths of all files, relative to the data folder. */
  readonly paths: readonly string[];
  /** The folder of tables that master-1 uses: "projections" or "projections-b". */
  readonly tablesFolder: string;
  /** A session token of the administrator, who owns the files. */
  readonly token: string;
  readonly files: readonly StoredFile[];
  readonly thumbnail: { readonly entryId: bigint; readonly sha256: string };
}

const picturePath = path.resolve(import.meta.dirname, "../../../../packages/previews/testdata/photo.avif");
const everySecond = ["--backup-interval-seconds", "1"];
const timeoutMs = 120_000;

/**
 * Fills a new data folder with test files. The "early" files are in LevelDB's tables and in the backups. The "late"
 * files are in LevelDB's journal and in no backup, so a restore has to find them in the log archive.
 */
export async function prepareFixture(dataPath: string, shape: Shape, seed: number): Promise<Fixture> {
  let token = "";
  const run = async <T>(flags: readonly string[], work: (cluster: RunningCluster) => Promise<T>): Promise<T> => {
    await using cluster = await RunningCluster.start(dataPath, shape, flags);
    cluster.token = token;
    await cluster.untilReady();
    return await work(cluster);
  };

  await run(httpsFlags, () => new CommandLine(dataPath).ok(["admin", "new-encryption-key", "--data", dataPath]));
  const early = await run(everySecond, async (cluster) => {
    token = cluster.token = (await signIn(cluster.origin)).token;
    await cluster.admin.stopLocalNode({ name: "node-1" });
    await cluster.admin.startLocalNode({ name: "node-1" });
    await untilSettled(cluster);
    const files = await storeFiles(cluster, "early", seed);
    const picture = await storeFile(cluster, 0n, "photo.avif", await readFile(picturePath));
    const thumbnail = await (await cluster.fetch(`/api/v1/files/${picture.entryId}/thumbnail`)).bytes();
    await untilTwoMoreBackups(dataPath);
    return { files: [...files, picture], thumbnail: { entryId: picture.entryId, sha256: sha256Of(thumbnail) } };
  });
  if (shape.isAfterSnapshot) {
    await removeMasters(dataPath);
    await run([...everySecond, "--restore", (await listBackups(dataPath)).at(-1) ?? ""], async (cluster) => {
      await untilSettled(cluster);
      await untilTwoMoreBackups(dataPath);
      await waitFor("a snapshot file", () => existsSync(path.join(dataPath, "master-1/snapshot")), timeoutMs);
    });
  }
  const late = await run([], async (cluster) => {
    await untilSettled(cluster);
    const files = await storeFiles(cluster, "late", seed);
    await untilSettled(cluster);
    return files;
  });

  const pointer = await readFile(path.join(dataPath, "master-1/projections.current"), "utf8");
  return {
    dataPath,
    shape,
    paths: await listPaths(dataPath),
    tablesFolder: pointer.split(" ")[0] ?? "",
    token,
    files: [...early.files, ...late],
    thumbnail: early.thumbnail,
  };
}

/** The paths of all files in a data folder, relative to it and sorted. */
export async function listPaths(dataPath: string): Promise<readonly string[]> {
  return (await readdir(dataPath, { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => path.relative(dataPath, path.join(parentPath, name)))
    .sort();
}

/** Paths of the scheduled backups, the oldest first. */
export async function listBackups(dataPath: string): Promise<readonly string[]> {
  const folder = path.join(dataPath, "backups");
  const names = await readdir(folder).catch(() => []);
  return names
    .filter((name) => /^\d.*Z$/.test(name))
    .sort()
    .map((name) => path.join(folder, name));
}

/** Deletes the folders of all masters. */
export async function removeMasters(dataPath: string): Promise<void> {
  for (const name of await readdir(dataPath))
    if (name.startsWith("master-")) await rm(path.join(dataPath, name), { recursive: true });
}

/** Uploads a file by plain HTTP. Throws unless it is acknowledged. */
export async function storeFile(
  cluster: RunningCluster,
  parentId: bigint,
  filePath: string,
  bytes: Buffer,
): Promise<StoredFile> {
  const address = `/api/v1/files?parent=${parentId}&name=${path.basename(filePath)}&conflict=replace`;
  const answer = await cluster.fetch(address, { method: "PUT", body: new Uint8Array(bytes) });
  if (!answer.ok) throw new Error(`an upload got ${answer.status}: ${await answer.text()}`);
  const { entryId } = (await answer.json()) as { readonly entryId: string };
  return { path: filePath, entryId: BigInt(entryId), bytes, storage: bytes.length > 4096 ? "chunk" : "staged" };
}

/**
 * Creates a folder that contains files in a pack, a file in its own chunk, and enough staged files to fill several
 * blocks of a log.
 */
async function storeFiles(cluster: RunningCluster, folder: string, seed: number): Promise<readonly StoredFile[]> {
  const parentId = (await cluster.drive.createFolder({ requestId: "", name: folder })).entry?.entryId ?? 0n;
  // Random names and hashes cannot be compressed, so the test can find them in a LevelDB table file.
  const make = (label: string, sizeBytes: number) => {
    const { bytes, sha256 } = makeContent(`${seed}/${folder}/${label}`, sizeBytes);
    return { name: sha256.slice(0, 20), content: bytes };
  };
  const files: StoredFile[] = [];
  const store = async ({ name, content }: ReturnType<typeof make>) =>
    files.push(await storeFile(cluster, parentId, `${folder}/${name}`, content));

  await store(make("chunk", 300_000));
  const packed = [1, 2, 3, 4, 5].map((number) => ({ parentId, ...make(`packed ${number}`, 20_000) }));
  const { results } = await cluster.drive.putFiles({ files: packed });
  for (const [position, { name, content }] of packed.entries()) {
    const entryId = results[position]?.entryId ?? 0n;
    if (entryId === 0n) throw new Error(`${name} was refused: ${results[position]?.error?.message}`);
    files.push({ path: `${folder}/${name}`, entryId, bytes: content, storage: "pack" });
  }
  for (let number = 0; number < 40; number++) await store(make(`staged ${number}`, 3000));
  return files;
}

/** Waits until every process is ready, every chunk has its replicas, and all masters have applied the same entries. */
async function untilSettled(cluster: RunningCluster): Promise<void> {
  const isSettled = async (): Promise<boolean> => {
    const { masters = [], chunks } = (await cluster.admin.getStatus({})).status ?? {};
    return (
      masters.filter(({ role }) => role === "leader" || role === "follower").length === cluster.shape.masterCount &&
      new Set(masters.map(({ appliedIndex }) => appliedIndex)).size === 1 &&
      chunks?.healthy === chunks?.total &&
      (await cluster.unreadyNames()).length === 0
    );
  };
  await waitFor("an undamaged cluster to settle", isSettled, timeoutMs);
}

/** Waits until two more backups exist. Each backup is named after the second in which it began. */
async function untilTwoMoreBackups(dataPath: string): Promise<void> {
  const now = new Date().toISOString().replace(/:|\.\d+/g, "");
  const countNewer = async () => (await listBackups(dataPath)).filter((file) => path.basename(file) > now).length;
  await waitFor("two backups", async () => (await countNewer()) >= 2, timeoutMs);
}
