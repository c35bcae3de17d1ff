import { create } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import { MachineSchema } from "@holdfast/proto/machines/v1/machines";
import { ChunkHealthSchema, GetClusterStatusResponseSchema } from "@holdfast/proto/master/v1/status";
import { Intent, Liveness } from "@holdfast/proto/model/v1/model";
import { expect, it } from "vitest";
import { groupByMachine } from "./machines.ts";
import { chooseNextStep } from "./next-step.ts";
import { findSinglePointsOfFailure } from "./outages.ts";
import { findProblems } from "./problems.ts";
import { describeTolerance } from "./tolerance.ts";

const dayMs = 86_400_000n;
const nowMs = 100n * dayMs;

/** Returns three healthy machines, of which the first two have a gateway. The argument overrides fields of "attic". */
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
  const healthy = {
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
      condition: { ...healthy, isGatewayRunning: id < 3, ...of(id).condition },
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

function rowsOf({ machines }: Pick<ReturnType<typeof viewWith>, "machines">) {
  const stored = { masters: [], secretSha256: new Uint8Array(), isRemoved: false, replicationGoal: 0 };
  return machines.map((machine) => ({ ...machine, ...stored }));
}

it.each([
  ["The cluster can survive the loss of any one machine. Files would stay readable and writable.", "", {}],
  [
    "The cluster can survive the loss of any one machine. Files would stay readable and writable.",
    "",
    { machine: { zone: "roof" } },
  ],
  [
    "cellar is a single point of failure. If cellar failed, no gateway would be left. The cluster can survive the loss of any other machine.",
    "Add the gateway role to attic.",
    { machine: { hasGateway: false, gatewayUrl: "" } },
  ],
  [
    "cellar is a single point of failure. If cellar failed, no gateway would be left.",
    "--host",
    { machine: { gatewayUrl: "http://127.0.0.1:8080" } },
  ],
  [
    "The cluster can survive the loss of any one machine.",
    "",
    { machine: { gatewayUrl: "http://127.0.0.1:8081" }, condition: { isGatewayOnAllAddresses: true } },
  ],
  [
    "attic is a single point of failure. If attic failed, some files would become unreadable",
    "Wait",
    { view: { sets: [{ nodeIds: [2], heldCount: 1 }] } },
  ],
  [
    "cellar is a single point of failure. If cellar failed, the masters would lose their majority.",
    "Add the master role to attic.",
    { machine: { wantsMaster: false }, view: { voterIds: [1] } },
  ],
  [
    "cellar and slip are single points of failure. If one of them failed, the masters would",
    "Wait",
    { master: { standing: "joining" } },
  ],
  [
    "cellar and slip are single points of failure. If one of them failed, too few nodes",
    "problem",
    { node: { diskState: "full" } },
  ],
  [
    "Every online machine is a single point of failure.",
    "Restart attic.",
    { machine: { liveness: "away" }, master: { role: "unreachable" } },
  ],
])("describes the fault tolerance: %s %s", (sentence, nextStep, attic) => {
  const view = viewWith(attic);
  const told = describeTolerance(view, findSinglePointsOfFailure(view));
  expect(`${told.sentence} ${told.detail}`).toContain(sentence);
  expect(told.nextStep).toContain(nextStep);
  expect(told.canLoseAny).toBe(nextStep === "");
});

it("reports that uploads have stopped once fewer nodes work than an upload needs", () => {
  const view = viewWith({ node: { liveness: Liveness.DEAD } });
  const isStopped = () => findProblems(view).some(({ kind }) => kind === "uploads_stopped");
  view.status.chunks = create(ChunkHealthSchema);
  expect(isStopped()).toBe(false);
  must(view.status.nodes[0], "there are three nodes").diskState = "failed";
  expect(isStopped()).toBe(true);
});

it("promises no fault tolerance while files are already unreadable", () => {
  const view = viewWith({ view: { sets: [{ nodeIds: [], heldCount: 1 }] } });
  view.status.chunks = create(ChunkHealthSchema, { missing: 1n });
  const told = describeTolerance(view, findSinglePointsOfFailure(view));
  expect(told).toMatchObject({ canLoseAny: false, sentence: "Some files are already unreadable." });
});

it.each([
  ["attic is offline", { machine: { liveness: "away", masterIds: [], hasGateway: false } }],
  ["attic is offline", { machine: { liveness: "away" }, master: { role: "unreachable" } }],
  ["master-2 is offline", { master: { role: "unreachable" } }],
  ["master-2 is catching up", { master: { appliedIndex: 1n } }],
  ["attic: its clock is 2 minutes behind", { node: { clockAheadMs: -120_000n } }],
  ["The disk of attic is 86 % full", { condition: { diskUsedBytes: 86n, diskFreeBytes: 14n } }],
  [
    "The disk of n:/more is 90 % full",
    { node: { name: "n", disks: [{ path: "/more", sizeBytes: 100n, capacityBytes: 10n, freeBytes: 10n }] } },
  ],
  ["A disk on n has failed", { node: { name: "n", intent: Intent.DRAINING, disks: [{ state: "failed" }] } }],
  ["The state of a disk on n is unknown", { node: { name: "n", disks: [{ isCheckOverdue: true }] } }],
  ["The scrub on n is overdue", { node: { name: "n", scrub: { isOverdue: true } } }],
  ["The machines run different versions", { condition: { version: "2" } }],
  ["The certificate of attic expires in 12 days", { condition: { certificateEndsAtMs: nowMs + 12n * dayMs } }],
  ["The log archive on attic is 3 days behind", { condition: { archiveLagMs: 3n * dayMs } }],
  ["The last backup on attic is 3 days old", { condition: { backupAtMs: nowMs - 3n * dayMs } }],
  ["The backup key is lost, unless you have saved it", { view: { backupKeyLostWith: "shed" } }],
  ["node-1 on attic keeps failing", { condition: { failing: [{ name: "node-1", reason: "It ended 5 times." }] } }],
  ["Other local users can read the cluster's keys", { condition: { openKeyFiles: ["/data/authority.pem"] } }],
  ["The gateway on cellar is not set up for SMS", { condition: { gatewayFeatures: ["SMS"] } }],
])("reports exactly one warning: %s", (title, attic) => {
  expect(findProblems(viewWith(attic))).toMatchObject([{ title, severity: "warning" }]);
});

it.each([
  ["nothing", {}, { action: "addMachine", isUrgent: false }],
  ["a dead node", { liveness: Liveness.DEAD }, { action: "showNode", nodeId: 2, isUrgent: true }],
  ["a drill", { liveness: Liveness.DEAD, drillIds: [1n] }, { action: "", isUrgent: false }],
  ["too few nodes", { intent: Intent.FAILED }, { action: "addMachine", isUrgent: true }],
])("on one machine, the next step addresses the current problem: %s", (_name, node, step) => {
  const machines = [create(MachineSchema, { machineId: 1, name: "cellar", liveness: "live", nodeIds: [1, 2, 3] })];
  const view = viewWith({ node, view: { machines } });
  expect(describeTolerance(view, findSinglePointsOfFailure(view))).toMatchObject(step);
});

it("says that a whole zone can fail only if that is true for every zone", () => {
  const view = viewWith({});
  for (const machine of view.machines) machine.zone = machine.name;
  expect(describeTolerance(view, findSinglePointsOfFailure(view)).detail).toContain("even if a whole zone failed");
});

it("warns for a day that a node found a wrong SHA-256, and then shows a notice until a week has passed", () => {
  const problemAfter = (days: number) => {
    const wrongSha256 = { chunkId: 7n, foundAtMs: nowMs - BigInt(days) * dayMs };
    return findProblems(viewWith({ node: { wrongSha256 } })).find(({ kind }) => kind === "checksum_wrong");
  };
  expect([0, 1, 7].map((days) => problemAfter(days)?.severity)).toEqual(["warning", "notice", undefined]);
  expect(problemAfter(0)?.cause).toContain("chunk 7");
});

it("does not rely on a gateway that no machine reaches, unless that is true of all gateways", () => {
  const judge = (closed: RegExp) => {
    const reasonOf = (kind: string, host: unknown) => (closed.test(`${kind} ${String(host)}`) ? "closed" : undefined);
    const view = viewWith({ machine: { host: "10.0.0.2" }, view: { reachability: { reasonOf } } });
    const kinds = findProblems(view).map(({ kind }) => kind);
    return [describeTolerance(view, findSinglePointsOfFailure(view)).sentence, kinds.includes("gateway_unreachable")];
  };
  expect(judge(/gateway 10/)).toEqual(["cellar is a single point of failure.", true]);
  expect(judge(/gateway/)).toEqual(["The cluster can survive the loss of any one machine.", false]);
  expect(judge(/host 10/)).toEqual(["It is unknown whether the cluster can survive the loss of a machine.", false]);
});

it("does not advise replacing a node that a drill has stopped", () => {
  const actionWith = (drillIds: bigint[]) =>
    findProblems(viewWith({ node: { liveness: Liveness.DEAD, drillIds } })).find(({ kind }) => kind === "node_away")
      ?.action;
  expect(actionWith([])).toContain("replace it");
  expect(actionWith([1n])).toBe("A failure drill is running on this node and will end automatically.");
});

it("lists an offline machine before its consequences, even if a new leader has no report from its supervisor", () => {
  const { status, ...view } = viewWith({ node: { liveness: Liveness.DEAD, deadSinceMs: 7n } });
  const short = create(GetClusterStatusResponseSchema, {
    ...status,
    masters: [],
    chunks: create(ChunkHealthSchema, { under: 5n }),
  });
  const machines = groupByMachine(short, rowsOf(view), { livenessOf: () => "unknown", conditionOf: () => undefined });
  expect(machines.map(({ liveness }) => liveness)).toEqual(["unknown", "away", "unknown"]);
  expect(findProblems({ ...view, status: short, machines })).toMatchObject([
    { title: "attic is offline", severity: "warning", sinceMs: 7n },
    { kind: "copies_short" },
    { kind: "reports_pending", severity: "notice", title: "Waiting for cellar and slip to report to the new leader" },
  ]);
});

it("does not call a machine offline while its node is online, even if its supervisor's report is late", () => {
  const view = viewWith({ node: { liveness: Liveness.DEAD } });
  const status = { ...view.status, masters: [] };
  const machines = groupByMachine(status, rowsOf(view), { livenessOf: () => "away", conditionOf: () => undefined });
  expect(findProblems({ ...view, status, machines })).toMatchObject([
    { kind: "machine_away", subject: "attic" },
    { kind: "supervisor_silent", subject: "cellar" },
    { kind: "supervisor_silent", subject: "slip" },
  ]);
});

it("names only the online machine when everything depends on it", () => {
  const view = viewWith({ machine: { liveness: "away" }, node: { liveness: Liveness.SUSPECT } });
  const pair = { ...view, machines: view.machines.slice(0, 2), sets: [{ nodeIds: [2], heldCount: 1 }] };
  expect(describeTolerance(pair, findSinglePointsOfFailure(pair)).sentence).toBe(
    "Everything depends on one machine, cellar.",
  );
});

it("names a node that has yet to report, although its machine has", () => {
  expect(findProblems(viewWith({ node: { name: "node-2", liveness: Liveness.UNSPECIFIED } }))).toMatchObject([
    { kind: "reports_pending", title: "Waiting for node-2 to report to the new leader" },
  ]);
});

it("expects no report from a machine without a supervisor", () => {
  expect(findProblems(viewWith({ machine: { machineId: 0, liveness: "unknown" } }))).toEqual([]);
});

it("reports a cluster that is on one disk, and the space that its replicas use", () => {
  const withNodesOn = (...fileSystemIds: string[]) => {
    const view = viewWith({});
    const status = create(GetClusterStatusResponseSchema, {
      replication: 3,
      masters: [{ role: "leader", fileSystemId: "a" }],
      nodes: fileSystemIds.map((fileSystemId) => ({ disks: [{ fileSystemId }] })),
    });
    const offsite = { targets: [], runningNames: [], recipient: "", nowMs: 0 };
    return findProblems({ ...view, status, offsite, machines: view.machines.slice(0, 1) });
  };
  expect(withNodesOn("a", "a", "a", "a")).toMatchObject([
    { kind: "one_disk", severity: "notice", cause: expect.stringContaining("3 times their size") },
  ]);
  expect(withNodesOn("a", "b")).toMatchObject([{ kind: "offsite_none" }]);
});

it("suggests fsck when chunks are missing, and asks to bring back only nodes that are offline", () => {
  const problemWith = (liveness: Liveness) => {
    const status = create(GetClusterStatusResponseSchema, {
      chunks: { missing: 1n },
      nodes: [{ name: "n", liveness }],
    });
    return findProblems({ ...viewWith({}), status }).find(({ kind }) => kind === "chunks_missing");
  };
  expect(problemWith(Liveness.LIVE)?.action).toMatch(/^No node is offline/);
  expect(problemWith(Liveness.DEAD)).toMatchObject({
    action: expect.stringMatching(/^Bring n back online/),
    command: "holdfast admin fsck",
    helpPage: "administration/recover-from-a-failure",
  });
});

it("does not advise restarting a machine that has been replaced", () => {
  const view = viewWith({ machine: { name: "slip", liveness: "away" }, node: { liveness: Liveness.DEAD } });
  const online = view.machines.filter(({ liveness }) => liveness === "live");
  expect(chooseNextStep(view, online).nextStep).toBe(
    "Wait until the replicas of the replaced machine slip have been rebuilt. If this makes no progress, check that repair is running and that the new machine has enough disk space.",
  );
});

it.each(["live", "away"])("lists a node that is marked as failed while its machine is %s", (liveness) => {
  const problems = findProblems(viewWith({ machine: { liveness }, node: { name: "n", intent: Intent.FAILED } }));
  expect(problems).toContainEqual(expect.objectContaining({ kind: "node_failed", subject: "n", severity: "notice" }));
});
