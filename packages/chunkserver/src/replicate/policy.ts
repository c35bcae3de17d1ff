/** Recent traffic of clients on this node. */
export interface ForegroundView {
  /** Whether any client read or wrote in the last two seconds. */
  readonly isActive: boolean;
  /** Open streams of clients. */
  readonly streamCount: number;
  /** 95th percentile of the time to the first byte in the last two seconds; 0 = no reads. */
  readonly readP95Ms: number;
  /** The same percentile while no chunks were being copied; undefined until it has been measured. */
  readonly quietReadP95Ms: number | undefined;
}

export interface ThrottlePolicy {
  /** Copying never stops completely, because chunks that wait for repair are at risk. */
  readonly shareMin: number;
  /** With this many client streams, copying gets at most `crowdedShareMax` of its rate. */
  readonly crowdedStreamCount: number;
  readonly crowdedShareMax: number;
  /** Copying slows down when reads take this many times longer than without copying. */
  readonly slowdownMax: number;
  /** Reads faster than this never count as slow; at that scale they vary by chance. */
  readonly readMsIgnored: number;
}

/**
 * Computes which share of its rate copying may use next. It is halved when client reads are slow, raised by a
 * quarter when they are not, and doubled when there are no clients.
 */
export function nextShare(share: number, view: ForegroundView, policy: ThrottlePolicy): number {
  if (!view.isActive) return Math.min(1, share * 2);
  const shareMax = view.streamCount >= policy.crowdedStreamCount ? policy.crowdedShareMax : 1;
  const quietMs = Math.max(policy.readMsIgnored, view.quietReadP95Ms ?? 0);
  const areReadsSlow = view.readP95Ms > quietMs * policy.slowdownMax;
  const wanted = areReadsSlow ? share / 2 : share * 1.25;
  return Math.min(shareMax, Math.max(policy.shareMin, wanted));
}

/** Moving average of the read latency without copying. A new value weighs one fifth. */
export function nextQuietMs(quietMs: number | undefined, readP95Ms: number): number | undefined {
  if (readP95Ms === 0) return quietMs;
  return quietMs === undefined ? readP95Ms : quietMs * 0.8 + readP95Ms * 0.2;
}
