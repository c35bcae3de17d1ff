import type { Clock } from "@holdfast/runtime";

/** So many requests and changes within a second are a load. */
const busyCount = 40;
const windowMs = 1000;

/** Tells the search index whether people are moving files, so that it leaves the machine to them. */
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

  /** Counts requests for files at this gateway, and changes in the cluster. Small transfers show only so. */
  count(count: number): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs > this.#windowEndMs) [this.#windowEndMs, this.#count] = [nowMs + windowMs, 0];
    this.#count += count;
    if (this.#count >= busyCount) this.#busyUntilMs = nowMs + windowMs;
  }

  get isBusy(): boolean {
    return this.#isTransferring() || this.#clock.monotonicMs() < this.#busyUntilMs;
  }
}
