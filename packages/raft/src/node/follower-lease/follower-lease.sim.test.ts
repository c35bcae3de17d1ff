import { must } from "@holdfast/base";
import { describe, expect, it } from "vitest";
import { nameOf, SimCluster, type SimMember } from "../../../test/sim-cluster.ts";

/** A group in which one follower, the holder, is asked for a read every 20 ms until `reads.areOn` is cleared. */
async function begin(delayMs = 0.2) {
  const cluster = new SimCluster({ seed: 1 });
  const { world, network } = cluster;
  network.setDefaultQuality({ delayMs: [delayMs, delayMs] });
  await cluster.startAll();
  const leader = await cluster.elect();
  const [holder, other] = [...cluster.members.values()].filter((member) => member !== leader) as [SimMember, SimMember];
  const reads = { areOn: true, answered: 0, refused: 0 };
  const read = (): void => {
    if (!reads.areOn || !cluster.members.has(holder.id)) return;
    holder.process.enter(() => {
      holder.node.readAsFollower().then(
        () => reads.answered++,
        () => reads.refused++,
      );
    });
    world.scheduler.schedule(20, "read", read);
  };
  read();
  await world.runFor(500);
  /** Makes writes with pauses in between, and returns how long each one took. */
  const write = async (count: number, pauseMs = 10): Promise<number[]> => {
    const durations: number[] = [];
    while (durations.length < count) {
      const startMs = world.nowMs();
      expect(await cluster.propose(must(cluster.leader(), "there is a leader"), "x")).toMatchObject({
        kind: "applied",
      });
      durations.push(world.nowMs() - startMs);
      await world.runFor(pauseMs);
    }
    return durations;
  };
  const isHeld = (): boolean => holder.node.status().leaseIndex !== undefined;
  expect(isHeld()).toBe(true);
  return { cluster, world, network, leader, holder, other, reads, write, isHeld };
}

describe("a follower lease", () => {
  it("lets a follower 20 ms away answer every read during a steady stream of writes", async () => {
    const { world, holder, reads, write } = await begin(10);
    reads.refused = 0;
    await write(40, 0);
    expect(reads.refused).toBe(0);
    await world.runFor(15);
    const startMs = world.nowMs();
    await world.settle(holder.node.readAsFollower(), 100);
    expect(world.nowMs() - startMs).toBe(0);
  });

  it("delays one write, by at most one lease, when its holder dies", async () => {
    const { cluster, holder, write } = await begin();
    cluster.crash(holder.id);
    const [first = 0, ...later] = await write(10);
    expect(first).toBeGreaterThan(100);
    expect(first).toBeLessThanOrEqual(276);
    expect(Math.max(...later)).toBeLessThan(20);
  });

  it("delays nothing when its holder stops cleanly, or when the leader hands over", async () => {
    const { world, leader, other, holder, write } = await begin();
    const startMs = world.nowMs();
    await world.settle(leader.node.transferLeadership(other.id), 1000);
    expect(world.nowMs() - startMs).toBeLessThan(30);
    await world.runFor(300);
    expect(holder.node.status().leaseIndex).toBeDefined();
    await world.settle(holder.stop(), 1000);
    expect(Math.max(...(await write(3)))).toBeLessThan(20);
  });

  it("is withheld from a follower with a slow disk until the follower keeps up again", async () => {
    const { world, holder, write, isHeld } = await begin();
    holder.process.machine.disk.syncStallMs = 40;
    const durations = await write(100, 30);
    expect(durations.findLastIndex((durationMs) => durationMs > 20)).toBeLessThan(5);
    holder.process.machine.disk.syncStallMs = 0;
    await write(20, 100);
    expect(await world.runUntil(isHeld, 200)).toBe(true);
  });

  it("is returned when reads stop, so that writes and an idle group cost no more than before", async () => {
    const { world, holder, reads, write, isHeld } = await begin();
    reads.areOn = false;
    await write(64, 0);
    expect(isHeld()).toBe(false);
    await expect(world.settle(holder.node.readAsFollower(), 10)).rejects.toMatchObject({ kind: "notLeader" });
    expect(await world.runUntil(isHeld, 200)).toBe(true);
    await write(16, 0);
    const idle = await begin();
    idle.reads.areOn = false;
    await idle.world.runFor(30_100);
    expect(idle.isHeld()).toBe(false);
    expect(await world.runUntil(isHeld, 300)).toBe(false);
  });

  it("ends before a membership change is committed, and is not granted to a learner", async () => {
    const { world, leader, holder, other, isHeld } = await begin();
    await world.settle(leader.node.changeMembership([{ kind: "demote", id: other.id }]), 50);
    expect(isHeld()).toBe(false);
    expect(await world.runUntil(isHeld, 300)).toBe(true);
    await world.settle(leader.node.changeMembership([{ kind: "demote", id: holder.id }]), 50);
    expect(await world.runUntil(isHeld, 500)).toBe(false);
  });

  it("ends when the application on the leader withdraws its consent", async () => {
    const { world, leader, isHeld } = await begin();
    leader.node.grantLeasesWhile(() => false);
    await world.runFor(110);
    expect(await world.runUntil(isHeld, 500)).toBe(false);
  });
});

describe("a follower's state", () => {
  it("is not current while the follower is cut off, or while its disk hangs", async () => {
    const { world, network, leader, holder, other, write } = await begin();
    expect([holder.node.isCurrent(), other.node.isCurrent()]).toEqual([true, true]);
    other.process.machine.disk.stall();
    await write(1, 450);
    expect(other.node.isCurrent()).toBe(false);
    other.process.machine.disk.resume();
    network.block(nameOf(leader.id), nameOf(holder.id));
    await world.runFor(450);
    expect([holder.node.isCurrent(), other.node.isCurrent()]).toEqual([false, true]);
  });
});
