import { mebibyte, ok } from "@holdfast/base";
import type { DecideResult } from "../../kernel/decision.ts";
import { newestFeatureLevel, upgradeEvents } from "../../kernel/feature-level.ts";
import { invalid, type Refused } from "../../kernel/refusals.ts";
import { clusterTable, type ClusterRecord } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";

/** The highest number of replicas that a cluster can keep of each chunk. */
export const replicationMax = 9;

/** Returns a refusal if a number of replicas is out of range. */
export function checkReplication(replication: number): Refused | undefined {
  const isValid = replication >= 1 && replication <= replicationMax;
  return isValid ? undefined : invalid(`The number of replicas must be 1 to ${replicationMax}`);
}

/** Creates the first events of a log. If the cluster exists, it only upgrades the tables of an earlier build. */
export function decideInitialise(tables: TableReader, wanted: ClusterRecord): DecideResult {
  if (tables.get(clusterTable, []) !== undefined) return ok({ events: upgradeEvents(tables), outcome: {} });
  const { clusterId, chunkSizeBytes, replication } = wanted;
  if (!/^[0-9a-f]{32}$/.test(clusterId)) return invalid("A cluster id must be 32 hex digits");
  // Only tests use chunks as small as 1 KiB. The chunk size setting requires at least 1 MiB.
  if (chunkSizeBytes < 1024 || chunkSizeBytes > 64 * mebibyte)
    return invalid("The chunk size must be between 1 KiB and 64 MiB");
  const outOfRange = checkReplication(replication);
  if (outOfRange !== undefined) return outOfRange;
  return ok({
    events: [
      { kind: "clusterInitialised", clusterId, chunkSizeBytes, replication, etagSuffix: etagSuffixFor(clusterId) },
      { kind: "timeNoted" },
      { kind: "featureLevelRaised", level: newestFeatureLevel },
    ],
    outcome: {},
  });
}

/** Returns the suffix for a new cluster's ETags, which keeps them distinct from the ETags of other clusters. */
export function etagSuffixFor(clusterId: string): string {
  return `-c${clusterId.slice(0, 12)}`;
}
