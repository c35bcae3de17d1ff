import { formatBytes, spanText } from "@holdfast/base";

/** The state of repair while chunks lack replicas and repair is not stopped. */
export interface RepairMoment {
  /** The name of the target node of each copy in progress. */
  readonly targets: readonly string[];
  /** The time until the first chunk is due for repair, or 0 if one is due already. */
  readonly dueInMs: number;
  readonly bytesPerSecond: number;
  /** The maximum rate at which one target node may copy. */
  readonly bytesPerSecondMax: number;
  /** The name of a node on which copying is throttled in favour of reads, if there is one. */
  readonly yielding: string | undefined;
}

/** The status text while chunks are due for repair, but no node can take them. */
export const noTargetLimit = "Repair is waiting for a node that can store the replicas.";

/** Repair is reported as running at its rate limit once it reaches this fraction of the limit. */
const atLimitShare = 0.8;

/** Returns whether repair copies nothing because no chunk has waited for the repair delay yet. */
export function isDelayed(copyCount: number, dueInMs: number): boolean {
  return copyCount === 0 && dueInMs > 0;
}

/**
 * Explains what repair is waiting for, or what limits its speed. Returns an empty string if repair is copying but no
 * rate has been measured yet.
 */
export function explainLimit({ targets, dueInMs, bytesPerSecond, bytesPerSecondMax, yielding }: RepairMoment): string {
  if (isDelayed(targets.length, dueInMs))
    return `Repair starts in ${spanText(Math.max(dueInMs, 1000))}, unless the replicas come back.`;
  if (targets.length === 0) return noTargetLimit;
  if (yielding !== undefined) return `Repair is throttled to keep reads on ${yielding} fast.`;
  if (bytesPerSecond === 0) return "";
  const byTarget = Map.groupBy(targets, (name) => name);
  if (bytesPerSecond >= atLimitShare * bytesPerSecondMax * byTarget.size)
    return `Repair is running at its limit of ${formatBytes(bytesPerSecondMax)}/s per node.`;
  const [busiest] = [...byTarget].reduce((most, next) => (next[1].length > most[1].length ? next : most));
  return `Repair is limited by disk and network speed; ${busiest} has the most to copy.`;
}
