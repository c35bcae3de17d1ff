import type { Timer, Timers } from "@holdfast/runtime";
import type { LatencyMeter } from "../measure/latency-meter.ts";
import type { ChunkStore } from "../store/chunk-store.ts";
import { nextQuietMs, nextShare } from "./policy.ts";
import type { ThrottlePolicy } from "./policy.ts";

export interface CopyThrottleOptions {
  readonly timers: Timers;
  readonly meter: Pick<LatencyMeter, "recent">;
  readonly store: Pick<ChunkStore, "status">;
  readonly policy: ThrottlePolicy;
}

const checkIntervalMs = 500;
const quietChecksMin = 4;

/** Slows copying between nodes down while clients read or write here, so that they hardly notice it. */
export class CopyThrottle {
  readonly #options: CopyThrottleOptions;
  #timer: Timer | undefined;
  #share = 1;
  #quietMs: number | undefined;
  #copyingCount = 0;
  /**
   * Measurements since copying ended. The first ones still include requests that copying slowed down, so they are
   * not used.
   */
  #quietChecks = quietChecksMin;

  constructor(options: CopyThrottleOptions) {
    this.#options = options;
  }

  /** Share of the rate limit that copying may use, from `shareMin` to 1. */
  get share(): number {
    return this.#share;
  }

  start(): void {
    this.#timer = this.#options.timers.every(checkIntervalMs, () => this.#look());
  }

  stop(): void {
    this.#timer?.cancel();
  }

  async copying<T>(work: () => Promise<T>): Promise<T> {
    const end = this.begin();
    try {
      return await work();
    } finally {
      end();
    }
  }

  /** Marks the start of a replica. Call the returned function at its end. */
  begin(): () => void {
    this.#copyingCount++;
    return () => void this.#copyingCount--;
  }

  #look(): void {
    const { meter, store, policy } = this.#options;
    const { readP95Ms, isActive } = meter.recent();
    this.#quietChecks = this.#copyingCount > 0 ? 0 : this.#quietChecks + 1;
    if (this.#quietChecks >= quietChecksMin) this.#quietMs = nextQuietMs(this.#quietMs, readP95Ms);
    const { activeReadCount, activeWriteCount } = store.status();
    const streamCount = Math.max(0, activeReadCount + activeWriteCount - this.#copyingCount);
    const view = { isActive: isActive || streamCount > 0, streamCount, readP95Ms, quietReadP95Ms: this.#quietMs };
    this.#share = nextShare(this.#share, view, policy);
  }
}
