import { create } from "@bufbuild/protobuf";
import type { GetOverviewResponse, Machine } from "@holdfast/proto/machines/v1/machines";
import { GetClusterStatusResponseSchema, type GetClusterStatusResponse } from "@holdfast/proto/master/v1/status";
import { clusterFromWire, type Cluster, type ClusterNode } from "./cluster.ts";

/**
 * The state of the cluster at one point in time. All figures on a page come from the same snapshot, so they are
 * consistent with each other.
 */
export interface Snapshot {
  readonly cluster: Cluster;
  readonly overview: GetOverviewResponse;
  readonly nodesById: ReadonlyMap<number, ClusterNode>;
}

/** The liveness of a machine or a node. */
export type State = ClusterNode["liveness"];

const worstFirst: readonly State[] = ["dead", "suspect", "unknown", "live"];

/** Builds a snapshot from the server's overview and cluster status. */
export function snapshotFromWire(
  overview: GetOverviewResponse,
  status: GetClusterStatusResponse | undefined,
): Snapshot {
  const cluster = clusterFromWire(create(GetClusterStatusResponseSchema, status));
  return { cluster, overview, nodesById: new Map(cluster.nodes.map((node) => [node.nodeId, node])) };
}

/** Returns the nodes that run on a machine. */
export function nodesOf({ nodesById }: Pick<Snapshot, "nodesById">, machine: Machine): readonly ClusterNode[] {
  return machine.nodeIds.flatMap((nodeId) => nodesById.get(nodeId) ?? []);
}

/** Returns a machine's state. An online machine is "suspect" while none of its nodes is responding. */
export function stateOf(snapshot: Pick<Snapshot, "nodesById">, machine: Machine): State {
  if (machine.liveness === "away") return "dead";
  if (machine.liveness !== "live") return "unknown";
  const nodes = nodesOf(snapshot, machine);
  return nodes.length > 0 && nodes.every(({ liveness }) => liveness === "suspect") ? "suspect" : "live";
}

/**
 * Returns the times that `stateText` needs for a machine. A machine's last heartbeat is the most recent heartbeat from
 * any of its nodes.
 */
export function heartbeatTimesOf(machine: Machine, nodes: readonly ClusterNode[]) {
  const agesMs = nodes.filter(({ isSilent }) => !isSilent).map(({ heartbeatAgeMs }) => heartbeatAgeMs);
  return { heartbeatAgeMs: agesMs.length === 0 ? 0 : Math.min(...agesMs), deadSinceMs: Number(machine.deadSinceMs) };
}

/** Returns a rank for sorting, in which 0 is the worst state. */
export function rankOf(state: State): number {
  return worstFirst.indexOf(state);
}

/**
 * Sorts the machines, worst state first. A node's state counts as slightly less serious than the same state in a
 * machine. For example, an online machine with an offline node comes right after the offline machines.
 */
export function machinesWorstFirst(snapshot: Pick<Snapshot, "nodesById" | "overview">): readonly Machine[] {
  const rank = (machine: Machine): number =>
    Math.min(
      rankOf(stateOf(snapshot, machine)),
      ...nodesOf(snapshot, machine).map(({ liveness }) => rankOf(liveness) + 0.5),
    );
  return snapshot.overview.machines
    .map((machine) => ({ machine, rank: rank(machine) }))
    .sort((left, right) => left.rank - right.rank)
    .map(({ machine }) => machine);
}
