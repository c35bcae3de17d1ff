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
 * Works like `timers.every`, but fires at multiples of the interval on the monotonic clock, so the first call may come
 * early. All such timers of a process fire together, which saves wake-ups. Do not use it for deadlines.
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
