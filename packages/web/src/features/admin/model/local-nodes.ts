import type { ClusterNode } from "./cluster.ts";

const localNodeStates = ["running", "stopped", "restarting"] as const;

/** A chunkserver that `npm start` runs on this machine. */
export interface LocalNode {
  /**
   * The node's name on this machine. The name in the cluster can be different, because a replacement node takes over
   * the old node's name there.
   */
  readonly name: string;
  /** The state is "unknown" if the server reports one that this version of the web app does not know. */
  readonly state: (typeof localNodeStates)[number] | "unknown";
  /** The node's id in the cluster, or 0 if the node has not joined yet. */
  readonly nodeId: number;
}

/** Converts a local node from the server's response, in which the state is a plain string. */
export function localNodeFromWire(wire: Omit<LocalNode, "state"> & { readonly state: string }): LocalNode {
  const state = localNodeStates.find((known) => known === wire.state) ?? "unknown";
  return { name: wire.name, state, nodeId: wire.nodeId };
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
