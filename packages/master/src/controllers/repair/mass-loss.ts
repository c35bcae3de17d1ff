import { secondMs } from "@holdfast/base";
import type { ReplicaNode } from "../replication/replica-node.ts";
import type { RepairLimits } from "./copy-loads.ts";

/**
 * Returns a message that describes a mass loss, or undefined if there is no mass loss. In a mass loss, at least two
 * nodes, making up at least `vanishedShareMax` of all nodes, went down within one time window and are still offline.
 * The likely cause is a failed switch, a power cut or a network partition, and copying all their data would only make
 * matters worse. Nodes that an administrator took offline do not count.
 */
export function explainMassLoss(nodes: readonly ReplicaNode[], limits: RepairLimits): string | undefined {
  const downAtMs = nodes.map((node) => node.downAtMs).filter((atMs) => atMs !== undefined);
  downAtMs.sort((left, right) => left - right);
  let together = 0;
  let start = 0;
  for (const [position, atMs] of downAtMs.entries()) {
    while (atMs - (downAtMs[start] ?? atMs) > limits.vanishedWindowMs) start++;
    together = Math.max(together, position - start + 1);
  }
  if (together < 2 || together < limits.vanishedShareMax * nodes.length) return undefined;
  const seconds = Math.round(limits.vanishedWindowMs / secondMs);
  return `${together} of ${nodes.length} nodes went offline within ${seconds} s, so repair is waiting for them to come back. Check their network and power. If they are permanently lost, run \`holdfast admin repair accept-loss\` to resume repair.`;
}
