import type { ReplicaNode } from "../replication/replica-node.ts";

/** Decides which zones the replicas of a draining node may move to. One instance serves all chunks of a step. */
export class DrainZones {
  readonly #zones: ReadonlyMap<number, string>;
  /** The zones with an active node that is not dead, even if that node is currently full, slow or suspect. */
  readonly #lasting: ReadonlySet<string>;

  constructor(nodes: readonly ReplicaNode[]) {
    this.#zones = new Map(nodes.map((node) => [node.nodeId, node.zone]));
    this.#lasting = new Set(nodes.filter((node) => node.isActive && node.liveness !== "dead").map((node) => node.zone));
  }

  /**
   * Returns a predicate for the zones in which a new replica may be placed, or undefined if any zone will do. If a zone
   * has an active node but no replica, the drain waits for that node rather than spreading the chunk over fewer zones.
   * Waiting is safe, because the replica on the draining node still counts until it is replaced.
   */
  allowed(
    stayingNodeIds: readonly number[],
    holderNodeIds: readonly number[],
  ): ((zone: string) => boolean) | undefined {
    const zoneOf = (nodeId: number): string | undefined => this.#zones.get(nodeId);
    const taken = new Set(stayingNodeIds.map(zoneOf));
    const before = new Set(holderNodeIds.map(zoneOf)).size;
    // The replicas that stay already cover as many zones as before.
    if (taken.size >= before) return undefined;
    const isFree = (zone: string): boolean => !taken.has(zone);
    return [...this.#lasting].some(isFree) ? isFree : undefined;
  }
}
