import type { CountedSet } from "../../domain/cluster/chunks/counted-set.ts";
import { ReplicaCounter, type ReplicaNode } from "./replica-node.ts";

/** Copy sets, grouped by the work that they need. */
export interface ClassifiedSets {
  /** The sets that have too few replicas but at least one to copy from. Sets with the fewest replicas come first. */
  readonly short: readonly CountedSet[];
  /** The sets that have enough replicas now, but will have too few once the draining nodes have left. */
  readonly departing: readonly CountedSet[];
  /** The sets that have too many replicas, or in which a replica on a draining node has already been replaced. */
  readonly over: readonly CountedSet[];
  /** The sets that have no available replica. */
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
