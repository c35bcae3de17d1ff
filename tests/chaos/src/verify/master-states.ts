import { setTimeout as delay } from "node:timers/promises";
import type { InspectedCluster } from "../cluster/checked-cluster.ts";
import { statusOf } from "../leader-of.ts";
import type { EdgeSession } from "../workload/edge-session.ts";

/** Masters compare their tables every five seconds, at log indexes that are multiples of 64. */
const agreementTimeoutMs = 30_000;
const comparedIndexes = 64;
const disputes = ["master.state_diverged", "master.state_disputed"];

/**
 * Checks that the masters' tables are identical. Reports any differences that the masters found during the run, and any
 * master that currently disagrees with the majority.
 */
export async function findStateDisputes(cluster: InspectedCluster, session: EdgeSession): Promise<readonly string[]> {
  const found: string[] = [];
  // Create new log entries, so that newly started masters have something to compare.
  const folderId = await session.createFolder("compared");
  for (let number = 0; number < 3 * comparedIndexes; number++) await session.createFolder(`${number}`, folderId);
  const index = Number((await statusOf(session))?.index ?? 0n);
  const wanted = index - (index % comparedIndexes) - comparedIndexes;
  const untilMs = performance.now() + agreementTimeoutMs;
  for (const name of cluster.ofRole("master")) {
    const agreed = (): Promise<number> => cluster.metricOf(name, "holdfast_master_agreed_index");
    // The value that ended the wait is kept, because another request would return 0 if the master answered late.
    let last = await agreed();
    for (; last < wanted && performance.now() < untilMs; last = await agreed()) await delay(250);
    if (last < wanted) found.push(`${name} agrees with a majority up to ${last}, not ${wanted}`);
    const lines = await cluster.logEnd(name, Number.POSITIVE_INFINITY);
    found.push(...lines.filter((line) => disputes.some((event) => line.includes(`"${event}"`))));
  }
  return found;
}
