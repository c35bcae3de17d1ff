import { HoldfastError } from "@holdfast/base";
import type { LocalNode } from "@holdfast/proto/drive/v1/drive";
import type { GetClusterStatusResponse } from "@holdfast/proto/master/v1/status";

/**
 * Returns the name of the local process that the user means. `word` is first looked up among the cluster's node names,
 * because a replacement node takes over the old node's name. If no node matches, `word` is treated as a process name.
 * Throws `notFound` if the matching node runs on another machine.
 */
export function findLocalProcess(
  { nodes }: Pick<GetClusterStatusResponse, "nodes">,
  processes: readonly Pick<LocalNode, "name" | "nodeId">[],
  word: string,
): string {
  const node = nodes.find((candidate) => candidate.name === word);
  if (node === undefined) return word;
  const own = processes.find((process) => process.nodeId === node.nodeId);
  if (own !== undefined) return own.name;
  const namesake = processes.find((process) => process.name === word);
  // A process has the node id 0 until it has joined the cluster.
  if (namesake === undefined || namesake.nodeId === 0) return word;
  throw new HoldfastError(
    "notFound",
    `${word} runs on another machine. This command only controls the nodes of the machine that created the cluster.`,
  );
}
