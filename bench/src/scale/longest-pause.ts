import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { GCProfiler } from "node:v8";
import {
  RowMap,
  FullAccount,
  sendEveryCommand,
  sendEveryQuery,
  storeAccount,
  type RunStep,
} from "@holdfast/master/testing/limits";
import { openForFilling } from "@holdfast/master/testing/scale";
import type { Measurement } from "../measurement.ts";

const shownMax = 25;

/**
 * Sends every request for an account that reaches all limits, with the master's tables in LevelDB. Reports the requests
 * with the longest steps, in processor time of the main thread. Encoding a response for the network is not included.
 */
export async function measureLongestPause(breadth: number): Promise<readonly Measurement[]> {
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-pause-"));
  const store = new RowMap(await openForFilling(folder));
  const steps: { readonly name: string; readonly ms: number; readonly gcMs: number; readonly cost: number }[] = [];
  const run: RunStep = (name, meter, step) => {
    const profiler = new GCProfiler();
    profiler.start();
    const before = process.threadCpuUsage();
    try {
      return step();
    } finally {
      const { user, system } = process.threadCpuUsage(before);
      const gcMs = profiler.stop().statistics.reduce((sum, { cost }) => sum + cost / 1000, 0);
      steps.push({ name, ms: (user + system) / 1000, gcMs, cost: Math.round(meter.cost) });
    }
  };
  try {
    const account = new FullAccount(breadth);
    await storeAccount(account, store);
    sendEveryCommand(account, store, run);
    await sendEveryQuery(account, store, run);
  } finally {
    await store.close();
    await rm(folder, { recursive: true });
  }
  steps.sort((one, other) => other.ms - one.ms);
  const longest = [...Map.groupBy(steps, ({ name }) => name.split(" ")[0]).values()].flatMap((all) => all.slice(0, 1));
  const percentiles = [99, 99.9].map((percent) => ({
    what: `p${percent} of ${steps.length} steps`,
    value: Math.round(steps[Math.floor(steps.length * (1 - percent / 100))]?.ms ?? 0),
    unit: "ms",
  }));
  return [
    ...percentiles,
    ...longest
      .filter(({ name }, position) => position < shownMax || name.includes("Lifecycle"))
      .map(({ name, ms, gcMs, cost }) => ({
        what: name,
        value: Math.round(ms),
        unit: "ms",
        detail: `cost ${cost}, including ${Math.round(gcMs)} ms of garbage collection`,
      })),
  ];
}
