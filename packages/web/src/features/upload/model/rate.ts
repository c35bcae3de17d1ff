/** The estimated upload speed, with the time and the byte count of the last sample. */
export interface Rate {
  readonly bytesPerSecond: number;
  readonly atMs: number;
  readonly sentBytes: number;
  /** The time of the first sample. The remaining time is not estimated until `stableAfterMs` after this time. */
  readonly sinceMs: number;
}

const halfLifeMs = 10_000;
const stableAfterMs = 3000;

export function startRate(sentBytes: number, atMs: number): Rate {
  return { bytesPerSecond: 0, atMs, sentBytes, sinceMs: atMs };
}

/**
 * Adds a sample to an exponentially weighted average over about 10 s. If a part has to be sent again, the negative
 * difference counts as zero.
 */
export function withSample(rate: Rate, sentBytes: number, atMs: number): Rate {
  const elapsedMs = atMs - rate.atMs;
  if (elapsedMs <= 0) return rate;
  const sampleRate = (Math.max(0, sentBytes - rate.sentBytes) * 1000) / elapsedMs;
  const ageMs = atMs - rate.sinceMs;
  // At the start of an upload, use a plain average, so that the initial rate of 0 does not distort the estimate.
  const weight = Math.max(1 - 2 ** (-elapsedMs / halfLifeMs), elapsedMs / Math.max(ageMs, elapsedMs));
  return {
    ...rate,
    bytesPerSecond: rate.bytesPerSecond + (sampleRate - rate.bytesPerSecond) * weight,
    atMs,
    sentBytes,
  };
}

/** Estimates the remaining time in milliseconds. Returns undefined until the rate is stable. */
export function timeLeftMs(rate: Rate, leftBytes: number): number | undefined {
  if (rate.atMs - rate.sinceMs < stableAfterMs || rate.bytesPerSecond < 1) return undefined;
  return (leftBytes / rate.bytesPerSecond) * 1000;
}
