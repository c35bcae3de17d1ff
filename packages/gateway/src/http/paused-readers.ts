import type { Gauge, Metrics } from "@holdfast/observability";

export interface PausedReaderLimits {
  /** A client that reads nothing for this time counts as paused, and the memory for its download is released. */
  readonly pauseMsMin: number;
  readonly perAccountMax: number;
  readonly totalMax: number;
}

interface PausedReader {
  readonly cut: () => void;
}

/**
 * Downloads whose clients have paused, such as video players and download managers. They can pause for any time. If
 * there are too many, the oldest one of the account with the most is closed; its client can continue with a range
 * request.
 */
export class PausedReaders {
  readonly limits: PausedReaderLimits;
  readonly #byAccount = new Map<bigint, Set<PausedReader>>();
  readonly #gauge: Gauge;
  #count = 0;

  constructor(limits: PausedReaderLimits, metrics: Metrics) {
    this.limits = limits;
    this.#gauge = metrics.gauge({
      name: "holdfast_gateway_downloads_paused",
      help: "Downloads whose readers take nothing at the moment.",
    });
  }

  /**
   * Registers a paused download. Returns an idempotent function to call when the client reads again or has
   * disconnected.
   */
  enter(userId: bigint, cut: () => void): () => void {
    const reader: PausedReader = { cut };
    const own = this.#byAccount.get(userId) ?? new Set();
    this.#byAccount.set(userId, own.add(reader));
    this.#countOne(1);
    if (own.size > this.limits.perAccountMax) this.#cutOldest(userId, own);
    else if (this.#count > this.limits.totalMax) this.#cutOldest(...this.#largest(userId, own));
    return () => this.#leave(userId, reader);
  }

  #largest(userId: bigint, own: Set<PausedReader>): [bigint, Set<PausedReader>] {
    let largest: [bigint, Set<PausedReader>] = [userId, own];
    for (const other of this.#byAccount) if (other[1].size > largest[1].size) largest = other;
    return largest;
  }

  #cutOldest(userId: bigint, readers: ReadonlySet<PausedReader>): void {
    const [oldest] = readers;
    if (oldest === undefined) return;
    this.#leave(userId, oldest);
    oldest.cut();
  }

  #leave(userId: bigint, reader: PausedReader): void {
    const own = this.#byAccount.get(userId);
    if (own?.delete(reader) !== true) return;
    this.#countOne(-1);
    if (own.size === 0) this.#byAccount.delete(userId);
  }

  #countOne(change: number): void {
    this.#count += change;
    this.#gauge.set(this.#count);
  }
}
