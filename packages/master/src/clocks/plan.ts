import { spanText } from "@holdfast/base";

/** Clocks that differ by less than this count as equal, because network latency makes the comparison inexact. */
export const clockToleranceMs = 2000;

/** The status shows a warning for a clock that is off by at least this much. */
const warningThresholdMs = 5000;

/**
 * Returns how far the correct time is ahead of this machine's clock, according to a majority of the masters' clocks.
 * `othersMs` holds the offsets of the other clocks from this machine's clock.
 *
 * If a majority of the clocks is close to this machine's clock, the result is 0. If a majority agrees on a different
 * time, the result is that majority's median offset. If no majority agrees, the result is undefined.
 */
export function agreedOffsetMs(othersMs: readonly number[], mastersCount: number): number | undefined {
  // This machine's clock comes first, so that it is preferred as the centre of the majority.
  const all = [0, ...othersMs.toSorted((left, right) => left - right)];
  const near = (center: number): readonly number[] => all.filter((ms) => Math.abs(ms - center) <= clockToleranceMs);
  const center = all.find((ms) => 2 * near(ms).length > mastersCount);
  if (center === undefined || center === 0) return center;
  const agreeing = near(center).toSorted((left, right) => left - right);
  return agreeing[Math.floor(agreeing.length / 2)];
}

/** Describes a clock that is `aheadMs` ahead of the correct time. Returns undefined if the difference is small. */
export function clockWarning(aheadMs: number): string | undefined {
  const offMs = Math.abs(aheadMs);
  if (offMs < warningThresholdMs) return undefined;
  return `its clock is ${spanText(offMs)} ${aheadMs > 0 ? "ahead" : "behind"}`;
}
