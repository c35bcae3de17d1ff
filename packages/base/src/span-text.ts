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
