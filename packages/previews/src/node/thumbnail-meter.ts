import { durationHistogram, type Gauge, type Metrics } from "@holdfast/observability";
import type { Wanted } from "../jobs.ts";
import type { Outcome } from "../thumbnails.ts";

const durationBoundsMs = [10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000, 30_000];

/** Metrics of the thumbnail service. */
export class ThumbnailMeter {
  readonly #metrics: Metrics;
  readonly #cache: Gauge;
  readonly #waiting: Gauge;

  constructor(metrics: Metrics) {
    this.#metrics = metrics;
    this.#cache = metrics.gauge({ name: "holdfast_thumbnails_cache_bytes", help: "Bytes of thumbnails kept on disk." });
    this.#waiting = metrics.gauge({
      name: "holdfast_thumbnails_waiting",
      help: "Preview jobs that are waiting for a worker.",
    });
  }

  cache(usedBytes: number): void {
    this.#cache.set(usedBytes);
  }

  waiting(count: number): void {
    this.#waiting.set(count);
  }

  /** Counts the outcome of a job that was not answered from the cache. */
  outcome(wanted: Wanted, outcome: Outcome, ms: number): void {
    if (outcome.kind === "failed") {
      const { reason } = outcome;
      const help = "Files for which no thumbnail could be created, by reason.";
      this.#metrics.counter({ name: "holdfast_thumbnails_failed_total", help, labels: { reason } }).add();
    }
    if (outcome.kind !== "made") return;
    const labels = { wanted: wanted.replace(/-\d+$/, "") };
    this.#metrics.counter({ name: "holdfast_thumbnails_made_total", help: "Thumbnails created.", labels }).add();
    const description = {
      name: "holdfast_thumbnails_duration_seconds",
      help: "Time to create a thumbnail, excluding the wait in the queue.",
      labels,
    };
    durationHistogram(this.#metrics, description, durationBoundsMs).observe(ms);
  }
}
