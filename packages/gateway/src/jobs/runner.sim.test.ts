import { HoldfastError, hourMs } from "@holdfast/base";
import { silentLogger } from "@holdfast/observability";
import { ReportPurpose, type ClaimJobRequest, type ReportJobRequest } from "@holdfast/proto/master/v1/jobs";
import { createSimWorld } from "@holdfast/runtime/sim";
import { expect, test } from "vitest";
import { JobRunner } from "./runner.ts";
import type { JobWorker, RunningJob } from "./worker.ts";

/** Starts two runners for one job, which is waiting whenever neither has it. The first one is beside the leader. */
function start(worker: Omit<JobWorker, "name">) {
  const world = createSimWorld(7);
  const job = { jobId: "webhook-1", kind: "webhook", title: "Delivery", machine: "", state: "waiting" };
  const [claimers, failures, wakes]: [string[], string[], (() => void)[]] = [[], [], []];
  const time = { skippedMs: 0 };
  const jobs = {
    listJobs: async () => ({ jobs: [{ job }] }),
    async claimJob({ machine }: ClaimJobRequest) {
      if (job.state !== "waiting") throw new HoldfastError("precondition", "Another gateway was faster.");
      job.state = "running";
      claimers.push(machine);
    },
    async reportJob({ purpose, failure }: ReportJobRequest) {
      if (purpose === ReportPurpose.RELEASE) failures.push(failure);
      return {};
    },
  };
  for (const name of ["first", "second"]) {
    const { timers, random, clock } = world.machine(name).startProcess();
    const deps = {
      masters: { jobs, isBesideLeader: () => name === "first" },
      feed: {
        whenReady: () => new Promise(() => undefined),
        listen: (listener: (message: object) => void) => wakes.push(() => listener({ isReset: true })),
      },
      clock: { monotonicMs: () => clock.monotonicMs() + time.skippedMs },
      ...{ timers, random, logger: silentLogger, signal: new AbortController().signal, machineName: () => name },
    };
    void new JobRunner(deps as unknown as ConstructorParameters<typeof JobRunner>[0], [{ ...worker, name: "webhook" }]);
  }
  /** The first runner hears of the job earlier than the second. */
  async function offer(): Promise<void> {
    job.state = "waiting";
    for (const wake of wakes) {
      wake();
      await world.runFor(100);
    }
    await world.runFor(2000);
  }
  return { world, claimers, failures, time, offer };
}

test("the gateway on the leader's machine claims a heavy job after the others", async () => {
  const { claimers, offer } = start({ avoidsLeader: true, run: async () => ({}) });
  await offer();
  expect(claimers).toEqual(["second"]);
});

test("a gateway at which a job has failed lets the others claim the next one", async () => {
  const { claimers, offer } = start({ run: async () => ({ hasFailed: true }) });
  await offer();
  await offer();
  expect(claimers).toEqual(["first", "second"]);
});

test("a job is released after six hours without progress", async () => {
  let sequence = 0;
  const { world, failures, time, offer } = start({
    run(job) {
      job.trackProgress(() => ({ position: { sequence } }));
      return new Promise((_resolve, reject) => job.signal.addEventListener("abort", reject));
    },
  });
  await offer();
  for (sequence of [1, 2, 2, 2]) {
    expect(failures).toEqual([]);
    time.skippedMs += 4 * hourMs;
    await world.runFor(1000);
  }
  expect(failures).toEqual(["The job made no progress for six hours."]);
});

test("a lease is not fresh after a pause, until the leader has confirmed it again", async () => {
  let running: RunningJob | undefined;
  const { world, time, offer } = start({ run: (job) => new Promise(() => (running = job)) });
  await offer();
  time.skippedMs += 6000;
  expect(running?.isLeaseFresh()).toBe(false);
  await world.runFor(1000);
  expect(running?.isLeaseFresh()).toBe(true);
});
