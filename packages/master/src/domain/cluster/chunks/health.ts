import { parseCopySetKey } from "./tables.ts";

/** The number of needed chunks in each state. A replica is counted only if it is confirmed and its node is up. */
export interface ChunkHealthCounts {
  readonly total: number;
  readonly healthy: number;
  readonly under: number;
  readonly over: number;
  readonly missing: number;
}

/** A copy set with its number of needed chunks. */
export interface CountedCopySet {
  readonly key: string;
  /** The node ids in the key, if the caller has already parsed the key. */
  readonly nodeIds?: readonly number[];
  readonly heldCount: number;
}

export interface HealthView {
  readonly replication: number;
  /** Whether replicas on this node count. */
  readonly isUp: (nodeId: number) => boolean;
}

/** Counts the nodes that are up. The function runs for every copy set, so it avoids allocating an array. */
function countUp(nodeIds: readonly number[], isUp: (nodeId: number) => boolean): number {
  let count = 0;
  for (const nodeId of nodeIds) if (isUp(nodeId)) count += 1;
  return count;
}

/**
 * Counts the cluster's chunks by state. Element n of `byReplicas` is the number of chunks with n replicas, and the last
 * element counts the chunks that have at least the configured number. The cost depends on the number of copy sets, not
 * on the number of chunks.
 */
export function countHealth(
  sets: Iterable<CountedCopySet>,
  view: HealthView,
): ChunkHealthCounts & { readonly byReplicas: readonly number[] } {
  const byReplicas = Array.from({ length: view.replication + 1 }, () => 0);
  const counts = { total: 0, healthy: 0, under: 0, over: 0, missing: 0, byReplicas };
  for (const { key, nodeIds, heldCount } of sets) {
    const replicaCount = countUp(nodeIds ?? parseCopySetKey(key), view.isUp);
    const place = Math.min(replicaCount, view.replication);
    byReplicas[place] = (byReplicas[place] ?? 0) + heldCount;
    counts.total += heldCount;
    if (replicaCount === 0) counts.missing += heldCount;
    else if (replicaCount < view.replication) counts.under += heldCount;
    else if (replicaCount === view.replication) counts.healthy += heldCount;
    else counts.over += heldCount;
  }
  return counts;
}
