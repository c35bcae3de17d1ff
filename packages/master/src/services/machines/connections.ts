/** What the leader tells a machine about the connections between it and the other machines. */
import { adviceText } from "@holdfast/base";
import { isFailedOrRemoved, nodeTable, type MachineRow, type NodeRow } from "@holdfast/domain/cluster";
import type { TableReader } from "@holdfast/domain/store";
import type { FleetObserver } from "../../observed/fleet-observer.ts";
import { checkOutgoing, checkReachable } from "../overview/connection-problems.ts";

function runningNodes(tables: TableReader, observer: FleetObserver, nodeIds: readonly number[]): readonly NodeRow[] {
  return nodeIds
    .flatMap((nodeId) => (observer.isHeard(nodeId) ? (tables.get(nodeTable, [nodeId]) ?? []) : []))
    .filter((row) => !isFailedOrRemoved(row));
}

/** Whether one of these nodes is running, but no other machine has connected to it yet. */
export function hasUnreachedNode(tables: TableReader, observer: FleetObserver, nodeIds: readonly number[]): boolean {
  return runningNodes(tables, observer, nodeIds).some(({ nodeId }) => !observer.reachability.isReached(nodeId));
}

/** Returns `ReportResponse.connection_warning`. It describes one problem, because one firewall usually causes all. */
export function warnAboutConnections(tables: TableReader, observer: FleetObserver, machine: MachineRow): string {
  const { reachability } = observer;
  const check = (role: "node" | "master", id: number, name: string, address: string) => [
    ...checkReachable(role, { name, address, unreachableReason: reachability.reasonOf(role, id) ?? "" }, machine.name),
  ];
  const nodes = runningNodes(tables, observer, machine.nodeIds);
  const [first] = [
    ...nodes.flatMap(({ nodeId, name, address }) => check("node", nodeId, name, address)),
    ...machine.masters.flatMap(({ id, address }) => check("master", id, `master-${id}`, address)),
    ...checkOutgoing(machine, reachability),
  ];
  return first === undefined ? "" : adviceText(first);
}
