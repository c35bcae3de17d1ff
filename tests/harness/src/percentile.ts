/** Nearest-rank percentile; 0 for an empty list. */
export function percentile(values: readonly number[], share: number): number {
  const sorted = [...values].sort((left, right) => left - right);
  return sorted[Math.max(0, Math.ceil(share * sorted.length) - 1)] ?? 0;
}

/** Formats durations in ms, for example as "p50 1.2, p99 3.4, max 5.6 ms (789)"; the last number is their count. */
export function spread(durationsMs: readonly number[]): string {
  const at = (share: number): string => percentile(durationsMs, share).toFixed(1);
  return `p50 ${at(0.5)}, p99 ${at(0.99)}, max ${at(1)} ms (${durationsMs.length})`;
}
