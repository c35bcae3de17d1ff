/**
 * One number per node, stored in an array by node id. Used for sums over tens of thousands of copy sets, where a map
 * would be ten times slower. Ids are issued from 1 upwards; other ids return 0.
 */
export class NodeSums {
  readonly #sums: Float64Array;

  constructor(nodes: Iterable<{ readonly nodeId: number }>) {
    let idMax = 0;
    for (const { nodeId } of nodes) idMax = Math.max(idMax, nodeId);
    this.#sums = new Float64Array(idMax + 1);
  }

  of(nodeId: number): number {
    return this.#sums[nodeId] ?? 0;
  }

  /** Ignores ids beyond those of the nodes. */
  add(nodeId: number, amount: number): void {
    if (nodeId < this.#sums.length) this.#sums[nodeId] = (this.#sums[nodeId] ?? 0) + amount;
  }
}
