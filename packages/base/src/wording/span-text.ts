import { dayMs, hourMs, minuteMs, secondMs } from "../time/durations.ts";

const units = [
  ["day", dayMs],
  ["hour", hourMs],
  ["minute", minuteMs],
] as const;

/**
 * Formats a duration in its largest unit, such as "3 days". A duration of at least 95% of a unit is rounded up to that
 * unit.
 */
export function spanText(ms: number): string {
  const [unit, unitMs] = units.find(([, lengthMs]) => ms >= 0.95 * lengthMs) ?? ["second", secondMs];
  const count = Math.round(ms / unitMs);
  return `${count} ${unit}${count === 1 ? "" : "s"}`;
}

/** Formats a time in ms since 1970 as "2030-01-31T12:00:00Z". Fractions of a second are dropped. */
export function isoSecondText(atMs: number): string {
  return `${new Date(atMs).toISOString().slice(0, 19)}Z`;
}

/** Formats a time in ms since 1970 as "2030-01-31 12:00", in UTC. */
export function utcMinuteText(atMs: number): string {
  return new Date(atMs).toISOString().slice(0, 16).replace("T", " ");
}
