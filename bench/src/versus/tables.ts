import { figureOf, formatNumber, mediansOf, namesOf, type Row, type Runs } from "./results.ts";
import type { Figures } from "./turns.ts";

/** Returns a Markdown table with a column for each store, followed by the ratio and the goal. */
export function summaryTable(runs: Runs, rows: readonly Row[]): string {
  const names = namesOf(runs);
  const heading = names.length === 2 ? `ratio to ${names[1]}` : "ratio to the better peer";
  const lines = rows.map(({ what, unit, values, ratio, peer, goal, isCost, isGoalMet }) => [
    `${what}, ${unit}`,
    ...values.map(formatNumber),
    ratio === undefined || isCost === true ? "" : `**${ratio.toFixed(2)}**${peer === undefined ? "" : ` to ${peer}`}`,
    isGoalMet === undefined ? "" : `${isCost === true ? "at most " : ""}${goal}: ${isGoalMet ? "met" : "**missed**"}`,
  ]);
  return table([["", ...names, heading, "goal"], ...lines]);
}

/**
 * Returns Markdown that lists the rows in which another store is better, even if that store does not count towards the
 * goal.
 */
export function whereBehind(runs: Runs, rows: readonly Row[]): string {
  const names = namesOf(runs);
  const lines = rows.flatMap(({ what, unit, values, isCost = false }) => {
    const [own = 0] = values;
    const best = isCost ? Math.min(...values) : Math.max(...values);
    const figures = `${formatNumber(best)} ${unit} to our ${formatNumber(own)}`;
    return best === own ? [] : [`- ${what}: ${names[values.indexOf(best)]} has ${figures}.`];
  });
  return lines.length === 0 ? `${names[0]} is behind in no row.` : `${names[0]} is behind in:\n${lines.join("\n")}`;
}

/** Returns one line of Markdown each for small downloads, small uploads and memory. */
export function headlines(runs: Runs, rows: readonly Row[]): string {
  const names = namesOf(runs);
  const titles: Readonly<Record<string, string>> = {
    "16 KiB down, 16 clients": "Downloads of 16 KiB files by 16 clients",
    "16 KiB up, 16 clients": "Uploads of 16 KiB files by 16 clients",
    "memory at rest": "Memory at rest",
  };
  const lines = rows.flatMap(({ what, unit, values }) => {
    const [own, ...others] = values.map(formatNumber);
    const peers = others.map((value, position) => `${names[position + 1]} ${value}`).join(", ");
    return what in titles ? [`- ${titles[what]}: **${own} ${unit}** (${peers}).`] : [];
  });
  return lines.join("\n");
}

/** Returns a Markdown table of each workload's latencies and processor time. */
export function detailTable(runs: Runs, rows: readonly Row[]): string {
  const lines = rows
    .filter(({ isCost }) => isCost !== true)
    .map(({ what, unit, runRatios }) => {
      const of = (key: keyof Figures) => figureOf(runs, what, key).map(formatNumber);
      const [p50, p99] = [of("p50Ms"), of("p99Ms")];
      return [
        what,
        ...of("cpuMs").map((cpu, position) => `${p50[position]} / ${p99[position]}; ${cpu}`),
        unit === "MB/s" ? "GB" : `1,000 ${unit.replace("/s", "")}`,
        runRatios.map((ratio) => ratio.toFixed(2)).join(", "),
      ];
    });
  return table([
    ["p50 / p99 in ms; core-seconds", ...namesOf(runs), "core-seconds are for", "ratio in each run"],
    ...lines,
  ]);
}

/**
 * Returns Markdown that describes how each store ran, what else used processor time during the run, and what failed.
 */
export function conditions(runs: Runs): string {
  const [stores = []] = runs;
  const lines = stores.map(({ name, description, processCount, figures }, position) => {
    const shares = (key: keyof Figures): string => {
      const percents = [...figures.keys()].map((what) => figureOf(runs, what, key)[position] ?? 0);
      return percents.length === 0
        ? ""
        : `${Math.round(Math.min(...percents))} to ${Math.round(Math.max(...percents))}`;
    };
    const rss = [
      mediansOf(runs, ({ rest }) => rest?.rssMebibytes),
      mediansOf(runs, (run) => run.memoryAfter.rssMebibytes),
    ]
      .map((values) => (values[position] === undefined ? "-" : formatNumber(values[position])))
      .join(" / ");
    return [name, description, String(processCount), rss, shares("clientPercent"), shares("othersPercent")];
  });
  const failures = runs.flat().flatMap(({ name, failures }) => failures.map((failure) => `- ${name}, ${failure}`));
  const headings = [
    "",
    "how it ran",
    "processes",
    "sum of RSS at rest / after, MiB",
    "the client, % of a core",
    "waiting stores, % of a core",
  ];
  const repeated = failures.length === 0 ? "" : `\n\nRounds that failed and were repeated:\n${failures.join("\n")}`;
  return table([headings, ...lines]) + repeated;
}

function table([headings = [], ...lines]: readonly (readonly string[])[]): string {
  return [headings, headings.map(() => "---"), ...lines].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}
