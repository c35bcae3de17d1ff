import { copySetsOfNode } from "../chunks/node-copy-sets.ts";
import type { TableReader } from "../../store/tables.ts";

/** The effect that losing a node would have on its chunks. See `countLosses` for the meaning of a remaining replica. */
export interface NodeLosses {
  /** The number of needed chunks that have a confirmed replica on the node. */
  readonly replicasCount: number;
  /** The number of the node's chunks that would have no remaining replica. */
  readonly lastReplicasCount: number;
  /** The number of the node's chunks that would have fewer remaining replicas than `wanted`. */
  readonly shortCount: number;
  /**
   * The other nodes that store the chunks in `lastReplicasCount` but whose replicas do not count, in ascending order.
   */
  readonly unusableNodeIds: readonly number[];
}

/**
 * Counts the chunks that would be affected if a node were lost. A replica on another node counts as remaining only if
 * `isLeft` returns true for that node.
 */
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
