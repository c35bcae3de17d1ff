/** Decides from the samples of an endurance test whether each quantity has levelled off. */
import { percentile } from "@holdfast/tests-harness";
import type { FigureReport } from "../figures/figure.ts";

/** The measurements of one quantity. */
export interface Series {
  readonly name: string;
  readonly kind: keyof typeof kinds;
  readonly samples: { readonly atMs: number; readonly value: number }[];
}

/**
 * How much each kind of quantity may grow from the second quarter of the run to the last. The first quarter is not
 * compared, because caches and the nodes' trash are still filling. `slack` keeps small values from failing by chance.
 */
const kinds = {
  memory: { unit: "MiB", factorMax: 1.1, slack: 0 },
  openFiles: { unit: "", factorMax: 1.1, slack: 5 },
  processor: { unit: "% of a core", factorMax: 1.25, slack: 0 },
  latency: { unit: "ms", factorMax: 1.25, slack: 5 },
  disk: { unit: "MiB", factorMax: 1.25, slack: 1 },
};

/**
 * The files that need longer than a run to reach their limit. docs/reference/formats/data-directory.md states each
 * limit.
 */
const slowlyFilling = /^(master\/(raft|projections|snapshot|history)|node\/archive|backups|run|offsite)$/;

/** Returns the median of each quantity in each quarter of the run, and a violation for each one that keeps growing. */
export function judgeSeries(all: readonly Series[], durationMs: number): FigureReport {
  const judged = all.map(({ name, kind, samples }) => {
    const { unit, factorMax, slack } = kinds[kind];
    const quarters = [0, 1, 2, 3].map((quarter) =>
      samples.filter(({ atMs }) => Math.floor((4 * atMs) / durationMs) === quarter).map(({ value }) => value),
    );
    const at = (share: number) => quarters.map((values) => (values.length > 0 ? percentile(values, share) : undefined));
    const format = (share: number) =>
      `${at(share)
        .map((value) => value?.toFixed(1) ?? "unknown")
        .join(", ")} ${unit}`.trim();
    const [, early, , late] = at(0.5);
    const what = `${kind}: ${name}`;
    const figure = { what, value: kind === "latency" ? `${format(0.5)} (p99: ${format(0.99)})` : format(0.5) };
    if (kind === "disk" && slowlyFilling.test(name)) return { figure, violations: [] };
    if (early === undefined || late === undefined) return { figure, violations: [`${what} has too few samples`] };
    return { figure, violations: late > early * factorMax + slack ? [`${what} keeps growing: ${format(0.5)}`] : [] };
  });
  return { figures: judged.map(({ figure }) => figure), violations: judged.flatMap(({ violations }) => violations) };
}
