import { secondMs, sumOf } from "@holdfast/base";
import type { Clock } from "@holdfast/runtime";

const windowMs = 1000;
const windowCount = 10;
const recentWindows = 2;
/**
 * The number of buckets in a latency histogram. Bucket n counts durations up to `durationMsMin * growth ** n`, so the
 * buckets cover 0.05 ms to more than ten minutes.
 */
const bucketCount = 120;
const durationMsMin = 0.05;
const growth = 1.15;

/** Statistics for the last ten seconds. A percentile is 0 if there were no requests. */
export interface LatencySummary {
  readonly writeP50Ms: number;
  readonly writeP95Ms: number;
  readonly readP50Ms: number;
  readonly readP95Ms: number;
  /** Covers both reads and writes. */
  readonly p99Ms: number;
  readonly writeBytesPerSecond: number;
  readonly readBytesPerSecond: number;
  /** The fraction of time, from 0 to 1, during which at least one operation was waiting for a disk. */
  readonly busyShare: number;
}

/** The measurements of one second. Windows are reused in a ring. */
class Window {
  startMs = Number.NEGATIVE_INFINITY;
  readonly writes = new Uint32Array(bucketCount);
  readonly reads = new Uint32Array(bucketCount);
  writtenBytes = 0;
  readBytes = 0;
  busyMs = 0;

  reset(startMs: number): void {
    this.startMs = startMs;
    this.writes.fill(0);
    this.reads.fill(0);
    this.writtenBytes = 0;
    this.readBytes = 0;
    this.busyMs = 0;
  }
}

/** Histograms of request latency over the last ten seconds, in about 10 KB of memory. */
export class LatencyMeter {
  readonly #clock: Clock;
  readonly #windows = Array.from({ length: windowCount }, () => new Window());
  readonly #listeners: (() => void)[] = [];
  #busyCount = 0;
  #busyNotedMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Adds a listener that is called after every recorded read and write. */
  onRequest(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Records how long the disk took to store a chunk, excluding the time spent waiting for the sender. */
  noteWrite(durationMs: number): void {
    record(this.#currentWindow().writes, durationMs);
    for (const listener of this.#listeners) listener();
  }

  /** Records a read's time to first byte. */
  noteRead(durationMs: number): void {
    record(this.#currentWindow().reads, durationMs);
    for (const listener of this.#listeners) listener();
  }

  addWrittenBytes(bytes: number): void {
    this.#currentWindow().writtenBytes += bytes;
  }

  addReadBytes(bytes: number): void {
    this.#currentWindow().readBytes += bytes;
  }

  /** Runs a disk operation and counts its duration as busy time. Overlapping operations are counted only once. */
  async whileBusy<T>(operation: () => Promise<T>): Promise<T> {
    this.#noteBusy(1);
    try {
      return await operation();
    } finally {
      this.#noteBusy(-1);
    }
  }

  /** Summarises the last two seconds of client traffic. `isActive` is true if there was at least one request. */
  recent(): { readonly isActive: boolean; readonly readP95Ms: number } {
    const windows = this.#latestWindows(recentWindows);
    const reads = mergeHistograms(windows.map((window) => window.reads));
    const isActive = [reads, ...windows.map((window) => window.writes)].some((buckets) =>
      buckets.some((each) => each > 0),
    );
    return { isActive, readP95Ms: quantile(reads, 0.95) };
  }

  summary(): LatencySummary {
    this.#noteBusy(0);
    const windows = this.#latestWindows(windowCount);
    // The newest window is incomplete, so count only the part of it that has elapsed.
    const coveredMs = windowMs * (windowCount - 1) + (this.#clock.monotonicMs() % windowMs);
    const writes = mergeHistograms(windows.map((window) => window.writes));
    const reads = mergeHistograms(windows.map((window) => window.reads));
    const busyMs = sumOf(windows, (window) => window.busyMs);
    const perSecond = (bytes: (window: Window) => number): number =>
      Math.round((secondMs * sumOf(windows, bytes)) / coveredMs);
    return {
      writeP50Ms: quantile(writes, 0.5),
      writeP95Ms: quantile(writes, 0.95),
      readP50Ms: quantile(reads, 0.5),
      readP95Ms: quantile(reads, 0.95),
      p99Ms: quantile(mergeHistograms([writes, reads]), 0.99),
      writeBytesPerSecond: perSecond((window) => window.writtenBytes),
      readBytesPerSecond: perSecond((window) => window.readBytes),
      busyShare: Math.min(1, busyMs / coveredMs),
    };
  }

  #latestWindows(count: number): readonly Window[] {
    const oldestMs = this.#clock.monotonicMs() - windowMs * count;
    return this.#windows.filter(({ startMs }) => startMs > oldestMs);
  }

  /** Adds the busy time since the previous call, then adjusts the number of running operations by `change`. */
  #noteBusy(change: -1 | 0 | 1): void {
    const nowMs = this.#clock.monotonicMs();
    if (this.#busyCount > 0) this.#currentWindow().busyMs += nowMs - this.#busyNotedMs;
    this.#busyNotedMs = nowMs;
    this.#busyCount += change;
  }

  #currentWindow(): Window {
    const nowMs = this.#clock.monotonicMs();
    const number = Math.floor(nowMs / windowMs);
    // The array has an entry for every remainder.
    const window = this.#windows[number % windowCount] as Window;
    if (window.startMs !== number * windowMs) window.reset(number * windowMs);
    return window;
  }
}

function record(buckets: Uint32Array, durationMs: number): void {
  const exact = Math.ceil(Math.log(Math.max(durationMs, durationMsMin) / durationMsMin) / Math.log(growth));
  const bucket = Math.min(bucketCount - 1, Math.max(0, exact));
  buckets[bucket] = (buckets[bucket] ?? 0) + 1;
}

function mergeHistograms(parts: readonly Uint32Array[]): Uint32Array {
  const sum = new Uint32Array(bucketCount);
  for (const part of parts)
    for (let bucket = 0; bucket < bucketCount; bucket++) sum[bucket] = (sum[bucket] ?? 0) + (part[bucket] ?? 0);
  return sum;
}

/** Returns the upper bound of the bucket that contains the given quantile, or 0 if the histogram is empty. */
function quantile(buckets: Uint32Array, share: number): number {
  const total = buckets.reduce((sum, each) => sum + each, 0);
  if (total === 0) return 0;
  const wanted = Math.ceil(total * share);
  let seen = 0;
  for (let bucket = 0; bucket < bucketCount; bucket++) {
    seen += buckets[bucket] ?? 0;
    if (seen >= wanted) return durationMsMin * growth ** bucket;
  }
  return durationMsMin * growth ** bucketCount;
}
