import { readdir, readFile, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { create, toBinary } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import { createMetrics, silentLogger } from "@holdfast/observability";
import { EventBatchSchema, EventSchema } from "@holdfast/proto/events/v1/events";
import { CommandService, ExecuteRequestSchema } from "@holdfast/proto/master/v1/commands";
import { QueryService } from "@holdfast/proto/master/v1/queries";
import { GetUserRequestSchema } from "@holdfast/proto/master/v1/users";
import { openRaftNode, type LogIndex, type PeerId, type StateMachine } from "@holdfast/raft";
import { withNewerRecord } from "@holdfast/raft/testing";
import { createNodeClock, createNodeDisk, createNodeRandom, createNodeTimers } from "@holdfast/runtime/node";
import { afterEach, expect, inject, test } from "vitest";
import { waitFor } from "../../../tests/harness/src/wait-for.ts";
import { ProcessMasters, testClusterId } from "../test/process-masters.ts";

let masters: ProcessMasters | undefined;

afterEach(async () => {
  await masters?.destroy();
  masters = undefined;
});

async function lastSegmentOf(cluster: ProcessMasters, id: number): Promise<string> {
  const folder = join(cluster.dataOf(id), "raft");
  const segments = (await readdir(folder)).filter((name) => name.startsWith("log-")).toSorted();
  return join(folder, must(segments.at(-1), "a log has a segment"));
}

test("masters refuse data of a newer version and change nothing; the newer version can continue", async () => {
  // CI covers a whole group in newer-log.sim.test.ts.
  const cluster = (masters = await ProcessMasters.create(inject("isSoak") ? 3 : 1));
  cluster.startAll();
  await cluster.leader();
  const email = "a@b.example";
  const command = { case: "createUser", value: { email, passwordHash: "$argon2id$x" } } as const;
  const request = create(ExecuteRequestSchema, { requestId: "user", actor: "gateway:test", command: { command } });
  const { outcome } = await cluster.caller.call(CommandService, (client, options) => client.execute(request, options));
  const sizes = new Map<number, number>();
  for (const id of cluster.ids) {
    await cluster.machineOf(id).stop();
    const path = await lastSegmentOf(cluster, id);
    const segment = await readFile(path);
    sizes.set(id, segment.length);
    await writeFile(path, withNewerRecord(segment));
  }
  // Starts all at once, like `npm start` of an older checkout.
  const codes = await Promise.all(cluster.ids.map((id) => cluster.start(id).exited));
  expect(codes).toEqual(cluster.ids.map(() => 2));
  for (const id of cluster.ids) {
    expect(cluster.machineOf(id).output()).toContain("Nothing was changed. Start the newer version again");
    const names = await readdir(join(cluster.dataOf(id), "raft"));
    expect(names.filter((name) => name.endsWith(".set-aside") || name === "renewal")).toEqual([]);
    // Removes the record that only the newer version can read.
    await truncate(await lastSegmentOf(cluster, id), sizes.get(id));
  }
  cluster.startAll();
  await cluster.leader();
  const found = await cluster.caller.call(QueryService, (client, options) =>
    client.getUser(create(GetUserRequestSchema, { userId: outcome?.userId ?? 0n }), options),
  );
  expect(found.user?.email).toBe(email);
});

/** Commits an entry to the log of a stopped master. */
async function commitAlone(cluster: ProcessMasters, data: Uint8Array): Promise<void> {
  const ports = {
    clock: createNodeClock(),
    timers: createNodeTimers(),
    random: createNodeRandom(),
    disk: createNodeDisk(),
    network: cluster.network,
    logger: silentLogger,
    metrics: createMetrics(),
  };
  const nobody: StateMachine = {
    appliedIndex: () => 0 as LogIndex,
    apply: async () => undefined,
    flush: async () => undefined,
  };
  const peers = [{ id: 1 as PeerId, address: must(cluster.addresses[0], "it has an address") }];
  const directory = join(cluster.dataOf(1), "raft");
  const raft = await openRaftNode({ clusterId: testClusterId, id: 1 as PeerId, peers, directory }, ports, nobody);
  raft.start();
  while ((await raft.propose(data)).kind !== "applied") await ports.timers.sleep(10);
  await raft.stop();
}

test("a master that finds an event of a newer version exits with a message, and with the code that prevents restarts", async () => {
  const cluster = (masters = await ProcessMasters.create(1));
  cluster.startAll();
  await cluster.leader();
  await cluster.machineOf(1).stop();
  // Field 999 of Event, an empty message: an event kind that this version does not know.
  const event = create(EventSchema);
  event.$unknown = [{ no: 999, wireType: 2, data: Uint8Array.of(0) }];
  await commitAlone(cluster, toBinary(EventBatchSchema, create(EventBatchSchema, { actor: "x", events: [event] })));
  const code = await cluster.start(1).exited;
  expect(cluster.machineOf(1).output()).toMatch(
    /^holdfast-master failed: .*an event that this version of Holdfast does not know/m,
  );
  expect(code).toBe(2);
});

// CI covers the same behaviour in set-aside.sim.test.ts.
if (inject("isSoak"))
  test("a master with an unusable log keeps it while there is no leader, and can be stopped meanwhile", async () => {
    const cluster = (masters = await ProcessMasters.create(3));
    cluster.startAll();
    await cluster.leader();
    for (const id of cluster.ids) await cluster.machineOf(id).stop();
    const identity = join(cluster.dataOf(1), "raft/identity");
    const whole = await readFile(identity);
    await writeFile(identity, whole.toReversed());
    await cluster.start(1).untilPrinted("raft.log_kept");
    expect(await cluster.machineOf(1).stop()).toBe(0);
    expect(await readFile(identity)).toEqual(Buffer.from(whole.toReversed()));
    cluster.startAll();
    await waitFor("master-1 to follow", async () => (await cluster.status(1))?.master?.role === "follower");
    expect((await cluster.agreed()).size).toBe(1);
    const names = await readdir(join(cluster.dataOf(1), "raft"));
    expect(names).toContain("identity.set-aside");
  });
