import { HoldfastError } from "@holdfast/base";
import type { GetClusterStatusResponse } from "@holdfast/proto/master/v1/status";
import type { Node } from "@holdfast/proto/model/v1/model";

/** Finds a node by name or id. Errors: `notFound`, with all existing names. */
export function findNode({ nodes }: GetClusterStatusResponse, word: string): Node {
  const node =
    nodes.find((candidate) => candidate.name === word) ?? nodes.find((candidate) => String(candidate.nodeId) === word);
  if (node !== undefined) return node;
  const names = nodes.map((candidate) => candidate.name).join(", ");
  throw new HoldfastError("notFound", `There is no node "${word}". There are: ${names === "" ? "none" : names}.`);
}

/** A node's name, or "node 7" if it was removed. */
export function nodeName({ nodes }: GetClusterStatusResponse, nodeId: number): string {
  return nodes.find((node) => node.nodeId === nodeId)?.name ?? `node ${nodeId}`;
}
