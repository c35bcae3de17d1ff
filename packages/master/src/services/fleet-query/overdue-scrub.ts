import { listFewWords } from "@holdfast/base";
import { nodeTable } from "@holdfast/domain/cluster";
import type { ScrubStatus } from "@holdfast/proto/model/v1/model";
import { findBareStripeNodes, type Scenario } from "../../controllers/what-if/forecast.ts";
import type { FleetRead } from "./fleet-read.ts";

/** A scrub is paced to take about one period, so it is overdue only if more than a tenth of the replicas are late. */
const verifiedPerMilleMin = 900;

/** Whether a node has not verified its replicas in time. A node has one period after it came online for its first pass. */
function isScrubOverdue(scrub: ScrubStatus, onlineMs: number): boolean {
  return scrub.verifiedPerMille < verifiedPerMilleMin && (scrub.oldestVerifiedAtMs > 0n || onlineMs > scrub.periodMs);
}

/** Returns a warning if stripes would be left without redundancy, on nodes whose replicas were not verified recently. */
export function warnOfOverdueScrub(scenario: Scenario, { tables, observer, nowMs }: FleetRead): readonly string[] {
  const overdue = findBareStripeNodes(scenario).filter(({ nodeId }) => {
    const scrub = observer.lastReport(nodeId)?.details?.scrub;
    return scrub !== undefined && isScrubOverdue(scrub, nowMs - (tables.get(nodeTable, [nodeId])?.changedAtMs ?? 0));
  });
  if (overdue.length === 0) return [];
  return [
    `The scrub is overdue on ${listFewWords(overdue.map(({ name }) => name))}. If a block there is damaged, its files cannot be read until the maintenance ends. Select "Scrub now" in the Admin pages, and wait for it to finish first.`,
  ];
}
