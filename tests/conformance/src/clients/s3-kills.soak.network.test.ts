/**
 * `npm run soak -- s3`: every S3 client runs all its checks while the leader and a node are killed repeatedly.
 * Meanwhile, a writer stores small objects without retries, so that every response can be compared with the final
 * state.
 */
import { hash } from "node:crypto";
import { paginateListObjectsV2, type S3 } from "@aws-sdk/client-s3";
import { type LocalMachine, separateProcesses, signIn, startLocalCluster, waitFor } from "@holdfast/tests-harness";
import { afterAll, beforeAll, expect, test } from "vitest";
import { s3Clients } from "./all-clients.ts";
import { allChecksOf, Workplace, type Client, type Drive } from "./client.ts";
import { sdkOf } from "./s3-libraries.ts";
import { prepareS3 } from "./s3-workplace.ts";
import { mustSkip } from "./try-clients.ts";

/** A client repeats its checks until this many kills have happened. */
const killsPerClientMin = 2;
/** These sizes produce a staged file, a file in a pack, and a file with its own chunk. */
const sizesBytes = [100, 20_000, 300_000];
/** Terraform needs more than seven minutes, because it waits for settings to settle and pauses after each failure. */
const timeout = 900_000;

let cluster: LocalMachine;
let drive: Drive;
let killCount = 0;

beforeAll(async () => {
  cluster = await startLocalCluster({ flags: separateProcesses });
  drive = { url: cluster.origin, admin: await signIn(cluster.origin), s3Endpoint: cluster.s3Endpoint };
});
afterAll(() => cluster.destroy());

/** Kills the leader and a node at the same time, and waits until both have restarted. */
async function killLeaderAndNode(): Promise<void> {
  let leader: string | undefined;
  await waitFor("a leader", async () => {
    const answer = await drive.admin.admin.getStatus({}).catch(() => undefined);
    leader = answer?.status?.masters.find(({ role }) => role === "leader")?.name;
    return leader !== undefined;
  });
  const names = [leader ?? "", `node-${(killCount++ % 4) + 1}`];
  await Promise.all(
    names.map(async (name) => {
      const killed = await cluster.killRole(name);
      await waitFor(
        `${name} to be back`,
        async () => ![undefined, killed].includes(await cluster.pidOf(name)) && cluster.isRunning(name),
      );
    }),
  );
}

const contentOf = (key: string): Buffer => Buffer.alloc(sizesBytes[Number(key) % sizesBytes.length] ?? 0, `${key};`);

/**
 * Writes each key once to a versioned bucket. If the cluster applies a write twice, the write either fails with 412 or
 * leaves two versions.
 */
async function writeUntil(s3: S3, acknowledged: string[], signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const Key = String(acknowledged.length).padStart(6, "0");
    const condition = acknowledged.length % 2 === 0 ? { IfNoneMatch: "*" } : {};
    await s3.putObject({ Bucket: "data", Key, Body: contentOf(Key), ...condition });
    acknowledged.push(Key);
  }
}

async function expectEachOnce(s3: S3, acknowledged: readonly string[]): Promise<void> {
  const keys = [];
  for await (const { Contents = [] } of paginateListObjectsV2({ client: s3 }, { Bucket: "data" }))
    keys.push(...Contents.map(({ Key }) => Key));
  expect(keys).toEqual(acknowledged);
  for (const Key of acknowledged) {
    const [{ Body }, { Versions }] = await Promise.all([
      s3.getObject({ Bucket: "data", Key }),
      s3.listObjectVersions({ Bucket: "data", Prefix: Key }),
    ]);
    expect(hash("sha256", (await Body?.transformToByteArray()) ?? ""), Key).toBe(hash("sha256", contentOf(Key)));
    expect(Versions, Key).toHaveLength(1);
  }
}

async function workThroughKills(client: Client, signal: AbortSignal): Promise<void> {
  for (const killsBefore = killCount; !signal.aborted && killCount < killsBefore + killsPerClientMin;) {
    const workplace = await Workplace.open(drive);
    try {
      await client.prepare?.(workplace);
      for (const check of Object.values(allChecksOf(client))) await check(workplace);
    } finally {
      await workplace.close();
    }
  }
}

for (const client of s3Clients) {
  const title = `${client.name} neither loses nor duplicates a write`;
  test.skipIf(mustSkip(client))(title, { timeout }, async ({ onTestFinished }) => {
    const workplace = await Workplace.open(drive);
    onTestFinished(() => workplace.close());
    await prepareS3("/usr/bin")(workplace);
    const s3 = sdkOf(workplace);
    await s3.putBucketVersioning({ Bucket: "data", VersioningConfiguration: { Status: "Enabled" } });
    const acknowledged: string[] = [];
    const ending = new AbortController();
    const { signal } = ending;
    const kill = async (): Promise<void> => {
      while (!signal.aborted) {
        const count = acknowledged.length;
        await waitFor("more writes", () => signal.aborted || acknowledged.length >= count + 100);
        if (!signal.aborted) await killLeaderAndNode();
      }
    };
    const tasks = [workThroughKills(client, signal), writeUntil(s3, acknowledged, signal), kill()];
    await Promise.allSettled(tasks.map((task) => task.finally(() => ending.abort())));
    await Promise.all(tasks);
    await expectEachOnce(s3, acknowledged);
    process.stdout.write(`${client.name}: ${acknowledged.length} writes beside it; ${killCount} kills so far\n`);
  });
}
