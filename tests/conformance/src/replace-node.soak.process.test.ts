import { randomBytes } from "node:crypto";
import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import {
  CommandLine,
  type EdgeClient,
  type LocalMachine,
  type Machine,
  signIn,
  startLocalCluster,
  testUser,
  waitFor,
} from "@holdfast/tests-harness";
import { afterEach, expect, it } from "vitest";
import { connected, startNode } from "./node-start.ts";

const small = ["--masters", "1", "--chunkservers", "4", "--replication", "3", "--chunk-size-bytes", "1048576"];
const fileBytes = 12 << 20;
const cleanups: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

interface NodeSeen {
  readonly nodeId: number;
  readonly name: string;
  readonly zone: string;
  readonly chunkCount: number;
}

/** A small cluster with a file, used through the command line. */
class World {
  readonly cluster: LocalMachine;
  readonly #folder: string;
  readonly #holdfast: CommandLine;
  /** Used for polling, because the CLI would start a new process for every check. */
  readonly #client: EdgeClient;

  constructor(cluster: LocalMachine, folder: string, client: EdgeClient) {
    this.#client = client;
    this.cluster = cluster;
    this.#folder = folder;
    this.#holdfast = new CommandLine(path.join(folder, "profile"));
  }

  async begin(content: Buffer): Promise<void> {
    const login = ["login", "--server", this.cluster.origin, "--email", testUser.email, "--password-stdin"];
    await this.#holdfast.ok(login, { input: testUser.password });
    await this.admin("balance", "pause");
    await this.#holdfast.ok(["put", "-", "/kept.bin"], { input: content });
    await this.isWhole();
  }

  async admin(...words: readonly string[]): Promise<string> {
    return (await this.#holdfast.ok(["admin", ...words])).stdout.toString();
  }

  async content(): Promise<Buffer> {
    return (await this.#holdfast.ok(["cat", "/kept.bin"])).stdout;
  }

  async isWhole(): Promise<void> {
    await this.admin("health", "--wait", "--strict", "--timeout", "60s");
  }

  async nodes(): Promise<ReadonlyMap<string, NodeSeen>> {
    const { nodes } = JSON.parse(await this.admin("node", "ls", "--json")) as { nodes: readonly NodeSeen[] };
    return new Map(nodes.map((node) => [node.name, node]));
  }

  /** Runs the printed command, as on a new machine. */
  async join(line: string, folder: string): Promise<Machine> {
    const [, token = ""] = /^HOLDFAST_JOIN=(\S+) npx holdfast node start --data /.exec(line) ?? [];
    expect(token).toMatch(/^hfj_/);
    const node = startNode(path.join(this.#folder, folder), "--join", token);
    cleanups.push(() => node.destroy());
    await node.untilPrinted(connected);
    return node;
  }

  /** Checks that the number of replicas per node name has not changed. */
  async holdsAs(before: ReadonlyMap<string, NodeSeen>): Promise<void> {
    const counts = (nodes: ReadonlyMap<string, NodeSeen>): string =>
      [...nodes.values()]
        .map(({ name, chunkCount }) => `${name} ${chunkCount}`)
        .sort()
        .join();
    await waitFor(`the nodes to hold ${counts(before)}`, async () => counts(await this.nodes()) === counts(before));
  }

  async isOut(name: string): Promise<void> {
    const nodes = async () => (await this.#client.admin.getStatus({})).status?.nodes ?? [];
    await waitFor(`${name} to be removed`, async () => (await nodes()).every((node) => node.name !== name));
    expect((await this.nodes()).has(name)).toBe(false);
  }
}

async function started(): Promise<World> {
  // Use the production preset, because repair would not wait for a dead node's replacement if the repair delay were
  // short or only one replica remained.
  const cluster = await startLocalCluster({ flags: [...small, "--preset", "production"] });
  cleanups.push(() => cluster.destroy());
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-replace-"));
  cleanups.push(() => rm(folder, { recursive: true, force: true }));
  return new World(cluster, folder, await signIn(cluster.origin));
}

it("a live node, then one whose machine is gone, are replaced; the other nodes keep their replicas", async () => {
  const content = randomBytes(fileBytes);
  const world = await started();
  await world.begin(content);
  await world.admin("node", "label", "node-1", "--zone", "cellar");
  const before = await world.nodes();

  const newcomer = await world.join(await world.admin("node", "replace", "node-1"), "first");
  expect(newcomer.output()).toContain("as node-1 (node 5)");
  await world.isOut("node-1.old");
  await world.isWhole();
  await world.holdsAs(before);
  expect((await world.nodes()).get("node-1")).toMatchObject({ nodeId: 5, zone: "cellar" });
  await waitFor("the old one to be told why", async () => {
    const log = await readFile(path.join(world.cluster.dataPath, "run", "node-1.log"), "utf8");
    return log.includes("was replaced by node-1 (node 5)");
  });
  expect((await world.content()).equals(content)).toBe(true);

  // The old machine is gone, so all information comes from the cluster.
  await newcomer.kill();
  await world.join(await world.admin("node", "replace", "node-1"), "second");
  await world.isOut("node-1.old");
  await world.isWhole();
  await world.holdsAs(before);
  expect((await world.nodes()).get("node-1")).toMatchObject({ nodeId: 6, zone: "cellar" });
  expect((await world.content()).equals(content)).toBe(true);
});

it("a new local process replaces a node and takes over its name", async () => {
  const content = randomBytes(fileBytes);
  const world = await started();
  await world.begin(content);
  const before = await world.nodes();
  expect(await world.admin("node", "replace", "node-2", "--here")).toContain("Started node-5");
  await waitFor("the successor", async () => (await world.nodes()).get("node-2")?.nodeId === 5);
  await world.isOut("node-2.old");
  await world.isWhole();
  await world.holdsAs(before);
  await world.admin("node", "stop", "node-2", "--yes");
  expect(await world.cluster.isRunning("node-5")).toBe(false);
  // The machine stops the old node's process itself, as soon as it learns of the removal.
  const stopped = "node-2 was removed from the cluster and stopped";
  await waitFor("the old node to be stopped", async () => world.cluster.output().includes(stopped));
  expect(await world.cluster.isRunning("node-2")).toBe(false);
  // The node has already joined, so the join token is deleted and the node restarts with its stored identity.
  await world.admin("node", "start", "node-2");
  expect(await readdir(world.cluster.dataPath)).not.toContain("node-5.join");
  await world.isWhole();
  expect((await world.content()).equals(content)).toBe(true);
});
