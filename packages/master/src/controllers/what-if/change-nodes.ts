import type { AdminCommand } from "../../domain/kernel/commands.ts";
import type { ReplicaNode } from "../replication/replica-node.ts";
import type { Scenario } from "./forecast.ts";

/** Some nodes are gone from one moment to the next. */
export function withoutNodes(scenario: Scenario, nodeIds: readonly number[]): Scenario {
  const gone: Partial<ReplicaNode> = {
    counts: false,
    stays: false,
    isActive: false,
    liveness: "dead",
    isExcused: false,
  };
  return { ...scenario, nodes: inheritRoom(changed(scenario.nodes, nodeIds, gone), nodeIds) };
}

/** Gives a lost node's share of a disk to the other nodes on that disk. */
function inheritRoom(nodes: readonly ReplicaNode[], lostIds: readonly number[]): readonly ReplicaNode[] {
  const lost = Map.groupBy(
    nodes.filter(({ nodeId }) => lostIds.includes(nodeId)),
    ({ diskGroup }) => diskGroup,
  );
  const isSuccessor = ({ liveness, diskGroup }: ReplicaNode): boolean => liveness === "live" && lost.has(diskGroup);
  const successors = Map.groupBy(nodes.filter(isSuccessor), ({ diskGroup }) => diskGroup);
  return nodes.map((node) => {
    const successorCount = successors.get(node.diskGroup)?.length ?? 0;
    if (successorCount === 0 || !isSuccessor(node)) return node;
    const left = lost.get(node.diskGroup) ?? [];
    const partBytes = Math.floor(left.reduce((sum, { freeBytes }) => sum + freeBytes, 0) / successorCount);
    return { ...node, freeBytes: node.freeBytes + partBytes, capacityBytes: node.capacityBytes + partBytes };
  });
}

/** The cluster as a command would leave it. Commands that say nothing about replicas change nothing. */
export function withCommand(scenario: Scenario, request: AdminCommand): Scenario {
  const { nodes } = scenario;
  switch (request.case) {
    case "drainNode": {
      const leaving: Partial<ReplicaNode> = { stays: false, isActive: false, isLeaving: true };
      return { ...scenario, nodes: changed(nodes, [request.value.nodeId], leaving) };
    }
    case "startMaintenance": {
      const away: Partial<ReplicaNode> = {
        counts: false,
        stays: false,
        isActive: false,
        liveness: "dead",
        isExcused: true,
      };
      return { ...scenario, nodes: changed(nodes, [request.value.nodeId], away) };
    }
    case "failNode":
    case "removeNode":
      return withoutNodes(scenario, [request.value.nodeId]);
    case "activateNode": {
      const { nodeId } = request.value;
      const isUp = nodes.some((node) => node.nodeId === nodeId && node.liveness !== "dead");
      const back: Partial<ReplicaNode> = {
        counts: isUp,
        stays: isUp,
        isActive: true,
        isLeaving: false,
        isExcused: false,
      };
      return { ...scenario, nodes: changed(nodes, [nodeId], { ...back, isFailed: false }) };
    }
    case "issueJoinToken":
      return request.value.replacesNodeId === 0 ? scenario : withReplacement(scenario, request.value.replacesNodeId);
    case "setReplication":
      return { ...scenario, replication: request.value.replication };
    case "startDrill":
      // Stop and partition: as if the node were gone. The others take nothing away.
      return request.value.kind === 1 || request.value.kind === 2
        ? withoutNodes(scenario, [request.value.nodeId])
        : scenario;
    default:
      return scenario;
  }
}

/** Its id in a scenario, where the newcomer goes by the id that people know the place by; no node has it. */
const retiredNodeId = 0;

/** An empty node of the same size stands in a node's place, and gets what that one holds. */
function withReplacement(scenario: Scenario, nodeId: number): Scenario {
  const old = scenario.nodes.find((node) => node.nodeId === nodeId);
  if (old === undefined) return scenario;
  const fresh = { counts: true, stays: true, isLeaving: false, isExcused: false, isFailed: false, downAtMs: undefined };
  const ready = { isActive: true, liveness: "live", isWritable: true, hasWarning: false } as const;
  const newcomer: ReplicaNode = { ...old, ...fresh, ...ready, freeBytes: old.capacityBytes, heldBytes: 0 };
  const retired: Partial<ReplicaNode> = { stays: false, isActive: false, isLeaving: true, isExcused: false };
  const nodes = scenario.nodes.map((node) => (node === old ? newcomer : node));
  const sets = scenario.sets.map((set) => {
    return { ...set, nodeIds: set.nodeIds.map((holder) => (holder === nodeId ? retiredNodeId : holder)) };
  });
  return {
    ...scenario,
    nodes: [...nodes, { ...old, ...retired, nodeId: retiredNodeId }],
    sets,
    targetNodeIds: [nodeId],
  };
}

function changed(
  nodes: readonly ReplicaNode[],
  nodeIds: readonly number[],
  change: Partial<ReplicaNode>,
): readonly ReplicaNode[] {
  const ids = new Set(nodeIds);
  return nodes.map((node) => (ids.has(node.nodeId) ? { ...node, ...change } : node));
}
