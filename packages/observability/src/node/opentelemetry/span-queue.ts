import { errorMessageOf } from "@holdfast/base";
import type { Clock, Timers } from "@holdfast/runtime";
import { OTLPTraceExporter as JsonExporter } from "@opentelemetry/exporter-trace-otlp-http";
import { OTLPTraceExporter as ProtobufExporter } from "@opentelemetry/exporter-trace-otlp-proto";
import { BatchSpanProcessor, type ReadableSpan, type SpanProcessor } from "@opentelemetry/sdk-trace";
import { limitWarnings } from "../../limited-warnings.ts";
import type { Logger } from "../../logger.ts";
import type { Counter, Metrics } from "../../metrics.ts";
import type { TracingConfig } from "../../tracing-config.ts";

export interface SpanQueuePorts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** How long a role that is stopping waits for the collector to accept its last spans. */
const lastExportMsMax = 1000;

/**
 * Sends finished spans to the collector in the background, using OpenTelemetry's batch processor and exporter. This
 * class adds what they lack: it counts dropped spans in our metrics, logs failures, and limits the time to stop.
 */
export class SpanQueue implements SpanProcessor {
  readonly #config: TracingConfig;
  readonly #ports: SpanQueuePorts;
  readonly #batches: BatchSpanProcessor;
  readonly #counters: Readonly<Record<"exported" | "queueFull" | "exportFailed", Counter>>;
  readonly #warn: Logger["warn"];
  #queuedCount = 0;
  #isFailing = false;

  constructor(config: TracingConfig, ports: SpanQueuePorts) {
    this.#config = config;
    this.#ports = ports;
    this.#warn = limitWarnings(ports.logger, ports.clock);
    const dropped = (reason: string): Counter =>
      ports.metrics.counter({
        name: "holdfast_trace_spans_dropped_total",
        help: "Spans that did not reach the collector, by reason.",
        labels: { reason },
      });
    this.#counters = {
      exported: ports.metrics.counter({
        name: "holdfast_trace_spans_exported_total",
        help: "Spans that the collector has accepted.",
      }),
      queueFull: dropped("queue_full"),
      exportFailed: dropped("export_failed"),
    };
    const exporter = new (config.protocol === "http/json" ? JsonExporter : ProtobufExporter)({ url: config.url.href });
    this.#batches = new BatchSpanProcessor({
      maxQueueSize: config.queuedSpansMax,
      maxExportBatchSize: config.batchSpansMax,
      scheduledDelayMillis: config.batchDelayMs,
      exporter: {
        export: (spans, done) => {
          this.#queuedCount -= spans.length;
          exporter.export(spans, (result) => {
            this.#noteExport(spans.length, result.error);
            done(result);
          });
        },
        shutdown: () => exporter.shutdown(),
      },
    });
  }

  onStart(): void {}

  onEnd(span: ReadableSpan): void {
    if (this.#queuedCount >= this.#config.queuedSpansMax) return this.#counters.queueFull.add();
    this.#queuedCount++;
    this.#batches.onEnd(span);
  }

  forceFlush(): Promise<void> {
    return this.#batches.forceFlush();
  }

  /** Sends the remaining spans, but waits only briefly for the collector. It never rejects. */
  async shutdown(): Promise<void> {
    const outcome = Promise.withResolvers<string | undefined>();
    const timer = this.#ports.timers.after(lastExportMsMax, () => outcome.resolve("The collector did not answer."));
    this.#batches.shutdown().then(
      () => outcome.resolve(undefined),
      (error: unknown) => outcome.resolve(reasonOf(error)),
    );
    const reason = await outcome.promise;
    timer.cancel();
    if (reason !== undefined) this.#ports.logger.warn("tracing.last_spans_dropped", { reason });
  }

  /** Counts the spans of a batch, and logs when exports begin to fail or to succeed again. */
  #noteExport(spanCount: number, error: Error | undefined): void {
    const isFailing = error !== undefined;
    this.#counters[isFailing ? "exportFailed" : "exported"].add(spanCount);
    if (isFailing === this.#isFailing) return;
    this.#isFailing = isFailing;
    const collector = this.#config.url.origin;
    if (isFailing) this.#warn("tracing.export_failed", { collector, reason: reasonOf(error) });
    else this.#ports.logger.info("tracing.export_resumed", { collector });
  }
}

/** Describes a failed export. If a host name has several addresses, Node's error has a code but no message. */
function reasonOf(error: unknown): string {
  const code = error instanceof Error && "code" in error ? error.code : undefined;
  const message = errorMessageOf(error);
  if (typeof code === "number") return `HTTP ${code} ${message}`;
  return message === "" ? String(code) : message;
}
