import { encodeUtf8, must } from "@holdfast/base";
import { silentLogger } from "@holdfast/observability";
import { expect, test } from "vitest";
import { nameOf, SimCluster } from "../../../test/sim-cluster.ts";
import type { LogIndex, PeerId, Term } from "../../core/types.ts";
import { openSurvivor } from "./survivor.ts";

/** A stopped group. The survivor has "a" and "b" in its log but not in its state; only the others have "c". */
async function lostGroup(seed: number) {
  const cluster = new SimCluster({ seed, pieceEntries: 2, settings: { snapshotRetryMs: 50 } });
  await cluster.startAll();
  const leader = await cluster.elect();
  await cluster.world.runFor(1000);
  for (const text of ["a", "b"]) await cluster.propose(leader, text);
  await cluster.settleApplied();
  const id = must(
    cluster.ids.find((each) => each !== leader.id),
    "there is a follower",
  );
  cluster.crash(id);
  cluster.stateMachine(id).replace([], 0 as LogIndex);
  await cluster.propose(leader, "c");
  const others = cluster.ids.filter((each) => each !== id);
  for (const other of others) cluster.crash(other);
  return { cluster, id, others };
}

async function recover(cluster: SimCluster, id: PeerId, floor: number): Promise<void> {
  const { clock, random, disk } = cluster.world.machine(nameOf(id)).startProcess();
  const place = { clusterId: "sim", peer: id, directory: "/raft" };
  const survivor = await openSurvivor(place, { clock, random, disk, logger: silentLogger }, cluster.stateMachine(id));
  await survivor.applyAll();
  const first = { index: floor as LogIndex, term: floor as Term, data: encodeUtf8("recovered") };
  await survivor.leadAlone(first, survivor.members);
  await survivor.close();
}

test.each([
  ["empty folders", true],
  ["the folders that were believed lost", false],
])("a survivor leads alone, and the others come back with %s", async (_folders, areWiped) => {
  for (let seed = 0; seed < 5; seed++) {
    const { cluster, id, others } = await lostGroup(seed);
    await cluster.world.settle(recover(cluster, id, 2 ** 42), 10_000);
    cluster.world.machine(nameOf(id)).powerCut();
    await cluster.start(id);
    expect(await cluster.propose(await cluster.elect(), "alone")).toMatchObject({ kind: "applied" });
    for (const other of others) {
      if (areWiped) cluster.wipe(other);
      await cluster.start(other);
    }
    expect(await cluster.world.runUntil(() => cluster.members.get(id)?.node.status().voters.length === 3, 20_000)).toBe(
      true,
    );
    await cluster.settleApplied();
    cluster.crash(id);
    await cluster.propose(await cluster.elect(), "without it");
    await cluster.settleApplied();
    for (const other of others)
      expect(cluster.stateMachine(other).texts().join()).toBe("a,b,recovered,alone,without it");
  }
});

test("after a power cut at any moment the recovery can be repeated", async () => {
  let isDone = false;
  let cutCount = 0;
  for (; !isDone; cutCount++) {
    const { cluster, id } = await lostGroup(1);
    const machine = cluster.world.machine(nameOf(id));
    void recover(cluster, id, 1000).then(() => (isDone = true));
    await cluster.world.runFor(cutCount / 2);
    machine.powerCut();
    await cluster.world.settle(recover(cluster, id, 2000), 10_000);
    machine.powerCut();
    await cluster.start(id);
    await cluster.propose(await cluster.elect(), "alone");
    expect(cluster.stateMachine(id).texts().join()).toMatch(/^a,b,(recovered,){1,2}alone$/);
  }
  expect(cutCount).toBeGreaterThan(5);
});

test("a sole voter that was believed lost never leads again once it has contacted the survivor", async () => {
  const cluster = new SimCluster({ seed: 1, pieceEntries: 2 });
  await cluster.startAll();
  const old = await cluster.elect();
  await cluster.world.runFor(1000);
  const others = cluster.ids.filter((each) => each !== old.id);
  for (const id of others) await cluster.world.settle(old.node.changeMembership([{ kind: "demote", id }]), 10_000);
  await cluster.world.runFor(1000);
  for (const id of cluster.ids) cluster.crash(id);
  const id = must(others[0], "there is a learner");
  await cluster.world.settle(recover(cluster, id, 2 ** 42), 10_000);
  cluster.world.machine(nameOf(id)).powerCut();
  await cluster.start(id);
  const survivor = (await cluster.elect()).node;
  await cluster.world.runFor(1000);
  await cluster.world.settle(survivor.changeMembership([{ kind: "remove", id: old.id }]), 10_000);
  for (let start = 0; start < 2; start++) {
    await cluster.start(old.id);
    await cluster.world.runFor(10_000);
    expect(cluster.members.get(old.id)?.node.status()).toMatchObject({ role: "follower", term: 2 ** 42 + 1 });
    expect(survivor.status()).toMatchObject({ role: "leader", term: 2 ** 42 + 1 });
    cluster.crash(old.id);
  }
});
