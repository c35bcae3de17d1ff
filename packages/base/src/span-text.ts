const spans = [
  ["day", 86_400_000],
  ["hour", 3_600_000],
  ["minute", 60_000],
  ["second", 1000],
] as const;

/** A duration in its largest unit, such as "3 days". */
export function spanText(ms: number): string {
  const [unit, unitMs] = spans.find(([, each]) => ms >= 0.95 * each) ?? ["second", 1000];
  const count = Math.round(ms / unitMs);
  return `${count} ${unit}${count === 1 ? "" : "s"}`;
}

/** A time in ms since 1970 as "2030-01-31 12:00", in UTC. It reads no clock and no time zone. */
export function utcMinuteText(atMs: number): string {
  return new Date(atMs).toISOString().slice(0, 16).replace("T", " ");
}
