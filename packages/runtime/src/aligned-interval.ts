import type { Clock } from "./ports/clock.ts";
import type { Timer, Timers } from "./ports/timers.ts";

export interface IntervalPorts {
  readonly timers: Timers;
  readonly clock: Pick<Clock, "monotonicMs">;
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
 * passed, so do not use this function for deadlines.
 */
export function alignedInterval({ timers, clock }: IntervalPorts, intervalMs: number, callback: () => void): Timer {
  const scheduleNext = (): Timer =>
    timers.after(untilNextMultipleMs(clock.monotonicMs(), intervalMs), () => {
      timer = scheduleNext();
      callback();
    });
  let timer = scheduleNext();
  return { cancel: () => timer.cancel() };
}
