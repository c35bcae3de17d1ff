import { OnDemandWork, untilWoken, type Clock, type Timers } from "@holdfast/runtime";
import type { LatencyMeter } from "../measure/latency-meter.ts";
import type { ChunkStore } from "../store/chunk-store.ts";
import { nextQuietMs, nextShare, type ThrottlePolicy } from "./policy.ts";

export interface CopyThrottleOptions {
  readonly timers: Timers;
  readonly clock: Clock;
  readonly meter: Pick<LatencyMeter, "recent" | "onRequest">;
  readonly store: Pick<ChunkStore, "status">;
  readonly policy: ThrottlePolicy;
}

const checkIntervalMs = 500;
const quietChecksMin = 4;

/** Slows down replication between nodes while clients are using this node, so that their requests stay fast. */
export class CopyThrottle {
  readonly #options: CopyThrottleOptions;
  readonly #checks: OnDemandWork;
  #share = 1;
  #quietReadP95Ms: number | undefined;
  #copyingCount = 0;
  /**
   * The number of latency checks since copying ended. The first `quietChecksMin` checks do not update the baseline
   * latency, because they still include requests that were slowed down by the copying.
   */
  #quietChecks = quietChecksMin;

  constructor(options: CopyThrottleOptions) {
    this.#options = options;
    this.#checks = new OnDemandWork({ ...options, intervalMs: checkIntervalMs }, async () => this.#adjustShare());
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

  /** Runs `work`, which copies one replica. */
  async copying<T>(work: () => Promise<T>): Promise<T> {
    const end = this.begin();
    try {
      return await work();
    } finally {
      end();
    }
  }

  /** Records that a replica is being copied. Call the returned function when the copy has ended. */
  begin(): () => void {
    this.#copyingCount++;
    this.#checks.wake();
    return () => void this.#copyingCount--;
  }

  /** Returns 0 to run again after the usual interval, or `untilWoken` if the node is idle. */
  #adjustShare(): number {
    const { meter, store, policy } = this.#options;
    const { readP95Ms, isActive } = meter.recent();
    this.#quietChecks = this.#copyingCount > 0 ? 0 : this.#quietChecks + 1;
    if (this.#quietChecks >= quietChecksMin) this.#quietReadP95Ms = nextQuietMs(this.#quietReadP95Ms, readP95Ms);
    const { activeReadCount, activeWriteCount } = store.status();
    const streamCount = Math.max(0, activeReadCount + activeWriteCount - this.#copyingCount);
    const quietReadP95Ms = this.#quietReadP95Ms;
    const view = { isActive: isActive || streamCount > 0, streamCount, readP95Ms, quietReadP95Ms };
    this.#share = nextShare(this.#share, view, policy);
    return view.isActive || this.#share < 1 || this.#quietChecks < quietChecksMin ? 0 : untilWoken;
  }
}
