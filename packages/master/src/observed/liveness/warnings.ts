import { drillsOf, explainFlapping, type FlapLimits, type NodeRow } from "@holdfast/domain/cluster";
import type { TableReader } from "@holdfast/domain/store";
import type { Slowness, SlownessLimits } from "./slowness.ts";

/** A warning about a live node. A node with a warning is used only when no other node is available. */
export interface NodeWarning {
  /** True if the node is slow. */
  readonly isGray: boolean;
  /** The explanation for administrators. */
  readonly reason: string;
}

/** How often a node's streams have broken recently, and when the last one broke. */
export interface StreamBreaks {
  readonly count: number;
  readonly lastAgoMs: number;
}

/** The limits that determine when a node gets a warning. */
export interface WarningLimits extends SlownessLimits, FlapLimits {
  /** The number of broken streams within five minutes that causes a warning. */
  readonly breaksMin: number;
  /** How long a warning about broken streams lasts after the last break. */
  readonly breakHoldMs: number;
}

/** Returns the warning of each node that has one. If a warning has several reasons, slowness is mentioned first. */
export function planWarnings(
  tables: TableReader,
  rows: readonly NodeRow[],
  seen: {
    readonly atMs: number;
    readonly slowness: ReadonlyMap<number, Slowness>;
    readonly breaksOf: (nodeId: number) => StreamBreaks;
    readonly limits: WarningLimits;
  },
): ReadonlyMap<number, NodeWarning> {
  const warnings = new Map<number, NodeWarning>();
  for (const row of rows) {
    const slowness = seen.slowness.get(row.nodeId);
    const isGray = slowness?.isGray === true;
    const reasons = [
      isGray ? explainSlowness(tables, row.nodeId, slowness) : "",
      explainFlapping(tables, row, seen),
      explainBreaks(seen.breaksOf(row.nodeId), seen.limits),
    ].filter((reason) => reason !== "");
    if (reasons.length > 0) warnings.set(row.nodeId, { isGray, reason: reasons.join("; ") });
  }
  return warnings;
}

/** Describes the way in which a gray node is slow. If a drill caused the slowness, the description names the drill. */
function explainSlowness(tables: TableReader, nodeId: number, { reason }: Slowness): string {
  const drill = drillsOf(tables, nodeId).find(({ drillKind }) => drillKind === "slow");
  const cause = drill === undefined ? "" : ` (drill ${drill.drillId})`;
  return `${reason || "was recently slow and has not recovered yet"}${cause}`;
}

function explainBreaks({ count, lastAgoMs }: StreamBreaks, limits: WarningLimits): string {
  if (count < limits.breaksMin || lastAgoMs >= limits.breakHoldMs) return "";
  return `lost its connection ${count} times within five minutes, so it gets new replicas only if no other node can store them`;
}
