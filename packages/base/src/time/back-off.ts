/** Pauses between retries grow from `minMs` to `maxMs`. */
export interface BackOff {
  readonly minMs: number;
  readonly maxMs: number;
}

/**
 * Returns how long to wait before the next attempt, using exponential backoff with jitter. `earlierFailures` is 0 after
 * the first failure. `fraction` is a random number in [0, 1) that shortens the pause by up to half, so that clients do
 * not all retry at the same moment.
 */
export function backOffMs({ minMs, maxMs }: BackOff, earlierFailures: number, fraction = 1): number {
  return Math.min(maxMs, minMs * 2 ** earlierFailures) * (0.5 + fraction / 2);
}
