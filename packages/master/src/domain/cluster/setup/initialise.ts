import { ok } from "@holdfast/base";
import type { DecideResult } from "../../kernel/decision.ts";
import { newestFeatureLevel } from "../../kernel/feature-level.ts";
import { invalid, unchanged } from "../../kernel/refusals.ts";
import { clusterTable, type ClusterRecord } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";

const mebibyte = 2 ** 20;

/** Creates the first event of a log. Every new leader submits this; later calls change nothing. */
export function decideInitialise(tables: TableReader, wanted: ClusterRecord): DecideResult {
  if (tables.get(clusterTable, []) !== undefined) return unchanged;
  const { clusterId, chunkSizeBytes, replication } = wanted;
  if (!/^[0-9a-f]{32}$/.test(clusterId)) return invalid("A cluster id is 32 hex digits");
  // The lower limit is only reached in tests; the setting requires at least 1 MiB.
  if (chunkSizeBytes < 1024 || chunkSizeBytes > 64 * mebibyte) return invalid("A chunk has at most 64 MiB");
  if (replication < 1 || replication > 9) return invalid("A chunk has 1 to 9 replicas");
  return ok({
    events: [
      { kind: "clusterInitialised", clusterId, chunkSizeBytes, replication, etagSuffix: etagSuffixFor(clusterId) },
      { kind: "featureLevelRaised", level: newestFeatureLevel },
    ],
    outcome: {},
  });
}

/** Returns the part of every ETag that identifies a new cluster. */
export function etagSuffixFor(clusterId: string): string {
  return `-c${clusterId.slice(0, 12)}`;
}
