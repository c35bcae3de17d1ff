import { rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { describeMachine, describeSteal } from "../report.ts";
import { drawChart } from "./chart.ts";
import { type Build, buildOf, type Layout, startHoldfast, thisBuild } from "./holdfast.ts";
import { startMinio, startSeaweed } from "./peers.ts";
import { costs, type Measure, namesOf, rateOf, rowsOf } from "./results.ts";
import { makeScratchFolder, type Place, requireRoom, type Store } from "./store.ts";
import { conditions, detailTable, headlines, summaryTable, whereBehind } from "./tables.ts";
import { runByTurns, type StoreRun } from "./turns.ts";
import { type Workload, workloads } from "./workloads.ts";

export interface VersusOptions extends Layout {
  /** Other checkouts, with their packages installed. */
  readonly against: readonly string[];
  /** The paths of the SeaweedFS and MinIO executables. */
  readonly weed: string | undefined;
  readonly minio: string | undefined;
  /** Only the rows whose names match. */
  readonly pattern: RegExp;
  readonly runCount: number;
  /** See `workloads`. */
  readonly scale: number;
  /** Where the chart of the comparison with the peers is written. */
  readonly chartFile: string | undefined;
}

/** This build and the stores that take turns with it. */
interface Comparison {
  readonly others: readonly ((place: Place) => Promise<Store>)[];
  readonly isWithPeers: boolean;
  readonly workloads: readonly Workload[];
  readonly measures: readonly Measure[];
  readonly runs: (readonly StoreRun[])[];
}

/** The number of bytes that one store writes during a run, plus a margin. */
export const storeBytesMax = 8e9;

/**
 * Runs the same workloads on this build and on other stores in turn, and prints the results as Markdown. This build is
 * compared first with the peers and then with each of the other builds, on new clusters each time. The stores do not
 * all run at once, because even an idle store uses processor time (a sixth of a core at commit 4a71fd04). That load
 * would favour Holdfast, because it slows down a peer that uses every core more than a build that uses only one.
 */
export async function measureVersus(options: VersusOptions): Promise<void> {
  await using cleanup = new AsyncDisposableStack();
  const folder = await makeScratchFolder(cleanup);
  const caption = captionOf(options);
  const comparisons = planComparisons(options, path.join(folder, "tree"));
  for (let number = 1; number <= options.runCount; number++)
    for (const comparison of comparisons) {
      console.error(`run ${number} of ${options.runCount}: starting ${comparison.others.length + 1} stores ...`);
      comparison.runs.push(await runOnce(comparison, options, path.join(folder, "stores")));
    }
  for (const comparison of comparisons) await report(comparison, caption, options.chartFile);
}

function planComparisons(options: VersusOptions, treePath: string): readonly Comparison[] {
  const { weed, minio, pattern } = options;
  const all = workloads(options.scale, treePath);
  const chosen = all.filter(({ what }) => pattern.test(what));
  if (chosen.length === 0 && !isRestWanted(options))
    throw new Error(`--workloads matches none of: ${[...all.map(({ what }) => what), "at rest"].join("; ")}`);
  const peers = [
    ...(weed === undefined ? [] : [(place: Place) => startSeaweed(weed, place)]),
    ...(minio === undefined ? [] : [(place: Place) => startMinio(minio, place)]),
  ];
  const shared = chosen.filter(({ isHoldfastOnly }) => isHoldfastOnly !== true);
  const isApart = options.hasProcesses || options.hasHosts;
  const withoutGoal = ({ goal: _goal, ...cost }: Measure): Measure => cost;
  const withPeers: Comparison = {
    others: peers,
    isWithPeers: true,
    workloads: shared,
    // The cost goals apply only when all roles share one process.
    measures: [...shared.map(rateOf), ...(isApart ? costs.map(withoutGoal) : costs)],
    runs: [],
  };
  const withBuilds = (builds: readonly Build[]): Comparison => ({
    others: builds.map((build) => (place) => startHoldfast(build, options, place)),
    isWithPeers: false,
    workloads: chosen,
    measures: [
      ...chosen.map(({ what, unit, goalApart = 1 }) => rateOf({ what, unit, goal: isApart ? goalApart : 1 })),
      ...costs.map(withoutGoal),
    ],
    runs: [],
  });
  const planned = [
    ...(peers.length > 0 ? [withPeers] : []),
    ...options.against.map((checkout) => withBuilds([buildOf(checkout)])),
  ];
  return planned.length > 0 ? planned : [withBuilds([])];
}

function isRestWanted({ pattern }: VersusOptions): boolean {
  return pattern.test("at rest");
}

async function runOnce(comparison: Comparison, options: VersusOptions, folder: string): Promise<readonly StoreRun[]> {
  const starts = [(place: Place) => startHoldfast(thisBuild, options, place), ...comparison.others];
  await requireRoom(starts.length * storeBytesMax * options.scale);
  await using cleanup = new AsyncDisposableStack();
  cleanup.defer(() => rm(folder, { recursive: true, force: true }));
  const stores: Store[] = [];
  for (const start of starts) stores.push(await start({ folder: path.join(folder, String(stores.length)), cleanup }));
  return await runByTurns(stores, comparison.workloads, isRestWanted(options) ? 10_000 * options.scale : 0);
}

async function report(
  { runs, measures, isWithPeers }: Comparison,
  caption: string,
  chartFile: string | undefined,
): Promise<void> {
  const rows = rowsOf(runs, measures);
  const parts = [
    summaryTable(runs, rows),
    `${caption} ${describeSteal()}`,
    ...(namesOf(runs).length > 1 ? [whereBehind(runs, rows)] : []),
  ];
  console.log(`\n${[...parts, detailTable(runs, rows), conditions(runs)].join("\n\n")}`);
  if (!isWithPeers || chartFile === undefined) return;
  await writeFile(chartFile, drawChart(namesOf(runs), rows));
  console.log(`\nFor the README:\n${headlines(runs, rows)}`);
}

/** Returns a caption that states what was run, where and when. */
export function captionOf({
  runCount,
  hasProcesses,
  hasHosts,
  scale,
}: Layout & Pick<VersusOptions, "runCount" | "scale">): string {
  const flags = `${hasProcesses ? " with `--processes`" : ""}${hasHosts ? " on hosts in network namespaces" : ""}`;
  const count = runCount === 1 ? "One run" : `Medians of ${runCount} runs`;
  const warning = scale === 1 ? "" : ` **Sizes and times were scaled by ${scale}: these figures are not comparable.**`;
  return `${count} of ${buildOf(thisBuild.checkout).name}${flags}. ${describeMachine()}.${warning}`;
}
