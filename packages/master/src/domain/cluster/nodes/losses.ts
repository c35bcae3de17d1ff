import { copySetsOfNode } from "../chunks/node-copy-sets.ts";
import type { TableReader } from "../../store/tables.ts";

/** The effect that losing a node would have on its chunks. The counts are computed from copy sets. */
export interface NodeLosses {
  /** Needed chunks with a confirmed replica on the node. */
  readonly replicasCount: number;
  /** How many of those chunks have no other replica on a node that `isLeft` accepts. */
  readonly lastReplicasCount: number;
  /**
   * How many of those chunks would have fewer than the configured number of replicas on the nodes that `isLeft`
   * accepts.
   */
  readonly shortCount: number;
  /**
   * The nodes that `isLeft` rejected but that have replicas of the chunks in `lastReplicasCount`, in ascending order.
   */
  readonly unusableNodeIds: readonly number[];
}

/** Counts which replicas would remain without the node. `isLeft` decides which other nodes' replicas count. */
export function countLosses(
  tables: TableReader,
  nodeId: number,
  question: { readonly isLeft: (nodeId: number) => boolean; readonly wanted: number },
): NodeLosses {
  let replicasCount = 0;
  let lastReplicasCount = 0;
  let shortCount = 0;
  const unusable = new Set<number>();
  for (const { nodeIds, heldCount } of copySetsOfNode(tables, nodeId)) {
    if (heldCount === 0) continue;
    const others = nodeIds.filter((other) => other !== nodeId);
    const leftCount = others.filter(question.isLeft).length;
    replicasCount += heldCount;
    if (leftCount < question.wanted) shortCount += heldCount;
    if (leftCount > 0) continue;
    lastReplicasCount += heldCount;
    for (const other of others) unusable.add(other);
  }
  const unusableNodeIds = [...unusable].toSorted((left, right) => left - right);
  return { replicasCount, lastReplicasCount, shortCount, unusableNodeIds };
}
