import { OnDemandWork, untilWoken, type Clock, type Timers } from "@holdfast/runtime";
import type { LatencyMeter } from "../measure/latency-meter.ts";
import type { ChunkStore } from "../store/chunk-store.ts";
import { nextQuietMs, nextShare } from "./policy.ts";
import type { ThrottlePolicy } from "./policy.ts";

export interface CopyThrottleOptions {
  readonly timers: Timers;
  readonly clock: Clock;
  readonly meter: Pick<LatencyMeter, "recent" | "onRequest">;
  readonly store: Pick<ChunkStore, "status">;
  readonly policy: ThrottlePolicy;
}

const checkIntervalMs = 500;
const quietChecksMin = 4;

/** Slows copying between nodes down while clients read or write here, so that they hardly notice it. */
export class CopyThrottle {
  readonly #options: CopyThrottleOptions;
  readonly #checks: OnDemandWork;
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
    this.#checks = new OnDemandWork({ ...options, intervalMs: checkIntervalMs }, async () => this.#look());
    options.meter.onRequest(() => this.#checks.wake());
  }

  /** Share of the rate limit that copying may use, from `shareMin` to 1. */
  get share(): number {
    return this.#share;
  }

  start(): void {
    this.#checks.start(checkIntervalMs);
  }

  stop(): Promise<void> {
    return this.#checks.stop();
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
    this.#checks.wake();
    return () => void this.#copyingCount--;
  }

  /** Returns when to look again. */
  #look(): number {
    const { meter, store, policy } = this.#options;
    const { readP95Ms, isActive } = meter.recent();
    this.#quietChecks = this.#copyingCount > 0 ? 0 : this.#quietChecks + 1;
    if (this.#quietChecks >= quietChecksMin) this.#quietMs = nextQuietMs(this.#quietMs, readP95Ms);
    const { activeReadCount, activeWriteCount } = store.status();
    const streamCount = Math.max(0, activeReadCount + activeWriteCount - this.#copyingCount);
    const view = { isActive: isActive || streamCount > 0, streamCount, readP95Ms, quietReadP95Ms: this.#quietMs };
    this.#share = nextShare(this.#share, view, policy);
    return view.isActive || this.#share < 1 || this.#quietChecks < quietChecksMin ? 0 : untilWoken;
  }
}
