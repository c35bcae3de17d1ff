import type { Clock } from "@holdfast/runtime";

/** The gateway is considered busy when the number of requests and changes in one time window reaches this value. */
const busyCount = 40;
const windowMs = 1000;

/** Detects whether users are transferring files, so that background work can slow down for them. */
export class Pace {
  readonly #clock: Clock;
  readonly #isTransferring: () => boolean;
  #windowEndMs = 0;
  #count = 0;
  #busyUntilMs = -Infinity;

  constructor(clock: Clock, isTransferring: () => boolean) {
    this.#clock = clock;
    this.#isTransferring = isTransferring;
  }

  /**
   * Counts file requests at this gateway and changes in the cluster. Small transfers are detected only through these
   * counts.
   */
  count(count: number): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs > this.#windowEndMs) {
      this.#windowEndMs = nowMs + windowMs;
      this.#count = 0;
    }
    this.#count += count;
    if (this.#count >= busyCount) this.#busyUntilMs = nowMs + windowMs;
  }

  get isBusy(): boolean {
    return this.#isTransferring() || this.#clock.monotonicMs() < this.#busyUntilMs;
  }
}
