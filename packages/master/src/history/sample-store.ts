import { must } from "@holdfast/base";
import type { HistorySample } from "@holdfast/proto/fleet/v1/fleet";
import { isSameSituation, mergeSamples, troubledNodes } from "./merge-samples.ts";

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;

/** Interval between the samples that the leader takes. */
export const sampleIntervalMs = 5000;

/** How long a sample is at most, and for how long such samples are kept. The finest comes first. */
export const resolutions = [
  { intervalMs: sampleIntervalMs, spanMs: 30 * minuteMs },
  { intervalMs: 30_000, spanMs: hourMs },
  { intervalMs: 2 * minuteMs, spanMs: 6 * hourMs },
  { intervalMs: 10 * minuteMs, spanMs: 24 * hourMs },
  { intervalMs: hourMs, spanMs: 7 * 24 * hourMs },
  { intervalMs: 4 * hourMs, spanMs: 30 * 24 * hourMs },
] as const;

type Resolution = (typeof resolutions)[number];

/** Samples of single nodes in each resolution, counted from the newest: 24 hours of 80 nodes, two hours of a thousand. */
export const nodeSamplesMax = 12_000;
/** Gaps and failures split intervals. A resolution has at most this many samples for each, on average. */
const samplesPerIntervalMax = 2;

/** The finest resolution that reaches back so far; the coarsest if none does. */
export function resolutionFor(rangeMs: number): Resolution {
  return resolutions.find(({ spanMs }) => spanMs >= rangeMs) ?? must(resolutions.at(-1), "there are resolutions");
}

/**
 * The history in memory, in every resolution. A sample covers the time from `fromMs` to `atMs`. Samples never overlap,
 * and time that none covers is a gap. Masters that add the same samples hold the same.
 */
export class SampleStore {
  readonly #byInterval = new Map<number, readonly HistorySample[]>();

  /** Oldest first; empty for an interval that is no resolution's. */
  samples(intervalMs: number): readonly HistorySample[] {
    return this.#byInterval.get(intervalMs) ?? [];
  }

  newest(): HistorySample | undefined {
    return this.samples(sampleIntervalMs).at(-1);
  }

  /** Adds a sample to every resolution that has no later one. */
  add(sample: HistorySample): void {
    for (const resolution of resolutions) {
      const samples = this.samples(resolution.intervalMs);
      const last = samples.at(-1);
      if (last !== undefined && sample.atMs <= last.atMs) continue;
      const next = after(last, sample);
      const isMerged = last !== undefined && canMerge(resolution, last, next) && isSameSituation(last, next);
      this.#set(resolution, isMerged ? samples.with(-1, mergeSamples(last, next)) : [...samples, next]);
    }
  }

  /** Takes from another master's or a file's samples of one resolution the times that are missing here. */
  fill(intervalMs: number, others: readonly HistorySample[]): void {
    const resolution = resolutions.find((each) => each.intervalMs === intervalMs);
    if (resolution === undefined) return;
    const all = [...this.samples(intervalMs), ...others].sort((left, right) =>
      Number(left.fromMs - right.fromMs || right.atMs - left.atMs),
    );
    const samples: HistorySample[] = [];
    for (const sample of all)
      if (sample.atMs > (samples.at(-1)?.atMs ?? 0n)) samples.push(after(samples.at(-1), sample));
    this.#set(resolution, samples);
  }

  /** For how long something was recorded after a moment. */
  recordedMsAfter(limitMs: number): number {
    const later = this.samples(resolutionFor(Infinity).intervalMs).filter(({ atMs }) => atMs > limitMs);
    return later.reduce((sum, { fromMs, atMs }) => sum + Number(atMs) - Math.max(limitMs, Number(fromMs)), 0);
  }

  /** Drops the samples of a clock that was ahead. Returns whether there were any. */
  dropAfter(limitMs: number): boolean {
    if ((this.newest()?.atMs ?? 0n) <= limitMs) return false;
    for (const [intervalMs, samples] of this.#byInterval)
      this.#byInterval.set(
        intervalMs,
        samples.filter(({ atMs }) => atMs <= limitMs),
      );
    return true;
  }

  #set(resolution: Resolution, all: readonly HistorySample[]): void {
    const samples = newestCovering(all, resolution.spanMs);
    const countMax = (samplesPerIntervalMax * resolution.spanMs) / resolution.intervalMs;
    const oldestMs = Number(all.at(-1)?.atMs ?? 0n) - resolution.spanMs;
    while (samples.length > countMax)
      if ((samples[0]?.atMs ?? 0n) <= oldestMs) samples.shift();
      else shorten(resolution, samples);
    this.#byInterval.set(resolution.intervalMs, withoutOldNodes(samples));
  }
}

/** Gaps don't count, so a clock that leaps ahead pushes nothing out: it may be set right again. */
function newestCovering(samples: readonly HistorySample[], spanMs: number): HistorySample[] {
  let leftMs = spanMs;
  const position = samples.findLastIndex(({ fromMs, atMs }) => (leftMs -= Number(atMs - fromMs)) <= 0);
  return samples.slice(Math.max(0, position));
}

/** The part of a sample that the one before it does not cover. */
function after(last: HistorySample | undefined, sample: HistorySample): HistorySample {
  return last !== undefined && sample.fromMs < last.atMs ? { ...sample, fromMs: last.atMs } : sample;
}

/** Samples are only merged within one interval, and never across a gap. */
function canMerge({ intervalMs }: Resolution, earlier: HistorySample, later: HistorySample): boolean {
  const intervalOf = ({ atMs }: HistorySample): number => Math.ceil(Number(atMs) / intervalMs);
  return intervalMs > sampleIntervalMs && later.fromMs === earlier.atMs && intervalOf(earlier) === intervalOf(later);
}

/** Merges the oldest two samples that only differ in their situation; without such, drops the oldest. */
function shorten(resolution: Resolution, samples: HistorySample[]): void {
  for (const [position, later] of samples.entries()) {
    const earlier = samples[position - 1];
    if (earlier === undefined || !canMerge(resolution, earlier, later)) continue;
    samples.splice(position - 1, 2, mergeSamples(earlier, later));
    return;
  }
  samples.shift();
}

/** Limits memory, the file and answers when there are many nodes. */
function withoutOldNodes(samples: readonly HistorySample[]): readonly HistorySample[] {
  let left = nodeSamplesMax;
  return samples
    .toReversed()
    .map((sample) => {
      left -= sample.nodesTotal;
      return left >= 0 || !sample.hasAllNodes
        ? sample
        : { ...sample, nodes: troubledNodes(sample), hasAllNodes: false };
    })
    .toReversed();
}
