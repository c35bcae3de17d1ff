import { execFileSync } from "node:child_process";
import { createHash, randomBytes, randomUUID } from "node:crypto";
import { appendFile, chmod, mkdtemp, rm, statfs } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { DeleteObjectCommand, PutObjectCommand, S3Client } from "@aws-sdk/client-s3";
import { Liveness } from "@holdfast/proto/model/v1/model";
import {
  type EdgeClient,
  freePort,
  separateProcesses,
  signIn,
  startLocalCluster,
  waitFor,
} from "@holdfast/tests-harness";
import { afterEach, expect, inject, it } from "vitest";

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

/** Only root can mount a small disk. */
const isRoot = process.getuid?.() === 0 && process.platform === "linux";
if (!isRoot) console.log("skipped: a cluster on a full disk (needs root, to mount a small one)");

const diskBytes = 300 * 1024 * 1024;
/** Longer than the timeouts for dead nodes, and than the intervals of scrubbing and heartbeats. */
const fullMs = 15_000;
const wholeMs = 90_000;
const flags = separateProcesses;

async function smallDisk(sizeBytes = diskBytes): Promise<string> {
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-full-"));
  execFileSync("mount", ["-t", "tmpfs", "-o", `size=${sizeBytes}`, "holdfast-full", folder]);
  cleanups.push(async () => {
    execFileSync("umount", ["-l", folder]);
    await rm(folder, { recursive: true, force: true });
  });
  return folder;
}

/** Fills a disk completely. Returns a function that frees the space. */
async function fill(folder: string): Promise<() => Promise<void>> {
  const filler = path.join(folder, "filler");
  // A log that becomes idle in the meantime releases its preallocated space.
  for (let space = await statfs(folder); space.bavail > 0; space = await statfs(folder))
    await appendFile(filler, Buffer.alloc(space.bavail * space.bsize + 1)).catch((error: NodeJS.ErrnoException) => {
      expect(error.code).toBe("ENOSPC");
    });
  return () => rm(filler);
}

async function hashOf(client: EdgeClient, entryId: bigint): Promise<string> {
  const response = await client.get(entryId);
  expect(response.status).toBe(200);
  return createHash("sha256")
    .update(new Uint8Array(await response.arrayBuffer()))
    .digest("hex");
}

// In CI, the last test in this file covers reads, refused writes and recovery on a real full disk.
if (inject("isSoak"))
  it.skipIf(!isRoot)(
    "on a full disk, reads work, writes are refused, no process keeps crashing, and writes resume when space is freed",
    { timeout: 180_000 },
    async () => {
      const folder = await smallDisk();
      const cluster = await startLocalCluster({ dataPath: path.join(folder, "data"), flags });
      cleanups.push(() => cluster.stop());
      const client = await signIn(cluster.origin);
      const bytes = randomBytes(9_000_000);
      const sha256 = createHash("sha256").update(bytes).digest("hex");
      expect((await client.put("before", bytes)).status).toBe(201);
      const { entries } = await client.drive.listFolder({ folderId: client.rootId });
      const entryId = entries[0]?.entryId ?? 0n;

      const free = await fill(folder);
      await waitFor("a writer to be told", async () => (await client.put("during", bytes)).status === 507);
      await cluster.killRole("node-1");
      await delay(fullMs);
      expect(await hashOf(client, entryId)).toBe(sha256);
      const { status } = await client.admin.getStatus({});
      expect(status?.nodes.filter(({ liveness }) => liveness === Liveness.LIVE)).toHaveLength(4);

      await free();
      await waitFor("writing to go on", async () => (await client.put("after", bytes)).status === 201, wholeMs);
      expect(await hashOf(client, entryId)).toBe(sha256);
      // LevelDB terminates a master that runs out of space. The master restarts once, using the space reserved for that
      // purpose. The test itself killed node-1.
      const ended = cluster.output().match(/^\S+ exited/gm) ?? [];
      expect(ended.toSorted()).toEqual([...new Set(ended)].sort());
      for (const name of ended) expect(name).toMatch(/^(master-\d|node-1) exited/);
    },
  );

const fileBytes = 20_000_000;

/** Uploads files until the cluster is full. */
async function uploadUntilFull(client: EdgeClient, prefix: string): Promise<void> {
  for (let number = 0; ; number++) {
    const response = await client.put(`${prefix}-${number}`, randomBytes(fileBytes));
    if (response.status === 201) continue;
    expect(response.status).toBe(507);
    expect(await response.text()).toContain("empty the trash");
    return;
  }
}

/** Tests everything that frees space on a full cluster, and then uploads as much as was deleted. */
async function makeRoomAndUseIt(origin: string): Promise<void> {
  const client = await signIn(origin);
  const { entries } = await client.drive.listFolder({ folderId: client.rootId });
  const [renamed, ...deleted] = entries.slice(0, 3).map(({ entryId }) => ({ entryId, requestId: randomUUID() }));
  if (renamed === undefined) throw new Error("nothing was uploaded");
  await client.drive.moveEntry({ ...renamed, targetName: `renamed ${renamed.requestId}` });
  for (const entry of deleted) {
    await client.drive.trashEntry(entry);
    await client.drive.purgeEntry({ ...entry, requestId: randomUUID() });
  }
  const response = await client.put(`again ${randomUUID()}`, randomBytes(fileBytes));
  expect([response.status, await response.text()]).toEqual([201, expect.anything()]);
}

// CI covers the reserves in chunk-trash.sim.test.ts and server.sim.test.ts, and deletion on a real full disk in
// the test below.
if (inject("isSoak"))
  it.skipIf(!isRoot)(
    "a cluster that was filled by uploads can be emptied, and deleting files frees space immediately",
    { timeout: 240_000 },
    async () => {
      const folder = await smallDisk(600 * 1024 * 1024);
      const dataPath = path.join(folder, "data");
      let cluster = await startLocalCluster({ dataPath, flags });
      cleanups.push(() => cluster.stop());
      await uploadUntilFull(await signIn(cluster.origin), "first");
      // Chunkservers must stop writing before the masters on the same disk do. Masters refuse changes when less than 5%
      // is free.
      const { bavail, blocks } = await statfs(folder);
      expect(bavail / blocks).toBeGreaterThan(0.05);
      await makeRoomAndUseIt(cluster.origin);
      await uploadUntilFull(await signIn(cluster.origin), "second");
      await cluster.stop();
      cluster = await startLocalCluster({ dataPath, flags });
      await makeRoomAndUseIt(cluster.origin);
      expect(cluster.output()).not.toMatch(/^\S+ exited/m);
    },
  );

it.skipIf(!isRoot)(
  "starts on a disk that is full to the last byte, where deleting small files makes room; the start names its risks",
  { timeout: 120_000 },
  async () => {
    const folder = await smallDisk(32 * 1024 * 1024);
    const options = { dataPath: path.join(folder, "data"), flags: ["--small"] };
    let cluster = await startLocalCluster(options);
    cleanups.push(() => cluster.stop());
    expect(cluster.output()).toContain("All replicas and backups are on one disk");
    let client = await signIn(cluster.origin);
    const bytes = randomBytes(100_000);
    for (let group = 0; group < 25; group++)
      await Promise.all(Array.from({ length: 8 }, (_, position) => client.put(`${group}-${position}`, bytes)));
    await cluster.stop();
    await chmod(path.join(options.dataPath, "authority.pem"), 0o644);
    await fill(folder);

    cluster = await startLocalCluster(options);
    expect(cluster.output()).toMatch(/Other local users can read the cluster's keys.*authority\.pem/);
    expect(cluster.output()).not.toContain("All replicas and backups are on one disk");
    client = await signIn(cluster.origin);
    expect((await client.put("refused", bytes)).status).toBe(507);
    const { entries } = await client.drive.listFolder({ folderId: client.rootId, limit: 200 });
    // Delete less than half of the files in each pack.
    const deleted = entries.filter(({ name }) => /-[567]$/.test(name));
    expect(deleted).toHaveLength(75);
    await Promise.all(deleted.map(({ entryId }) => client.drive.purgeEntry({ entryId, requestId: randomUUID() })));
    expect((await client.put("after", randomBytes(1_000_000))).status).toBe(201);
    const sha256 = createHash("sha256").update(bytes).digest("hex");
    for (const { entryId } of entries.filter((entry) => !deleted.includes(entry)))
      expect(await hashOf(client, entryId)).toBe(sha256);
    expect(cluster.output()).not.toMatch(/^\S+ exited/m);
  },
);

it.skipIf(!isRoot)(
  "what an S3 client has overwritten or deleted never fills the disk",
  { timeout: 180_000 },
  async () => {
    const [folder, s3Port] = [await smallDisk(100 * 1024 * 1024), await freePort()];
    const credentials = { accessKeyId: "nightly", secretAccessKey: randomUUID() };
    const environment = { HOLDFAST_FIRST_S3_KEY_ID: "nightly", HOLDFAST_FIRST_S3_SECRET: credentials.secretAccessKey };
    const cluster = await startLocalCluster({
      dataPath: path.join(folder, "data"),
      flags: ["--small"],
      s3Port,
      environment,
    });
    cleanups.push(() => cluster.stop());
    const client = await signIn(cluster.origin);
    await client.drive.createFolder({ parentId: client.rootId, name: "dumps", requestId: randomUUID() });
    const s3 = new S3Client({
      endpoint: `http://127.0.0.1:${s3Port}`,
      region: "us-east-1",
      forcePathStyle: true,
      credentials,
    });
    cleanups.push(() => s3.destroy());
    for (let night = 0; night < 8; night++) {
      for (const Key of ["latest", `dump-${night}`])
        await s3.send(new PutObjectCommand({ Bucket: "dumps", Key, Body: randomBytes(9_000_000) }));
      await s3.send(new DeleteObjectCommand({ Bucket: "dumps", Key: `dump-${night}` }));
    }
    const { entries } = await client.drive.listTrash({});
    expect(entries.map(({ name }) => name)).toContain("dump-7");
    expect(entries.map(({ name }) => name)).not.toContain("dump-0");
  },
);
