/** Times are wall-clock ms, because they are stored over restarts. */
export interface ScrubView {
  readonly nowMs: number;
  /** For each of the 256 buckets, when its last complete verification ended; 0 = never. */
  readonly verifiedAtMs: readonly number[];
  readonly usedBytes: number;
  /** Client reads and writes in progress. */
  readonly foregroundCount: number;
}

export interface ScrubPolicy {
  /** Time in which every replica is read once. */
  readonly periodMs: number;
  /** Minimum speed, also if `periodMs` would allow less. */
  readonly bytesPerSecondMin: number;
  /** Scrubbing pauses while there are this many client requests. */
  readonly foregroundCountMax: number;
  /** Pause before checking again whether there is work. */
  readonly idleMs: number;
  /** Minimum time between two verifications of a bucket. */
  readonly againAfterMs: number;
  /** Progress is saved at most this often. After a crash, buckets since the last save are read again. */
  readonly saveIntervalMs: number;
}

export type ScrubStep =
  | { readonly kind: "wait"; readonly delayMs: number }
  | { readonly kind: "verify"; readonly bucket: number };

/** Picks the bucket with the oldest verification. Waits if that is recent enough or if clients need the disk. */
export function planScrub(view: ScrubView, policy: ScrubPolicy): ScrubStep {
  const wait = { kind: "wait", delayMs: policy.idleMs } as const;
  if (view.foregroundCount >= policy.foregroundCountMax || view.usedBytes === 0) return wait;
  let oldest = 0;
  let oldestAtMs = Number.POSITIVE_INFINITY;
  for (let bucket = 0; bucket < view.verifiedAtMs.length; bucket++) {
    const writtenMs = view.verifiedAtMs[bucket] ?? 0;
    // The clock was set back since this time was saved, so it means nothing.
    const atMs = writtenMs > view.nowMs ? 0 : writtenMs;
    if (atMs >= oldestAtMs) continue;
    oldest = bucket;
    oldestAtMs = atMs;
    if (atMs === 0) break;
  }
  return view.nowMs - oldestAtMs < policy.againAfterMs ? wait : { kind: "verify", bucket: oldest };
}

/** Pause after verifying `verifiedBytes`, so that the speed fits the period. */
export function scrubRestMs(verifiedBytes: number, usedBytes: number, policy: ScrubPolicy): number {
  const bytesPerMs = Math.max(policy.bytesPerSecondMin / 1000, usedBytes / policy.periodMs);
  return verifiedBytes / bytesPerMs;
}
