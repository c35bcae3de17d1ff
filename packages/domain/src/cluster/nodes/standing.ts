import type { TableReader } from "../../store/tables.ts";
import { listAllNodes, nodeIntent, nodeTable, type NodeRow } from "./tables.ts";

/**
 * Whether a node's replicas count as available. They do unless the node is down, has been declared failed or has been
 * removed.
 */
export function replicasCount(row: NodeRow): boolean {
  return !row.isDown && !isFailedOrRemoved(row);
}

/**
 * Whether a node's replicas count towards the configured number of replicas. They do if they are available and the node
 * is not being drained.
 */
export function replicasStay(row: NodeRow): boolean {
  return replicasCount(row) && row.intent !== nodeIntent.draining && row.intent !== nodeIntent.drained;
}

/**
 * Whether the node is up and active, so that its replicas can be relied on when another replica of the same chunk is
 * removed.
 */
export function replicasAreReliable(row: NodeRow): boolean {
  return !row.isDown && row.intent === nodeIntent.active;
}

/**
 * Whether the node is down for maintenance. Its replicas are then not replaced, as long as enough other replicas
 * remain.
 */
export function isExcused(row: NodeRow): boolean {
  return row.isDown && row.intent === nodeIntent.maintenance;
}

/** Whether a node has been declared failed or has been removed. */
export function isFailedOrRemoved(row: NodeRow | undefined): boolean {
  return row?.intent === nodeIntent.failed || row?.intent === nodeIntent.removed;
}

/** Whether a node has been neither declared failed nor removed. If it is down, it is expected to return. */
export function isTrusted(tables: TableReader, nodeId: number): boolean {
  return !isFailedOrRemoved(tables.get(nodeTable, [nodeId]));
}

/**
 * The functions `replicasCount`, `replicasStay` and `replicasAreReliable`, taking a node id instead of a row. They
 * return false for an unknown node.
 */
export interface Standings {
  readonly counts: (nodeId: number) => boolean;
  readonly stays: (nodeId: number) => boolean;
  readonly isReliable: (nodeId: number) => boolean;
}

/** Returns the standings after reading all nodes in advance. Use this to check many chunks. */
export function readStandings(tables: TableReader): Standings {
  const rows = new Map(listAllNodes(tables).map((row) => [row.nodeId, row]));
  return standingsOf((nodeId) => rows.get(nodeId));
}

/** Returns standings that read a node's row on each call. Use this to check only a few chunks. */
export function standingsIn(tables: TableReader): Standings {
  return standingsOf((nodeId) => tables.get(nodeTable, [nodeId]));
}

function standingsOf(rowOf: (nodeId: number) => NodeRow | undefined): Standings {
  const ask =
    (question: (row: NodeRow) => boolean) =>
    (nodeId: number): boolean => {
      const row = rowOf(nodeId);
      return row !== undefined && question(row);
    };
  return {
    counts: ask(replicasCount),
    stays: ask(replicasStay),
    isReliable: ask(replicasAreReliable),
  };
}
