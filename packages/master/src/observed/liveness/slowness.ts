/** The latencies of a node during the last ten seconds, in 0.1 ms. A node reports 0 if there were no requests. */
export interface LatencySample {
  readonly nodeId: number;
  /** The 95th percentile of the time that a durable write takes. */
  readonly writeP95TenthMs: number;
  /** The 95th percentile of the time until a read returns its first byte. */
  readonly readP95TenthMs: number;
}

/** The limits that determine when a node is marked as slow. A marked node is called "gray". */
export interface SlownessLimits {
  /** A node counts as slow if its latency exceeds this multiple of the median latency of the other nodes. */
  readonly slowFactor: number;
  /** A gray node recovers once its latency is below this multiple of the median latency of the other nodes. */
  readonly fineFactor: number;
  /** Write latencies below this value never count as slow. */
  readonly writeFloorTenthMs: number;
  /** Read latencies below this value never count as slow. */
  readonly readFloorTenthMs: number;
  /** How long a node must be slow before it becomes gray. */
  readonly slowForMs: number;
  /**
   * A gray node must be fast for this long to recover. If it receives no requests, recovery takes three times as long.
   */
  readonly fineForMs: number;
}

/** Whether a node is slow, and how close it is to changing that state. */
export interface Slowness {
  readonly isGray: boolean;
  /** The time since which the samples have contradicted `isGray`, or undefined while they agree with it. */
  readonly otherwiseSinceMs: number | undefined;
  /** The time since which the node has received no requests. */
  readonly idleSinceMs: number | undefined;
  /** A description of the latencies that are too high. It is empty unless the node is gray. */
  readonly reason: string;
}

/** The latest samples of all nodes. */
export interface SlownessView {
  readonly nowMs: number;
  readonly samples: readonly LatencySample[];
  readonly limits: SlownessLimits;
}

/** The minimum number of other nodes to compare with. The median of fewer nodes would be meaningless. */
const othersMin = 2;

/** Updates the slowness of every node from the latest samples. Nodes without a sample are omitted from the result. */
export function planSlowness(memory: ReadonlyMap<number, Slowness>, view: SlownessView): ReadonlyMap<number, Slowness> {
  const { nowMs, samples, limits } = view;
  const check: Check = {
    nowMs,
    limits,
    writes: sortedPositive(samples.map((sample) => sample.writeP95TenthMs)),
    reads: sortedPositive(samples.map((sample) => sample.readP95TenthMs)),
  };
  return new Map(samples.map((sample) => [sample.nodeId, judge(memory.get(sample.nodeId), sample, check)]));
}

/** The data with which each node is compared. It includes the latencies of all nodes, in ascending order. */
interface Check extends Pick<SlownessView, "nowMs" | "limits"> {
  readonly writes: readonly number[];
  readonly reads: readonly number[];
}

const fine: Slowness = { isGray: false, otherwiseSinceMs: undefined, idleSinceMs: undefined, reason: "" };

function judge(before: Slowness = fine, sample: LatencySample, check: Check): Slowness {
  const { nowMs, limits } = check;
  const isIdle = sample.writeP95TenthMs === 0 && sample.readP95TenthMs === 0;
  if (isIdle) {
    const idleSinceMs = before.idleSinceMs ?? nowMs;
    const isRecovered = nowMs - idleSinceMs >= 3 * limits.fineForMs;
    return isRecovered ? { ...fine, idleSinceMs } : { ...before, idleSinceMs };
  }
  const reasons = slowReasons(sample, check, before.isGray ? "fine" : "slow");
  const isContradicted = before.isGray ? reasons.length === 0 : reasons.length > 0;
  if (!isContradicted) {
    const reason = before.isGray ? reasons.join("; ") : "";
    return { isGray: before.isGray, otherwiseSinceMs: undefined, idleSinceMs: undefined, reason };
  }
  const otherwiseSinceMs = before.otherwiseSinceMs ?? nowMs;
  const neededMs = before.isGray ? limits.fineForMs : limits.slowForMs;
  if (nowMs - otherwiseSinceMs < neededMs) return { ...before, otherwiseSinceMs, idleSinceMs: undefined };
  return before.isGray ? fine : { ...fine, isGray: true, reason: reasons.join("; ") };
}

/** Describes the latencies that exceed the threshold for becoming gray (`slow`) or for staying gray (`fine`). */
function slowReasons(sample: LatencySample, check: Check, bar: "slow" | "fine"): readonly string[] {
  const { limits, writes, reads } = check;
  const factor = bar === "slow" ? limits.slowFactor : limits.fineFactor;
  const floorShare = bar === "slow" ? 1 : limits.fineFactor / limits.slowFactor;
  const kinds = [
    { what: "writes take", own: sample.writeP95TenthMs, all: writes, floor: limits.writeFloorTenthMs },
    { what: "reads take", own: sample.readP95TenthMs, all: reads, floor: limits.readFloorTenthMs },
  ];
  return kinds.flatMap(({ what, own, all, floor }) => {
    if (own <= floor * floorShare || all.length <= othersMin) return [];
    const median = medianWithout(all, own);
    if (own <= median * factor) return [];
    return [`${what} ${millisText(own)} (95th percentile), ${millisText(median)} on the other nodes`];
  });
}

/**
 * Returns the median of the other nodes' values, excluding `own`. If there are two middle values, the lower is used, so
 * that a node still counts as slow when half of the other nodes are slow too.
 */
function medianWithout(sorted: readonly number[], own: number): number {
  const middle = Math.floor((sorted.length - 2) / 2);
  const value = sorted[middle] ?? 0;
  return value < own ? value : (sorted[middle + 1] ?? 0);
}

function sortedPositive(values: readonly number[]): readonly number[] {
  return values.filter((value) => value > 0).toSorted((left, right) => left - right);
}

function millisText(tenthMs: number): string {
  return `${tenthMs < 100 ? tenthMs / 10 : Math.round(tenthMs / 10)} ms`;
}
