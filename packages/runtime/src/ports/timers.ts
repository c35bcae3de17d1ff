export interface Timer {
  /** Cancels the timer, so that its callback does not run again. Idempotent. */
  cancel(): void;
}

/** Port for timers. Callbacks run one at a time, never inside the call that sets them. */
export interface Timers {
  /** Runs `callback` once, after at least `delayMs` (>= 0). With 0 it runs after all pending promise reactions. */
  after(delayMs: number, callback: () => void): Timer;
  /** Runs `callback` every `intervalMs` until cancelled. Missed runs are skipped. */
  every(intervalMs: number, callback: () => void): Timer;
  /** Rejects with `HoldfastError("cancelled")` if the signal aborts first. */
  sleep(delayMs: number, signal?: AbortSignal): Promise<void>;
}
