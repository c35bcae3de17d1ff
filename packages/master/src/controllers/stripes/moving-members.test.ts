/** Tests how the plans for repair, trimming, draining and balancing treat the members of stripes. */
import type { CountedSet } from "@holdfast/domain/cluster";
import { describe, expect, test } from "vitest";
import { planBalance } from "../balance/plan.ts";
import { planDrains } from "../drain/plan.ts";
import { presets } from "../presets.ts";
import { planRepair, type ShortChunk } from "../repair/plan.ts";
import { classifySets } from "../replication/classify-sets.ts";
import type { ReplicaNode } from "../replication/replica-node.ts";
import { dead, leaving, replicaNode } from "../testing/replica-node.ts";
import { memberSet } from "../testing/stripe-sets.ts";
import { planTrims } from "../trim/plan.ts";

type Changes = Readonly<Record<number, Partial<ReplicaNode>>>;

const settings = { replication: 2, chunkSizeBytes: 10 };
const full = { heldBytes: 950, freeBytes: 0, reserveBytes: 50 };

function cluster(count: number, changes: Changes): readonly ReplicaNode[] {
  return Array.from({ length: count }, (_, at) => replicaNode(at + 1, { machineId: at + 1, ...changes[at + 1] }));
}

describe("repair", () => {
  const targets = (nodes: readonly ReplicaNode[], ...sets: (CountedSet & Partial<ShortChunk>)[]) => {
    const waiting = { lengthBytes: 10, openNodeIds: [], shortForMs: 5000, stripeId: 9 };
    const chunks = sets.map((set, at) => ({ chunkId: at + 1, placedNodeIds: set.nodeIds, ...waiting, ...set }));
    const state = { active: [], isAvoided: () => false, isPaused: false, isMassLossAccepted: true };
    const { copies } = planRepair({ nodes, chunks, limits: presets.demo.repair, ...state, ...settings });
    return copies.map(({ targetId }) => targetId);
  };

  test("rebuilds a member only on a machine without another member, and only if it can be decoded", () => {
    expect(targets(cluster(5, { 1: dead, 4: { machineId: 2 } }), memberSet([1, 2, 3]))).toEqual([5]);
    expect(targets(cluster(4, { 1: dead, 4: { machineId: 2 } }), memberSet([1, 2, 3]))).toEqual([]);
    expect(targets(cluster(5, { 1: dead, 2: dead }), memberSet([1, 2, 3]))).toEqual([]);
  });

  test("rebuilds a member next to the surplus replica of another member if no machine is free", () => {
    const [targetId] = targets(cluster(4, { 1: dead }), memberSet([1, [2, 4], 3]));
    expect([2, 4]).toContain(targetId);
  });

  test("never sends two members to two nodes of one machine, in one plan or in two", () => {
    const nodes = cluster(6, { 1: dead, 2: dead, 6: { machineId: 5 } });
    expect(targets(nodes, memberSet([1, 2, 3, 4]), memberSet([2, 1, 3, 4]))).toHaveLength(1);
    expect(targets(nodes, { ...memberSet([2, 1, 3, 4]), reservedNodeIds: [5] })).toEqual([]);
  });

  test("takes the room that is left for uploads only if no failure is left", () => {
    const nodes = cluster(5, { 1: dead, 5: { heldBytes: 870, freeBytes: 130 } });
    expect(targets(nodes, memberSet([1, 2, 3, 4]))).toEqual([]);
    expect(targets(nodes, memberSet([1, 2, 3, 4], { parityCount: 1 }))).toEqual([5]);
  });

  test("uses the reserve for a damaged member and for a dissolving stripe, but not for a new place", () => {
    const nodes = cluster(3, { 1: full, 2: full, 3: { ...full, reserveBytes: 19 } });
    expect(targets(nodes, { ...memberSet([[], 2, 3]), placedNodeIds: [1], openNodeIds: [1] })).toEqual([1]);
    expect(targets(nodes, memberSet([[], 2, 3]))).toEqual([]);
    expect(targets(nodes, memberSet([1, 2, 3], { isDissolving: true }))).toEqual([2]);
  });

  test("gives a chunk that leaves its stripe a replica on another machine, even if its own has more room", () => {
    const nodes = cluster(4, { 2: full, 3: { ...full, reserveBytes: 0 }, 4: { machineId: 1 } });
    expect(targets(nodes, memberSet([1, 2, 3], { isDissolving: true }))).toEqual([2]);
    expect(targets(nodes, memberSet([[1, 4], 2, 3], { isDissolving: true }))).toEqual([2]);
  });

  test("keeps a drained stripe in three zones", () => {
    const zones = { 1: { ...leaving, zone: "a" }, 2: { zone: "b" }, 3: { zone: "c" }, 4: { zone: "b" } };
    expect(targets(cluster(5, { ...zones, 5: { zone: "a" } }), memberSet([1, 2, 3]))).toEqual([5]);
    expect(targets(cluster(5, { ...zones, 5: { ...full, zone: "a" } }), memberSet([1, 2, 3]))).toEqual([]);
  });

  test("examines the sets that have nowhere to go last", () => {
    const [stuck, movable] = [memberSet([1, 2, 3, 4]), memberSet([1, 2, 3])];
    const classify = (first: Partial<ReplicaNode>) =>
      classifySets([stuck, movable], { nodes: cluster(4, { 1: first }), replication: 2 });
    expect(classify(dead).short).toEqual([movable, stuck]);
    expect(classify(leaving).departing).toEqual([movable, stuck]);
  });
});

test("a member's replica is trimmed only if all members keep a machine, and while no machine is away", () => {
  const trimmed = (changes: Changes, set: CountedSet) => {
    const chunks = [{ ...set, chunkId: 1, overForMs: 1, moveTargetId: undefined }];
    const rest = { isReplicationLowered: false, extraGraceMs: 0, trimsMax: 1 };
    return planTrims({ nodes: cluster(5, changes), chunks, ...rest, ...settings }).map(({ nodeId }) => nodeId);
  };
  expect(trimmed({ 1: { heldBytes: 800 }, 4: { machineId: 2 } }, memberSet([[1, 4], 2, 3]))).toEqual([4]);
  expect(trimmed({}, memberSet([[1, 4], [], 3]))).toEqual([]);
  expect(trimmed({ 5: dead }, memberSet([[1, 4], 2, 3]))).toEqual([]);
  expect(trimmed({ 1: leaving, 5: dead }, memberSet([[1, 4], 2, 3]))).toEqual([1]);
});

test("a drain explains why members cannot leave", () => {
  const reasons = (count: number, changes: Changes, set: CountedSet) =>
    planDrains(
      { nodes: cluster(count, { 1: leaving, ...changes }), sets: [set], stoppedReason: undefined, ...settings },
      [1],
    )
      .flatMap(({ blockedReasons }) => blockedReasons)
      .join();
  const [small, wide] = [memberSet([1, 2, 3]), memberSet([1, 2, 3, 4, 5])];
  expect(reasons(4, {}, small)).toBe("");
  expect(reasons(5, {}, wide)).toBe("");
  expect(reasons(3, {}, small)).toMatch(
    /^1 chunk needs a machine that has no other member.*only 2 machines would remain/,
  );
  expect(reasons(4, { 4: full }, small)).toMatch(/no other member of the stripe; node-4 has too little free space/);
  expect(reasons(5, { 2: full, 3: full, 4: full }, wide)).toMatch(/too full for narrower stripes/);
  expect(reasons(4, { 2: dead }, memberSet([[1, 4], 2, 3]))).toMatch(
    /waits for the nodes with the rest of the stripe: node-2/,
  );
});

test("balancing moves members only to a machine that their stripe does not use", () => {
  const sets = [
    [1, 2, 3],
    [2, 1, 3],
    [3, 1, 2],
  ].map((members) => memberSet(members, { heldCount: 50 }));
  const moves = (machineId: number) =>
    planBalance({
      nodes: cluster(4, { 4: { machineId } }),
      sets,
      active: [],
      limits: presets.demo.balance,
      ...settings,
    }).moves;
  expect(new Set(moves(4).map(({ sourceId }) => sourceId)).size).toBe(3);
  expect(moves(2).map(({ sourceId }) => sourceId)).toEqual([2]);
});
