import { percentile } from "@holdfast/tests-harness";
import { largeTransfers, type RequestKind, type Sample, shortRequests } from "./ordinary-account.ts";

const ratioMax = 3;
const growthMebibytesMax = 300;

/** What a run has measured. */
export interface Results {
  readonly quiet: readonly Sample[];
  readonly noisy: readonly Sample[];
  /** Undefined if stalled downloads were not among the attacks. */
  readonly growthMebibytes: number | undefined;
}

/** Compares the results with the goals, and describes them in Markdown. */
export function judge({ quiet, noisy, growthMebibytes }: Results): { text: string; areGoalsMet: boolean } {
  const goals: boolean[] = [];
  const goal = (what: string, isMet: boolean): string => {
    goals.push(isMet);
    return `${what}: ${isMet ? "met" : "**missed**"}`;
  };
  const row = (name: string, kinds: readonly RequestKind[], hasGoal = false): string => {
    const [before = [], during = []] = [quiet, noisy].map((samples) =>
      samples.filter(({ kind }) => kinds.includes(kind)).map(({ durationMs }) => durationMs),
    );
    const ratio = percentile(during, 0.99) / percentile(before, 0.99);
    const verdict = hasGoal ? goal(`at most ${ratioMax}`, during.length > 0 && ratio <= ratioMax) : "";
    return `| ${name} | ${spreadOf(before)} | ${spreadOf(during)} | ${ratio.toFixed(2)} | ${verdict} |`;
  };
  const failed = [...quiet, ...noisy].filter(({ failure }) => failure !== undefined);
  const lines = [
    "| request | quiet: p50 / p99 / max, ms (count) | noisy | ratio of p99 | goal |\n|---|---|---|---|---|",
    ...[...shortRequests, ...largeTransfers].map((kind) => row(kind, [kind])),
    row("**all short requests**", shortRequests, true),
    row("**all large transfers**", largeTransfers, true),
    `\nFailed requests: ${failed.length} (${goal("goal 0", failed.length === 0)}).`,
    ...failed.slice(0, 10).map(({ kind, failure }) => `- ${kind}: ${failure}`),
  ];
  if (growthMebibytes !== undefined) {
    const verdict = goal(`goal at most ${growthMebibytesMax}`, growthMebibytes <= growthMebibytesMax);
    lines.push(`\nMemory growth with 600 stalled downloads: ${Math.round(growthMebibytes)} MiB (${verdict}).`);
  }
  return { text: lines.join("\n"), areGoalsMet: goals.every(Boolean) };
}

function spreadOf(durationsMs: readonly number[]): string {
  return `${[0.5, 0.99, 1].map((share) => percentile(durationsMs, share).toFixed(1)).join(" / ")} (${durationsMs.length})`;
}
