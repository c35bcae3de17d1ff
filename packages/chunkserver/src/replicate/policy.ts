/** Recent traffic of clients on this node. */
export interface ForegroundView {
  /** Whether any client read or wrote in the last two seconds. */
  readonly isActive: boolean;
  /** The number of streams that clients have open. */
  readonly streamCount: number;
  /** The 95th percentile of the time to first byte in the last two seconds, or 0 if there were no reads. */
  readonly readP95Ms: number;
  /** The same percentile while no chunks were being copied; undefined until it has been measured. */
  readonly quietReadP95Ms: number | undefined;
}

export interface ThrottlePolicy {
  /**
   * Copying may always use at least this fraction of the rate limit. It never stops completely, because chunks are at
   * risk while they wait for repair.
   */
  readonly shareMin: number;
  /** If clients have at least this many streams open, copying may use only `crowdedShareMax` of its rate limit. */
  readonly crowdedStreamCount: number;
  readonly crowdedShareMax: number;
  /** Copying slows down when reads take this many times longer than without copying. */
  readonly slowdownMax: number;
  /** Reads faster than this never count as slow, because such short times are mostly noise. */
  readonly readMsIgnored: number;
}

/**
 * Computes the fraction of its rate limit that copying may use next. The fraction is halved when client reads are slow,
 * increased by a quarter when they are not, and doubled when there are no clients.
 */
export function nextShare(share: number, view: ForegroundView, policy: ThrottlePolicy): number {
  if (!view.isActive) return Math.min(1, share * 2);
  const shareMax = view.streamCount >= policy.crowdedStreamCount ? policy.crowdedShareMax : 1;
  const quietMs = Math.max(policy.readMsIgnored, view.quietReadP95Ms ?? 0);
  const areReadsSlow = view.readP95Ms > quietMs * policy.slowdownMax;
  const wanted = areReadsSlow ? share / 2 : share * 1.25;
  return Math.min(shareMax, Math.max(policy.shareMin, wanted));
}

/**
 * Updates the moving average of the read latency that clients see while no chunks are being copied. The new measurement
 * has a weight of 20 %.
 */
export function nextQuietMs(quietMs: number | undefined, readP95Ms: number): number | undefined {
  if (readP95Ms === 0) return quietMs;
  return quietMs === undefined ? readP95Ms : quietMs * 0.8 + readP95Ms * 0.2;
}
