import type { Clock } from "@holdfast/runtime";

/** If the wall clock moves this far relative to the monotonic clock, somebody is assumed to have set the wall clock. */
export const jumpMsMin = 250;

/**
 * A clock that follows the time agreed by a majority of the masters. Between comparisons (clock-comparison.ts), the
 * time advances with the monotonic clock, so adjusting this machine's clock has no effect until the other masters
 * confirm the new time. Until the first comparison, this machine's own time is used.
 */
export class ClusterClock implements Clock {
  readonly #machine: Clock;
  readonly #listeners: (() => void)[] = [];
  #isCompared = false;
  /** The sum of all corrections since the listeners were last called. */
  #correctedMs = 0;
  #known: { readonly wallMs: number; readonly monotonicMs: number };

  constructor(machine: Clock) {
    this.#machine = machine;
    this.#known = { wallMs: machine.wallMs(), monotonicMs: machine.monotonicMs() };
  }

  /** True once this machine's clock has been compared with the clocks of a majority of the masters. */
  get isCompared(): boolean {
    return this.#isCompared;
  }

  wallMs(): number {
    return this.#known.wallMs + (this.#machine.monotonicMs() - this.#known.monotonicMs);
  }

  monotonicMs(): number {
    return this.#machine.monotonicMs();
  }

  /**
   * Calls the listener after the first comparison, and whenever the time jumps. Timers that were computed from this
   * clock are wrong after a jump.
   */
  onJump(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Corrects this clock. `offsetMs` is how far the correct time is ahead of this machine's clock. */
  set(offsetMs: number): void {
    const wallMs = this.#machine.wallMs() + offsetMs;
    this.#correctedMs += wallMs - this.wallMs();
    this.#known = { wallMs, monotonicMs: this.#machine.monotonicMs() };
    if (this.#isCompared && Math.abs(this.#correctedMs) < jumpMsMin) return;
    this.#isCompared = true;
    this.#correctedMs = 0;
    for (const listener of this.#listeners) listener();
  }
}
