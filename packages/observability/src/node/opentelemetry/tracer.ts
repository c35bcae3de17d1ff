import { hostname } from "node:os";
import { must } from "@holdfast/base";
import type { Random } from "@holdfast/runtime";
import { readVersion } from "@holdfast/runtime/node";
import * as api from "@opentelemetry/api";
import { defaultResource, detectResources, envDetector, resourceFromAttributes } from "@opentelemetry/resources";
import { AlwaysOnSampler, TracerProvider } from "@opentelemetry/sdk-trace";
import { createSampler, parseTraceparent, type TraceParent } from "../../trace-sampler.ts";
import type { TracingConfig } from "../../tracing-config.ts";
import type { Span, SpanAttributes, SpanFailure, Tracer } from "../../tracing.ts";
import { SpanQueue, type SpanQueuePorts } from "./span-queue.ts";

export interface TracingOptions extends SpanQueuePorts {
  readonly role: "gateway" | "master" | "chunkserver";
  /** The name of this instance of the role, such as "master-1". */
  readonly name: string;
  readonly random: Random;
}

/** The tracer of one role. */
export interface Tracing extends Tracer {
  /** Sends the remaining spans. It takes at most a second, and never rejects. */
  stop(): Promise<void>;
}

/**
 * Implements the `Tracer` port with OpenTelemetry's SDK. Nothing is registered globally, so each role of a process has
 * its own service name.
 */
export function startTracing(config: TracingConfig, options: TracingOptions): Tracing {
  const { role, name: instance, logger } = options;
  const defaults = {
    "service.name": `holdfast-${role}`,
    "service.instance.id": instance,
    "service.version": readVersion(),
    "host.name": hostname(),
    "holdfast.role": role,
  };
  const provider = new TracerProvider({
    resource: defaultResource()
      .merge(resourceFromAttributes(defaults))
      .merge(detectResources({ detectors: [envDetector] })),
    // Requests that are not sampled never reach the SDK.
    sampler: new AlwaysOnSampler(),
    spanProcessors: [new SpanQueue(config, options)],
  });
  const tracer = provider.getTracer("holdfast");
  const isSampled = createSampler(config, options);
  const start = (name: string, parent: TraceParent | undefined): Span =>
    new RecordedSpan(tracer, name, { kind: api.SpanKind.SERVER }, parent && remoteContextOf(parent));
  logger.info("tracing.started", { collector: config.url.origin, protocol: config.protocol, ratio: config.ratio });
  return {
    startRequest(name, traceparent) {
      const parent = traceparent === undefined ? undefined : parseTraceparent(traceparent);
      return isSampled(parent) ? start(name, parent) : undefined;
    },
    continueTrace(name, traceparent) {
      const parent = parseTraceparent(traceparent);
      return parent && start(name, parent);
    },
    stop: () => provider.shutdown(),
  };
}

function remoteContextOf({ traceId, spanId, isSampled }: TraceParent): api.SpanContext {
  return { traceId, spanId, traceFlags: isSampled ? api.TraceFlags.SAMPLED : api.TraceFlags.NONE, isRemote: true };
}

/** A span may have this many children with the same name. This keeps the trace of a huge transfer viewable. */
const sameChildrenMax = 250;

/** These failures are ordinary answers, so they do not mark a span as an error. */
const refusals: ReadonlySet<SpanFailure> = new Set([
  "invalidArgument",
  "notFound",
  "nameTaken",
  "wouldCycle",
  "versionConflict",
  "notEmpty",
  "unauthenticated",
  "denied",
  "quotaExceeded",
  "notLeader",
  "cancelled",
  "precondition",
  "tooLarge",
  "passwordNeeded",
  "locked",
]);

class RecordedSpan implements Span {
  readonly #tracer: api.Tracer;
  readonly #span: api.Span;
  #childCounts: Map<string, number> | undefined;
  #omittedCount = 0;

  constructor(tracer: api.Tracer, name: string, options: api.SpanOptions, parent: api.SpanContext | undefined) {
    const context = parent === undefined ? api.ROOT_CONTEXT : api.trace.setSpanContext(api.ROOT_CONTEXT, parent);
    this.#tracer = tracer;
    this.#span = tracer.startSpan(name, { ...options, startTime: preciseWallMs() }, context);
  }

  get traceparent(): string {
    const { traceId, spanId } = this.#span.spanContext();
    return `00-${traceId}-${spanId}-01`;
  }

  child(name: string, attributes: SpanAttributes = {}, kind?: "client"): Span | undefined {
    const count = (this.#childCounts ??= new Map<string, number>()).get(name) ?? 0;
    if (count >= sameChildrenMax) {
      this.annotate({ "holdfast.omitted_spans": ++this.#omittedCount });
      return undefined;
    }
    this.#childCounts.set(name, count + 1);
    const options = { attributes, kind: kind === "client" ? api.SpanKind.CLIENT : api.SpanKind.INTERNAL };
    return new RecordedSpan(this.#tracer, name, options, this.#span.spanContext());
  }

  annotate(attributes: SpanAttributes): void {
    this.#span.setAttributes(attributes);
  }

  link({ traceparent }: Span): void {
    const { traceId, spanId } = must(parseTraceparent(traceparent), "a span has a valid traceparent");
    this.#span.addLink({ context: { traceId, spanId, traceFlags: api.TraceFlags.SAMPLED } });
  }

  end(failure?: SpanFailure): void {
    if (failure !== undefined) {
      this.#span.setAttribute("error.type", failure);
      if (!refusals.has(failure)) this.#span.setStatus({ code: api.SpanStatusCode.ERROR });
    }
    this.#span.end(preciseWallMs());
  }
}

let wallOriginMs = performance.timeOrigin;

/**
 * Returns the time of day with fractions of a millisecond. The SDK would start each span at a whole millisecond, which
 * shows the steps of a fast request in the wrong order. The result follows the system clock when that is adjusted.
 */
function preciseWallMs(): number {
  const elapsedMs = performance.now();
  const systemMs = Date.now();
  if (Math.abs(wallOriginMs + elapsedMs - systemMs) > 20) wallOriginMs = systemMs - elapsedMs;
  return wallOriginMs + elapsedMs;
}
