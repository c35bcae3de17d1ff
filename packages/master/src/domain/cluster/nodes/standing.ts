import type { TableReader } from "../../store/tables.ts";
import { listAllNodes, nodeIntent, nodeTable, type NodeRow } from "./tables.ts";

/** Whether replicas on the node count: it is not down, declared failed, or removed. */
export function replicasCount(row: NodeRow): boolean {
  return !row.isDown && row.intent !== nodeIntent.failed && row.intent !== nodeIntent.removed;
}

/**
 * Whether replicas on the node count towards the wanted number of replicas. This is the case if `replicasCount` is true
 * and the node is not being drained.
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

/** `replicasCount`, `replicasStay` and `replicasAreReliable` by node id. They are false for unknown nodes. */
export interface Standings {
  readonly counts: (nodeId: number) => boolean;
  readonly stays: (nodeId: number) => boolean;
  readonly isSolid: (nodeId: number) => boolean;
}

/** Reads all nodes once. Use it to check many chunks. */
export function readStandings(tables: TableReader): Standings {
  const rows = new Map(listAllNodes(tables).map((row) => [row.nodeId, row]));
  return standingsOf((nodeId) => rows.get(nodeId));
}

/** Reads each node when it is needed. Use it to check a few chunks. */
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
    isSolid: ask(replicasAreReliable),
  };
}
