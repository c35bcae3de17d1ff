/** Turns the results of several runs into rows of medians, and compares them with the goals. */
import type { Runs, StoreRun } from "./runs.ts";
import type { Figures } from "./turns.ts";
import { rowNames, type Workload } from "./workloads.ts";

/** A figure that is compared between stores. */
export interface Measure {
  readonly what: string;
  readonly unit: string;
  /** Lower values are better. */
  readonly isCost?: boolean;
  /** Returns undefined if the figure was not measured. */
  readonly read: (run: StoreRun) => number | undefined;
}

/** A line of a table, and a group of bars in the chart. */
export interface Row extends Omit<Measure, "read"> {
  /** The medians of the runs, in the order of the stores. */
  readonly values: readonly (number | undefined)[];
}

export interface Goal {
  readonly measure: Measure;
  /** The store that the goal is relative to. If it is undefined, the limit is in the measure's unit. */
  readonly relativeTo?: "MinIO" | "replicas-3" | "earlier build";
  /** An upper limit for a cost, and a lower limit for a rate. */
  readonly limit: number;
}

export interface Verdict extends Goal {
  /** This build's median, or the ratio of the medians. It is undefined if a figure was not measured. */
  readonly value: number | undefined;
  readonly runValues: readonly number[];
  readonly isMet: boolean | undefined;
}

type NumericFigure = Exclude<keyof Figures, "roundP50sMs">;

export function readFigure(what: string, key: NumericFigure): Measure["read"] {
  return ({ figures }) => figures.get(what)?.[key];
}

export function rateOf({ what, unit }: Pick<Workload, "what" | "unit">): Measure {
  return { what, unit: `${unit}/s`, read: readFigure(what, "rate") };
}

export function cpuOf({ what, unit }: Pick<Workload, "what" | "unit">): Measure {
  const amount = unit === "MB" ? "GB" : `1,000 ${unit}`;
  return { what, unit: `core-seconds per ${amount}`, isCost: true, read: readFigure(what, "cpuMs") };
}

function burstCostOf(what: string, steady: string): Measure {
  const read: Measure["read"] = ({ figures }) =>
    ratioOf(figures.get(what)?.cpuMs, (figures.get(steady)?.cpuMs ?? 0) / 100);
  return { what, unit: "% of the processor time under steady load", isCost: true, read };
}

/** The measures other than the rate and the processor time of a workload. */
export const costs = {
  distantGet: {
    what: rowNames.distantGet,
    unit: "ms at the slowest machine",
    isCost: true,
    read: ({ figures }) => figures.get(rowNames.distantGet)?.roundP50sMs.reduce((left, right) => Math.max(left, right)),
  },
  mainThread: {
    what: `busiest main thread in a ${rowNames.largePut}`,
    unit: "core-seconds per GB",
    isCost: true,
    read: readFigure(rowNames.largePut, "mainThreadMs"),
  },
  elections: {
    what: `elections in all rows with a ${rowNames.largePut}`,
    unit: "count",
    isCost: true,
    read({ figures }) {
      const rows = [...figures].filter(([what]) => what.startsWith(rowNames.largePut));
      const counts = rows.flatMap(([, { electionCount }]) => electionCount ?? []);
      return counts.length === 0 ? undefined : counts.reduce((sum, count) => sum + count);
    },
  },
  otherUser: {
    what: `another user's 16 KiB GET during a ${rowNames.largePut}`,
    unit: "p99 in ms",
    isCost: true,
    read: readFigure(rowNames.watchedPut, "otherUserP99Ms"),
  },
  smallBurst: burstCostOf(rowNames.smallBurst, rowNames.smallPut),
  largeBurst: burstCostOf(rowNames.largeBurst, rowNames.steadyPut),
  memoryAtRest: { what: "memory at rest", unit: "MiB", isCost: true, read: ({ rest }) => rest?.mebibytes },
  memoryAfterLoad: {
    what: "memory two minutes after load",
    unit: "MiB",
    isCost: true,
    read: (run) => run.memoryAfterLoad?.mebibytes,
  },
  cpuAtRest: { what: "processor at rest", unit: "% of a core", isCost: true, read: ({ rest }) => rest?.cpuPercent },
} as const satisfies Record<string, Measure>;

/** The goals for three machines and S3. Those for the earlier build were set against commit b56f2c7a. */
export const goals: readonly Goal[] = [
  ...(
    [
      { what: rowNames.rename, unit: "files", limit: 0.65 },
      { what: rowNames.delete, unit: "files", limit: 0.7 },
      { what: rowNames.smallPut, unit: "files", limit: 0.8 },
      { what: rowNames.lonePut, unit: "files", limit: 0.8 },
      { what: rowNames.largePut, unit: "MB", limit: 0.72 },
      { what: rowNames.photoPut, unit: "MB", limit: 0.8 },
      { what: rowNames.stripedGet, unit: "MB", limit: 0.8 },
      { what: rowNames.smallGet, unit: "files", limit: 1 },
      { what: rowNames.head, unit: "files", limit: 1 },
      { what: rowNames.photoGet, unit: "MB", limit: 1 },
      { what: rowNames.largeGet, unit: "MB", limit: 1 },
    ] as const
  ).map((row): Goal => ({ measure: cpuOf(row), relativeTo: "earlier build", limit: row.limit })),
  { measure: rateOf({ what: rowNames.smallGet, unit: "files" }), relativeTo: "MinIO", limit: 3 },
  { measure: rateOf({ what: rowNames.head, unit: "files" }), relativeTo: "MinIO", limit: 3.2 },
  { measure: rateOf({ what: rowNames.smallPut, unit: "files" }), relativeTo: "MinIO", limit: 1.25 },
  { measure: rateOf({ what: rowNames.photoPut, unit: "MB" }), relativeTo: "MinIO", limit: 0.58 },
  // This goal is meant for `--tls`.
  { measure: rateOf({ what: rowNames.largePut, unit: "MB" }), relativeTo: "MinIO", limit: 0.55 },
  { measure: rateOf({ what: rowNames.photoGet, unit: "MB" }), relativeTo: "earlier build", limit: 1 },
  { measure: rateOf({ what: rowNames.largeGet, unit: "MB" }), relativeTo: "earlier build", limit: 1 },
  { measure: costs.distantGet, limit: 5 },
  { measure: costs.elections, limit: 0 },
  // Differences of less than a tenth are noise.
  { measure: costs.smallBurst, limit: 110 },
  { measure: costs.largeBurst, limit: 110 },
  { measure: costs.memoryAtRest, relativeTo: "earlier build", limit: 1 },
  { measure: costs.memoryAfterLoad, relativeTo: "earlier build", limit: 1 },
  { measure: costs.memoryAtRest, limit: 330 },
  { measure: costs.memoryAfterLoad, limit: 520 },
];

/** Judges a goal. If `hasEarlierBuild` is set, the second store of each run is that build. */
export function judge(runs: Runs, goal: Goal, hasEarlierBuild: boolean): Verdict {
  const { measure, relativeTo, limit } = goal;
  const earlierPosition = hasEarlierBuild ? 1 : -1;
  const position = relativeTo === "earlier build" ? earlierPosition : namesOf(runs).indexOf(relativeTo ?? "");
  const valueOf = (some: Runs): number | undefined => {
    const values = mediansOf(some, measure.read);
    return relativeTo === undefined ? values[0] : ratioOf(values[0], values[position]);
  };
  const value = valueOf(runs);
  const isMet = value === undefined ? undefined : measure.isCost === true ? value <= limit : value >= limit;
  return { ...goal, value, isMet, runValues: runs.flatMap((run) => valueOf([run]) ?? []) };
}

export function ratioOf(own: number | undefined, other: number | undefined): number | undefined {
  return own === undefined || other === undefined || other === 0 ? undefined : own / other;
}

/** Returns a row for each measure that has results for this build. */
export function rowsOf(runs: Runs, measures: readonly Measure[]): readonly Row[] {
  return measures
    .map(({ read, ...measure }) => ({ ...measure, values: mediansOf(runs, read) }))
    .filter(({ values }) => values[0] !== undefined);
}

export function namesOf([run = []]: Runs): readonly string[] {
  return run.map(({ name }) => name);
}

/** Returns the median of each store's runs, or undefined for a store that was not measured. */
export function mediansOf(runs: Runs, read: Measure["read"]): readonly (number | undefined)[] {
  return namesOf(runs).map((_, position) => {
    const sorted = runs
      .flatMap((run) => (run[position] && read(run[position])) ?? [])
      .sort((left, right) => left - right);
    const middle = sorted.slice(Math.floor((sorted.length - 1) / 2), Math.floor(sorted.length / 2) + 1);
    return middle.length === 0 ? undefined : middle.reduce((sum, value) => sum + value) / middle.length;
  });
}

/** Formats a number for display, such as 1,234, 56, 7.8 or 0.12. An unknown value is shown as a dash. */
export function formatNumber(value: number | undefined): string {
  if (value === undefined) return "-";
  const digits = value >= 10 ? 0 : value >= 1 ? 1 : 2;
  return value.toLocaleString("en", { minimumFractionDigits: digits, maximumFractionDigits: digits });
}
