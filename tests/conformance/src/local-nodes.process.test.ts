import { randomBytes } from "node:crypto";
import { cp, mkdtemp, readFile, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { Liveness } from "@holdfast/proto/model/v1/model";
import {
  type EdgeClient,
  type LocalMachine,
  type LocalMachineOptions,
  type Machine,
  signIn,
  startLocalCluster,
  waitFor,
} from "@holdfast/tests-harness";
import { afterAll, afterEach, beforeAll, describe, expect, inject, it } from "vitest";
import { connected, startNode } from "./node-start.ts";

const small = ["--masters", "1", "--chunkservers", "2", "--replication", "2"];
const cleanups: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

/** A cluster shared by the tests that do not need to stop the cluster or count its nodes. */
let shared: { readonly cluster: LocalMachine; readonly client: EdgeClient };
beforeAll(async () => {
  const cluster = await startLocalCluster({ flags: small });
  shared = { cluster, client: await signIn(cluster.origin) };
});
afterAll(() => shared.cluster.destroy());

async function started(options: LocalMachineOptions = {}): Promise<{ cluster: LocalMachine; client: EdgeClient }> {
  const cluster = await startLocalCluster({ flags: small, ...options });
  cleanups.push(() => cluster.destroy());
  return { cluster, client: await signIn(cluster.origin) };
}

async function nodesOf(
  client: EdgeClient,
): Promise<ReadonlyMap<string, { liveness: Liveness; zone: string; rack: string }>> {
  const { status } = await client.admin.getStatus({});
  return new Map((status?.nodes ?? []).map((node) => [node.name, node]));
}

async function waitForLiveness(client: EdgeClient, name: string, liveness: Liveness): Promise<void> {
  await waitFor(
    `${name} to have liveness ${liveness}`,
    async () => (await nodesOf(client)).get(name)?.liveness === liveness,
  );
}

function nodeStart(dataPath: string, ...flags: readonly string[]): Machine {
  const node = startNode(dataPath, ...flags);
  cleanups.push(() => node.destroy());
  return node;
}

describe("the chunkservers of npm start", () => {
  it("can be added and stopped, and keep that state after a restart", async () => {
    const { cluster, client } = await started();
    const { isAvailable, nodes } = await client.admin.listLocalNodes({});
    expect(isAvailable).toBe(true);
    expect(nodes.map(({ name, state }) => `${name} ${state}`)).toEqual(["node-1 running", "node-2 running"]);
    expect((await client.admin.startLocalNode({})).name).toBe("node-3");
    await waitForLiveness(client, "node-3", Liveness.LIVE);
    await client.admin.stopLocalNode({ name: "node-1" });
    expect([await cluster.isRunning("node-1"), await cluster.isRunning("node-2")]).toEqual([false, true]);
    await expect(client.admin.startLocalNode({ name: "node-77" })).rejects.toThrow("There is no node");
    for (const name of ["join.secret", "run/supervisor.secret"])
      expect((await stat(path.join(cluster.dataPath, name))).mode & 0o777).toBe(0o600);
    const stoppedAtMs = performance.now();
    expect(await cluster.stop()).toBe(0);
    expect(performance.now() - stoppedAtMs).toBeLessThan(12_000);

    const again = await started({ dataPath: cluster.dataPath });
    const after = await again.client.admin.listLocalNodes({});
    expect(after.nodes.map(({ name, state }) => `${name} ${state}`)).toEqual([
      ...["node-1 stopped", "node-2 running", "node-3 running"],
    ]);
    expect((await again.client.admin.startLocalNode({ name: "node-1" })).name).toBe("node-1");
    await waitForLiveness(again.client, "node-1", Liveness.LIVE);
    // A stopped node has released its folder and its ports, although the process lives on.
    await again.client.admin.stopLocalNode({ name: "node-2" });
    await again.client.admin.startLocalNode({ name: "node-2" });
    await waitFor("node-2 to run", () => again.cluster.isRunning("node-2"));
    expect(again.cluster.output()).not.toContain("node-2 exited");
  });

  // other-users.process.test.ts checks that the command lines of the processes contain no secrets either.
  it("have no secrets in logs", async () => {
    const { cluster } = shared;
    const secrets = await Promise.all(
      ["join.secret", "run/supervisor.secret"].map((name) => readFile(path.join(cluster.dataPath, name), "utf8")),
    );
    for (const name of ["master-1", "node-1", "gateway-1"]) {
      const log = await readFile(path.join(cluster.dataPath, "run", `${name}.log`), "utf8");
      expect(log).toContain('"process.starting"');
      for (const secret of secrets) expect(log).not.toContain(secret.trim());
    }
  });
});

describe("holdfast node start", () => {
  it("joins with a token once, restarts without it, and is refused with a reason by other clusters", async () => {
    const { client } = shared;
    const folder = await mkdtemp(path.join(tmpdir(), "holdfast-node-"));
    cleanups.push(() => rm(folder, { recursive: true, force: true }));
    const data = (name: string): string => path.join(folder, name);
    const { joinToken } = await client.admin.createJoinToken({ label: "a test" });

    const first = nodeStart(
      data("far"),
      "--join",
      joinToken,

      "--name",
      "far",
      "--zone",
      "z",
      "--rack",
      "r",
    );
    await first.untilPrinted(connected);
    expect((await nodesOf(client)).get("far")).toMatchObject({ zone: "z", rack: "r" });

    const used = nodeStart(data("second"), "--join", joinToken);
    expect(await used.exited).toBe(5);
    expect(used.output()).toContain("was used by far");
    const inUse = nodeStart(data("far"));
    expect(await inUse.exited).toBe(4);
    expect(inUse.output()).toContain("in use by another process");
    await cp(data("far"), data("copy"), { recursive: true, filter: (source) => !source.endsWith("lock") });
    const copied = nodeStart(data("copy"));
    expect(await copied.exited).toBe(4);
    expect(copied.output()).toContain("uses a copy of its data folder");

    expect(await first.stop()).toBe(0);
    const again = nodeStart(data("far"), "--zone", "z", "--rack", "r");
    await again.untilPrinted(connected);
    await waitForLiveness(client, "far", Liveness.LIVE);
    expect(await readFile(path.join(data("far"), "node.json"), "utf8")).not.toContain(joinToken.slice(-40));

    const { status } = await client.admin.getStatus({});
    const nodeId = status?.nodes.find(({ name }) => name === "far")?.nodeId ?? 0;
    const removal = { case: "removeNode", value: { nodeId, isForced: true } } as const;
    const requestId = randomBytes(16).toString("hex");
    await client.admin.changeFleet({ requestId, command: { command: removal } });
    expect(await again.exited).toBe(4);
    expect(again.output()).toContain("removed");
    const returned = nodeStart(data("far"));
    expect(await returned.exited).toBe(4);
    expect(returned.output()).toContain("removed");
    const token = (await client.admin.createJoinToken({})).joinToken;
    const replacement = nodeStart(data("new"), "--join", token, "--name", "far");
    await replacement.untilPrinted(connected);
    await waitForLiveness(client, "far", Liveness.LIVE);
  });

  // CI covers this refusal in joining.sim.test.ts. The tests above cover other refusals with real processes.
  if (inject("isSoak"))
    it("is refused with another cluster's token, and in another cluster's data folder", async () => {
      const [one, other] = [shared, await started()];
      const folder = await mkdtemp(path.join(tmpdir(), "holdfast-node-"));
      cleanups.push(() => rm(folder, { recursive: true, force: true }));
      const tokenOf = async ({ client }: { readonly client: EdgeClient }): Promise<string> =>
        (await client.admin.createJoinToken({})).joinToken;
      const node = nodeStart(folder, "--join", await tokenOf(one), "--name", "wanderer");
      await node.untilPrinted(connected);
      expect(await node.stop()).toBe(0);
      const foreign = nodeStart(folder, "--join", await tokenOf(other));
      expect(await foreign.exited).toBe(1);
      expect(foreign.output()).toContain("belongs to cluster");
      expect((await other.client.admin.getStatus({})).status?.nodes.length).toBe(2);
    });
});
