import type { Figures, StoreRun } from "./turns.ts";
import type { Workload } from "./workloads.ts";

/** The results of several runs. Every run lists the same stores in the same order, starting with this build. */
export type Runs = readonly (readonly StoreRun[])[];

/** Describes a measure and how to compare it between stores. */
export interface Measure extends Pick<Workload, "what" | "goal" | "peer"> {
  readonly unit: string;
  /** Lower values are better, and `goal` is an upper limit for this build instead of a ratio. */
  readonly isCost?: boolean;
  /** Undefined if it was not measured. */
  readonly read: (run: StoreRun) => number | undefined;
}

/** A line of a table, and a group of bars in the chart. */
export interface Row extends Omit<Measure, "read"> {
  /** The medians of the runs, in the order of the stores. */
  readonly values: readonly number[];
  /**
   * The ratio of this build's value to that of the best other store, or of `peer`. Undefined if there is no such store.
   */
  readonly ratio: number | undefined;
  /** The ratio for each individual run. */
  readonly runRatios: readonly number[];
  /** Undefined if there is no goal, or if the store that the goal refers to was not measured. */
  readonly isGoalMet: boolean | undefined;
}

/** The measure of a workload. */
export function rateOf({ what, unit, goal, peer }: Pick<Workload, "what" | "unit" | "goal" | "peer">): Measure {
  const read = (run: StoreRun) => run.figures.get(what)?.rate;
  return {
    what,
    unit: `${unit}/s`,
    read,
    ...(goal === undefined ? {} : { goal }),
    ...(peer === undefined ? {} : { peer }),
  };
}

export const costs: readonly Measure[] = [
  { what: "memory at rest", unit: "MiB", goal: 280, isCost: true, read: ({ rest }) => rest?.mebibytes },
  { what: "memory after these runs", unit: "MiB", goal: 600, isCost: true, read: (run) => run.memoryAfter.mebibytes },
  { what: "processor at rest", unit: "% of a core", goal: 2, isCost: true, read: ({ rest }) => rest?.cpuPercent },
];

/** Returns a row for each measure that has results. */
export function rowsOf(runs: Runs, measures: readonly Measure[]): readonly Row[] {
  const names = namesOf(runs);
  return measures.flatMap(({ read, ...measure }) => {
    const values = mediansOf(runs, read);
    const [own] = values;
    if (own === undefined) return [];
    const { goal, peer, isCost = false } = measure;
    const ratioOf = ([first = 0, ...others]: readonly number[]): number | undefined => {
      const counted = others.filter((_, position) => peer === undefined || names[position + 1] === peer);
      const best = isCost ? Math.min(...counted) : Math.max(...counted);
      return counted.length === 0 || best === 0 ? undefined : first / best;
    };
    const ratio = ratioOf(values);
    const runRatios = runs.flatMap((run) => ratioOf(mediansOf([run], read)) ?? []);
    const isJudged = goal !== undefined && (isCost || ratio !== undefined);
    const isGoalMet = isJudged ? (isCost ? own <= goal : (ratio ?? 0) >= goal) : undefined;
    return [{ ...measure, values, ratio, runRatios, isGoalMet }];
  });
}

export function namesOf([run = []]: Runs): readonly string[] {
  return run.map(({ name }) => name);
}

/** For each store, the median of its runs. Empty if it was not measured. */
export function mediansOf(runs: Runs, read: Measure["read"]): readonly number[] {
  return namesOf(runs).flatMap((_, position) => {
    const sorted = runs
      .flatMap((run) => (run[position] && read(run[position])) ?? [])
      .sort((left, right) => left - right);
    const middle = sorted.slice(Math.floor((sorted.length - 1) / 2), Math.floor(sorted.length / 2) + 1);
    return middle.length === 0 ? [] : [middle.reduce((sum, value) => sum + value) / middle.length];
  });
}

/** For each store, the median of one figure of a workload. */
export function figureOf(runs: Runs, what: string, key: keyof Figures): readonly number[] {
  return mediansOf(runs, ({ figures }) => figures.get(what)?.[key]);
}

/** Formats a number for display, such as 1,234, 56, 7.8 or 0.12. */
export function formatNumber(value: number): string {
  const digits = value >= 10 ? 0 : value >= 1 ? 1 : 2;
  return value.toLocaleString("en", { minimumFractionDigits: digits, maximumFractionDigits: digits });
}
