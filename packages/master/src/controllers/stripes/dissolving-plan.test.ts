import { describe, expect, test } from "vitest";
import type { ReplicaNode } from "../replication/replica-node.ts";
import { dead, failed, leaving, replicaNode } from "../testing/replica-node.ts";
import { memberSet } from "../testing/stripe-sets.ts";
import { DissolvingRoom, planDissolving, type DissolvingCandidate, type DissolvingView } from "./dissolving-plan.ts";

type Fields = Partial<ReplicaNode>;

function cluster(count: number, first: Fields = {}, others: Fields = {}): readonly ReplicaNode[] {
  return Array.from({ length: count }, (_, at) => replicaNode(at + 1, at === 0 ? first : others));
}

function view(fields: Partial<DissolvingView>): DissolvingView {
  const settings = { clusterClass: "parity-1", replication: 2, chunkSizeBytes: 10, isPaused: false } as const;
  const times = { nowMs: 5000, delayMs: 5000 };
  return { nodes: cluster(3), sets: [memberSet([1, 2, 3])], backlogBytes: 0, ...settings, ...times, ...fields };
}

const wide = { clusterClass: "parity-2", replication: 3, sets: [memberSet([1, 2, 3, 4, 5, 6])] } as const;
const narrow = { ...wide, sets: [memberSet([1, 2, 3, 4, 5])] };
const maintenance = { isActive: false };
const filled = (heldBytes: number): Fields => ({ heldBytes, freeBytes: 1000 - heldBytes });

test.each<[string, Partial<DissolvingView>, string | undefined]>([
  ["nothing has changed", {}, undefined],
  ["the class has changed", { clusterClass: "replicas-3" }, "class"],
  ["the class has changed during a pause", { clusterClass: "replicas-3", isPaused: true }, undefined],
  [
    "the class has changed during maintenance",
    { clusterClass: "replicas-3", nodes: cluster(3, maintenance) },
    undefined,
  ],
  ["the class was raised and a machine is dead", { clusterClass: "replicas-3", nodes: cluster(4, dead) }, "class"],
  [
    "the class was raised and a machine may still come back",
    { clusterClass: "replicas-3", nodes: cluster(4, dead), nowMs: 4999 },
    undefined,
  ],
  ["the class is as strong and a machine is dead", { clusterClass: "replicas-2", nodes: cluster(4, dead) }, undefined],
  ["a machine is dead and none is free", { nodes: cluster(3, dead), isPaused: true }, "stranded"],
  ["a machine has failed and none is free", { nodes: cluster(3, failed) }, "stranded"],
  ["a machine is dead and the free one is full", { nodes: cluster(4, dead, filled(950)) }, "stranded"],
  ["a machine may still come back", { nodes: cluster(3, dead), nowMs: 4999 }, undefined],
  ["a machine is dead and another is free", { nodes: cluster(4, dead) }, undefined],
  ["the free machine is briefly silent", { nodes: cluster(4, dead, { liveness: "suspect" }) }, undefined],
  ["a new leader has not heard from all nodes", { nodes: cluster(3, dead, { liveness: "unknown" }) }, undefined],
  ["a damaged member can be rebuilt in place", { sets: [memberSet([[], 2, 3])] }, undefined],
  ["two members are lost", { sets: [memberSet([[], [], 3])] }, "stranded"],
  ["two members share a machine, and another is free", { sets: [memberSet([2, 2, 3])] }, undefined],
  [
    "two members share a machine, and none is free",
    { nodes: cluster(3, dead), sets: [memberSet([2, 2, 3])] },
    "stranded",
  ],
  ["one of three machines is drained", { nodes: cluster(3, leaving) }, undefined],
  ["one of six machines is drained", { ...wide, nodes: cluster(6, leaving) }, "drain"],
  ["one of seven machines is drained", { ...wide, nodes: cluster(7, leaving) }, undefined],
  ["a sixth machine has joined", { ...narrow, nodes: cluster(6) }, "narrow"],
  ["the sixth machine is nearly full", { ...narrow, nodes: cluster(6, filled(860)) }, undefined],
])("when %s", (_, fields, reason) => {
  expect(planDissolving(view(fields)).sets[0]?.reason).toBe(reason);
});

describe("the room for dissolving", () => {
  const stripe: DissolvingCandidate = {
    reason: "class",
    storageClass: "replicas-3",
    usedLengthsBytes: [10, 10],
    unusedBytes: 10,
  };
  const halfDeleted = { reason: "deleted", storageClass: "parity-1", usedLengthsBytes: [10], unusedBytes: 20 } as const;
  const quarterDeleted = {
    reason: "deleted",
    storageClass: "parity-2",
    usedLengthsBytes: [5, 5, 5],
    unusedBytes: 15,
  } as const;
  const full = (reserveBytes: number) => {
    const fields = { heldBytes: 1000 - reserveBytes, freeBytes: 0, reserveBytes };
    return cluster(6, fields, fields);
  };
  const countAdmitted = (candidate: DissolvingCandidate, fields: Partial<DissolvingView>): number => {
    const room = new DissolvingRoom(view(fields));
    return Array.from({ length: 100 }).filter(() => room.admit(candidate)).length;
  };

  test("ends before uploads would fail, and includes the replicas that are still to come", () => {
    const nodes = cluster(3, filled(820));
    expect(countAdmitted(stripe, { nodes })).toBe(1);
    const sets = [memberSet([1, 2, 3], { isDissolving: true, heldCount: 2 })];
    expect(countAdmitted(stripe, { nodes, sets })).toBe(0);
    expect(countAdmitted({ ...stripe, reason: "stranded" }, { nodes: cluster(3, dead, filled(840)) })).toBe(0);
  });

  test("is limited for a stronger parity class while a dead machine prevents new stripes", () => {
    const raised = { ...stripe, storageClass: "parity-2" } as const;
    expect(countAdmitted(raised, { nodes: cluster(5, dead) })).toBeGreaterThan(0);
    expect(countAdmitted(raised, { nodes: cluster(5, dead), backlogBytes: 500 })).toBe(0);
  });

  test("includes the reserve of full disks only for a few stripes with deleted chunks", () => {
    expect(planDissolving(view({ nodes: full(50) })).isLowOnSpace).toBe(true);
    expect(countAdmitted(stripe, { nodes: full(50) })).toBe(0);
    expect(countAdmitted(halfDeleted, { nodes: full(50) })).toBe(2);
    expect(countAdmitted(halfDeleted, { nodes: full(20) })).toBe(1);
    expect(countAdmitted(halfDeleted, { nodes: full(19) })).toBe(0);
  });

  test("is lent to a stripe that needs more than it frees only if striping will give the space back", () => {
    expect(countAdmitted(quarterDeleted, { nodes: full(50) })).toBe(2);
    expect(countAdmitted(quarterDeleted, { nodes: full(30) })).toBe(0);
    expect(countAdmitted(quarterDeleted, { nodes: full(50), isPaused: true })).toBe(0);
    expect(countAdmitted(quarterDeleted, { nodes: full(50), backlogBytes: 30 })).toBe(0);
  });
});
