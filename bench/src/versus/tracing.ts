import { rm } from "node:fs/promises";
import path from "node:path";
import { percentile, startTraceCollector } from "@holdfast/tests-conformance";
import { startHoldfast, thisBuild } from "./holdfast.ts";
import { makeScratchFolder, requireRoom, type Store } from "./store.ts";
import { type Figures, runByTurns, type StoreRun } from "./turns.ts";
import { captionOf, storeBytesMax, type VersusOptions } from "./versus.ts";
import { type Workload, workloads } from "./workloads.ts";

const rowsDefault = /16 KiB .*16 clients|lookups|3 MB/;

/**
 * Measures what tracing costs. Four clusters of this build take turns: two without tracing, whose difference shows the
 * noise of the measurement, one with the default sampling ratio, and one that traces every request.
 */
export async function measureTracing(options: VersusOptions): Promise<void> {
  if (options.hasHosts) throw new Error("--hosts is not supported, because the hosts cannot reach the collector.");
  await using cleanup = new AsyncDisposableStack();
  const folder = await makeScratchFolder(cleanup);
  const on = { HOLDFAST_TRACE_ENDPOINT: cleanup.use(await startTraceCollector()).endpoint };
  const variants = {
    off: {},
    "off again": {},
    "default ratio": on,
    "every request": { ...on, HOLDFAST_TRACE_RATIO: "1" },
  };
  const pattern = options.pattern.test("") ? rowsDefault : options.pattern;
  const chosen = workloads(options.scale, path.join(folder, "tree")).filter(({ what }) => pattern.test(what));
  await requireRoom(Object.keys(variants).length * storeBytesMax * options.scale);
  const runs: (readonly StoreRun[])[] = [];
  while (runs.length < options.runCount) {
    await using running = new AsyncDisposableStack();
    running.defer(() => rm(path.join(folder, "stores"), { recursive: true, force: true }));
    const stores: Store[] = [];
    for (const [name, settings] of Object.entries(variants)) {
      const place = { folder: path.join(folder, "stores", String(stores.length)), cleanup: running };
      stores.push(await startHoldfast({ ...thisBuild, name, settings }, options, place));
    }
    runs.push(await runByTurns(stores, chosen, 0));
  }
  const names = Object.keys(variants);
  console.log(`\n${tableOf("Processor time for each operation", "cpuMs", { names, chosen, runs })}`);
  console.log(`\n${tableOf("Operations per second", "rate", { names, chosen, runs })}\n\n${captionOf(options)}`);
}

interface Results {
  readonly names: readonly string[];
  readonly chosen: readonly Workload[];
  readonly runs: readonly (readonly StoreRun[])[];
}

/** Returns a Markdown table with the median change of one figure, compared with the first cluster of the same run. */
function tableOf(title: string, figure: keyof Figures, { names, chosen, runs }: Results): string {
  const rows = chosen.map(({ what }) => {
    const valueOf = (run: readonly StoreRun[], at: number): number => run[at]?.figures.get(what)?.[figure] ?? NaN;
    const changes = names.slice(1).map((_name, at) => {
      const percent =
        100 *
        (percentile(
          runs.map((run) => valueOf(run, at + 1) / valueOf(run, 0)),
          0.5,
        ) -
          1);
      return `${percent < 0 ? "" : "+"}${percent.toFixed(1)} %`;
    });
    return [what, ...changes];
  });
  const head = [`${title}, compared with tracing off`, ...names.slice(1)];
  return [head, head.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}
