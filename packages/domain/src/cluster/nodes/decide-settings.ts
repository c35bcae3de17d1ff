import { labelLengthMax } from "@holdfast/base";
import type { AdminCommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import { decided, notInitialised, refuse, refuseVerbatim, unchanged } from "../../kernel/refusals.ts";
import { clusterClassOf, clusterTable, readHousekeeping } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { checkReplication } from "../setup/initialise.ts";
import { findNode } from "./refusals.ts";
import { listNodes, nodeIntent } from "./tables.ts";

const labelPattern = new RegExp(`^[A-Za-z0-9._-]{0,${labelLengthMax}}$`);

/** Changes a node's zone and rack. Errors: `notFound`, `precondition` (removed), `invalidArgument`. */
export function decideLabel(tables: TableReader, request: AdminCommandOf<"labelNode">): DecideResult {
  const found = findNode(tables, request.nodeId);
  if (!found.ok) return found;
  const { nodeId, zone, rack } = request;
  if (!labelPattern.test(zone) || !labelPattern.test(rack)) {
    return refuse(
      "invalidArgument",
      `A zone or rack name can have at most ${labelLengthMax} letters, digits, dots, dashes or underscores.`,
    );
  }
  if (found.value.zone === zone && found.value.rack === rack) return unchanged;
  return decided({ kind: "nodeLabelled", nodeId, zone, rack });
}

/**
 * Changes the wanted number of replicas. Errors: `unavailable` (no cluster yet), `invalidArgument` (out of range, or
 * more than there are active nodes), `precondition` (the cluster has a parity class).
 */
export function decideReplication(tables: TableReader, request: AdminCommandOf<"setReplication">): DecideResult {
  const cluster = tables.get(clusterTable, []);
  if (cluster === undefined) return notInitialised();
  const { replication } = request;
  const outOfRange = checkReplication(replication);
  if (outOfRange !== undefined) return outOfRange;
  if (cluster.usesParity === true)
    return refuseVerbatim(
      "precondition",
      `The cluster uses the storage class ${clusterClassOf(tables)}, which has no fixed number of replicas. Nothing was changed. To convert all files back to replicas, change the storage class instead: holdfast storage-class set replicas-3`,
    );
  if (replication === cluster.replication) return unchanged;
  const active = listNodes(tables).filter((row) => row.intent === nodeIntent.active).length;
  if (replication > active && replication > cluster.replication) {
    const nodes = active === 1 ? "There is 1 active node" : `There are ${active} active nodes`;
    return refuse(
      "invalidArgument",
      `${nodes}, but ${replication} replicas require ${replication} active nodes, because each replica must be on a different node. Add nodes first.`,
    );
  }
  return decided({ kind: "replicationChanged", replication });
}

/**
 * Pauses or resumes balancing and repair, or allows repair to continue although many nodes are offline. Settings that
 * the request omits stay unchanged.
 */
export function decideHousekeeping(tables: TableReader, request: AdminCommandOf<"setHousekeeping">): DecideResult {
  const current = readHousekeeping(tables);
  const wanted = {
    isBalancePaused: request.isBalancePaused ?? current.isBalancePaused,
    isRepairPaused: request.isRepairPaused ?? current.isRepairPaused,
    isMassLossAccepted: request.isMassLossAccepted ?? current.isMassLossAccepted,
  };
  const isSame =
    wanted.isBalancePaused === current.isBalancePaused &&
    wanted.isRepairPaused === current.isRepairPaused &&
    wanted.isMassLossAccepted === current.isMassLossAccepted;
  return isSame ? unchanged : decided({ kind: "housekeepingChanged", ...wanted });
}
