import { mebibyte } from "@holdfast/base";
import { expect, test } from "vitest";
import { releaseMemoryAfterWork } from "./memory-release.ts";
import { createSimWorld } from "./sim/sim-world.ts";

/** A process that shrinks to 100 MiB at each release. */
function simulatedProcess() {
  const world = createSimWorld(1);
  const { timers } = world.machine("m").startProcess();
  const seen = { releasesAtSeconds: [] as number[], cpuReadCount: 0 };
  const listeners = new Set<() => void>();
  const young = { mebibytes: 1 };
  let [mebibytes, cpuMs] = [150, 0];
  void releaseMemoryAfterWork(
    {
      residentBytes: () => mebibytes * mebibyte,
      youngGenerationBytes: () => young.mebibytes * mebibyte,
      cpuMs() {
        seen.cpuReadCount++;
        return cpuMs;
      },
      onCollection(listener) {
        listeners.add(listener);
        return () => listeners.delete(listener);
      },
      async release() {
        seen.releasesAtSeconds.push(Math.round(world.nowMs() / 1000));
        mebibytes = 100;
        young.mebibytes = 1;
      },
      noteGrowth: () => undefined,
    },
    timers,
  );
  /** Lets time pass while the process uses this share of a core, and grows by `grownMebibytes` at the beginning. */
  async function run(seconds: number, cpuShare: number, grownMebibytes = 0): Promise<void> {
    mebibytes += grownMebibytes;
    for (let second = 0; second < seconds; second++) {
      for (const listener of listeners) listener();
      await world.runFor(500);
      cpuMs += 1000 * cpuShare;
      await world.runFor(500);
    }
  }
  return { seen, run, young };
}

test("memory is released once after startup, and then nothing is checked until the process grows", async () => {
  const { seen, run } = simulatedProcess();
  await run(600, 0.03);
  await run(600, 0.03, 15);
  expect(seen).toEqual({ releasesAtSeconds: [5], cpuReadCount: 2 });
});

test("memory is released 35 seconds after work has ended, and not during the work or its short pauses", async () => {
  const { seen, run } = simulatedProcess();
  await run(10, 0);
  await run(60, 1, 200);
  await run(20, 0);
  await run(60, 1);
  await run(600, 0.03);
  expect(seen.releasesAtSeconds).toEqual([5, 185]);
});

test("light but steady work is not interrupted by releases", async () => {
  const { seen, run } = simulatedProcess();
  await run(10, 0);
  await run(600, 0.15, 50);
  expect(seen.releasesAtSeconds).toEqual([5]);
});

test("a client that causes a burst of work every 30 seconds does not prevent the release", async () => {
  const { seen, run } = simulatedProcess();
  await run(10, 0);
  await run(60, 1, 200);
  for (let poll = 0; poll < 10; poll++) {
    await run(28, 0.05);
    await run(2, 1);
  }
  expect(seen.releasesAtSeconds).toEqual([5, 120]);
});

test("growth is measured from the lowest size, because some memory is returned long after a release", async () => {
  const { seen, run } = simulatedProcess();
  await run(10, 0);
  await run(10, 0, -40);
  await run(60, 0, 20);
  expect(seen.releasesAtSeconds).toEqual([5, 55]);
});

test("work that only reuses the pages of the last release also leads to another release", async () => {
  const { seen, run, young } = simulatedProcess();
  await run(10, 0);
  young.mebibytes = 26;
  await run(600, 0);
  expect(seen.releasesAtSeconds).toEqual([5, 45]);
});
