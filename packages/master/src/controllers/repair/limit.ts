import { formatBytes, spanText } from "@holdfast/base";

/** The state of repair while chunks lack replicas and repair is not stopped. */
export interface RepairMoment {
  /** The name of the target of each copy in progress. */
  readonly targets: readonly string[];
  /** The time until the first chunk is due for repair, or 0 if one is due already. */
  readonly dueInMs: number;
  readonly bytesPerSecond: number;
  /** The rate limit of one target. */
  readonly bytesPerSecondMax: number;
  /** The name of a node on which copying is throttled in favour of reads, if there is one. */
  readonly yielding: string | undefined;
}

/** A rate of at least this fraction of the limit counts as restricted by the limit. */
const atLimitShare = 0.8;

/** Explains what repair waits for or what limits its speed. The text is empty until a rate has been measured. */
export function explainLimit({ targets, dueInMs, bytesPerSecond, bytesPerSecondMax, yielding }: RepairMoment): string {
  if (targets.length === 0 && dueInMs > 0)
    return `Repair starts in ${spanText(dueInMs)}, unless the replicas come back.`;
  if (targets.length === 0) return "Repair is waiting for a node that can store the replicas.";
  if (yielding !== undefined) return `Repair is throttled to keep reads on ${yielding} fast.`;
  if (bytesPerSecond === 0) return "";
  const byTarget = [...Map.groupBy(targets, (name) => name)].sort(([, left], [, right]) => right.length - left.length);
  if (bytesPerSecond >= atLimitShare * bytesPerSecondMax * byTarget.length)
    return `Repair is running at its limit of ${formatBytes(bytesPerSecondMax)}/s per node.`;
  return `Repair is limited by disk and network speed; ${byTarget[0]?.[0] ?? ""} has the most to copy.`;
}
