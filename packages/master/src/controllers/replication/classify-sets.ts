import type { CountedSet } from "@holdfast/domain/cluster";
import { ReplicaCounter } from "./replica-counter.ts";
import { isReliable, type ReplicaNode } from "./replica-node.ts";

/** Copy sets, grouped by the work that they need. */
export interface ClassifiedSets {
  /**
   * The sets that have too few replicas, but can be copied or decoded. The least protected sets come first. Members of
   * stripes for which no machine is free come last, so that they do not hide the sets that can be repaired.
   */
  readonly short: readonly CountedSet[];
  /** The sets that have enough replicas now, but will have too few once the draining nodes have left. */
  readonly departing: readonly CountedSet[];
  /** The sets that have too many replicas, or in which a replica on a draining node has already been replaced. */
  readonly over: readonly CountedSet[];
  /** The sets that can neither be read nor decoded. */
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
  /** The short sets, indexed by the number of failures that they still survive. */
  const short: CountedSet[][] = [];
  const waiting: CountedSet[] = [];
  const blocked: CountedSet[] = [];
  const departing: CountedSet[] = [];
  const over: CountedSet[] = [];
  const missing: CountedSet[] = [];
  const { nodes, replication } = view;
  const counter = new ReplicaCounter(nodes, replication);
  const reliable = nodes.filter(isReliable);
  const hasTarget = (set: CountedSet): boolean =>
    set.stripe === undefined || reliable.some(({ nodeId }) => counter.wouldHelp(set, nodeId));
  for (const set of sets) {
    if (set.heldCount === 0) continue;
    const { wanted, counted, retained, leaving, failuresLeft } = counter.count(set);
    if (failuresLeft < 0) missing.push(set);
    else if (retained < wanted && counted < wanted) (hasTarget(set) ? (short[failuresLeft] ??= []) : waiting).push(set);
    else if (retained < wanted) (hasTarget(set) ? departing : blocked).push(set);
    if (counted > wanted || (leaving > 0 && retained >= wanted)) over.push(set);
  }
  // Dissolving stripes are few, and can make progress on full disks, so other sets must not hide them.
  const dissolvingFirst = short.flatMap((level) => [
    ...level.filter(isDissolving),
    ...level.filter((set) => !isDissolving(set)),
  ]);
  return { short: [...dissolvingFirst, ...waiting], departing: [...departing, ...blocked], over, missing };
}

function isDissolving({ stripe }: CountedSet): boolean {
  return stripe?.isDissolving === true;
}
