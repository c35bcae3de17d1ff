import { HoldfastError } from "@holdfast/base";
import type { GetClusterStatusResponse } from "@holdfast/proto/master/v1/status";
import type { Node } from "@holdfast/proto/model/v1/model";

/** Finds a node by name or id. If there is no such node, it throws a `notFound` error that lists the existing nodes. */
export function findNode({ nodes }: GetClusterStatusResponse, word: string): Node {
  const node =
    nodes.find((candidate) => candidate.name === word) ?? nodes.find((candidate) => String(candidate.nodeId) === word);
  if (node !== undefined) return node;
  const names = nodes.map((candidate) => candidate.name).join(", ");
  throw new HoldfastError("notFound", `There is no node named "${word}". Existing nodes: ${names || "none"}.`);
}

/** Returns a node's name, or a placeholder such as "node 7" if the node was removed. */
export function nodeName({ nodes }: GetClusterStatusResponse, nodeId: number): string {
  return nodes.find((node) => node.nodeId === nodeId)?.name ?? `node ${nodeId}`;
}
