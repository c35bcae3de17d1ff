export interface Timer {
  /** Cancels the timer, so that its callback does not run again. Idempotent. */
  cancel(): void;
}

/** The port for timers. Callbacks run one at a time, and never before the call that schedules them has returned. */
export interface Timers {
  /**
   * Runs `callback` once, after at least `delayMs`, which must not be negative. With a delay of 0, the callback runs
   * after all pending promise reactions.
   */
  after(delayMs: number, callback: () => void): Timer;
  /** Runs `callback` every `intervalMs` until cancelled. Missed runs are skipped. */
  every(intervalMs: number, callback: () => void): Timer;
  /** Resolves after `delayMs`, or rejects with `cancelled` if the signal aborts first. */
  sleep(delayMs: number, signal?: AbortSignal): Promise<void>;
}
