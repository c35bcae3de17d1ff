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

/** A local node that the user may want to start. */
export interface StoppedProcess {
  readonly name: string;
  /** The node's name in the cluster, or its local name if it has not joined yet. */
  readonly nodeName: string;
}

/** Returns the local nodes that are stopped, except for those that were removed from the cluster. */
export function stoppedProcesses(
  processes: readonly LocalNode[] | undefined,
  nodes: readonly Pick<ClusterNode, "nodeId" | "name">[],
): readonly StoppedProcess[] {
  return (processes ?? []).flatMap(({ name, state, nodeId }) => {
    const nodeName = nodeId === 0 ? name : nodes.find((node) => node.nodeId === nodeId)?.name;
    return state === "stopped" && nodeName !== undefined ? { name, nodeName } : [];
  });
}
