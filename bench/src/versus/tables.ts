/** Formats the results as Markdown. */
import { formatNumber, mediansOf, namesOf, ratioOf, readFigure, type Row, type Verdict } from "./results.ts";
import type { Runs } from "./runs.ts";
import type { Workload } from "./workloads.ts";

/** Returns a table with a column for each store, followed by this build's ratio to each other store. */
export function comparisonTable(title: string, names: readonly string[], rows: readonly Row[]): string {
  const lines = rows.map(({ what, unit, values }) => [
    `${what}, ${unit}`,
    ...values.map(formatNumber),
    ...values.slice(1).map((other) => ratioOf(values[0], other)?.toFixed(2) ?? "-"),
  ]);
  return table([[title, ...names, ...names.slice(1).map((name) => `ratio to ${name}`)], ...lines]);
}

/** Returns a table that says whether each goal was met, missed or not measured. */
export function goalTable(verdicts: readonly Verdict[]): string {
  const lines = verdicts.map(({ measure: { what, unit, isCost }, relativeTo, limit, value, runValues, isMet }) => {
    const format = (one: number): string => (relativeTo === undefined ? formatNumber(one) : one.toFixed(2));
    const other = relativeTo === "earlier build" ? "the earlier build" : relativeTo;
    return [
      other === undefined ? `${what}, ${unit}` : `${what}: ${isCost === true ? "cost" : "rate"} relative to ${other}`,
      value === undefined ? "-" : format(value),
      runValues.map(format).join(", "),
      `${isCost === true ? "at most" : "at least"} ${limit}`,
      isMet === undefined ? "not measured" : isMet ? "met" : "**missed**",
    ];
  });
  return table([["goals", "measured", "in each run", "goal", "result"], ...lines]);
}

/** Lists the rows in which another store is better. */
export function whereBehind(names: readonly string[], rows: readonly Row[]): string {
  const lines = rows.flatMap(({ what, unit, values, isCost = false }) => {
    const known = values.filter((value) => value !== undefined);
    const best = isCost ? Math.min(...known) : Math.max(...known);
    const figures = `${formatNumber(best)} ${unit}, and ${names[0]} has ${formatNumber(values[0])}`;
    return best === values[0] ? [] : [`- ${what}: ${names[values.indexOf(best)]} has ${figures}.`];
  });
  return lines.length === 0 ? `${names[0]} is behind in no row.` : `${names[0]} is behind in:\n${lines.join("\n")}`;
}

/** Returns a table of each workload's latencies. A workload with a delay also shows the median at each machine. */
export function latencyTable(runs: Runs, workloads: readonly Workload[]): string {
  const join = (columns: readonly (readonly (number | undefined)[])[], separator: string): readonly string[] =>
    namesOf(runs).map((_, position) => columns.map((values) => formatNumber(values[position])).join(separator));
  const lines = workloads.flatMap(({ what, roundTripMs }) => {
    const percentiles = (["p50Ms", "p99Ms"] as const).map((key) => mediansOf(runs, readFigure(what, key)));
    const machines = [0, 1, 2].map((at) => mediansOf(runs, ({ figures }) => figures.get(what)?.roundP50sMs[at]));
    const atEachMachine = roundTripMs === undefined ? [] : [[`${what}, p50 at each machine`, ...join(machines, ", ")]];
    return [[what, ...join(percentiles, " / ")], ...atEachMachine];
  });
  return table([["p50 / p99 in ms", ...namesOf(runs)], ...lines]);
}

/** Describes how each store ran, what else used processor time during its rounds, and which rounds were repeated. */
export function conditions(runs: Runs): string {
  const [stores = []] = runs;
  const rss = [
    mediansOf(runs, ({ rest }) => rest?.rssMebibytes),
    mediansOf(runs, (run) => run.memoryAfterLoad?.rssMebibytes),
  ];
  const lines = stores.map(({ name, description, processCount, figures }, position) => {
    const shares = (key: "clientPercent" | "othersPercent"): string => {
      const percents = [...figures.keys()].flatMap((what) => mediansOf(runs, readFigure(what, key))[position] ?? []);
      return percents.length === 0
        ? "-"
        : `${Math.round(Math.min(...percents))} to ${Math.round(Math.max(...percents))}`;
    };
    const memory = rss.map((values) => formatNumber(values[position])).join(" / ");
    return [name, description, String(processCount), memory, shares("clientPercent"), shares("othersPercent")];
  });
  const reasons = runs.flat().flatMap(({ name, repetitions }) => repetitions.map((reason) => `- ${name}, ${reason}`));
  const headings = [
    "",
    "how it ran",
    "processes",
    "sum of RSS at rest / after load, MiB",
    "the client, % of a core",
    "waiting stores, % of a core",
  ];
  const repeated = reasons.length === 0 ? "" : `\n\nRounds that were discarded:\n${reasons.join("\n")}`;
  return table([headings, ...lines]) + repeated;
}

export function table([headings = [], ...lines]: readonly (readonly string[])[]): string {
  return [headings, headings.map(() => "---"), ...lines].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}
