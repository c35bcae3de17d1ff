/** Measures what clusters with a few files cost while nobody uses them. */
import { randomBytes } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { minuteMs, sumOf } from "@holdfast/base";
import { percentile } from "@holdfast/tests-harness";
import { processTree } from "@holdfast/tests-harness/processes";
import type { Measurement } from "../measurement.ts";
import { buildOf, startHoldfast, thisBuild } from "./holdfast.ts";
import { openNetwork } from "./network.ts";
import { makeScratchFolder } from "./store.ts";
import type { VersusOptions } from "./versus.ts";

const fileCount = 300;
/** In this time, the first backup is made, the search index is closed and unused memory is released. */
const settleMs = 5 * minuteMs;
const runMs = 2 * minuteMs;

/** All clusters run at the same time, because they hardly compete for the processor. */
export async function measureRest(options: VersusOptions): Promise<readonly Measurement[]> {
  await using cleanup = new AsyncDisposableStack();
  const folder = await makeScratchFolder(cleanup);
  const layouts = [
    { name: "three machines", network: await openNetwork(cleanup, options.isOnLoopback), settings: {} },
    { name: "npm start", network: undefined, settings: {} },
    { name: "one master", network: undefined, settings: { HOLDFAST_MASTERS: "1", HOLDFAST_CHUNKSERVERS: "1" } },
  ];
  const clusters = [];
  for (const { name, network, settings } of layouts) {
    for (const build of [thisBuild, ...options.against.map(buildOf)]) {
      const place: { folder: string; cleanup: typeof cleanup } = {
        folder: path.join(folder, `${clusters.length}`),
        cleanup,
      };
      const layout = { network, hasProcesses: options.hasProcesses, protocol: "http" } as const;
      const { pids, holdfast } = await startHoldfast({ ...build, settings }, layout, place);
      for (let number = 0; number < fileCount; number++)
        await holdfast?.admin.put(`${number}.bin`, randomBytes(50_000));
      clusters.push({ what: `${name}, ${build.name}`, pids, percents: [] as number[] });
    }
  }
  await delay(settleMs * options.scale);
  for (let run = 0; run < options.runCount; run++) {
    const before = clusters.map(({ pids }) => runningMsOf(pids));
    await delay(runMs * options.scale);
    for (const [at, { pids, percents }] of clusters.entries())
      percents.push((100 * (runningMsOf(pids) - (before[at] ?? 0))) / (runMs * options.scale));
  }
  return clusters.map(({ what, percents }) => ({
    what,
    value: Number(percentile(percents, 0.5).toFixed(3)),
    unit: "% of a core",
    detail: percents.map((percent) => percent.toFixed(3)).join(", "),
  }));
}

/** Returns the processor time of all running threads. The steps of 10 ms that `cpuMsOf` has would be too coarse. */
function runningMsOf(pids: readonly number[]): number {
  const files = processTree(pids).flatMap((pid) =>
    readdirSync(`/proc/${pid}/task`).map((thread) => `/proc/${pid}/task/${thread}/schedstat`),
  );
  return sumOf(files, (file) => Number.parseInt(readFileSync(file, "utf8"), 10) / 1e6);
}
