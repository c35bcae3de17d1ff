import type { PlacementNode } from "../../domain/cluster/nodes/placement-nodes.ts";

/** A node as the replica planners see it: its location, its condition, and how its replicas are counted. */
export interface ReplicaNode extends PlacementNode {
  /**
   * The leader time at which the node went down. It is undefined if the node is up, or if an administrator's command
   * took it offline.
   */
  readonly downAtMs: number | undefined;
  /** Whether the node's replicas count as available. They do unless the node is down, declared failed or removed. */
  readonly counts: boolean;
  /**
   * Whether the node's replicas count towards the wanted number of replicas. This is the case if `counts` is true and
   * the node is not being drained.
   */
  readonly stays: boolean;
  /** True if the node is being drained or has been drained. */
  readonly isLeaving: boolean;
  /**
   * True if the node is offline for maintenance. Its replicas are not replaced as long as enough others are available.
   */
  readonly isExcused: boolean;
  /** True if an administrator has declared the node failed. Its replicas are then replaced without delay. */
  readonly isFailed: boolean;
  /** The id of the replacement node that takes over this node's replicas, if there is one. */
  readonly successorId: number | undefined;
  /** The total size of the node's replicas that are still needed, according to the log. */
  readonly heldBytes: number;
}

/** Returns the ids of the nodes whose heartbeats are arriving. */
export function liveNodeIds(nodes: readonly ReplicaNode[]): ReadonlySet<number> {
  return new Set(nodes.filter((node) => node.liveness === "live").map((node) => node.nodeId));
}

/**
 * Whether the node is active and live. Only replicas on such nodes are safe enough to justify removing another replica
 * of the same chunk.
 */
export function isReliable(node: ReplicaNode): boolean {
  return node.isActive && node.liveness === "live";
}

/**
 * Returns the fraction of a node's capacity that is in use. The figure comes from the log instead of the disk, so that
 * committed trims show immediately.
 */
export function fillOf(node: ReplicaNode): number {
  return node.heldBytes / Math.max(1, node.capacityBytes);
}

/**
 * Compares how well two groups of replicas are spread. The group in more zones is better; ties are broken by the number
 * of racks and then by the number of disks. The result is positive if the first group is spread better.
 */
export function compareSpread(one: readonly ReplicaNode[], other: readonly ReplicaNode[]): number {
  const difference = (domainOf: (node: ReplicaNode) => string | number): number =>
    new Set(one.map(domainOf)).size - new Set(other.map(domainOf)).size;
  return (
    difference((node) => node.zone) ||
    difference((node) => `${node.zone}\0${node.rack}`) ||
    difference((node) => node.diskGroup)
  );
}

/** The replicas of a chunk, counted by the state of their nodes. */
export interface ReplicaCounts {
  /** The number of replicas that are available. */
  readonly counted: number;
  /**
   * The number of replicas that need no replacement. It can include replicas on nodes that are offline for maintenance.
   */
  readonly retained: number;
  /** The number of replicas on nodes that are being drained or have been drained. */
  readonly leaving: number;
}

/**
 * A replica on a node that is offline for maintenance is not replaced as long as the chunk has at least this many other
 * available replicas.
 */
const othersMin = 2;

const countsFlag = 1;
const staysFlag = 2;
const excusedFlag = 4;
const leavingFlag = 8;

/**
 * Counts the replicas of tens of thousands of copy sets, using one snapshot of the nodes' states. A replica on a node
 * that is offline for maintenance still counts as retained, provided that two other replicas are available. If the
 * replication factor is 1, one other replica is enough.
 */
export class ReplicaCounter {
  /** The flags of each node, indexed by its id. */
  readonly #flags: Uint8Array;
  readonly #othersMin: number;

  constructor(nodes: readonly ReplicaNode[], replication: number) {
    this.#othersMin = Math.min(othersMin, replication);
    this.#flags = new Uint8Array(nodes.reduce((idMax, { nodeId }) => Math.max(idMax, nodeId), 0) + 1);
    for (const { nodeId, counts, stays, isExcused, isLeaving } of nodes) {
      this.#flags[nodeId] =
        Number(counts) * countsFlag +
        Number(stays) * staysFlag +
        Number(isExcused) * excusedFlag +
        Number(isLeaving) * leavingFlag;
    }
  }

  count(nodeIds: readonly number[]): ReplicaCounts {
    let counted = 0;
    let staying = 0;
    let excused = 0;
    let leaving = 0;
    for (const nodeId of nodeIds) {
      const flags = this.#flags[nodeId] ?? 0;
      if ((flags & countsFlag) !== 0) counted += 1;
      if ((flags & staysFlag) !== 0) staying += 1;
      if ((flags & excusedFlag) !== 0) excused += 1;
      if ((flags & leavingFlag) !== 0) leaving += 1;
    }
    return { counted, retained: counted >= this.#othersMin ? staying + excused : staying, leaving };
  }
}
