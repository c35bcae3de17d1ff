import { create } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import {
  DrainNodeSchema,
  FleetCommandSchema,
  FleetControlService,
  FleetQueryService,
  GetChunkLedgerRequestSchema,
  GetHistoryRequestSchema,
  GetWeakestRequestSchema,
  ListFilesAtRiskRequestSchema,
  PredictRequestSchema,
  SetHousekeepingSchema,
  TransferLeadershipRequestSchema,
  TuningSchema,
  type GetChunkLedgerResponse,
  type GetHistoryResponse,
  type PredictRequest,
  type PredictResponse,
} from "@holdfast/proto/fleet/v1/fleet";
import { HistoryService, ReportFailedRequestsRequestSchema } from "@holdfast/proto/history/v1/history";
import { QueryService } from "@holdfast/proto/master/v1/queries";
import { ListEventsRequestSchema } from "@holdfast/proto/master/v1/status";
import { GetUsageRequestSchema, type GetUsageResponse } from "@holdfast/proto/master/v1/usage";
import { expect, test } from "vitest";
import { SimFleet, simChunkBytes } from "../test/sim-fleet.ts";
import { principalOfUser } from "./testing/wire-principal.ts";

function predict(fleet: SimFleet, question: PredictRequest["question"]): Promise<PredictResponse> {
  const request = create(PredictRequestSchema, { question });
  const answer = fleet.cluster.caller.call(FleetQueryService, (client, options) => client.predict(request, options));
  return fleet.cluster.world.settle(answer, 25_000);
}

function history(fleet: SimFleet, afterMs = 0n, rangeMs = 0n): Promise<GetHistoryResponse> {
  const request = create(GetHistoryRequestSchema, { afterMs, rangeMs });
  const answer = fleet.cluster.caller.call(FleetQueryService, (client, options) => client.getHistory(request, options));
  return fleet.cluster.world.settle(answer, 25_000);
}

const lost = (...nodeIds: number[]): PredictRequest["question"] => {
  return { case: "lostNodes", value: { $typeName: "holdfast.fleet.v1.NodeSet", nodeIds } };
};

test("a prediction matches what happens afterwards", async () => {
  const fleet = new SimFleet(1);
  await fleet.start(5, ["a", "a", "b", "b", "c"]);
  await fleet.store(20);
  await fleet.cluster.world.runFor(1000);
  const node = fleet.node(5);
  const one = await predict(fleet, lost(node.nodeId));
  const held = node.inventory.size;
  expect(one).toMatchObject({ filesLost: 0n, isRepairable: true, isWritable: true, refusal: "" });
  expect(one.chunksByCopiesLeft).toEqual([0n, 0n, BigInt(held), BigInt(20 - held)]);
  expect(one.bytesToCopy).toBe(BigInt(held * simChunkBytes));
  expect(one.fills.reduce((sum, { addedBytes }) => sum + Number(addedBytes), 0)).toBeCloseTo(held * simChunkBytes, -1);
  expect(one.summary).toContain("Without node-5: every chunk keeps a replica.");
  const three = await predict(fleet, lost(...fleet.nodes.slice(0, 3).map((other) => other.nodeId)));
  const gone = fleet.chunkIds.filter((chunkId) => !fleet.nodes.slice(3).some((other) => other.inventory.has(chunkId)));
  expect(three.filesLost).toBe(BigInt(gone.length));
  const most = await predict(fleet, lost(...fleet.nodes.map((other) => other.nodeId)));
  expect(most.filesLost).toBe(20n);
  expect(most.filesLostExamples).toContain("/file-1");
  expect(most).toMatchObject({ isRepairable: false, isWritable: false });
  node.kill();
  await fleet.cluster.world.runFor(11_000);
  const { chunks } = await fleet.cluster.status();
  expect(chunks?.missing).toBe(0n);
  await expect(predict(fleet, lost(77))).rejects.toMatchObject({ kind: "notFound" });
  await expect(predict(fleet, { case: "lostZone", value: "z" })).rejects.toMatchObject({ kind: "notFound" });
});

test("the prediction for a command contains its refusal; the weakest points are found", async () => {
  const fleet = new SimFleet(2);
  await fleet.start(3, ["a", "b", "c"]);
  await fleet.store(10);
  await fleet.cluster.world.runFor(1000);
  const command = { case: "drainNode", value: create(DrainNodeSchema, { nodeId: 1, reason: "" }) } as const;
  const value = create(FleetCommandSchema, { command });
  const drain = await predict(fleet, { case: "command", value });
  expect(drain.refusal).toContain("every chunk requires 3 replicas");
  expect(drain.summary).toContain("The command would be refused");
  await fleet.addNode("c");
  await fleet.cluster.world.runFor(2000);
  expect((await predict(fleet, { case: "command", value })).refusal).toBe("");
  const weakest = await fleet.cluster.world.settle(
    fleet.cluster.caller.call(FleetQueryService, (client, options) =>
      client.getWeakest(create(GetWeakestRequestSchema), options),
    ),
    25_000,
  );
  expect(weakest.node).toMatchObject({ chunksLost: 0n, chunksAtOne: 0n });
  expect(weakest.pair).toMatchObject({ chunksLost: 0n, filesLost: 0n });
  expect(weakest.pair?.chunksAtOne).toBeGreaterThan(0n);
  expect(weakest.zone).toMatchObject({ chunksLost: 0n });
});

test("a new leader does not report full disks before the nodes have reported", async () => {
  const fleet = new SimFleet(6);
  const { cluster } = fleet;
  await fleet.start(3);
  await fleet.store(1);
  await cluster.world.runFor(6000);
  const request = create(GetUsageRequestSchema, { principal: principalOfUser({ userId: 1n }) });
  const ask = (): Promise<GetUsageResponse> =>
    cluster.caller.call(QueryService, (client, options) => client.getUsage(request, options));
  const before = await cluster.world.settle(ask(), 25_000);
  expect(before.freeBytes).toBeGreaterThan(0n);
  for (const node of fleet.nodes) node.kill();
  const { id } = await cluster.leader();
  cluster.crash(id, "powerCut");
  const answer = ask();
  await cluster.world.runFor(7000);
  for (const node of fleet.nodes) node.start();
  expect((await cluster.world.settle(answer, 25_000)).freeBytes).toBe(before.freeBytes);
  await cluster.world.runFor(6000);
  const usedBytes = (await history(fleet)).samples.map((sample) => sample.usedBytes);
  expect(usedBytes).not.toHaveLength(0);
  expect(usedBytes).not.toContain(0n);
});

test("the history continues after a change of leader, in order and without duplicates", async () => {
  const fleet = new SimFleet(3);
  await fleet.start(3);
  await fleet.store(5);
  await fleet.cluster.world.runFor(30_000);
  const before = await history(fleet);
  expect(before.samples.length).toBeGreaterThanOrEqual(5);
  const { id } = await fleet.cluster.leader();
  fleet.cluster.crash(id, "powerCut");
  // Wait for a new leader first, because the old leader might be re-elected if it restarted immediately.
  await fleet.cluster.leader(20_000);
  await fleet.cluster.start(id);
  await fleet.cluster.world.runFor(20_000);
  const after = await history(fleet);
  const times = after.samples.map((sample) => sample.atMs);
  // The other masters may not have fetched the last sample before the crash.
  for (const sample of before.samples.slice(0, -1)) expect(times).toContain(sample.atMs);
  expect(times).toEqual([...new Set(times)].toSorted((left, right) => (left < right ? -1 : 1)));
  expect(after.samples.length).toBeGreaterThan(before.samples.length);
  expect(after.samples.at(-1)).toMatchObject({ nodesTotal: 3, nodesLive: 3, chunksHealthy: 5n });
  expect(after.samples.at(-1)?.nodes).toHaveLength(3);
  const newest = times.at(-2) ?? 0n;
  expect((await history(fleet, newest)).samples.map((sample) => sample.atMs)[0]).toBe(times.at(-1));
});

test("the history survives a restart of all masters and the loss of the leader's file, with a gap for the downtime", async () => {
  const fleet = new SimFleet(9);
  const { cluster } = fleet;
  await fleet.start(3);
  await fleet.store(2);
  // The first report is sent again, as after a lost answer.
  for (const reportId of ["first", "first", "second"]) {
    const request = create(ReportFailedRequestsRequestSchema, { reportId, count: 2 });
    const sent = cluster.caller.call(HistoryService, (client, options) =>
      client.reportFailedRequests(request, options),
    );
    await cluster.world.settle(sent, 25_000);
  }
  await cluster.world.runFor(70_000);
  const [first] = (await history(fleet)).samples;
  for (const id of cluster.ids) cluster.crash(id);
  await cluster.world.runFor(30_000);
  for (const id of [1, 2]) {
    const { process } = cluster.processOn(`master-${id}`);
    await cluster.world.settle(process.disk.remove("/data/history"), 1000);
    process.crash();
    await cluster.start(id);
  }
  await cluster.leader();
  await cluster.start(3);
  await cluster.world.runFor(20_000);
  // The master with the file is now permanently gone, and the new leader had no file.
  cluster.crash(3);
  const { samples } = await history(fleet, 0n, 24n * 3_600_000n);
  expect(samples[0]).toMatchObject({ fromMs: first?.fromMs, chunksHealthy: 2n, fileCount: 2n, mastersLive: 3 });
  expect(samples.reduce((sum, { failedRequests = 0n }) => sum + failedRequests, 0n)).toBe(4n);
  const gapsMs = samples.slice(1).map(({ fromMs }, position) => Number(fromMs - (samples[position]?.atMs ?? 0n)));
  expect(gapsMs.filter((gapMs) => gapMs > 0)).toEqual([expect.toSatisfy((gapMs) => gapMs > 30_000 && gapMs < 55_000)]);
});

test("elections and a repair are events, also if another leader ends the repair", async () => {
  const fleet = new SimFleet(8);
  const { cluster } = fleet;
  await fleet.start(4);
  await fleet.store(12);
  const request = create(ListEventsRequestSchema, { kinds: ["failure", "election", "repair"] });
  const told = async (): Promise<readonly string[]> => {
    const answer = cluster.caller.call(QueryService, (client, options) => client.listEvents(request, options));
    const { events } = await cluster.world.settle(answer, 25_000);
    return events.map(({ summary, detail }) => `${summary} (${detail})`).toReversed();
  };
  const shortCount = fleet.node(1).inventory.size;
  fleet.node(1).kill();
  for (let count = 0; count < 600 && !(await told()).join().includes("Repair started"); count++)
    await cluster.world.runFor(100);
  const { id } = await cluster.leader();
  cluster.crash(id, "powerCut");
  await cluster.world.runFor(30_000);
  expect(await told()).toEqual([
    expect.stringContaining(`master-${id} was elected leader (it had just started and found no leader; term`),
    expect.stringContaining("node-1 went offline (no heartbeat for"),
    `Repair started (${shortCount} chunks with too few replicas)`,
    expect.stringContaining(`was elected leader (master-${id} stopped responding; term`),
    expect.stringContaining("Repair ended: every chunk has 3 replicas (after"),
  ]);
});

test("the ledger contains why and by whom a replica was removed, and which other replicas existed", async () => {
  const fleet = new SimFleet(4);
  await fleet.start(5);
  await fleet.store(10);
  const node = fleet.node(1);
  const [chunkId = 0] = node.inventory.keys();
  const value = create(DrainNodeSchema, { nodeId: node.nodeId, reason: "" });
  await fleet.administer({ case: "drainNode", value });
  await fleet.until(() => node.inventory.size === 0);
  await fleet.cluster.world.runFor(3000);
  const ask = (id: number): Promise<GetChunkLedgerResponse> =>
    fleet.cluster.world.settle(
      fleet.cluster.caller.call(FleetQueryService, (client, options) =>
        client.getChunkLedger(create(GetChunkLedgerRequestSchema, { chunkId: BigInt(id) }), options),
      ),
      25_000,
    );
  const { entries } = await ask(chunkId);
  const kinds = entries.map((entry) => entry.kind);
  expect(kinds.slice(0, 3)).toEqual(["placed", "placed", "placed"]);
  const trim = entries.find((entry) => entry.kind === "trimOrdered");
  expect(trim).toMatchObject({ nodeId: node.nodeId, reason: "drained", actor: "controller:repair" });
  // Balancing may have moved replicas since, but the evidence is from the time of the removal.
  const placedNodeIds = entries.filter((entry) => entry.kind === "placed").map((entry) => entry.nodeId);
  expect(placedNodeIds).toEqual(expect.arrayContaining([...(trim?.evidenceNodeIds ?? [])]));
  expect(trim?.evidenceNodeIds).not.toContain(node.nodeId);
  expect(trim?.evidenceNodeIds).toHaveLength(3);
  expect(kinds.at(-1)).toBe("trimmed");
  expect(entries.find((entry) => entry.kind === "placed" && entry.reason === "drain")).toBeDefined();
  await expect(ask(9999)).rejects.toMatchObject({ kind: "notFound" });
});

test("files with too few replicas are listed, the worst first, and no others", async () => {
  const fleet = new SimFleet(5);
  await fleet.start(5);
  await fleet.store(12);
  const { world, caller } = fleet.cluster;
  const request = create(ListFilesAtRiskRequestSchema);
  const list = () =>
    world.settle(
      caller.call(FleetQueryService, (client, options) => client.listFilesAtRisk(request, options)),
      25_000,
    );
  await world.runFor(1000);
  expect(await list()).toMatchObject({ files: [], hasMore: false });
  await fleet.administer({ case: "setHousekeeping", value: create(SetHousekeepingSchema, { isRepairPaused: true }) });
  for (const node of fleet.nodes.slice(0, 2)) node.kill();
  await world.runFor(12_000);
  const onDisks = fleet.chunkIds
    .map((chunkId, position) => ({ path: `/file-${position + 1}`, replicaCount: fleet.replicaCountOf(chunkId) }))
    .filter(({ replicaCount }) => replicaCount < 3);
  const listed = (await list()).files.map(({ path, replicaCount }) => ({ path, replicaCount }));
  expect(new Set(onDisks.map(({ replicaCount }) => replicaCount))).toEqual(new Set([1, 2]));
  expect(new Set(listed)).toEqual(new Set(onDisks));
  expect(listed).toEqual(listed.toSorted((left, right) => left.replicaCount - right.replicaCount));
});

test("a repair delay that is set at run time postpones repair until the delay is reset", async () => {
  const fleet = new SimFleet(7);
  await fleet.start(4);
  await fleet.store(6);
  await fleet.cluster.world.runFor(3000);
  const tune = (repairDelayMs: bigint) =>
    fleet.administer({ case: "setTuning", value: create(TuningSchema, { repairDelayMs }) });
  const isWhole = () => fleet.chunkIds.every((chunkId) => fleet.replicaCountOf(chunkId) === 3);
  await tune(3_600_000n);
  expect(await fleet.fleet()).toMatchObject({ repairDelayMs: 3_600_000n, tuning: { repairDelayMs: 3_600_000n } });
  fleet.node(1).kill();
  expect(await fleet.until(isWhole, 25_000)).toBe(false);
  await tune(0n);
  expect(await fleet.until(isWhole, 25_000)).toBe(true);
});

test("the leader reports why it was elected, and transfers leadership to a master that responds", async () => {
  const fleet = new SimFleet(6);
  await fleet.start(1);
  const { cluster } = fleet;
  const leader = async () =>
    must(
      (await cluster.status()).masters.find(({ role }) => role === "leader"),
      "one leads",
    );
  const transfer = (masterId: number) => {
    const request = create(TransferLeadershipRequestSchema, { masterId });
    const answer = cluster.caller.call(FleetControlService, (client, call) => client.transferLeadership(request, call));
    return cluster.world.settle(answer, 25_000);
  };
  const first = await leader();
  expect(first.election).toMatchObject({ cause: "start", previousLeaderId: 0 });
  const secondId = (first.masterId % 3) + 1;
  await transfer(secondId);
  await cluster.world.runFor(1500);
  const handedOver = { cause: "transfer", previousLeaderId: first.masterId };
  expect(await leader()).toMatchObject({ masterId: secondId, election: handedOver });
  await transfer(secondId);
  expect((await leader()).term).toBe(first.term + 1n);
  cluster.crash(secondId);
  await cluster.world.runFor(5000);
  expect((await leader()).election).toMatchObject({ cause: "timeout", previousLeaderId: secondId });
  const lags = (await cluster.status()).masters.map(({ masterId, lagEntries }) => [masterId, lagEntries]);
  expect(lags).toEqual([1, 2, 3].map((masterId) => [masterId, masterId === secondId ? undefined : 0n]));
  await expect(transfer(secondId)).rejects.toMatchObject({ kind: "precondition" });
  await expect(transfer(9)).rejects.toMatchObject({ kind: "notFound" });
});
