import { must } from "@holdfast/base";
import { buildChunkserver, chunkserverDefaults } from "@holdfast/chunkserver";
import { buildGateway, defaultGatewayConfig } from "@holdfast/gateway";
import { buildMaster } from "@holdfast/master";
import { createSimNetwork } from "@holdfast/rpc/sim";
import type { Timers } from "@holdfast/runtime";
import { createSimWorld } from "@holdfast/runtime/sim";
import { expect, test } from "vitest";
import { chunkserverOf, gatewayOf, masterOf, simulatedUser } from "../world/process-configs.ts";
import { drawShape } from "../world/world-shape.ts";

/** Counts the timers that fire, except those that Raft sets itself. */
function counted(timers: Timers, count: () => void): Timers {
  const noting = (callback: () => void): (() => void) =>
    new Error().stack?.split("\n")[3]?.includes("/packages/raft/") === true ? callback : () => (count(), callback());
  return {
    after: (delayMs, callback) => timers.after(delayMs, delayMs === 0 ? callback : noting(callback)),
    every: (intervalMs, callback) => timers.every(intervalMs, noting(callback)),
    sleep: (delayMs, signal) => timers.sleep(delayMs, signal).then(count),
  };
}

/** An idle `npm start` cluster with its usual intervals. It holds files, a session and an item in the trash. */
async function restingCluster(masterCount: number) {
  const world = createSimWorld(1);
  const network = createSimNetwork(world);
  const shape = { ...drawShape(world.random), masterCount };
  const fired = new Map<string, number>();
  const hostOf = (name: string) => {
    const process = world.machine(name).startProcess();
    const role = name.replace(/-\d+$/, "");
    const timers = counted(process.timers, () => fired.set(role, (fired.get(role) ?? 0) + 1));
    return { timers, ports: { process, network: network.forProcess(process), exit: () => process.crash() } };
  };
  const settle = <T>(promise: Promise<T>): Promise<T> => world.settle(promise, 60_000);
  const masters = [];
  for (let id = 1; id <= masterCount; id++) {
    const { timers, ports: host } = hostOf(`master-${id}`);
    const [{ raft: _raft, presetChanges: _changes, tableScrubIntervalMsMin: _scrub, ...config }, ports] = masterOf(
      id,
      shape,
      host,
    );
    masters.push(await settle(buildMaster(config, { ...ports, timers })));
  }
  for (const id of [1, 2, 3, 4]) {
    const { timers, ports: host } = hostOf(`node-${id}`);
    const [config, ports] = chunkserverOf(id, shape, host);
    const { store, scrub } = chunkserverDefaults;
    await settle(buildChunkserver({ ...config, store, scrub }, { ...ports, timers }));
  }
  const { timers, ports: host } = hostOf("gateway-1");
  const [config, ports] = gatewayOf(1, shape, host);
  const { compactionIntervalMs } = defaultGatewayConfig;
  const gateway = await settle(buildGateway({ ...config, compactionIntervalMs }, { ...ports, timers }));
  await world.runFor(5000);

  let requestCount = 0;
  const scope = () => ({ requestId: `${++requestCount}`.padStart(32, "0"), signal: new AbortController().signal });
  const attempt = { ...simulatedUser, ip: "10.0.0.99", client: "test", channel: "cli", keepSignedIn: false } as const;
  const session = await settle(gateway.sessions.signIn(attempt, scope()));
  const caller = must("caller" in session ? session.caller : undefined, "the account needs no code");
  for (const name of ["a", "b", "c", "d", "e", "f"]) {
    const source = (async function* () {
      yield new Uint8Array(20_000).fill(name.charCodeAt(0));
    })();
    await settle(gateway.files(caller, scope()).write({ parent: { path: "/" }, name }, { source }));
  }
  await settle(gateway.files(caller, scope()).remove({ path: "/a" }));
  await world.runFor(30_000);

  const eventsAtMs = new Map<string, number>();
  masters[0]?.onApplied(({ events }) => {
    const names = events.map((event) => (event.kind === "trimOrdered" ? `trim ${event.reason}` : event.kind));
    for (const name of names) if (!eventsAtMs.has(name)) eventsAtMs.set(name, world.nowMs());
  });
  fired.clear();
  return { world, fired, eventsAtMs };
}

test("in a minute at rest only the periodic timers of ADR 56 fire", async () => {
  const { world, fired, eventsAtMs } = await restingCluster(3);
  await world.runFor(60_000);
  expect([...eventsAtMs.keys()]).toEqual([]);
  // Each master does 60 clock checks, 66 log checks, 12 disk checks, 12 samples, 2 clock comparisons and 1 table scrub.
  // The leader adds 30 heartbeat checks and the last 7 steps after the uploads.
  expect(fired.get("master")).toBeLessThanOrEqual(3 * (60 + 66 + 12 + 12 + 2 + 1) + 30 + 7);
  // Each node does 60 heartbeats, 12 disk checks, 2 file checks and 1 trash check.
  expect(fired.get("node")).toBeLessThanOrEqual(4 * (60 + 12 + 2 + 1));
  // There are 6 checks for sparse packs, 6 checks for damaged packs, 4 checks of the change feed and 3 of the leader.
  expect(fired.get("gateway")).toBeLessThanOrEqual(6 + 6 + 4 + 3);
});

test("a node that falls silent at rest is down after 10 s, and repair begins 5 s later", async () => {
  const { world, eventsAtMs } = await restingCluster(1);
  // Pause just after a heartbeat. A paused process's stream stays open, so the leader can detect the pause only through
  // a deadline.
  await world.runFor(1050 - (world.nowMs() % 1000));
  const heardAtMs = world.nowMs() - 50;
  world.machine("node-1").pause();
  await world.runFor(25_000);
  const secondsUntil = (kind: string): number => ((eventsAtMs.get(kind) ?? Infinity) - heardAtMs) / 1000;
  expect(secondsUntil("nodeDown")).toBeGreaterThanOrEqual(10);
  expect(secondsUntil("nodeDown")).toBeLessThan(10.6);
  expect(secondsUntil("replicaPlaced") - secondsUntil("nodeDown")).toBeGreaterThanOrEqual(4.9);
  expect(secondsUntil("replicaPlaced") - secondsUntil("nodeDown")).toBeLessThan(6.1);
  expect(secondsUntil("repairEnded")).toBeLessThan(22);
  world.machine("node-1").resume();
  await world.runFor(25_000);
  expect(secondsUntil("trim extra") - secondsUntil("nodeUp")).toBeGreaterThanOrEqual(20);
  expect(secondsUntil("trim extra") - secondsUntil("nodeUp")).toBeLessThan(22);
});

test("a pause of the leader at rest, however long, takes no node down", async () => {
  const { world, eventsAtMs } = await restingCluster(1);
  for (const pauseMs of [4000, 8500, 9500, 10_500, 30_000]) {
    world.machine("master-1").pause();
    await world.runFor(pauseMs);
    world.machine("master-1").resume();
    await world.runFor(12_300);
  }
  expect([...eventsAtMs.keys()]).not.toContain("nodeDown");
});
