import { spanText } from "@holdfast/base";

/** Clocks that differ by less count as equal, because the duration of the call makes the comparison inexact. */
export const clockToleranceMs = 2000;

/** From this difference on the status shows a warning. */
const tellingMs = 5000;

/**
 * How far the correct time is ahead of this machine's clock, according to a majority of the masters' clocks. 0 if this
 * clock belongs to the majority. Undefined if there is no majority.
 */
export function agreedOffsetMs(othersMs: readonly number[], mastersCount: number): number | undefined {
  const all = [0, ...othersMs.toSorted((left, right) => left - right)];
  const near = (center: number): readonly number[] => all.filter((ms) => Math.abs(ms - center) <= clockToleranceMs);
  const center = all.find((ms) => 2 * near(ms).length > mastersCount);
  if (center === undefined || center === 0) return center;
  const agreeing = near(center);
  return agreeing[Math.floor(agreeing.length / 2)];
}

/** A warning about a clock that is this far ahead of the correct time; empty for small differences. */
export function clockWarning(aheadMs: number): string {
  const offMs = Math.abs(aheadMs);
  if (offMs < tellingMs) return "";
  return `its clock is ${spanText(offMs)} ${aheadMs > 0 ? "ahead" : "behind"}`;
}
