import { create } from "@bufbuild/protobuf";
import { MachineSchema } from "@holdfast/proto/machines/v1/machines";
import { GetClusterStatusResponseSchema } from "@holdfast/proto/master/v1/status";
import { Intent, Liveness } from "@holdfast/proto/model/v1/model";
import { expect, it } from "vitest";
import { FleetProgress } from "../../controllers/fleet-progress.ts";
import { noTargetLimit } from "../../controllers/repair/limit.ts";
import { stripeSets } from "../../controllers/testing/stripe-sets.ts";
import { describeCapacity } from "./capacity.ts";
import { chooseNextStep } from "./next-step.ts";
import { findSinglePointsOfFailure } from "./outages.ts";
import { checkProtection } from "./protection-problems.ts";
import { checkWork } from "./work-problems.ts";

/** Returns machines with one node each. The first three store a 2+1 stripe, and `first` overrides the first node. */
function viewOf(machineCount: number, first: object = {}, status: object = {}) {
  const ids = Array.from({ length: machineCount }, (_, position) => position + 1);
  const nodes = ids.map((nodeId) => ({
    nodeId,
    liveness: Liveness.LIVE,
    intent: Intent.ACTIVE,
    freeBytes: 600n,
    disks: [{ fileSystemId: `disk-${nodeId}`, sizeBytes: 1000n, usedBytes: 100n, freeBytes: 600n }],
    ...(nodeId === 1 ? first : {}),
  }));
  const settings = { storageClass: "parity-1", replication: 2, writeCopiesMin: 2, protection: { hasStripes: true } };
  return {
    status: create(GetClusterStatusResponseSchema, { ...settings, chunks: {}, nodes, ...status }),
    machines: ids.map((id) =>
      create(MachineSchema, { machineId: id, name: `m${id}`, liveness: "live", nodeIds: [id] }),
    ),
    voterIds: [],
    sets: stripeSets([[1], [2], [3]]),
    nowMs: 0,
    work: new FleetProgress(),
  };
}

const offline = { liveness: Liveness.DEAD, isSilent: true };
const short = { chunks: { under: 20n } };
const problemsOf = (view: ReturnType<typeof viewOf>) =>
  [...checkProtection(view), ...checkWork(view)].map(({ kind, severity }) => `${severity} ${kind}`);

it("is critical only if a stripe has no redundancy, no machine is free, and nobody planned it", () => {
  expect(problemsOf(viewOf(3))).toEqual([]);
  expect(problemsOf(viewOf(3, offline, short))).toEqual(["critical no_redundancy"]);
  expect(problemsOf(viewOf(4, offline, short))).toEqual(["warning copies_short"]);
  expect(problemsOf(viewOf(3, { ...offline, intent: Intent.MAINTENANCE }, short))).toEqual(["warning copies_short"]);
  expect(problemsOf(viewOf(3, { intent: Intent.FAILED }, short))).toEqual([
    "critical no_redundancy",
    "warning too_few_machines",
  ]);
});

it("does not warn about a conversion that an administrator has chosen, unless it cannot continue", () => {
  const raised = { storageClass: "replicas-3", replication: 3, chunks: { under: 20n, converting: 20n } };
  expect(problemsOf(viewOf(3, {}, raised))).toEqual(["notice converting"]);
  const paused = { ...raised, repair: { stoppedReason: "Repair is paused." } };
  expect(problemsOf(viewOf(3, {}, paused))).toEqual(["warning copies_short"]);
  expect(problemsOf(viewOf(3, {}, { ...raised, repair: { limit: noTargetLimit } }))).toEqual(["warning copies_short"]);
  const full = viewOf(3, {}, raised);
  full.work.isShortOfRoomToDissolve = true;
  expect(problemsOf(full)).toEqual(["warning copies_short"]);
});

it("warns about work that cannot finish, even if all files are protected", () => {
  const view = viewOf(4, { intent: Intent.DRAINING });
  view.work.setDrains(new Map([[1, { remainingMs: 0, blockedReasons: [] }]]));
  expect(problemsOf(view)).toEqual([]);
  view.work.setDrains(new Map([[1, { remainingMs: 0, blockedReasons: ["2 chunks need another node."] }]]));
  view.work.failingCopies = [{ chunkId: 7, sourceId: 1, targetId: 4, lengthBytes: 1, purpose: "drain" }];
  view.work.failingTasks.set("garbage", "no answer");
  expect(problemsOf(view)).toEqual(["warning replication_failing", "warning drain_blocked", "warning task_failing"]);
});

it("calls the holder of a member a single point of failure only if the stripe has no redundancy", () => {
  expect(findSinglePointsOfFailure(viewOf(4)).size).toBe(0);
  const points = [...findSinglePointsOfFailure(viewOf(4, offline))];
  expect(points.map(([{ name }, outage]) => `${name} ${outage}`)).toEqual(["m2 filesUnreadable", "m3 filesUnreadable"]);
});

it("counts parity as redundancy, and estimates the free space for stripes", () => {
  const stored = { fileBytes: 200, trashBytes: 0, uploadBytes: 0, trashedFileCount: 0 };
  const capacity = { fileBytes: 200n, replicaBytes: 100n, roomBytes: 1200n };
  expect(describeCapacity({ ...viewOf(3), stored })).toMatchObject(capacity);
  expect(describeCapacity({ ...viewOf(3, offline), stored })).toMatchObject({ fileBytes: 200n, roomBytes: 600n });
});

it("does not ask for a machine to be brought back if only one of its nodes was marked as failed", () => {
  const view = viewOf(4, offline, short);
  Object.assign(view.status.nodes[3] ?? {}, { intent: Intent.FAILED });
  Object.assign(view.machines[0] ?? {}, { liveness: "away" });
  expect([...checkProtection(view)][0]?.action).toMatch(/^Bring m1 back online/);
  expect(chooseNextStep(view, view.machines.slice(1))).toMatchObject({ action: "showMachine", machineId: 1 });
});
