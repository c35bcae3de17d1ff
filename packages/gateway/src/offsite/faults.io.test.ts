import { randomBytes } from "node:crypto";
import { HoldfastError, minuteMs, must, plainBytes } from "@holdfast/base";
import type { TargetCall } from "@holdfast/offsite/testing";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { JobKind, JobState } from "@holdfast/proto/offsite/v1/model";
import { followRealTime } from "@holdfast/runtime/sim";
import { expect, inject, test } from "vitest";
import { once } from "../fs/limits/incoming-bytes.ts";
import { apiOf, storeFile } from "../testing/calls.ts";
import { startSimulatedGateway } from "../testing/simulated-gateway.ts";
import { createBackupKey, SimulatedOffsite } from "../testing/simulated-offsite.ts";

const location = "s3://backups/holdfast";

/** Starts a cluster with a target. Only its second gateway runs jobs, so that a test can kill that one. */
async function start() {
  const offsite = new SimulatedOffsite();
  const simulated = await startSimulatedGateway(
    {},
    {
      createOffsiteWorker: (name, ports) =>
        name === "gateway-2" ? offsite.createOffsiteWorker(name, ports) : undefined,
    },
  );
  const { gateway, world, cluster, settle, scope } = simulated;
  const { caller } = await simulated.signIn();
  const api = () => apiOf(gateway, caller, scope());
  let runner = simulated.addGateway();
  const backupKey = await createBackupKey(simulated);
  // Creating the repository uses the thread pool, for which simulated time does not wait.
  const realTime = followRealTime(world);
  const settings = { name: "cloud", location, keepDaily: 1 };
  await api().addTarget({ settings, credentials: { accessKeyId: "id", secretAccessKey: "secret" } });
  await realTime.stop();
  const trimmedIds = new Set<number>();
  cluster.onApplied(({ events }) =>
    events.forEach(
      (event) => event.kind === "trimOrdered" && event.reason === "purged" && trimmedIds.add(event.chunkId),
    ),
  );
  const files = new Map<string, Uint8Array>();
  const getJob = async (jobId: string) => must((await settle(api().getJob({ jobId }))).job, "the job exists");
  return {
    ...simulated,
    api,
    caller,
    files,
    trimmedIds,
    target: offsite.targetAt(location),
    getJob,
    readNewest: () => offsite.readNewest(location, backupKey),
    /** Stores files with new content at the same time, so that small ones share a pack. */
    write: (names: readonly string[], lengthBytes: number) =>
      settle(
        Promise.all(
          names.map((name) => {
            const content = plainBytes(randomBytes(lengthBytes));
            files.set(name, content);
            const file = { parentId: 0n, name, conflict: ConflictPolicy.REPLACE, lengthBytes, source: once(content) };
            return storeFile(gateway.files(caller, scope()), file);
          }),
        ),
      ),
    async purge(names: readonly string[]) {
      for (const name of names) {
        await settle(gateway.files(caller, scope()).remove({ path: `/${name}` }, { isPermanent: true }));
        files.delete(name);
      }
    },
    startJob: async (kind: JobKind = JobKind.BACKUP) =>
      (await settle(api().startJob({ targetName: "cloud", kind }))).jobId,
    async untilEnded(jobId: string) {
      while ((await getJob(jobId)).result === undefined) await world.runFor(200);
      return getJob(jobId);
    },
    runner: () => runner,
    killRunner: () => runner.process.crash(),
    stopRunner: () => settle(runner.gateway.stop()),
    restartRunner: () => void (runner = simulated.addGateway()),
  };
}

type Cluster = Awaited<ReturnType<typeof start>>;

/** Makes the job wait before the first call to the target that matches. Returns once it waits, or once the job has ended. */
async function pauseAt({ target, world, getJob }: Cluster, jobId: string, matches: (call: TargetCall) => boolean) {
  const gate = Promise.withResolvers<void>();
  target.before = (call) => {
    if (!matches(call)) return undefined;
    target.before = undefined;
    return gate.promise;
  };
  while (target.before !== undefined && (await getJob(jobId)).result === undefined) await world.runFor(20);
  const isPaused = target.before === undefined;
  target.before = undefined;
  return isPaused ? gate : undefined;
}

const isMetadata = ({ method, name }: TargetCall): boolean => method === "put" && name.startsWith("parts/");

const faults: Record<string, (cluster: Cluster, gate: PromiseWithResolvers<void>) => Promise<void>> = {
  "its machine dies": async ({ killRunner, advanceDate, restartRunner }) => {
    killRunner();
    await advanceDate(minuteMs);
    restartRunner();
  },
  "the leader dies": async ({ setMastersDown, world }, gate) => {
    setMastersDown(true);
    gate.resolve();
    await world.runFor(300);
    setMastersDown(false);
  },
  "the connection to the target breaks": async (_cluster, gate) =>
    gate.reject(new HoldfastError("unavailable", "It broke.")),
};

test.each(Object.entries(faults))("a backup and its prune lose nothing if %s at any step", async (_name, fault) => {
  const cluster = await start();
  const { write, purge, startJob, untilEnded, readNewest, files } = cluster;
  await write(["kept", "changing"], 150_000);
  await untilEnded(await startJob());
  // A step is a call to the target, but a series of reads counts once, because it gets longer with every backup. The
  // short form tries only one step, in the middle of the run.
  const [firstStep, lastStep] = inject("isSoak") ? [0, Infinity] : [15, 15];
  for (let step = firstStep; step <= lastStep; step++) {
    await purge(["changing"]);
    await write(["changing"], 150_000);
    const jobId = await startJob();
    let [stepCount, wasReading] = [0, false];
    const gate = await pauseAt(cluster, jobId, ({ method, name }) => {
      const isReading = method === "get" && name.startsWith("objects/");
      const isNewStep = !isReading || !wasReading;
      wasReading = isReading;
      return isNewStep && stepCount++ === step;
    });
    if (gate === undefined) return expect(step).toBeGreaterThan(30);
    await fault(cluster, gate);
    // A broken target fails the job, and the newest snapshot must be whole even then. Other faults only interrupt it.
    const { state, result } = await untilEnded(jobId);
    if (state !== JobState.SUCCEEDED) {
      expect(result?.error).toBe("It broke.");
      await readNewest();
      expect((await untilEnded(await startJob())).state).toBe(JobState.SUCCEEDED);
    }
    expect(await readNewest()).toEqual(files);
    expect((await untilEnded(await startJob(JobKind.VERIFY_FULL))).result).toMatchObject({
      verification: { problems: [] },
    });
  }
});

test("a snapshot has the state of one moment, although files are deleted, replaced and compacted during the backup", async () => {
  const cluster = await start();
  const { write, purge, startJob, untilEnded, readNewest, files, world, trimmedIds } = cluster;
  await write(["alone", "a", "b", "c", "d"], 5000);
  await write(["deleted", "replaced"], 200_000);
  await write(["staged"], 100);
  const before = new Map(files);
  const jobId = await startJob();
  const gate = must(await pauseAt(cluster, jobId, isMetadata), "the job uploads metadata");
  let hasCompacted = false;
  cluster.cluster.onApplied(({ events }) => void (hasCompacted ||= events.some(({ kind }) => kind === "extentsMoved")));
  await purge(["staged", "a", "b", "c", "deleted", "replaced"]);
  await write(["replaced", "new"], 70_000);
  while (!hasCompacted) await world.runFor(1000);
  await world.runFor(2000);
  expect(trimmedIds.size).toBe(0);
  gate.resolve();
  expect(await untilEnded(jobId)).toMatchObject({ state: JobState.SUCCEEDED, attemptCount: 1 });
  expect(await readNewest()).toEqual(before);
  await world.runFor(2000);
  // Both large files had four chunks, and the small files shared one. The staged file never had a chunk.
  expect(trimmedIds.size).toBe(9);
});

test.each(["dies", "is cancelled"])("deleted files are freed once the job that holds them %s", async (how) => {
  const cluster = await start();
  const { write, purge, startJob, world, trimmedIds, settle, api } = cluster;
  await write(["deleted"], 200_000);
  const jobId = await startJob();
  await pauseAt(cluster, jobId, isMetadata);
  await purge(["deleted"]);
  await world.runFor(2000);
  expect(trimmedIds.size).toBe(0);
  if (how === "dies") cluster.killRunner();
  else await settle(api().cancelJob({ jobId }));
  await cluster.advanceDate(how === "dies" ? minuteMs : 2000);
  await world.runFor(2000);
  expect(trimmedIds.size).toBe(4);
});

test("a gateway that stops hands its job back, and the next gateway uploads only what is missing", async () => {
  const cluster = await start();
  const { write, startJob, untilEnded, getJob, readNewest, files } = cluster;
  await write(["large"], 1_000_000);
  const jobId = await startJob();
  let objectCount = 0;
  const gate = await pauseAt(
    cluster,
    jobId,
    ({ method, name }) => method === "put" && name.startsWith("objects/") && ++objectCount === 6,
  );
  const stopped = cluster.stopRunner();
  gate?.resolve();
  await stopped;
  expect((await getJob(jobId)).state).toBe(JobState.WAITING);
  cluster.restartRunner();
  expect((await untilEnded(jobId)).result?.snapshot?.uploadedBytes).toBeLessThan(600_000);
  expect(await readNewest()).toEqual(files);
});

test("a bucket of the cluster itself is refused as a target", async () => {
  const { api, gateway, caller, scope, settle } = await start();
  const request = { name: "backups", isReadOnly: false, folderId: 0n, lifetimeMs: 0n };
  const credentials = await settle(gateway.s3Keys.create(caller, request, scope()));
  const refusal = "This S3 key belongs to this cluster";
  await expect(settle(api().addTarget({ settings: { name: "own", location }, credentials }))).rejects.toThrow(refusal);
  await expect(settle(api().changeTarget({ settings: { name: "cloud", location }, credentials }))).rejects.toThrow(
    refusal,
  );
});

// This test needs a minute of simulated time. The tests above also cover resuming a job.
if (inject("isSoak"))
  test("a machine that cannot reach the nodes writes no snapshot, and the job is resumed", async () => {
    const { write, startJob, untilEnded, getJob, readNewest, files, runner, world } = await start();
    await write(["file"], 100_000);
    const { bytes } = runner();
    const working = { ...bytes };
    bytes.readInBackground = () => Promise.reject(new HoldfastError("unavailable", "No route to the node."));
    const jobId = await startJob();
    while ((await getJob(jobId)).attemptCount < 2) await world.runFor(1000);
    Object.assign(bytes, working);
    expect((await untilEnded(jobId)).result?.snapshot).toMatchObject({ missingChunkCount: 0n });
    expect(await readNewest()).toEqual(files);
  });
