import { minuteMs } from "@holdfast/base";
import type { SimWorld } from "@holdfast/runtime/sim";
import { expect, test } from "vitest";
import { restingCluster } from "../world/resting-cluster.ts";

test("in a minute without requests, but awake, only the periodic timers of ADR 56 fire", async () => {
  const { world, fired, eventsAtMs } = await restingCluster(3, { countsTimers: true, mayRest: false });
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

test("a node that falls silent is down after 10 s, and repair begins 5 s later", async () => {
  const { world, eventsAtMs } = await restingCluster(1, { mayRest: false });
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

test("in a minute at rest, a master or a node wakes only for its heartbeats and a few checks", async () => {
  const { world, fired, masters } = await restingCluster(3, { countsTimers: true });
  await world.runFor(2 * minuteMs);
  fired.clear();
  await world.runFor(minuteMs);
  expect(masters.map(({ raft }) => raft.rest.isResting)).toEqual([true, true, true]);
  // The leader checks the nodes 12 times. Each node sends 12 reports.
  expect(fired.get("master")).toBeLessThanOrEqual(12 + 3 * 7);
  expect(fired.get("node")).toBeLessThanOrEqual(4 * (12 + 5));
  expect(fired.get("gateway")).toBeLessThanOrEqual(9);
});

/** The moments within the five seconds between two heartbeats at which the faults begin. */
const phasesMs = [20, 2500, 4950];

async function restUntilPhase(world: SimWorld, phaseMs: number): Promise<void> {
  await world.runFor(2 * minuteMs + phaseMs - (world.nowMs() % 5000));
}

test.each(phasesMs)("a node that freezes %i ms after its report at rest is down within 15 s", async (phaseMs) => {
  const { world, eventsAtMs } = await restingCluster(3);
  await restUntilPhase(world, phaseMs);
  expect([...eventsAtMs.keys()]).toEqual([]);
  world.machine("node-1").pause();
  expect(await world.runUntil(() => eventsAtMs.has("nodeDown"), 15_000)).toBe(true);
});

test("while an administrator is watching, a frozen node is down after 10 s", async () => {
  const { world, gateway, eventsAtMs } = await restingCluster(3);
  await restUntilPhase(world, 20);
  void gateway.statusFeed.watch(new AbortController().signal).next();
  await world.runFor(minuteMs);
  world.machine("node-1").pause();
  expect(await world.runUntil(() => eventsAtMs.has("nodeDown"), 10_600)).toBe(true);
});

test.each(phasesMs.flatMap((phaseMs) => [["pause", phaseMs] as const, ["powerCut", phaseMs] as const]))(
  "after a %s of the leader %i ms after its heartbeat at rest, the first write succeeds within 1.5 s",
  async (fault, phaseMs) => {
    const { world, masters, files } = await restingCluster(3);
    await restUntilPhase(world, phaseMs);
    world.machine(`master-${masters[0]?.raft.status().leader}`)[fault]();
    await world.settle(files().mkdir({ parent: { path: "/" }, name: "after" }), 1500);
  },
);

test("a replica that is deleted at rest is noticed, and so is a node to which nobody can connect", async () => {
  const { world, network, eventsAtMs } = await restingCluster(3);
  await restUntilPhase(world, 20);
  const { data } = world.machine("node-1").disk;
  for (const [path] of [...data.files()]) if (path.includes("/chunks/")) data.remove(path);
  expect(await world.runUntil(() => eventsAtMs.has("replicaLost"), minuteMs)).toBe(true);
  await restUntilPhase(world, 20);
  for (const { name } of world.machines()) if (name !== "node-2") network.setFirewall(name, "node-2", "reject");
  expect(await world.runUntil(() => eventsAtMs.has("nodeDown"), 1.5 * minuteMs)).toBe(true);
});
