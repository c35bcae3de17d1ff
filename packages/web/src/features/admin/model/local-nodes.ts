import type { ClusterNode } from "./cluster.ts";

/** A chunkserver that `npm start` runs on this machine. */
export interface LocalNode {
  /**
   * The node's name on this machine. The name in the cluster can be different, because a replacement node takes over
   * the old node's name there.
   */
  readonly name: string;
  /** "running", "stopped" or "restarting". */
  readonly state: string;
  /** The node's id in the cluster, or 0 if the node has not joined yet. */
  readonly nodeId: number;
}

/** A local node that the user may want to start or stop. */
export interface IdleProcess {
  readonly name: string;
  /** The node's name in the cluster, or its local name if it has not joined yet. */
  readonly nodeName: string;
  /** The kind is "removed" if the node was removed from the cluster but its process is still running. */
  readonly kind: "stopped" | "removed";
}

/**
 * Returns the local nodes that are stopped, and those that are still running although they were removed from the
 * cluster.
 */
export function idleProcesses(
  processes: readonly LocalNode[] | undefined,
  nodes: readonly Pick<ClusterNode, "nodeId" | "name">[],
  lastNodeId: number,
): readonly IdleProcess[] {
  return (processes ?? []).flatMap(({ name, state, nodeId }): readonly IdleProcess[] => {
    const node = nodes.find((candidate) => candidate.nodeId === nodeId);
    // Node ids only increase, so an id above `lastNodeId` belongs to a node that has just joined and is not in the
    // status yet.
    const isRemoved = node === undefined && nodeId > 0 && nodeId <= lastNodeId;
    if (state === "stopped") return isRemoved ? [] : [{ name, nodeName: node?.name ?? name, kind: "stopped" }];
    return isRemoved ? [{ name, nodeName: name, kind: "removed" }] : [];
  });
}
