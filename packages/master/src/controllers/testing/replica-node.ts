import type { ReplicaNode } from "../replication/replica-node.ts";

/** Returns an online, active node without a zone. `fields` overrides its properties. */
export function replicaNode(nodeId: number, fields: Partial<ReplicaNode> = {}): ReplicaNode {
  const names = {
    nodeId,
    name: `node-${nodeId}`,
    address: `node-${nodeId}:7000`,
    zone: "",
    rack: "",
    diskGroup: nodeId,
  };
  const room = { capacityBytes: 1000, freeBytes: 900, isWritable: true, activeWriteCount: 0, heldBytes: 100 };
  const state = { isActive: true, liveness: "live", hasWarning: false, downAtMs: undefined } as const;
  const worth = {
    counts: true,
    stays: true,
    isLeaving: false,
    isExcused: false,
    isFailed: false,
    successorId: undefined,
  };
  return { ...names, ...room, ...state, ...worth, ...fields };
}

/** The properties of an offline node. */
export const dead: Partial<ReplicaNode> = { liveness: "dead", downAtMs: 0, counts: false, stays: false };

/** The properties of a draining node. */
export const leaving: Partial<ReplicaNode> = { isActive: false, stays: false, isLeaving: true };

/** The properties of a node that an administrator has marked as failed. */
export const failed: Partial<ReplicaNode> = { isActive: false, counts: false, stays: false, isFailed: true };
