import type { Clock } from "./ports/clock.ts";
import type { RestState } from "./ports/rest.ts";
import type { Timer, Timers } from "./ports/timers.ts";
import { restIntervalMs, untilRestTickMs } from "./rest.ts";

export interface IntervalPorts {
  readonly timers: Pick<Timers, "after">;
  readonly clock: Clock;
  /** If it is absent, the interval never changes. */
  readonly rest?: RestState | undefined;
}

/**
 * Timers count in whole milliseconds, so a timer can fire up to this many milliseconds early according to the clock.
 */
const earlyMsMax = 2;

/** The time until the next multiple of the interval on the monotonic clock. */
export function untilNextMultipleMs(nowMs: number, intervalMs: number): number {
  return (Math.floor((nowMs + earlyMsMax) / intervalMs) + 1) * intervalMs - nowMs;
}

/**
 * Works like `timers.every`, but fires whenever the monotonic clock reaches a multiple of the interval. All aligned
 * timers of a process therefore fire together, which saves wake-ups. The first call may come before a full interval has
 * passed, so do not use this function for deadlines. While `ports.rest` rests, `intervalAtRestMs` applies if it is longer.
 */
export function alignedInterval(
  { timers, clock, rest }: IntervalPorts,
  intervalMs: number,
  callback: () => void,
  intervalAtRestMs = restIntervalMs,
): Timer {
  let isSlow = false;
  const scheduleNext = (): Timer => {
    isSlow = rest?.isResting === true && intervalAtRestMs > intervalMs;
    const delayMs = isSlow
      ? untilRestTickMs(clock, intervalAtRestMs)
      : untilNextMultipleMs(clock.monotonicMs(), intervalMs);
    return timers.after(delayMs, () => {
      timer = scheduleNext();
      callback();
    });
  };
  let timer = scheduleNext();
  const unsubscribe = rest?.onWake(() => {
    if (!isSlow) return;
    timer.cancel();
    timer = scheduleNext();
  });
  return {
    cancel() {
      unsubscribe?.();
      timer.cancel();
    },
  };
}
