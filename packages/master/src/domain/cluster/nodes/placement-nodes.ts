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
  /** Undefined on a host without a supervisor. */
  readonly machineId?: number | undefined;
  /** Nodes on the same disk have the same value, because they would be lost together. */
  readonly diskGroup: number;
  readonly isActive: boolean;
  readonly liveness: "unknown" | "live" | "suspect" | "dead";
  readonly capacityBytes: number;
  /** 0 when the node reports a full disk. */
  readonly freeBytes: number;
  /** Whether the node has sent a heartbeat that does not report a failed disk. */
  readonly isWritable: boolean;
  readonly activeWriteCount: number;
  /** Whether the node is slow or has just recovered. It then gets replicas only when no other node can take them. */
  readonly hasWarning: boolean;
}

/** All nodes of the cluster by id, including those without heartbeats. */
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
      // A node that is down according to the log is not used before NodeUp is committed.
      liveness: row.isDown ? "dead" : liveness,
      capacityBytes: observed?.capacityBytes ?? row.capacityBytes,
      freeBytes: observed === undefined || observed.diskState === "full" ? 0 : observed.freeBytes,
      isWritable: observed !== undefined && observed.diskState !== "failed",
      activeWriteCount: observed?.activeWriteCount ?? 0,
      hasWarning: observed?.warning !== undefined,
    };
  });
}
