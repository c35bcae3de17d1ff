import { durationHistogram, type Counter, type Gauge, type Histogram, type Metrics } from "@holdfast/observability";

/** The metrics that `CommandHandler` reports. */
export interface HandlerMetrics {
  readonly committed: Counter;
  readonly refused: Counter;
  readonly refusedBusy: Counter;
  readonly repeated: Counter;
  readonly inFlight: Gauge;
  readonly commitMs: Histogram;
  readonly rows: Histogram;
}

const rowBounds = [10, 30, 100, 300, 1000, 3000, 10_000, 30_000, 100_000];

/** Registers the metrics of `CommandHandler`. */
export function handlerMetrics(metrics: Metrics): HandlerMetrics {
  const counter = (name: string, help: string): Counter => metrics.counter({ name: `holdfast_master_${name}`, help });
  return {
    committed: counter("batches_committed_total", "Event batches decided here and applied"),
    refused: counter("commands_refused_total", "Commands refused by a decision"),
    refusedBusy: counter("commands_busy_total", "Commands refused because too many were in flight"),
    repeated: counter("commands_repeated_total", "Retries answered from the dedup window"),
    inFlight: metrics.gauge({
      name: "holdfast_master_batches_in_flight",
      help: "Batches proposed and not settled",
    }),
    rows: metrics.histogram({ name: "holdfast_master_batch_rows", help: "Rows changed by one batch" }, rowBounds),
    commitMs: durationHistogram(metrics, {
      name: "holdfast_master_commit_seconds",
      help: "Time from proposing a batch until it is applied",
    }),
  };
}
