import { create } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import { MachineSchema } from "@holdfast/proto/machines/v1/machines";
import { ChunkHealthSchema, GetClusterStatusResponseSchema } from "@holdfast/proto/master/v1/status";
import { Intent, Liveness } from "@holdfast/proto/model/v1/model";
import { expect, it } from "vitest";
import { groupByMachine } from "./machines.ts";
import { findProblems } from "./problems.ts";
import { describeTolerance, findMustStay } from "./tolerance.ts";

const dayMs = 86_400_000n;
const nowMs = 100n * dayMs;

/** Three sound machines, of which the first two have a gateway; the fields replace those of attic. */
function viewWith(attic: { machine?: object; condition?: object; master?: object; node?: object; view?: object }) {
  const names = ["cellar", "attic", "slip"];
  const ids = [1, 2, 3];
  const of = (id: number) => (id === 2 ? attic : {});
  const status = create(GetClusterStatusResponseSchema, {
    index: 50_000n,
    replication: 3,
    writeCopiesMin: 2,
    masters: ids.map((id) => ({
      masterId: id,
      name: `master-${id}`,
      role: "follower",
      standing: "member",
      appliedIndex: 49_990n,
      ...of(id).master,
    })),
    nodes: ids.map((id) => ({ nodeId: id, liveness: Liveness.LIVE, intent: Intent.ACTIVE, ...of(id).node })),
  });
  const sound = {
    version: "1",
    diskUsedBytes: 85n,
    diskFreeBytes: 15n,
    backupAtMs: nowMs - dayMs,
    backupIntervalMs: dayMs,
  };
  const machines = ids.map((id) =>
    create(MachineSchema, {
      machineId: id,
      name: must(names[id - 1], "three names"),
      liveness: "live",
      nodeIds: [id],
      masterIds: [id],
      wantsMaster: true,
      hasGateway: id < 3,
      gatewayUrl: id < 3 ? `http://10.0.0.${id}` : "",
      condition: { ...sound, isGatewayRunning: id < 3, ...of(id).condition },
      ...of(id).machine,
    }),
  );
  return {
    status,
    machines,
    voterIds: ids,
    sets: [{ nodeIds: ids, heldCount: 1 }],
    nowMs: Number(nowMs),
    ...attic.view,
  };
}

it.each([
  ["Any one machine can fail now. Files would stay readable and writable.", "", {}],
  ["Any one machine can fail now. Files would stay readable and writable.", "", { machine: { zone: "roof" } }],
  [
    "cellar must not fail now. It holds the only gateway. Any one other machine can fail.",
    "Make attic a gateway.",
    { machine: { hasGateway: false, gatewayUrl: "" } },
  ],
  [
    "cellar must not fail now. It holds the only gateway.",
    "--host",
    { machine: { gatewayUrl: "http://127.0.0.1:8080" } },
  ],
  ["attic must not fail now. It holds the only replicas", "Wait", { view: { sets: [{ nodeIds: [2], heldCount: 1 }] } }],
  [
    "cellar must not fail now. The masters would have no majority.",
    "Make attic a master.",
    { machine: { wantsMaster: false }, view: { voterIds: [1] } },
  ],
  ["cellar and slip must not fail now. The masters would", "Wait", { master: { standing: "joining" } }],
  ["cellar and slip must not fail now. Too few nodes", "problem", { node: { diskState: "full" } }],
  [
    "No machine may fail now.",
    "Start attic again.",
    { machine: { liveness: "away" }, master: { role: "unreachable" } },
  ],
])("says what can fail: %s %s", (sentence, nextStep, attic) => {
  const view = viewWith(attic);
  const told = describeTolerance(view, findMustStay(view));
  expect(`${told.sentence} ${told.detail}`).toContain(sentence);
  expect(told.nextStep).toContain(nextStep);
  expect(told.canLoseAny).toBe(nextStep === "");
});

it.each([
  ["attic is dead", { machine: { liveness: "away", masterIds: [], hasGateway: false } }],
  ["attic is dead", { machine: { liveness: "away" }, master: { role: "unreachable" } }],
  ["master-2 is away", { master: { role: "unreachable" } }],
  ["master-2 is behind", { master: { appliedIndex: 1n } }],
  ["attic: its clock is 2 minutes behind", { node: { clockAheadMs: -120_000n } }],
  ["The disk of attic is 86 % full", { condition: { diskUsedBytes: 86n, diskFreeBytes: 14n } }],
  [
    "The disk of n:/more is 90 % full",
    { node: { name: "n", disks: [{ path: "/more", sizeBytes: 100n, capacityBytes: 10n, freeBytes: 10n }] } },
  ],
  ["The machines run different versions", { condition: { version: "2" } }],
  ["The certificate of attic ends in 12 days", { condition: { certificateEndsAtMs: nowMs + 12n * dayMs } }],
  ["The last backup on attic is 3 days old", { condition: { backupAtMs: nowMs - 3n * dayMs } }],
  ["node-1 on attic keeps failing", { condition: { failing: [{ name: "node-1", reason: "It ended 5 times." }] } }],
  ["Other users can read keys of the cluster", { condition: { openKeyFiles: ["/data/authority.pem"] } }],
  ["The gateway of cellar lacks SMS", { condition: { gatewayFeatures: ["SMS"] } }],
])("warns of this and nothing else: %s", (title, attic) => {
  expect(findProblems(viewWith(attic))).toMatchObject([{ title, severity: "warning" }]);
});

it.each([
  ["nothing", {}, { action: "addMachine", isUrgent: false }],
  ["a dead node", { liveness: Liveness.DEAD }, { action: "showNode", nodeId: 2, isUrgent: true }],
  ["a drill", { liveness: Liveness.DEAD, drillIds: [1n] }, { action: "", isUrgent: false }],
  ["too few nodes", { intent: Intent.FAILED }, { action: "addMachine", isUrgent: true }],
])("on one machine, the next step answers what is wrong: %s", (_name, node, step) => {
  const machines = [create(MachineSchema, { machineId: 1, name: "cellar", liveness: "live", nodeIds: [1, 2, 3] })];
  const view = viewWith({ node, view: { machines } });
  expect(describeTolerance(view, findMustStay(view))).toMatchObject(step);
});

it("says that a whole zone can fail only if each one can", () => {
  const view = viewWith({});
  for (const machine of view.machines) machine.zone = machine.name;
  expect(describeTolerance(view, findMustStay(view)).detail).toContain("also without a whole zone");
});

it("does not advise replacing a node that a drill has stopped", () => {
  const actionWith = (drillIds: bigint[]) =>
    findProblems(viewWith({ node: { liveness: Liveness.DEAD, drillIds } })).find(({ kind }) => kind === "node_away")
      ?.action;
  expect(actionWith([])).toContain("replace it");
  expect(actionWith([1n])).toBe("A drill runs on it, and ends by itself.");
});

it("names a dead machine before what follows from it, also when a new leader has not heard its supervisor", () => {
  const { status, ...view } = viewWith({ node: { liveness: Liveness.DEAD, deadSinceMs: 7n } });
  const short = create(GetClusterStatusResponseSchema, {
    ...status,
    masters: [],
    chunks: create(ChunkHealthSchema, { under: 5n }),
  });
  const rows = view.machines.map((machine) => ({
    ...machine,
    masters: [],
    secretSha256: new Uint8Array(),
    isRemoved: false,
    replicationGoal: 0,
  }));
  const machines = groupByMachine(short, rows, { livenessOf: () => "unknown", conditionOf: () => undefined });
  expect(machines.map(({ liveness }) => liveness)).toEqual(["unknown", "away", "unknown"]);
  expect(findProblems({ ...view, status: short, machines })).toMatchObject([
    { title: "attic is dead", severity: "warning", sinceMs: 7n },
    { kind: "copies_short" },
    { kind: "reports_pending", severity: "notice", title: "The new leader has no report of cellar and slip yet" },
  ]);
});

it("names a node that has yet to report, although its machine has", () => {
  expect(findProblems(viewWith({ node: { name: "node-2", liveness: Liveness.UNSPECIFIED } }))).toMatchObject([
    { kind: "reports_pending", title: "The new leader has no report of node-2 yet" },
  ]);
});

it("expects no report of a machine without a supervisor", () => {
  expect(findProblems(viewWith({ machine: { machineId: 0, liveness: "unknown" } }))).toEqual([]);
});

it("says when one disk holds everything, and what that costs", () => {
  const withNodesOn = (...fileSystemIds: string[]) => {
    const view = viewWith({});
    const status = create(GetClusterStatusResponseSchema, {
      replication: 3,
      masters: [{ role: "leader", fileSystemId: "a" }],
      nodes: fileSystemIds.map((fileSystemId) => ({ disks: [{ fileSystemId }] })),
    });
    return findProblems({ ...view, status, machines: view.machines.slice(0, 1) });
  };
  expect(withNodesOn("a", "a", "a", "a")).toMatchObject([
    { kind: "one_disk", severity: "notice", cause: expect.stringContaining("3 times their size") },
  ]);
  expect(withNodesOn("a", "b")).toEqual([]);
});

it("leads to fsck when chunks are missing, and asks only for nodes that are away", () => {
  const actionWith = (liveness: Liveness) => {
    const status = create(GetClusterStatusResponseSchema, {
      chunks: { missing: 1n },
      nodes: [{ name: "n", liveness }],
    });
    return findProblems({ ...viewWith({}), status }).find(({ kind }) => kind === "chunks_missing")?.action;
  };
  expect(actionWith(Liveness.LIVE)).toMatch(/^No node is away.*admin fsck/);
  expect(actionWith(Liveness.DEAD)).toMatch(/^Bring back n\..*admin fsck/);
});
