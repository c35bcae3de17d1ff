import type { FaultKind } from "../faults/fault-plan.ts";

/** Duration of reads in ms of virtual time. */
export interface Latency {
  readonly count: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

/** The result of a run. The same seed always gives the same report. */
export interface SimulationReport {
  readonly seed: number;
  readonly traceHash: string;
  readonly operationCount: number;
  readonly bytes: number;
  /** Number of injected faults by kind. */
  readonly faults: Readonly<Partial<Record<FaultKind, number>>>;
  readonly faultCount: number;
  /** Number of stripes that were sealed. */
  readonly stripeCount: number;
  /** How often each feature has taken effect in a mixed run. It is empty for other runs. */
  readonly features: Readonly<Record<string, number>>;
  readonly termCount: number;
  readonly virtualMs: number;
  readonly reads: { readonly calm: Latency; readonly repairing: Latency };
  /** Broken guarantees. */
  readonly violations: readonly string[];
}

/** `sortedMs` must be sorted. */
export function latencyOf(sortedMs: readonly number[]): Latency {
  const at = (share: number): number =>
    Math.round((sortedMs[Math.min(sortedMs.length - 1, Math.floor(sortedMs.length * share))] ?? 0) * 10) / 10;
  return { count: sortedMs.length, p50Ms: at(0.5), p99Ms: at(0.99) };
}

/** For example "kill 3, partition 2". */
export function describeFaults(faults: SimulationReport["faults"]): string {
  return Object.entries(faults)
    .map(([kind, count]) => `${kind} ${count}`)
    .join(", ");
}
