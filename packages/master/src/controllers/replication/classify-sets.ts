import type { CountedSet } from "../../domain/cluster/chunks/counted-set.ts";
import { ReplicaCounter, type ReplicaNode } from "./replica-node.ts";

/** Copy sets, grouped by the work that they need. */
export interface ClassifiedSets {
  /** Sets with too few replicas and at least one to copy from, ordered by their number of replicas. */
  readonly short: readonly CountedSet[];
  /** Sets with enough replicas, but too few of them on nodes that stay. */
  readonly departing: readonly CountedSet[];
  /** Sets with more replicas than wanted, or with a replica on a draining node that has been replaced. */
  readonly over: readonly CountedSet[];
  /** Sets without any replica that counts. */
  readonly missing: readonly CountedSet[];
}

/**
 * Groups copy sets by the work that they need. Sets with equally many replicas keep their order. The cost depends on
 * the number of sets, not on the number of chunks.
 */
export function classifySets(
  sets: Iterable<CountedSet>,
  view: { readonly nodes: readonly ReplicaNode[]; readonly replication: number },
): ClassifiedSets {
  /** The short sets, indexed by their number of replicas. */
  const short: CountedSet[][] = [];
  const departing: CountedSet[] = [];
  const over: CountedSet[] = [];
  const missing: CountedSet[] = [];
  const { nodes, replication } = view;
  const counter = new ReplicaCounter(nodes, replication);
  for (const set of sets) {
    if (set.heldCount === 0) continue;
    const { counted, retained, leaving } = counter.count(set.nodeIds);
    if (counted === 0) missing.push(set);
    else if (retained < replication && counted < replication) (short[counted] ??= []).push(set);
    else if (retained < replication) departing.push(set);
    if (counted > replication || (leaving > 0 && retained >= replication)) over.push(set);
  }
  return { short: short.flat(), departing, over, missing };
}
