import { describe, expect, it } from "vitest";
import { nameOf, SimCluster, type SimClusterOptions, type SimMember } from "../../test/sim-cluster.ts";

/** A group that has a leader and nothing to do. */
async function begin(options: SimClusterOptions): Promise<{ cluster: SimCluster; leader: SimMember }> {
  const cluster = new SimCluster(options);
  await cluster.startAll();
  const leader = await cluster.elect();
  await cluster.propose(leader, "first");
  await cluster.world.runFor(2000);
  return { cluster, leader };
}

/** How many timers fire within ten seconds. */
async function countTimers({ world }: SimCluster): Promise<number> {
  let count = 0;
  world.scheduler.observe((_, label) => void (count += label.startsWith("timer") ? 1 : 0));
  await world.runFor(10_000);
  return count;
}

/** Returns the milliseconds until another member becomes the leader. */
async function failoverMs(cluster: SimCluster, old: SimMember): Promise<number> {
  const startedMs = cluster.world.nowMs();
  await cluster.world.runUntil(() => (cluster.leader() ?? old) !== old, 20_000);
  return cluster.world.nowMs() - startedMs;
}

/**
 * Repeatedly lets each member run for up to 2 s and then pauses it for up to 900 ms. Returns the number of new terms.
 */
async function keepBusy(cluster: SimCluster, forMs: number): Promise<number> {
  const { world } = cluster;
  const termOf = (): number => Math.max(...[...cluster.members.values()].map(({ node }) => node.status().term));
  const before = termOf();
  for (const id of cluster.ids) {
    const machine = world.machine(nameOf(id));
    const random = world.random.fork(`stalls of ${id}`);
    for (let atMs = random.between(0, 2000); atMs < forMs - 900; atMs += random.between(50, 2000)) {
      world.scheduler.schedule(atMs, "stall", () => machine.pause());
      atMs += 900 * random.fraction() ** 2;
      world.scheduler.schedule(atMs, "stall ends", () => machine.resume());
    }
  }
  await world.runFor(forMs);
  return termOf() - before;
}

describe("a group with nothing to do", () => {
  it("wakes up only for heartbeats and folder checks, and keeps its lease", async () => {
    const { cluster, leader } = await begin({ seed: 1 });
    expect(await countTimers(cluster)).toBeLessThanOrEqual(100 + 3 * 11 + 1);
    expect(await cluster.world.runUntil(() => !leader.node.canReadLocally(), 2000)).toBe(false);
  });
});

describe("a group on busy machines", () => {
  it("keeps its leader when all members are paused together, however long the pause", async () => {
    const { cluster, leader } = await begin({ seed: 4, settings: { timeoutExtensionMsMax: 0 } });
    const events = [...cluster.members.values()].map((member) => member.events);
    const countChanges = (): number => events.flat().filter(({ kind }) => kind === "roleChanged").length;
    const before = countChanges();
    for (const pauseMs of [350, 610, 1020, 5030]) {
      for (const id of cluster.ids) cluster.world.machine(nameOf(id)).pause();
      await cluster.world.runFor(pauseMs);
      // The leader resumes last.
      for (const id of cluster.ids) if (id !== leader.id) cluster.world.machine(nameOf(id)).resume();
      await cluster.world.runFor(100);
      cluster.world.machine(nameOf(leader.id)).resume();
      await cluster.world.runFor(1000);
    }
    expect(countChanges()).toBe(before);
  });

  it("serves a read and a write right after the process of all members was paused", async () => {
    const { cluster, leader } = await begin({ seed: 2 });
    const { world } = cluster;
    const { term } = leader.node.status();
    for (const pauseMs of [350, 2500, 3_600_000]) {
      for (const id of cluster.ids) world.machine(nameOf(id)).pause();
      await world.runFor(pauseMs);
      for (const id of cluster.ids) world.machine(nameOf(id)).resume();
      expect(leader.node.canReadLocally(), "the lease has expired").toBe(false);
      expect(await world.settle(leader.node.readIndex(), 20)).toBe(leader.node.status().commitIndex);
      expect(await world.settle(leader.node.propose(new Uint8Array(1)), 20)).toMatchObject({ kind: "applied", term });
    }
  });

  it("stops holding elections, and returns to short timeouts when the load ends", async () => {
    const fixed = await begin({ seed: 5, settings: { timeoutExtensionMsMax: 0 } });
    expect(await keepBusy(fixed.cluster, 60_000)).toBeGreaterThan(8);
    const { cluster } = await begin({ seed: 5 });
    expect(await keepBusy(cluster, 20_000)).toBeLessThanOrEqual(2);
    expect(await keepBusy(cluster, 60_000)).toBe(0);
    await cluster.world.runFor(121_000);
    const leader = await cluster.elect();
    leader.process.pause();
    expect(await failoverMs(cluster, leader)).toBeLessThan(700);
  });

  it("elects a leader although a vote takes longer than the timeout", async () => {
    const { cluster, leader } = await begin({ seed: 7 });
    for (const id of cluster.ids) cluster.world.machine(nameOf(id)).disk.syncStallMs = 700;
    cluster.crash(leader.id);
    expect(await failoverMs(cluster, leader)).toBeLessThan(10_000);
  });

  it("replaces a killed leader without extra delay, and an unresponsive leader within 2.5 s", async () => {
    const { cluster } = await begin({ seed: 6 });
    await keepBusy(cluster, 20_000);
    const killed = await cluster.elect();
    cluster.crash(killed.id);
    expect(await failoverMs(cluster, killed)).toBeLessThan(1000);
    await cluster.start(killed.id);
    await cluster.world.runFor(2000);
    const silent = await cluster.elect();
    silent.process.pause();
    expect(await failoverMs(cluster, silent)).toBeLessThan(2500);
  });
});
