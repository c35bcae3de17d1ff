import type { ReplicaNode } from "../replication/replica-node.ts";

/** Decides which zones the replicas of a draining node may move to. One instance serves all chunks of a step. */
export class DrainZones {
  readonly #zones: ReadonlyMap<number, string>;
  /** The zones that have an active node that is not dead. A node counts even while it is full, slow or suspect. */
  readonly #usableZones: ReadonlySet<string>;

  constructor(nodes: readonly ReplicaNode[]) {
    this.#zones = new Map(nodes.map((node) => [node.nodeId, node.zone]));
    this.#usableZones = new Set(
      nodes.filter((node) => node.isActive && node.liveness !== "dead").map((node) => node.zone),
    );
  }

  /**
   * Returns a predicate that accepts the zones in which a new replica may be placed, or undefined if any zone is
   * allowed. If a zone has an active node but no replica of the chunk, the drain waits until that node can accept the
   * replica, so that the chunk does not end up in fewer zones. Waiting is safe, because the replica on the draining
   * node still counts until it is replaced.
   */
  allowed(
    stayingNodeIds: readonly number[],
    holderNodeIds: readonly number[],
  ): ((zone: string) => boolean) | undefined {
    const zoneOf = (nodeId: number): string | undefined => this.#zones.get(nodeId);
    const taken = new Set(stayingNodeIds.map(zoneOf));
    const before = new Set(holderNodeIds.map(zoneOf)).size;
    // Any zone is allowed if the remaining replicas already cover as many zones as the chunk does now.
    if (taken.size >= before) return undefined;
    const isFree = (zone: string): boolean => !taken.has(zone);
    return [...this.#usableZones].some(isFree) ? isFree : undefined;
  }
}
