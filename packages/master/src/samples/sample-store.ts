import { hourMs, minuteMs, must } from "@holdfast/base";
import type { HistorySample } from "@holdfast/proto/fleet/v1/fleet";
import { isSameSituation, mergeSamples, troubledNodes } from "./merge-samples.ts";

/** The interval between the samples that the leader takes. */
export const sampleIntervalMs = 5000;

/** The resolutions, finest first. One sample covers at most `intervalMs`, and samples are kept for `spanMs`. */
export const resolutions = [
  { intervalMs: sampleIntervalMs, spanMs: 30 * minuteMs },
  { intervalMs: 30_000, spanMs: hourMs },
  { intervalMs: 2 * minuteMs, spanMs: 6 * hourMs },
  { intervalMs: 10 * minuteMs, spanMs: 24 * hourMs },
  { intervalMs: hourMs, spanMs: 7 * 24 * hourMs },
  { intervalMs: 4 * hourMs, spanMs: 30 * 24 * hourMs },
] as const;

type Resolution = (typeof resolutions)[number];

/**
 * The number of per-node samples that each resolution keeps. The oldest are dropped first. At ten minutes per sample,
 * this covers 24 hours for 80 nodes, or two hours for 1,000 nodes.
 */
export const nodeSamplesMax = 12_000;
/**
 * The maximum average number of samples per interval. An interval has several samples if a gap or a failure splits it.
 */
const samplesPerIntervalMax = 2;

/** Returns the finest resolution that covers the last `rangeMs`, or the coarsest one if none does. */
export function resolutionFor(rangeMs: number): Resolution {
  return resolutions.find(({ spanMs }) => spanMs >= rangeMs) ?? must(resolutions.at(-1), "there are resolutions");
}

/**
 * Holds the history in memory, in every resolution. A sample covers the time from `fromMs` to `atMs`. Samples never
 * overlap, and any time between them is a gap. Merging is deterministic, so masters that add the same samples have the
 * same history.
 */
export class SampleStore {
  readonly #byInterval = new Map<number, readonly HistorySample[]>();

  /** Returns the samples of a resolution, oldest first. The list is empty if no resolution has this interval. */
  samples(intervalMs: number): readonly HistorySample[] {
    return this.#byInterval.get(intervalMs) ?? [];
  }

  newest(): HistorySample | undefined {
    return this.samples(sampleIntervalMs).at(-1);
  }

  /** Adds a new sample to every resolution that does not already have a later sample. */
  add(sample: HistorySample): void {
    for (const resolution of resolutions) {
      const samples = this.samples(resolution.intervalMs);
      const last = samples.at(-1);
      if (last !== undefined && sample.atMs <= last.atMs) continue;
      const next = withoutOverlap(last, sample);
      const isMerged = last !== undefined && canMerge(resolution, last, next) && isSameSituation(last, next);
      this.#set(resolution, isMerged ? samples.with(-1, mergeSamples(last, next)) : [...samples, next]);
    }
  }

  /** Fills the gaps of one resolution with samples from another master or from the file. */
  fill(intervalMs: number, others: readonly HistorySample[]): void {
    const resolution = resolutions.find((each) => each.intervalMs === intervalMs);
    if (resolution === undefined) return;
    const all = [...this.samples(intervalMs), ...others].sort((left, right) =>
      Number(left.fromMs - right.fromMs || right.atMs - left.atMs),
    );
    const samples: HistorySample[] = [];
    for (const sample of all)
      if (sample.atMs > (samples.at(-1)?.atMs ?? 0n)) samples.push(withoutOverlap(samples.at(-1), sample));
    this.#set(resolution, samples);
  }

  /** Returns how much of the time after the timestamp `limitMs` is covered by samples. */
  recordedMsAfter(limitMs: number): number {
    const later = this.samples(resolutionFor(Infinity).intervalMs).filter(({ atMs }) => atMs > limitMs);
    return later.reduce((sum, { fromMs, atMs }) => sum + Number(atMs) - Math.max(limitMs, Number(fromMs)), 0);
  }

  /** Drops all samples that end after the timestamp `limitMs`. Returns whether there were any. */
  dropAfter(limitMs: number): boolean {
    if ((this.newest()?.atMs ?? 0n) <= limitMs) return false;
    for (const [intervalMs, samples] of this.#byInterval)
      this.#byInterval.set(
        intervalMs,
        samples.filter(({ atMs }) => atMs <= limitMs),
      );
    return true;
  }

  /** Stores the samples of a resolution, after reducing them to fit the resolution's time span and size limits. */
  #set(resolution: Resolution, all: readonly HistorySample[]): void {
    const samples = newestCovering(all, resolution.spanMs);
    const countMax = (samplesPerIntervalMax * resolution.spanMs) / resolution.intervalMs;
    const oldestMs = Number(all.at(-1)?.atMs ?? 0n) - resolution.spanMs;
    while (samples.length > countMax)
      if ((samples[0]?.atMs ?? 0n) <= oldestMs) samples.shift();
      else removeOneSample(resolution, samples);
    this.#byInterval.set(resolution.intervalMs, limitNodeSamples(samples));
  }
}

/**
 * Returns the newest samples that together cover `spanMs`. Gaps are not counted, so a clock that jumps ahead by mistake
 * does not expire the history.
 */
function newestCovering(samples: readonly HistorySample[], spanMs: number): HistorySample[] {
  let leftMs = spanMs;
  const position = samples.findLastIndex(({ fromMs, atMs }) => (leftMs -= Number(atMs - fromMs)) <= 0);
  return samples.slice(Math.max(0, position));
}

/** Returns the part of `sample` that does not overlap the previous sample. */
function withoutOverlap(last: HistorySample | undefined, sample: HistorySample): HistorySample {
  return last !== undefined && sample.fromMs < last.atMs ? { ...sample, fromMs: last.atMs } : sample;
}

/** Returns whether two samples may be merged. They must lie in the same interval, with no gap between them. */
function canMerge({ intervalMs }: Resolution, earlier: HistorySample, later: HistorySample): boolean {
  const intervalOf = ({ atMs }: HistorySample): number => Math.ceil(Number(atMs) / intervalMs);
  return intervalMs > sampleIntervalMs && later.fromMs === earlier.atMs && intervalOf(earlier) === intervalOf(later);
}

/**
 * Shortens the list by one sample. Merges the oldest mergeable pair or, if there is no such pair, drops the oldest
 * sample.
 */
function removeOneSample(resolution: Resolution, samples: HistorySample[]): void {
  for (const [position, later] of samples.entries()) {
    const earlier = samples[position - 1];
    if (earlier === undefined || !canMerge(resolution, earlier, later)) continue;
    samples.splice(position - 1, 2, mergeSamples(earlier, later));
    return;
  }
  samples.shift();
}

/** Removes the healthy nodes from older samples, to limit the size of the history in a large cluster. */
function limitNodeSamples(samples: readonly HistorySample[]): readonly HistorySample[] {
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
