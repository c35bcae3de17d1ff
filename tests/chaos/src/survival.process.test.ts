import {
  type EdgeClient,
  type LocalMachine,
  separateProcesses,
  signIn,
  signInAsNewUser,
  smallestCluster,
  startLocalCluster,
  waitFor,
} from "@holdfast/tests-harness";
import { afterAll, beforeAll, describe, expect, inject, it } from "vitest";
import { type Acknowledged, findLosses, uploadUntil } from "./uploading-client.ts";

/** Empty, staged, one chunk, slightly more than a chunk, several chunks. */
const sizesBytes = [0, 1_000, 40_000, 1024 * 1024 + 17, 2_500_000];
const flags = ["--chunk-size-bytes", "1048576", ...(inject("isSoak") ? [] : smallestCluster)];

let cluster: LocalMachine;
let admin: EdgeClient;
beforeAll(async () => {
  cluster = await startLocalCluster({ flags: [...flags, ...separateProcesses] });
  admin = await signIn(cluster.origin);
});
afterAll(() => cluster.destroy());

async function leaderName(): Promise<string> {
  let name = "";
  await waitFor("a leader", async () => {
    const answer = await admin.admin.getStatus({}).catch(() => undefined);
    name = answer?.status?.masters.find((master) => master.role === "leader")?.name ?? "";
    return name !== "";
  });
  return name;
}

/** Kills a process, and waits until the supervisor has started it again. */
async function killAndAwaitRestart(name: string): Promise<void> {
  const killed = await cluster.killRole(name);
  await waitFor(`${name} to be back`, async () => ![undefined, killed].includes(await cluster.pidOf(name)));
  expect(cluster.output()).toContain(`${name} exited (signal SIGKILL); restarting it in 1 s`);
}

/**
 * Uploads files from three clients while `disturb` runs, and returns the acknowledged files. `untilUploaded` waits
 * until each client has uploaded another file of every size. The same wait also happens once before `disturb` starts.
 */
async function uploadDuring(
  client: EdgeClient,
  disturb: (untilUploaded: () => Promise<void>) => Promise<void>,
): Promise<readonly Acknowledged[]> {
  const controller = new AbortController();
  const uploaders = ["a", "b", "c"].map((label) => ({ label, acknowledged: [] as Acknowledged[] }));
  const uploads = Promise.all(
    uploaders.map((uploader) => uploadUntil({ ...uploader, client, sizesBytes, signal: controller.signal })),
  );
  const untilUploaded = async (): Promise<void> => {
    const waits = uploaders.map(({ label, acknowledged }) => {
      const wanted = acknowledged.length + sizesBytes.length;
      return waitFor(`${wanted} uploads of client ${label}`, () => acknowledged.length >= wanted);
    });
    await Promise.all(waits);
  };
  try {
    // If an upload is refused, fail at once instead of waiting.
    await Promise.race([untilUploaded().then(() => disturb(untilUploaded)), uploads]);
  } finally {
    controller.abort();
  }
  await uploads;
  return uploaders.flatMap(({ acknowledged }) => acknowledged);
}

describe("kill -9 in the middle of uploads loses nothing acknowledged", () => {
  // The short chaos runs of CI kill masters and chunkservers under load, but no gateway.
  const inSoak: [string, string[]][] = [
    ["the leader", ["leader", "leader"]],
    ["chunkservers", ["node-1", "node-3", "node-2"]],
  ];
  it.each([...(inject("isSoak") ? inSoak : []), ["the gateway", ["gateway-1"]]])("%s", async (_what, victims) => {
    const client = await signInAsNewUser(admin);
    const acknowledged = await uploadDuring(client, async (untilUploaded) => {
      for (const victim of victims) {
        await killAndAwaitRestart(victim === "leader" ? await leaderName() : victim);
        await untilUploaded();
      }
    });
    expect(await findLosses(client, acknowledged)).toEqual([]);
  });

  // The last test, because it ends the cluster.
  it("all processes are killed at once, and the cluster restarts as a single process", async () => {
    const client = await signInAsNewUser(admin);
    const acknowledged = await uploadDuring(client, () => cluster.kill());
    const again = await startLocalCluster({ dataPath: cluster.dataPath, port: cluster.port, flags });
    try {
      expect(await findLosses(client, acknowledged)).toEqual([]);
    } finally {
      await again.stop();
    }
  });
});
