import type { Clock, Timer, Timers } from "@holdfast/runtime";

export interface TickerOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly tickMs: number;
  /** Called when the planned time has come. */
  readonly onDue: () => void;
  /** Called when the timer fires at least one tick later than planned. */
  readonly onLate: (lateMs: number) => void;
}

/** A timer counts as on time if it fires early by no more than this fraction of a tick. */
const earlyShare = 0.1;

/**
 * Converts time into ticks without waking up for each tick: it sets a single timer for the next tick that matters. Time
 * during which the process was stalled does not count, because the process could not receive messages then.
 */
export class Ticker {
  readonly #options: TickerOptions;
  /** The time up to which `take` has already returned ticks. */
  #countedMs = 0;
  #plannedTicks = 1;
  #timer: { readonly atMs: number; readonly handle: Timer } | undefined;
  #hasWaited = false;

  constructor(options: TickerOptions) {
    this.#options = options;
  }

  /** Starts counting ticks from now. `passedTicks` of them count as having passed already. */
  start(passedTicks = 0): void {
    this.#countedMs = this.#options.clock.monotonicMs() - passedTicks * this.#options.tickMs;
    this.plan(this.#plannedTicks);
  }

  /** Cancels the timer. Call `start` before using the ticker again. */
  stop(): void {
    this.#timer?.handle.cancel();
    this.#timer = undefined;
  }

  /**
   * Returns the number of ticks that have passed since the last call, capped at the number passed to `plan`. If
   * `mayWait` is true and the process was stalled, the last tick is held back for one tick interval. This lets the
   * process read the messages that arrived during the stall before a timeout expires.
   */
  take(mayWait: boolean): number {
    const { clock, tickMs, onLate } = this.#options;
    const nowMs = clock.monotonicMs();
    const lateMs = nowMs - this.#dueMs;
    const isLate = lateMs >= tickMs;
    // Never postpone twice in a row, because a process that is always late would then never reach its timeout.
    this.#hasWaited = isLate && mayWait && !this.#hasWaited;
    if (isLate) {
      this.#countedMs += lateMs + (this.#hasWaited ? tickMs : 0);
      onLate(lateMs);
    }
    const passed = Math.floor((nowMs - this.#countedMs) / tickMs + earlyShare);
    const ticks = Math.max(0, Math.min(passed, this.#plannedTicks));
    this.#countedMs += ticks * tickMs;
    return ticks;
  }

  /** Sets the timer to `ticks` (at least 1) after the last tick that was taken. */
  plan(ticks: number): void {
    const { clock, timers, tickMs, onDue } = this.#options;
    this.#plannedTicks = ticks;
    const atMs = this.#dueMs;
    if (this.#timer !== undefined && Math.abs(this.#timer.atMs - atMs) < tickMs * earlyShare) return;
    this.stop();
    const handle = timers.after(Math.max(0, atMs - clock.monotonicMs()), () => {
      this.#timer = undefined;
      onDue();
    });
    this.#timer = { atMs, handle };
  }

  get #dueMs(): number {
    return this.#countedMs + this.#plannedTicks * this.#options.tickMs;
  }
}
