import type { DecideContext } from "../../kernel/decision.ts";
import { listMachines, machineOfNode } from "../machines/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { listNodes, nodeIntent } from "./tables.ts";

/**
 * The details of a node that are needed for placing replicas, taken from the node's committed row and its observed
 * state.
 */
export interface PlacementNode {
  readonly nodeId: number;
  readonly name: string;
  readonly address: string;
  readonly zone: string;
  /** The failure domain within the zone. A node without a rack label uses the name of its machine. */
  readonly rack: string;
  /** The machine that runs the node, or undefined if the node's host has no supervisor. */
  readonly machineId?: number | undefined;
  /** Nodes on the same disk have the same value, because they would be lost together. */
  readonly diskGroup: number;
  readonly isActive: boolean;
  readonly liveness: "unknown" | "live" | "suspect" | "dead";
  readonly capacityBytes: number;
  /** The free space, which is 0 if the node reports a full disk or has not reported yet. */
  readonly freeBytes: number;
  /** Whether the node has sent a heartbeat that does not report a failed disk. */
  readonly isWritable: boolean;
  readonly activeWriteCount: number;
  /** Whether the node is slow or has just recovered. It then gets replicas only when no other node can take them. */
  readonly hasWarning: boolean;
}

/** Returns all nodes of the cluster, ordered by id. This includes nodes that have not sent a heartbeat. */
export function placementNodes(tables: TableReader, context: Pick<DecideContext, "nodes">): readonly PlacementNode[] {
  const machines = listMachines(tables);
  return listNodes(tables).map((row) => {
    const observed = context.nodes.get(row.nodeId);
    const liveness = observed?.liveness ?? "unknown";
    const machine = machineOfNode(machines, row);
    return {
      nodeId: row.nodeId,
      name: row.name,
      address: row.address,
      zone: row.zone,
      rack: row.rack || (machine?.name ?? ""),
      machineId: machine?.machineId,
      diskGroup: observed?.diskGroup ?? row.nodeId,
      isActive: row.intent === nodeIntent.active,
      // A node that the log lists as down is not used until `NodeUp` has been committed, even if it is responding
      // again.
      liveness: row.isDown ? "dead" : liveness,
      capacityBytes: observed?.capacityBytes ?? row.capacityBytes,
      freeBytes: observed === undefined || observed.diskState === "full" ? 0 : observed.freeBytes,
      isWritable: observed !== undefined && observed.diskState !== "failed",
      activeWriteCount: observed?.activeWriteCount ?? 0,
      hasWarning: observed?.warning !== undefined,
    };
  });
}
