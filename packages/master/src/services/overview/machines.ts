import { create } from "@bufbuild/protobuf";
import { listFewWords, splitAddress } from "@holdfast/base";
import { machineOfNode, type MachineOf, type MachineRow } from "@holdfast/domain/cluster";
import { MachineSchema, type Machine } from "@holdfast/proto/machines/v1/machines";
import type { GetClusterStatusResponse } from "@holdfast/proto/master/v1/status";
import { Liveness, type Master, type Node } from "@holdfast/proto/model/v1/model";
import type { MachineLiveness, MachineObserver } from "../../observed/machine-observer.ts";
import { isResponding, type MasterRole } from "./states.ts";

/** Returns false for a host whose processes were started individually. Such a host has the machine id 0. */
export function isSupervised({ machineId }: Machine): boolean {
  return machineId !== 0;
}

/** Returns a function that gives the same name for all nodes of one machine. */
export function machineOfNodes(machines: readonly Pick<Machine, "nodeIds">[]): MachineOf {
  const names = new Map(machines.flatMap(({ nodeIds }, position) => nodeIds.map((id) => [id, `machine ${position}`])));
  return (nodeId) => names.get(nodeId) ?? `node ${nodeId}`;
}

/** Lists the names of machines for use in a sentence. */
export function namesOf(machines: readonly Machine[]): string {
  return listFewWords(machines.map(({ name }) => name));
}

/** Groups masters and nodes by machine. Processes without a supervisor are grouped by their address. */
export function groupByMachine(
  status: GetClusterStatusResponse,
  rows: readonly MachineRow[],
  observer: Pick<MachineObserver, "livenessOf" | "conditionOf">,
): readonly Machine[] {
  const rowOf = new Map(rows.toReversed().flatMap((row) => row.nodeIds.map((nodeId) => [nodeId, row] as const)));
  const nodesBy = Map.groupBy(
    status.nodes,
    (node) => rowOf.get(node.nodeId) ?? machineOfNode(rows, node) ?? splitAddress(node.address).host,
  );
  const mastersBy = Map.groupBy(
    status.masters,
    ({ masterId, address }) =>
      rows.find((row) => row.masters.some(({ id }) => id === masterId)) ?? splitAddress(address).host,
  );
  return [...new Set([...rows, ...mastersBy.keys(), ...nodesBy.keys()])].map((owner) => {
    const nodes = nodesBy.get(owner) ?? [];
    const masters = mastersBy.get(owner) ?? [];
    const reported = typeof owner === "string" ? undefined : observer.livenessOf(owner.machineId);
    const liveness = livenessOf(reported, nodes, masters);
    const processes = {
      isSupervisorSilent: reported === "away" && liveness !== "away",
      liveness,
      deadSinceMs: liveness === "away" ? deadSinceMsOf(nodes) : 0n,
      zone: nodes[0]?.zone ?? "",
      nodeIds: nodes.map(({ nodeId }) => nodeId),
      masterIds: masters.map(({ masterId }) => masterId),
    };
    if (typeof owner === "string") {
      const masterRole = masterRoleOf(masters, masters.length > 0);
      return create(MachineSchema, { ...processes, name: owner, host: owner, masterRole });
    }
    const { machineId, name, host, wantsMaster, hasGateway, gatewayUrl, joinTokenId } = owner;
    return create(MachineSchema, {
      ...processes,
      machineId,
      name,
      host,
      wantsMaster,
      hasGateway,
      gatewayUrl,
      joinTokenId,
      condition: observer.conditionOf(machineId),
      masterRole: masterRoleOf(masters, wantsMaster),
    });
  });
}

/**
 * Determines a machine's liveness from its supervisor's reports and the state of its processes. A supervisor's report
 * can be late on an overloaded host, so a machine never counts as offline while one of its nodes or masters is online.
 * If there is no report, as after an election, the processes alone determine the result, because the new leader still
 * knows which nodes are offline.
 */
function livenessOf(
  supervisor: MachineLiveness | undefined,
  nodes: readonly Node[],
  masters: readonly Master[],
): MachineLiveness {
  const hasReachableMaster = masters.some(isResponding);
  const hasNode = (wanted: Liveness): boolean => nodes.some(({ liveness }) => liveness === wanted);
  // An unreachable node counts as offline, but its heartbeats show that the machine is running.
  if (supervisor === "live" || nodes.some(({ unreachableReason }) => unreachableReason !== "")) return "live";
  if (supervisor === "away") return hasReachableMaster || hasNode(Liveness.LIVE) ? "live" : "away";
  if (hasReachableMaster || hasNode(Liveness.LIVE) || hasNode(Liveness.SUSPECT)) return supervisor ?? "live";
  const areNodesDead = nodes.every(({ liveness }) => liveness === Liveness.DEAD);
  return areNodesDead && (nodes.length > 0 || supervisor === undefined) ? "away" : "unknown";
}

/** Returns the time at which the last of the nodes went offline, or 0 if any of them is not offline. */
function deadSinceMsOf(nodes: readonly Node[]): bigint {
  if (nodes.some(({ deadSinceMs }) => deadSinceMs === 0n)) return 0n;
  return nodes.reduce((latest, { deadSinceMs }) => (deadSinceMs > latest ? deadSinceMs : latest), 0n);
}

function masterRoleOf(masters: readonly Master[], wantsMaster: boolean): MasterRole {
  if (!wantsMaster) return masters.length === 0 ? "" : "leaving";
  const answering = masters.filter(isResponding);
  if (answering.some(({ role }) => role === "leader")) return "leader";
  if (answering.some(({ isLearner }) => !isLearner)) return "master";
  if (answering.some(({ standing }) => standing === "member")) return "standby";
  return masters.length > answering.length ? "away" : "joining";
}
