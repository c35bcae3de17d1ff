/** Words for the protection of chunks. A number of replicas describes it only if all chunks are stored alike. */
import { formatItems } from "../../../lib/format.ts";
import type { Cluster } from "./cluster.ts";

/** Whether every chunk should have the cluster's number of replicas. Stripes and folder classes are exceptions. */
export function isPlainlyReplicated({ protection }: Pick<Cluster, "protection">): boolean {
  return protection === undefined || !(protection.hasStripes || protection.hasFolderClasses);
}

/** Returns what a chunk has if it survives fewer failures than its class promises. */
export function shortageOf(cluster: Pick<Cluster, "protection">): string {
  return isPlainlyReplicated(cluster) ? "too few replicas" : "reduced protection";
}

/** Formats a number of additional failures, such as "no more failures" or "1 more failure". */
export function moreFailuresText(failuresLeft: number): string {
  return failuresLeft === 0 ? "no more failures" : formatItems(failuresLeft, "more failure");
}

/**
 * Returns how many more node failures the least protected chunk survives, or -1 if a chunk is unreadable. Element n of
 * `byReplicas` counts the chunks that are as safe as n replicas. The result is undefined if there are no chunks.
 */
export function fewestFailuresLeft(byReplicas: readonly number[]): number | undefined {
  const replicaCount = byReplicas.findIndex((chunkCount) => chunkCount > 0);
  return replicaCount === -1 ? undefined : replicaCount - 1;
}

/** Whether chunks are unreadable or have lost protection. Chunks that only wait for a stronger class do not count. */
export function hasLostProtection({ chunks }: Pick<Cluster, "chunks">): boolean {
  return chunks.under + chunks.missing > chunks.converting;
}
