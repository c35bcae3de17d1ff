import { minuteMs, sumOf } from "@holdfast/base";
import { formatDuration } from "../../../lib/format.ts";
import type { ClusterNode } from "./cluster.ts";

/**
 * The combined scrub progress of several nodes. Fractions range from 0 to 1, and are weighted by how much each node
 * stores.
 */
export interface Scrub {
  readonly periodMs: number;
  /** The fraction of the data that was verified within the scrub period. */
  readonly share: number;
  /** The progress of a scrub pass requested by an administrator, or undefined if no such pass is running. */
  readonly requestedShare: number | undefined;
  /** When the least recently verified replica was checked. It is 0 until every node has finished its first pass. */
  readonly oldestVerifiedAtMs: number;
  /** The number of nodes that are silent, or have not reported their scrubs yet. The other fields exclude them. */
  readonly unknownCount: number;
}

/** Combines the scrub reports of some nodes. Returns undefined if none of them has reported. */
export function scrubOf(nodes: readonly Pick<ClusterNode, "isSilent" | "scrub" | "usedBytes">[]): Scrub | undefined {
  // One byte is added to each weight, so that the total is not zero when all nodes are empty.
  const reports = nodes.flatMap(({ isSilent, scrub, usedBytes }) =>
    isSilent || scrub === undefined ? [] : [{ ...scrub, weight: usedBytes + 1 }],
  );
  if (reports.length === 0) return undefined;
  const mean = (some: typeof reports, field: "verifiedPerMille" | "requestedPerMille"): number =>
    sumOf(some, (one) => one[field] * one.weight) / sumOf(some, (one) => 1000 * one.weight);
  const running = reports.filter(
    ({ requestedAtMs, requestedPerMille }) => requestedAtMs > 0 && requestedPerMille < 1000,
  );
  // Nodes that have already finished the requested pass are included, because the progress bar would otherwise jump
  // back whenever a node finishes. Scrub requests that arrived within a minute of each other belong to the same pass.
  const begunAtMs = Math.min(...running.map(({ requestedAtMs }) => requestedAtMs)) - minuteMs;
  const asked = reports.filter(({ requestedAtMs }) => requestedAtMs > 0 && requestedAtMs >= begunAtMs);
  return {
    periodMs: Math.max(...reports.map(({ periodMs }) => periodMs)),
    share: mean(reports, "verifiedPerMille"),
    requestedShare: running.length === 0 ? undefined : mean(asked, "requestedPerMille"),
    oldestVerifiedAtMs: Math.min(...reports.map(({ oldestVerifiedAtMs }) => oldestVerifiedAtMs)),
    unknownCount: nodes.length - reports.length,
  };
}

/** Describes the progress of a requested scrub or, if none is running, how much was verified within the period. */
export function scrubText({ requestedShare, share, periodMs }: Scrub): string {
  if (requestedShare !== undefined) return `Scrubbing now: ${Math.floor(100 * requestedShare)} % done`;
  return `${Math.floor(100 * share)} % of the data verified in the last ${formatDuration(periodMs)}`;
}
