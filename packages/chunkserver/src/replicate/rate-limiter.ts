import { secondMs } from "@holdfast/base";
import type { Clock, Timers } from "@holdfast/runtime";

/** After an idle period, the caller may send this many milliseconds' worth of data without waiting. */
const burstMs = 250;

/** Limits a transfer rate by making the caller wait. */
export class RateLimiter {
  readonly #clock: Clock;
  readonly #timers: Timers;
  /** The time at which all bytes so far would have been sent at the allowed rate. */
  #busyUntilMs = 0;

  constructor(clock: Clock, timers: Timers) {
    this.#clock = clock;
    this.#timers = timers;
  }

  /** Waits until the next `bytes` may be sent. A `bytesPerSecond` of 0 means unlimited. Errors: cancelled. */
  async pass(bytes: number, bytesPerSecond: number, signal: AbortSignal): Promise<void> {
    if (bytesPerSecond <= 0) return;
    const nowMs = this.#clock.monotonicMs();
    this.#busyUntilMs = Math.max(this.#busyUntilMs, nowMs - burstMs) + (bytes * secondMs) / bytesPerSecond;
    const waitMs = this.#busyUntilMs - nowMs;
    if (waitMs > 0) await this.#timers.sleep(waitMs, signal);
  }
}
