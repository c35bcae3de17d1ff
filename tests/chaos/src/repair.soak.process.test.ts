import { createHash, randomBytes } from "node:crypto";
import { Liveness } from "@holdfast/proto/model/v1/model";
import { type EdgeClient, separateProcesses, signIn, startLocalCluster, waitFor } from "@holdfast/tests-harness";
import { expect, it, onTestFinished } from "vitest";
import { type Acknowledged, findLosses } from "./uploading-client.ts";

const fileBytes = 12 * 1024 * 1024 + 345;
/** Each of four nodes gets about 200 MiB. */
const fileCount = 22;
const flags = ["--no-restart"];

async function upload(client: EdgeClient, name: string): Promise<Acknowledged> {
  const bytes = randomBytes(fileBytes);
  expect((await client.put(name, bytes)).ok).toBe(true);
  return { name, sizeBytes: bytes.length, sha256: createHash("sha256").update(bytes).digest("hex") };
}

async function nodesOf(client: EdgeClient) {
  return (await client.admin.getStatus({})).status?.nodes ?? [];
}

async function untilFullyReplicated(client: EdgeClient): Promise<void> {
  const isFull = async (): Promise<boolean> => {
    const { chunks, nodes = [] } = (await client.admin.getStatus({})).status ?? {};
    const live = nodes.filter(({ liveness }) => liveness === Liveness.LIVE);
    const replicaCount = live.reduce((sum, { chunkCount }) => sum + chunkCount, 0n);
    return (
      chunks !== undefined &&
      chunks.total > 0n &&
      chunks.under + chunks.missing === 0n &&
      replicaCount >= 3n * chunks.total
    );
  };
  await waitFor("three replicas of every chunk on live nodes", isFull);
}

async function untilEvent(client: EdgeClient, type: string): Promise<void> {
  const events = async () => (await client.admin.listEvents({ limit: 500 })).events;
  await waitFor(type, async () => (await events()).some((event) => event.type === type));
}

it("a chunkserver that stays away is reported as down, its chunks are repaired, and later it is reported as up", async () => {
  const cluster = await startLocalCluster({ flags: [...flags, ...separateProcesses] });
  onTestFinished(() => cluster.destroy());
  const client = await signIn(cluster.origin);
  const victim = async () => (await nodesOf(client)).find(({ name }) => name === "node-2");
  const acknowledged: Acknowledged[] = [];
  for (let count = 0; count < fileCount; count++) acknowledged.push(await upload(client, `file-${count}.bin`));
  await untilFullyReplicated(client);
  expect((await victim())?.usedBytes).toBeGreaterThan(0);

  await cluster.killRole("node-2");
  await untilEvent(client, "NodeDown");
  expect((await victim())?.liveness).toBe(Liveness.DEAD);
  await untilFullyReplicated(client);
  acknowledged.push(await upload(client, "while-away.bin"));
  expect(await findLosses(client, acknowledged)).toEqual([]);

  await cluster.stop();
  const again = await startLocalCluster({ dataPath: cluster.dataPath, flags });
  onTestFinished(() => again.destroy());
  await untilEvent(await signIn(again.origin), "NodeUp");
});
