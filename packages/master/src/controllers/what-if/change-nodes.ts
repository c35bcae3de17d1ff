import { sumOf } from "@holdfast/base";
import type { AdminCommand, AdminCommandOf } from "@holdfast/domain/kernel";
import { DrillKind } from "@holdfast/proto/fleet/v1/fleet";
import type { ReplicaNode } from "../replication/replica-node.ts";
import type { Scenario } from "./forecast.ts";

const offline = { counts: false, stays: false, isActive: false, liveness: "dead", isExcused: false } as const;
const draining = { stays: false, isActive: false, isLeaving: true } as const;
const active = { isActive: true, isLeaving: false, isExcused: false, isFailed: false } as const;

/** Returns the scenario after the sudden loss of these nodes. */
export function withoutNodes(scenario: Scenario, nodeIds: readonly number[]): Scenario {
  return { ...scenario, nodes: inheritRoom(changed(scenario.nodes, nodeIds, offline), nodeIds) };
}

/** Divides the free space of each lost node among the live nodes that share its disk. */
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
    const partBytes = Math.floor(sumOf(left, ({ freeBytes }) => freeBytes) / successorCount);
    return { ...node, freeBytes: node.freeBytes + partBytes, capacityBytes: node.capacityBytes + partBytes };
  });
}

/** Returns the scenario in which nodes are removed, either immediately or after they have been drained. */
export function withRemoval(
  scenario: Scenario,
  nodeIds: readonly number[],
  { isForced, drainsFirst }: Omit<AdminCommandOf<"removeNode">, "nodeId">,
): Scenario {
  if (isForced || drainsFirst !== true) return withoutNodes(scenario, nodeIds);
  return { ...scenario, nodes: changed(scenario.nodes, nodeIds, draining) };
}

/**
 * Returns the scenario after an administrator's command. A command that does not affect replicas leaves the scenario
 * unchanged.
 */
export function withCommand(scenario: Scenario, request: AdminCommand): Scenario {
  const { nodes } = scenario;
  switch (request.case) {
    case "drainNode":
      return { ...scenario, nodes: changed(nodes, [request.value.nodeId], draining) };
    case "startMaintenance":
      return { ...scenario, nodes: changed(nodes, [request.value.nodeId], { ...offline, isExcused: true }) };
    case "failNode":
      return withoutNodes(scenario, [request.value.nodeId]);
    case "removeNode":
      return withRemoval(scenario, [request.value.nodeId], request.value);
    case "activateNode": {
      const { nodeId } = request.value;
      const isUp = nodes.some((node) => node.nodeId === nodeId && node.liveness !== "dead");
      return { ...scenario, nodes: changed(nodes, [nodeId], { ...active, counts: isUp, stays: isUp }) };
    }
    case "issueJoinToken":
      return request.value.replacesNodeId === 0 ? scenario : withReplacement(scenario, request.value.replacesNodeId);
    case "setReplication":
      return { ...scenario, replication: request.value.replication };
    case "startDrill":
      // The other kinds of drill leave the node available.
      return request.value.kind === DrillKind.STOP || request.value.kind === DrillKind.PARTITION
        ? withoutNodes(scenario, [request.value.nodeId])
        : scenario;
    default:
      return scenario;
  }
}

/**
 * The id given to a replaced node in a scenario, because the replacement takes over the original id. No real node has
 * this id.
 */
const retiredNodeId = 0;

/** Returns the scenario in which an empty node of the same size replaces a node and receives its replicas. */
function withReplacement(scenario: Scenario, nodeId: number): Scenario {
  const old = scenario.nodes.find((node) => node.nodeId === nodeId);
  if (old === undefined) return scenario;
  const healthy = { counts: true, stays: true, liveness: "live", isWritable: true, hasWarning: false } as const;
  const empty = { freeBytes: old.capacityBytes, heldBytes: 0 };
  const newcomer: ReplicaNode = { ...old, ...active, ...healthy, ...empty, downAtMs: undefined };
  const retired: ReplicaNode = { ...old, ...draining, isExcused: false, nodeId: retiredNodeId };
  const nodes = scenario.nodes.map((node) => (node === old ? newcomer : node));
  const retire = (holders: readonly number[]) => holders.map((holder) => (holder === nodeId ? retiredNodeId : holder));
  const sets = scenario.sets.map(({ nodeIds, stripe, ...set }) => ({
    ...set,
    nodeIds: retire(nodeIds),
    stripe: stripe && { ...stripe, others: stripe.others.map(retire) },
  }));
  return { ...scenario, nodes: [...nodes, retired], sets, targetNodeIds: [nodeId] };
}

function changed(
  nodes: readonly ReplicaNode[],
  nodeIds: readonly number[],
  change: Partial<ReplicaNode>,
): readonly ReplicaNode[] {
  const ids = new Set(nodeIds);
  return nodes.map((node) => (ids.has(node.nodeId) ? { ...node, ...change } : node));
}
