import { create } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import type { Gateway, RequestScope } from "@holdfast/gateway";
import { GetClusterStatusRequestSchema } from "@holdfast/proto/master/v1/status";
import { createSimWorld } from "@holdfast/runtime/sim";
import { expect, test } from "vitest";
import { ReplicaChecker } from "../checkers/replica-checker.ts";
import { PatientCaller } from "../workload/patient-caller.ts";
import { simulatedUser } from "../world/process-configs.ts";
import { SimulatedCluster } from "../world/simulated-cluster.ts";
import { drawShape } from "../world/world-shape.ts";

const calm = { masterCount: 3, gatewayCount: 1, chunkSizeBytes: 72 * 1024, delayMsMax: 0.5, breakProbability: 0 };

/** A whole cluster without faults, whose disks are checked at every event. */
async function startCluster() {
  const world = createSimWorld(1);
  const shape = { ...drawShape(world.random), ...calm, lineBytesPerMs: 100_000, diskMsPerMiB: 2, spareNodeCount: 0 };
  const cluster = new SimulatedCluster(world, shape);
  const violations: string[] = [];
  const report = (violation: string): void => void violations.push(violation);
  const checker = new ReplicaChecker({ world, machines: cluster.nodes.map(({ machine }) => machine), report });
  cluster.onApplied((batch) => checker.onApplied(batch));
  cluster.start();
  const gateways = () =>
    cluster.gateways.flatMap(({ running: gateway, process }) => (gateway && process ? [{ gateway, process }] : []));
  const process = world.machine("client").startProcess();
  const patient = new PatientCaller({ process, random: world.random.fork("client"), gateways, report });
  const call = async <T>(work: (gateway: Gateway, scope: RequestScope) => Promise<T>): Promise<T> => {
    const outcome = await world.settle(patient.call(work), 60_000);
    if (outcome.kind === "refused") throw outcome.error;
    return outcome.value;
  };
  await world.runFor(5000);
  const attempt = { ...simulatedUser, ip: "10.0.0.99", client: "test", channel: "cli", keepSignedIn: false } as const;
  const session = await call((gateway, scope) => gateway.sessions.signIn(attempt, scope));
  const caller = must("caller" in session ? session.caller : undefined, "the account needs no code");

  const files: { readonly entryId: bigint; readonly versionId: bigint; readonly bytes: Uint8Array }[] = [];
  const upload = async (count: number): Promise<void> => {
    for (let left = count; left > 0; left--) {
      const bytes = world.random.bytes(6000);
      const stored = await call((gateway, scope) => {
        const source = (async function* () {
          yield bytes;
        })();
        const target = { parent: { path: "/" }, name: `${files.length}` };
        return gateway.files(caller, scope).write(target, { source, lengthBytes: bytes.length });
      });
      files.push({ ...stored, bytes });
    }
  };
  const verify = async (): Promise<void> => {
    for (const { entryId, versionId, bytes } of files) {
      const parts = await call(async (gateway, scope) => {
        const file = await gateway.files(caller, scope).open({ id: entryId }, versionId);
        const read: Uint8Array[] = [];
        for await (const part of file.read({ offsetBytes: 0, lengthBytes: file.sizeBytes }, scope)) read.push(part);
        return read;
      });
      expect(Buffer.concat(parts).equals(bytes)).toBe(true);
    }
    expect(violations).toEqual([]);
  };
  const status = () =>
    call((gateway, scope) => gateway.masters.queries.getClusterStatus(create(GetClusterStatusRequestSchema), scope));
  return { world, cluster, staged: checker.clusterInfo.staged, upload, verify, status };
}

test("only files that are uploaded in a series are staged, and the status waits for their pack", async () => {
  const { world, staged, upload, verify, status } = await startCluster();
  await upload(1);
  await world.runFor(1500);
  await upload(1);
  expect(staged.size).toBe(0);
  await upload(5);
  expect(staged.size).toBeGreaterThan(0);
  await verify();
  await upload(3);
  const { stagedFileCount, chunks } = await status();
  expect([staged.size, stagedFileCount, chunks?.under]).toEqual([0, 0, 0n]);
  await verify();
});

test("while the leader reaches no node, staged files are read and reported, and uploads go to the nodes", async () => {
  const { world, cluster, staged, upload, verify, status } = await startCluster();
  await upload(3);
  const waitingCount = staged.size;
  expect(waitingCount).toBeGreaterThan(0);
  for (const node of cluster.nodes) node.machine.pause();
  expect((await status()).stagedFileCount).toBe(waitingCount);
  for (const node of cluster.nodes) node.machine.resume();
  await upload(3);
  await verify();
  expect(await world.runUntil(() => staged.size === 0, 10_000)).toBe(true);
  await verify();
});

test("a power cut of all machines at each step of a move loses nothing", async () => {
  const { world, cluster, staged, upload, verify } = await startCluster();
  let isGranted = false;
  cluster.onApplied(({ actor }) => (isGranted ||= actor === "controller:staging"));
  const leftCounts: number[] = [];
  for (let afterMs = 0; leftCounts.at(-1) !== 0; afterMs += 1.5) {
    while (staged.size < 2) await upload(1);
    isGranted = false;
    expect(await world.runUntil(() => isGranted, 1000)).toBe(true);
    await world.runFor(afterMs);
    leftCounts.push(staged.size);
    for (const host of cluster.hosts()) host.powerCut();
    cluster.start();
    expect(await world.runUntil(() => staged.size === 0, 20_000)).toBe(true);
    await world.runFor(1500);
  }
  expect(leftCounts.length).toBeGreaterThan(2);
  await verify();
});
