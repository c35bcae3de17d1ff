import { randomBytes } from "node:crypto";
import { globSync, readFileSync } from "node:fs";
import { rename } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import {
  type EdgeClient,
  isComplete,
  ManyFiles,
  SeededCluster,
  signIn,
  untilShown,
  waitFor,
} from "@holdfast/tests-harness";
import { expect, test } from "vitest";

const fileCount = Number(process.env["SOAK_FILES"] ?? 1_000_000);
const timeout = 600_000 + 10 * fileCount;
const three = ["m1", "m2", "m3"];

/** Four users upload files until `stop` is called. `stored` has the uploads that were acknowledged. */
function startLoad(client: EdgeClient) {
  const stored = new Map<string, Buffer>();
  const stopping = new AbortController();
  const users = [100, 3000, 20_000, 50_000].map(async (sizeBytes) => {
    for (let number = 0; !stopping.signal.aborted; number++) {
      const [name, content] = [`load-${sizeBytes}-${number}`, randomBytes(sizeBytes)];
      // An upload may fail during the election.
      const response = await client.put(name, content).catch(() => undefined);
      await response?.body?.cancel();
      if (response?.ok === true) stored.set(name, content);
      await delay(200);
    }
  });
  const stop = async (): Promise<void> => {
    stopping.abort();
    await Promise.all(users);
  };
  const untilMoreStored = (): Promise<void> => {
    const wantedCount = stored.size + 20;
    return waitFor("more uploads", () => stored.size >= wantedCount, 60_000);
  };
  return { stored, stop, untilMoreStored, [Symbol.asyncDispose]: stop };
}

/** Counts the elections that have been won, including those of a machine that has been replaced. */
function countElections({ folder }: SeededCluster): number {
  const logs = globSync(`${folder}/*/run/master-*.log*`).map((file) => readFileSync(file, "utf8"));
  return logs.join("").split('"event":"master.leading"').length - 1;
}

test(
  `with ${fileCount} files, replacing the leader's machine under load loses nothing and takes one election`,
  { timeout },
  async () => {
    const cluster = await SeededCluster.prepare(3);
    for (const name of three) cluster.machine(name).start();
    expect((await cluster.init()).code).toBe(0);
    for (const name of three) await cluster.machine(name).untilReady();
    const untilComplete = (client: EdgeClient) =>
      untilShown(client, "three complete machines", (overview) => isComplete(three, overview), timeout / 2);
    const first = await signIn(cluster.machine(1).origin);
    await untilComplete(first);
    const files = new ManyFiles(fileCount);
    await files.upload(first);

    const { machines, status } = await untilComplete(first);
    const leader = cluster.machine(machines.find(({ masterRole }) => masterRole === "leader")?.name ?? "");
    const survivor = await signIn(cluster.machine(leader.name === "m1" ? 2 : 1).origin);
    const electionCount = countElections(cluster);
    await using load = startLoad(survivor);
    await load.untilMoreStored();
    await leader.kill();
    await rename(leader.dataPath, `${leader.dataPath}-lost`);
    await load.untilMoreStored();
    leader.start();
    const oldIds = new Set(status?.nodes.map(({ nodeId }) => nodeId));
    await untilShown(
      survivor,
      "the new node",
      (overview) => overview.status?.nodes.some(({ nodeId }) => !oldIds.has(nodeId)) === true,
      timeout / 2,
    );
    await untilComplete(survivor);
    await leader.untilReady();
    await load.untilMoreStored();
    await load.stop();

    const replacement = await signIn(leader.origin);
    await files.verify(replacement);
    for (const [name, content] of load.stored) {
      const { entry } = await replacement.drive.getEntry({ path: `/${name}` });
      expect(content.equals(await (await replacement.get(entry?.entryId ?? 0n)).bytes()), name).toBe(true);
    }
    expect(countElections(cluster)).toBe(electionCount + 1);
  },
);
