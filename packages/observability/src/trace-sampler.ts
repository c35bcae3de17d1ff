import { secondMs } from "@holdfast/base";
import type { Clock, Random } from "@holdfast/runtime";

/** The span of a caller, from its `traceparent` header. */
export interface TraceParent {
  readonly traceId: string;
  readonly spanId: string;
  /** Whether the caller records its own part of the trace. */
  readonly isSampled: boolean;
}

/** Which requests are traced. */
export interface Sampling {
  /** The fraction of requests that are traced, from 0 to 1. */
  readonly ratio: number;
  /** Whether a client's `traceparent` header decides instead of `ratio`. */
  readonly isParentBased: boolean;
}

const traceparentPattern = /^(?!ff)([0-9a-f]{2})-(?!0{32})([0-9a-f]{32})-(?!0{16})([0-9a-f]{16})-([0-9a-f]{2})(-|$)/;

/**
 * Parses a `traceparent` header, and returns undefined if it is malformed. A collector refuses a whole batch of spans
 * because of one bad id, so nothing else may be accepted. Source: https://www.w3.org/TR/trace-context/
 */
export function parseTraceparent(header: string): TraceParent | undefined {
  const [, version, traceId, spanId, flags = "", more] = traceparentPattern.exec(header) ?? [];
  // Only later versions of the format may have additional fields.
  if (traceId === undefined || spanId === undefined || (version === "00" && more !== "")) return undefined;
  return { traceId, spanId, isSampled: Number.parseInt(flags, 16) % 2 === 1 };
}

/** How many traces all clients of a gateway together may ask for: this many at once, and then one each second. */
const requestedTracesMax = 10;

/**
 * Returns a function that decides whether a request from outside the cluster is traced. Anybody can send a
 * `traceparent` header, so the header is obeyed only at a limited rate. For the same reason the ratio is applied to our
 * own random number, and not to the trace id as in OpenTelemetry's sampler: a client could choose ids that always pass.
 */
export function createSampler(
  { ratio, isParentBased }: Sampling,
  { clock, random }: { readonly clock: Pick<Clock, "monotonicMs">; readonly random: Pick<Random, "fraction"> },
): (parent: TraceParent | undefined) => boolean {
  let allowance = requestedTracesMax;
  let refilledAtMs = clock.monotonicMs();
  const mayRequestTrace = (): boolean => {
    const nowMs = clock.monotonicMs();
    allowance = Math.min(requestedTracesMax, allowance + (nowMs - refilledAtMs) / secondMs);
    refilledAtMs = nowMs;
    if (allowance < 1) return false;
    allowance--;
    return true;
  };
  return (parent) => {
    if (parent === undefined || !isParentBased) return random.fraction() < ratio;
    return parent.isSampled && (random.fraction() < ratio || mayRequestTrace());
  };
}
