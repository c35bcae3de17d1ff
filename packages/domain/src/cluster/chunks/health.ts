import { holdsFileData, type CountedSet } from "./copy-set.ts";
import { failuresLeft, failuresWanted } from "./protection.ts";

/** The number of needed chunks in each state. A replica is counted only if it is confirmed and its node is up. */
export interface ChunkHealthCounts {
  readonly total: number;
  readonly healthy: number;
  readonly under: number;
  readonly over: number;
  readonly missing: number;
}

export interface HealthView {
  readonly replication: number;
  /** Whether replicas on this node count. */
  readonly isUp: (nodeId: number) => boolean;
}

/**
 * Counts the chunks of files by state. Element n of `byReplicas` is the number of chunks that survive as many failures
 * as n replicas do, and the last element counts the chunks that reach at least the configured number. The cost depends
 * on the number of copy sets, not on the number of chunks.
 */
export function countHealth(
  sets: Iterable<CountedSet>,
  { replication, isUp }: HealthView,
): ChunkHealthCounts & { readonly byReplicas: readonly number[] } {
  const byReplicas = Array.from({ length: replication + 1 }, () => 0);
  const counts = { total: 0, healthy: 0, under: 0, over: 0, missing: 0, byReplicas };
  for (const set of sets) {
    if (!holdsFileData(set)) continue;
    const left = failuresLeft(set, isUp);
    const place = Math.min(left + 1, replication);
    byReplicas[place] = (byReplicas[place] ?? 0) + set.heldCount;
    counts.total += set.heldCount;
    const wanted = failuresWanted(set, replication);
    if (left < 0) counts.missing += set.heldCount;
    else if (left < wanted) counts.under += set.heldCount;
    else if (left === wanted) counts.healthy += set.heldCount;
    else counts.over += set.heldCount;
  }
  return counts;
}
