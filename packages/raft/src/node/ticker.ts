import type { Clock, Timer, Timers } from "@holdfast/runtime";

export interface TickerOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly tickMs: number;
  /** Called when the planned time has come. */
  readonly onDue: () => void;
  /** Called when the process ran later than planned, by a tick or more. */
  readonly onLate: (lateMs: number) => void;
}

/** A timer that fires early by this share of a tick is on time. */
const earlyShare = 0.1;

/**
 * Turns time into ticks without waking up for each: there is one timer, for the next tick that matters. Time by which the
 * process is late does not count, because it could hear nothing then.
 */
export class Ticker {
  readonly #options: TickerOptions;
  /** The time up to which ticks were taken. */
  #countedMs = 0;
  #plannedTicks = 1;
  #timer: { readonly atMs: number; readonly handle: Timer } | undefined;
  #hasWaited = false;

  constructor(options: TickerOptions) {
    this.#options = options;
  }

  /** Counts from now on. */
  start(): void {
    this.#countedMs = this.#options.clock.monotonicMs();
    this.plan(this.#plannedTicks);
  }

  /** Cancels the timer. Call `start` before anything else. */
  stop(): void {
    this.#timer?.handle.cancel();
    this.#timer = undefined;
  }

  /**
   * Returns how many ticks have passed since the last call, at most as many as were planned. `mayWait`: if the process
   * is late, the last of them comes a tick later, so that it can first read what has arrived.
   */
  take(mayWait: boolean): number {
    const { clock, tickMs, onLate } = this.#options;
    const nowMs = clock.monotonicMs();
    const lateMs = nowMs - this.#dueMs;
    const isLate = lateMs >= tickMs;
    // Never twice in a row, or a process that is always late would never get there.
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

  /** Sets the timer to so many ticks (at least 1) after the last one that was taken. */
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
