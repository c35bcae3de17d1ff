import type { Histogram, MetricDescription, Metrics } from "./metrics.ts";

const defaultBoundsMs = [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000];

/** Creates a histogram that takes milliseconds and exports seconds, as is the convention in Prometheus. */
export function durationHistogram(
  metrics: Metrics,
  description: MetricDescription,
  boundsMs: readonly number[] = defaultBoundsMs,
): Histogram {
  const seconds = metrics.histogram(
    description,
    boundsMs.map((ms) => ms / 1000),
  );
  return { observe: (ms) => seconds.observe(ms / 1000) };
}
