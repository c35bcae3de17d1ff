import type { Clock } from "./ports/clock.ts";
import type { Timer, Timers } from "./ports/timers.ts";

export interface IntervalPorts {
  readonly timers: Timers;
  readonly clock: Pick<Clock, "monotonicMs">;
}

/** A timer counts whole milliseconds, so it can fire this much before the clock shows its time. */
const earlyMsMax = 2;

/** The time until the next multiple of the interval on the monotonic clock. */
export function untilNextMultipleMs(nowMs: number, intervalMs: number): number {
  return (Math.floor((nowMs + earlyMsMax) / intervalMs) + 1) * intervalMs - nowMs;
}

/**
 * Like `timers.every`, but at the multiples of the interval on the monotonic clock, so the first call may come sooner.
 * All such timers of a process fire together, and it wakes once for them. Not for deadlines.
 */
export function alignedInterval({ timers, clock }: IntervalPorts, intervalMs: number, callback: () => void): Timer {
  const plan = (): Timer =>
    timers.after(untilNextMultipleMs(clock.monotonicMs(), intervalMs), () => {
      timer = plan();
      callback();
    });
  let timer = plan();
  return { cancel: () => timer.cancel() };
}
