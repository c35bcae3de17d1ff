import type { PlacementNode } from "../../nodes/placement-nodes.ts";
import { PartnerOrder } from "./partner-order.ts";
import { drawOne, farthest, placementObstacle, scatterWidthNodesMax } from "./plan.ts";

/** A chunk that needs another replica. */
export interface OneMoreRequest {
  readonly chunkId: number;
  /** The nodes that have a readable replica. The new replica should be in a different zone from all of them. */
  readonly holderNodeIds: readonly number[];
  /** Whether a node cannot be used because it has or will have a replica, has failed to fetch one, or is busy. */
  readonly isExcluded: (nodeId: number) => boolean;
  /** Restricts the zones that may be used. By default, all are allowed. */
  readonly isZoneAllowed?: ((zone: string) => boolean) | undefined;
}

export interface OneMoreView {
  readonly nodes: readonly PlacementNode[];
  readonly chunkSizeBytes: number;
  /** The partner order of these nodes. It is computed if the caller does not provide it. */
  readonly order?: PartnerOrder | undefined;
}

/**
 * Chooses nodes for additional replicas of many chunks, based on one snapshot of the nodes' states. Only a few nodes
 * are examined for each chunk.
 */
export class OneMorePlan {
  readonly #order: PartnerOrder;
  readonly #byId: ReadonlyMap<number, PlacementNode>;
  /** The nodes that can currently take a replica. */
  readonly #usable: ReadonlyMap<number, PlacementNode>;

  constructor({ nodes, chunkSizeBytes, order }: OneMoreView) {
    this.#order = order ?? PartnerOrder.among(nodes);
    this.#byId = new Map(nodes.map((node) => [node.nodeId, node]));
    const usable = nodes.filter((node) => placementObstacle(node, chunkSizeBytes) === undefined);
    this.#usable = new Map(usable.map((node) => [node.nodeId, node]));
  }

  /** Whether the node can currently take a replica of any chunk. */
  isUsable(nodeId: number): boolean {
    return this.#usable.has(nodeId);
  }

  /**
   * Chooses a node for an additional replica of a chunk. The candidates are the partners of the first node that holds
   * the chunk. Nodes in another zone are preferred, followed by nodes in another rack. Nodes with a warning are used
   * only as a last resort. Returns undefined if no node can take the replica.
   */
  draw(request: OneMoreRequest): number | undefined {
    const trusted = this.#candidates(request, (node) => !node.hasWarning);
    const candidates = trusted.length > 0 ? trusted : this.#candidates(request, () => true);
    const holders = this.#holdersOf(request);
    return candidates.length === 0 ? undefined : drawOne(farthest(candidates, holders), request.chunkId).nodeId;
  }

  #candidates(request: OneMoreRequest, isTrusted: (node: PlacementNode) => boolean): readonly PlacementNode[] {
    const { holderNodeIds, isExcluded, isZoneAllowed } = request;
    const isFit = (nodeId: number): boolean => {
      const node = this.#usable.get(nodeId);
      if (node === undefined || !isTrusted(node) || isZoneAllowed?.(node.zone) === false) return false;
      return !holderNodeIds.includes(nodeId) && !isExcluded(nodeId);
    };
    const [first] = this.#holdersOf(request);
    const fit =
      first === undefined
        ? [...this.#usable.keys()].filter(isFit)
        : [...this.#order.partnersOf(first, isFit, scatterWidthNodesMax)];
    return fit.map((nodeId) => this.#usable.get(nodeId)).filter((node) => node !== undefined);
  }

  /** Returns the nodes with a readable replica, ordered by id. */
  #holdersOf({ holderNodeIds }: OneMoreRequest): readonly PlacementNode[] {
    return holderNodeIds
      .map((nodeId) => this.#byId.get(nodeId))
      .filter((node) => node !== undefined)
      .sort((left, right) => left.nodeId - right.nodeId);
  }
}
