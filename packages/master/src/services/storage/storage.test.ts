import { awaitsReplicas, measureUsage, type CountedSet } from "@holdfast/domain/cluster";
import { describe, expect, test } from "vitest";
import { dead, replicaNode as node } from "../../controllers/testing/replica-node.ts";
import { countedSet, stripeSets } from "../../controllers/testing/stripe-sets.ts";
import { measureConversion, type ConversionState } from "./conversion.ts";
import { countIntact, describeProtection, type ProtectionView } from "./protection.ts";

const stripe = stripeSets([[1], [2], [3]]);
const view: ProtectionView = {
  clusterClass: "parity-1",
  replication: 2,
  nodeIds: [1, 2, 3],
  isUp: () => true,
  machineOf: String,
};

describe("the protection of the cluster", () => {
  test.each<[string, readonly CountedSet[], Partial<ProtectionView>, number, string]>([
    ["intact stripes", stripe, {}, 1, "The files can survive 1 more machine failure."],
    ["one machine offline", stripe, { isUp: (id) => id > 1 }, 0, "The files cannot survive another machine failure."],
    ["two machines offline", stripe, { isUp: (id) => id > 2 }, -1, "Some files cannot be read."],
    ["nothing stored", [], {}, 1, "New files can survive 1 more machine failure."],
    [
      "a stronger folder",
      [...stripe, countedSet({ nodeIds: [1, 2, 3], storageClass: "replicas-3" })],
      {},
      1,
      "All files can survive at least 1 more machine failure.",
    ],
    [
      "two members on one machine",
      stripe,
      { machineOf: (id) => String(Math.min(id, 2)) },
      0,
      "Some files cannot survive another machine failure.",
    ],
    [
      "three replicas on one machine",
      [countedSet({ nodeIds: [1, 2, 3] })],
      { machineOf: () => "one" },
      0,
      "All files are stored on one machine, so they cannot survive its failure.",
    ],
  ])("%s", (_name, sets, fields, failuresLeft, sentence) => {
    expect(describeProtection(sets, { ...view, ...fields })).toMatchObject({ failuresLeft, sentence });
  });
});

test("parity counts as disk space of the classes whose stripes it protects, and not as file data", () => {
  const folder = stripe.map((set) => (set.stripe?.isFileData ? { ...set, storageClass: "parity-1" as const } : set));
  expect(measureUsage([...folder, countedSet({ nodeIds: [1, 2, 3] })], "replicas-3")).toEqual([
    { storageClass: "parity-1", replicatedBytes: 0, stripedBytes: 200, storedBytes: 300 },
    { storageClass: "replicas-3", replicatedBytes: 100, stripedBytes: 0, storedBytes: 300 },
  ]);
});

test("a chunk counts as being converted only if it has lost nothing", () => {
  const raised = { ...view, clusterClass: "replicas-3", replication: 3, formerReplication: 2 } as const;
  const count = (sets: readonly CountedSet[], fields = {}): number =>
    countIntact(
      sets.filter((set) => awaitsReplicas(set, { ...raised, ...fields })),
      { ...raised, ...fields },
    );
  const small = countedSet({ nodeIds: [1, 2] });
  expect(count([...stripe, small])).toBe(30);
  expect(count([...stripe, small], { isUp: (id: number) => id > 1 })).toBe(0);
  expect(count([small], { formerReplication: 3 })).toBe(0);
  expect(count([countedSet({ nodeIds: [1] })], { formerReplication: 1 })).toBe(0);
});

describe("the progress of the conversion", () => {
  const idle = {
    isRunning: false,
    smallBytes: 0,
    unplannedBytes: 0,
    plannedNodeCount: 3,
    bytesPerSecond: 0,
    stoppedReason: "",
    failureReason: "",
  };
  const measure = (fields: Partial<ConversionState>) =>
    measureConversion({
      sets: [...stripe, countedSet({ nodeIds: [1, 2] })],
      converting: [],
      nodes: [node(1), node(2), node(3)],
      clusterClass: "parity-1",
      replication: 2,
      chunkSizeBytes: 10,
      isPaused: false,
      isApplying: false,
      stripeDelayMs: 3_600_000,
      striping: idle,
      repair: { bytesPerSecond: 40, stoppedReason: "" },
      ...fields,
    });
  const back = { sets: stripe, converting: stripe.slice(0, 2), clusterClass: "replicas-3", replication: 3 } as const;

  test("to stripes", () => {
    expect(measure({ striping: { ...idle, isRunning: true, bytesPerSecond: 50 } })).toMatchObject({
      state: "running",
      doneBytes: 200,
      toStripesBytes: 100,
      remainingMs: 2000,
    });
    expect(measure({}).waitingReason).toContain("1 hour after");
    expect(measure({ isPaused: true }).state).toBe("paused");
    const resumed = { ...idle, stoppedReason: measure({ isPaused: true }).waitingReason };
    expect(measure({ striping: resumed })).toMatchObject({ state: "running", waitingReason: "" });
    expect(measure({ nodes: [node(1), node(2)] }).waitingReason).toContain("requires 3 machines");
  });

  test("it is done if only small files or chunks without partners are left, but not if a disk is full", () => {
    const striping = { ...idle, smallBytes: 60, unplannedBytes: 40 };
    expect(measure({ striping }).state).toBe("done");
    expect(measure({ striping: { ...striping, plannedNodeCount: 2 } }).leftBytes).toBe(40);
    expect(measure({ striping, isApplying: true }).state).toBe("waiting");
    expect(measure({ striping, nodes: [node(1), node(2), node(3, dead)] }).state).toBe("done");
    expect(measure({ striping, nodes: [node(1), node(2), node(3, { freeBytes: 0 })] })).toMatchObject({
      leftBytes: 40,
      waitingReason: "The conversion waits because node-3 has no free space for parity.",
    });
  });

  test("stripes that will be widened are not done", () => {
    const narrow = { sets: stripeSets([[1], [2], [3], [4]], { parityCount: 2 }), clusterClass: "parity-2" } as const;
    const nodes = [1, 2, 3, 4, 5].map((nodeId) => node(nodeId));
    expect(measure({ ...narrow, nodes: nodes.slice(0, 4) }).state).toBe("done");
    expect(measure({ ...narrow, nodes })).toMatchObject({ state: "running", leftBytes: 200 });
  });

  test("it explains failed builds and stripes that are beyond repair", () => {
    const striping = { ...idle, isRunning: true, failureReason: "No route." };
    expect(measure({ striping }).waitingReason).toContain("No route.");
    expect(measure({ striping: { ...striping, bytesPerSecond: 50 } }).state).toBe("running");
    const sets = stripeSets([[1], [], []]);
    expect(measure({ ...back, sets, converting: sets.slice(0, 2) }).waitingReason).toContain("holdfast admin fsck");
  });

  test("back to replicas", () => {
    expect(measure(back)).toMatchObject({ state: "running", toReplicasBytes: 200, remainingMs: 10_000 });
    expect(measure({ ...back, isPaused: true }).state).toBe("paused");
    expect(measure({ ...back, nodes: [node(1), node(2), node(3, dead)] }).waitingReason).toContain("node-3 is online");
    const converting = stripeSets([[1], [2], [3]], { isDissolving: true }).slice(0, 2);
    expect(measure({ ...back, converting, nodes: [node(1), node(2), node(3, dead), node(4)] }).state).toBe("running");
    const full = [1, 2, 3].map((nodeId) => node(nodeId, { freeBytes: 0 }));
    expect(measure({ ...back, nodes: full }).waitingReason).toContain("too little free space");
    const pair = [countedSet({ nodeIds: [1, 2] })];
    const small = measure({ ...back, sets: pair, converting: pair, nodes: [node(1), node(2)] });
    expect(small.waitingReason).toContain("Add a machine, or choose a class with fewer replicas");
  });
});
