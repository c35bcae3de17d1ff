import { counted, dayMs, listFewWords, machinesMinOf, ok, parityCountOf } from "@holdfast/base";
import type { AdminCommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult, Decision } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { decided, refuse, unchanged } from "../../kernel/refusals.ts";
import { clusterClassOf, replicationOf } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { copySetsOfNode, countHeldReplicas } from "../chunks/node-copy-sets.ts";
import { countLosses, type NodeLosses } from "./losses.ts";
import { machinesIn } from "./placement-nodes.ts";
import { chunksText, findNode, flawOfText, namesOf } from "./refusals.ts";
import { replacementTable } from "./replacements.ts";
import { isExcused, replicasAreReliable, replicasCount, replicasStay, standingsIn } from "./standing.ts";
import { listNodes, nodeIntent, intentDetailsTable, nodeTable, removalScope, type NodeRow } from "./tables.ts";

const maintenanceMsMax = dayMs;

/** Starts draining a node. Errors: `notFound`, `invalidArgument`, `precondition` (removed, or too few other nodes). */
export function decideDrain(tables: TableReader, request: AdminCommandOf<"drainNode">): DecideResult {
  const found = findNode(tables, request.nodeId);
  if (!found.ok) return found;
  const row = found.value;
  const flaw = flawOfText(request.reason, "The reason");
  if (flaw !== undefined) return refuse("invalidArgument", flaw);
  if (row.intent === nodeIntent.draining || row.intent === nodeIntent.drained) return unchanged;
  if (row.intent === nodeIntent.failed) {
    return refuse(
      "precondition",
      `${row.name} is marked as failed, so its replicas are already being replaced. Remove the node, or return it to service before you drain it.`,
    );
  }
  const shortage = explainTooFewNodes(tables, row, [row.nodeId]);
  if (shortage !== undefined) return refuse("precondition", shortage);
  return decided(nodeDraining(tables, row, request.reason));
}

function nodeDraining(tables: TableReader, { nodeId }: NodeRow, reason: string): DomainEvent {
  return { kind: "nodeDraining", nodeId, reason, copiesTotal: countHeldReplicas(tables, nodeId) };
}

/** Explains why the nodes that are not in `leavingIds` cannot take over a node's data. Returns undefined if they can. */
function explainTooFewNodes(tables: TableReader, row: NodeRow, leavingIds: readonly number[]): string | undefined {
  const replication = replicationOf(tables);
  const remaining = listNodes(tables).filter(({ nodeId }) => !leavingIds.includes(nodeId));
  const others = remaining.filter(replicasAreReliable);
  if (others.length >= replication) return explainTooFewMachines(tables, row, remaining);
  const available =
    others.length === 0
      ? "no other node is online and active"
      : `only ${others.length} other ${others.length === 1 ? "node is" : "nodes are"} online and active (${others.map(({ name }) => name).join(", ")})`;
  return (
    `${row.name} can't be drained: every chunk requires ${counted(replication, "replica")}, but ${available}. ` +
    "Add a node, return one to service, or lower the number of replicas first."
  );
}

/** Returns a refusal if the cluster's class, or the class of a folder on the node, could not be kept without the node. */
function explainTooFewMachines(tables: TableReader, row: NodeRow, remaining: readonly NodeRow[]): string | undefined {
  const others = remaining.filter((other) => replicasStay(other) || isExcused(other));
  const machineOf = machinesIn(tables);
  const machineCount = new Set(others.map(({ nodeId }) => machineOf(nodeId))).size;
  const ofFolders = copySetsOfNode(tables, row.nodeId).flatMap((set) => (set.heldCount > 0 && set.storageClass) || []);
  // Replicas only need different nodes, but the members of a stripe need different machines.
  const unmet = [clusterClassOf(tables), ...ofFolders].find(
    (storageClass) => (parityCountOf(storageClass) > 0 ? machineCount : others.length) < machinesMinOf(storageClass),
  );
  if (unmet === undefined) return undefined;
  return (
    `${row.name} can't be drained: the storage class ${unmet} requires ${machinesMinOf(unmet)} machines, but only ` +
    `${counted(machineCount, "machine")} would remain online. Add a machine, replace this one, or change the storage class first.`
  );
}

/** Makes a node active again, which cancels its removal. Errors: `notFound`, `precondition` (removed or replaced). */
export function decideActivate(tables: TableReader, request: AdminCommandOf<"activateNode">): DecideResult {
  const found = findNode(tables, request.nodeId);
  if (!found.ok) return found;
  const { nodeId, intent, name } = found.value;
  if (intent === nodeIntent.active) return unchanged;
  const replacement = tables.get(replacementTable, [nodeId]);
  if (replacement !== undefined) {
    return refuse(
      "precondition",
      `${name} was replaced by ${namesOf(tables, [replacement.byNodeId])} and can't return to service.`,
    );
  }
  const events = leavingTogether(tables, found.value).map((row) => ({
    kind: "nodeActivated" as const,
    nodeId: row.nodeId,
    reason: activationReason(row.intent),
  }));
  return ok({ events, outcome: {} });
}

/** Returns a node and, if its machine is being removed, the other nodes that are being removed with it. */
function leavingTogether(tables: TableReader, row: NodeRow): readonly NodeRow[] {
  const isWithMachine = ({ nodeId }: NodeRow): boolean =>
    tables.get(intentDetailsTable, [nodeId])?.removalScope === removalScope.machine;
  if (!isWithMachine(row)) return [row];
  const machineOf = machinesIn(tables);
  return listNodes(tables).filter((other) => isWithMachine(other) && machineOf(other.nodeId) === machineOf(row.nodeId));
}

function activationReason(formerIntent: NodeRow["intent"]): "maintenance-over" | "readmitted" | "cancelled" {
  if (formerIntent === nodeIntent.maintenance) return "maintenance-over";
  return formerIntent === nodeIntent.failed ? "readmitted" : "cancelled";
}

/**
 * Puts a node into maintenance. Refuses with `precondition` if the node was removed or declared failed, or if chunks
 * would be unreadable during the maintenance. Other errors: `notFound`, `invalidArgument`.
 */
export function decideMaintenance(
  tables: TableReader,
  request: AdminCommandOf<"startMaintenance">,
  context: DecideContext,
): DecideResult {
  const found = findNode(tables, request.nodeId);
  if (!found.ok) return found;
  const row = found.value;
  const { nodeId, durationMs, reason } = request;
  const flaw = flawOfText(reason, "The reason");
  if (flaw !== undefined) return refuse("invalidArgument", flaw);
  if (durationMs < 1 || durationMs > maintenanceMsMax)
    return refuse("invalidArgument", "Maintenance must last more than 0 seconds and at most 24 hours.");
  if (row.intent === nodeIntent.failed)
    return refuse("precondition", `${row.name} is marked as failed. Return it to service first, or replace it.`);
  if (row.intent === nodeIntent.draining || row.intent === nodeIntent.drained) {
    return refuse("precondition", `${row.name} is being drained. Cancel the drain before you start maintenance.`);
  }
  const isLeft = (other: number): boolean => staysReadable(tables, other, context);
  const losses = countLosses(tables, nodeId, isLeft);
  if (losses.lastReplicasCount > 0 && !request.isForced) {
    return refuse(
      "precondition",
      `${explainLast(tables, row, losses)} Wait for repair. If you force maintenance, the affected files can't be read while the node is offline.`,
    );
  }
  return decided({ kind: "maintenanceStarted", nodeId, endsAtMs: context.atMs + durationMs, reason });
}

/**
 * Declares a node failed. Errors: `notFound`, `invalidArgument`, `precondition` (removed, or chunks would have no other
 * replica).
 */
export function decideFail(tables: TableReader, request: AdminCommandOf<"failNode">): DecideResult {
  const found = findNode(tables, request.nodeId);
  if (!found.ok) return found;
  const row = found.value;
  const flaw = flawOfText(request.reason, "The reason");
  if (flaw !== undefined) return refuse("invalidArgument", flaw);
  if (row.intent === nodeIntent.failed) return unchanged;
  const losses = countLosses(tables, row.nodeId, standingsIn(tables).counts);
  if (losses.lastReplicasCount > 0 && !request.isForced) {
    return refuse(
      "precondition",
      `${explainLast(tables, row, losses)} Wait for repair. If you force this, the affected files can't be read until ${row.name} returns to service.`,
    );
  }
  return decided({ kind: "nodeFailed", nodeId: row.nodeId, reason: request.reason });
}

/**
 * Removes a node, or does nothing if it has already been removed. The removal is refused with `precondition` if chunks
 * would be left with too few replicas. `isForced` overrides this check, unless the node has a chunk's last replica.
 * `leavingIds` lists the nodes that are removed together with it, whose replicas do not count. Other errors: `notFound`.
 */
export function decideRemove(
  tables: TableReader,
  request: AdminCommandOf<"removeNode">,
  leavingIds: readonly number[] = [],
): DecideResult {
  const found = findNode(tables, request.nodeId);
  if (!found.ok) return found.error.kind === "precondition" ? unchanged : found;
  const row = found.value;
  const standings = standingsIn(tables);
  const stays = (nodeId: number): boolean => standings.stays(nodeId) && !leavingIds.includes(nodeId);
  const losses = countLosses(tables, row.nodeId, stays);
  const last = countLosses(tables, row.nodeId, standings.counts);
  if (last.lastReplicasCount > 0) {
    const advice = lastReplicasAdvice(row.name, !replicasCount(row));
    return refuse(
      "precondition",
      `${explainLast(tables, row, last)} A node with a last replica can't be removed, even by force. ${advice}`,
    );
  }
  const unreadable = explainUnavailableDisks(row);
  if (unreadable !== undefined && (replicasCount(row) || !request.isForced)) return refuse("precondition", unreadable);
  if (losses.shortCount > 0 && !request.isForced) {
    return refuse(
      "precondition",
      `${row.name} still holds replicas of ${chunksText(losses.shortCount)} that would have too few replicas without it. ` +
        "Drain it first and wait until the drain has finished. If you force the removal, repair recreates the replicas from other nodes.",
    );
  }
  return decided({ kind: "nodeRemoved", nodeId: row.nodeId, copiesLeft: losses.replicasCount });
}

/**
 * Removes a node immediately if that is possible. Otherwise, if the request has `drainsFirst`, it schedules the removal.
 */
export function decideRemoveOrSchedule(tables: TableReader, request: AdminCommandOf<"removeNode">): DecideResult {
  const removal = decideRemove(tables, request);
  if (removal.ok || request.drainsFirst !== true || request.isForced) return removal;
  const found = findNode(tables, request.nodeId);
  return found.ok ? decideScheduleRemoval(tables, [found.value], { isWithMachine: false }) : found;
}

/**
 * Drains nodes, and marks them for removal. A failed node is not drained, because repair replaces its replicas. Refuses
 * with `precondition` if the removal could not finish without an administrator's help.
 */
export function decideScheduleRemoval(
  tables: TableReader,
  rows: readonly NodeRow[],
  { isWithMachine }: { readonly isWithMachine: boolean },
): DecideResult {
  const leavingIds = rows.map(({ nodeId }) => nodeId);
  const { counts } = standingsIn(tables);
  const events: DomainEvent[] = [];
  for (const row of rows) {
    const { nodeId, intent, name } = row;
    const last = countLosses(tables, nodeId, counts);
    if (last.lastReplicasCount > 0 && !replicasCount(row))
      return refuse("precondition", `${explainLast(tables, row, last)} ${lastReplicasAdvice(name, true)}`);
    const obstacle = explainUnavailableDisks(row) ?? explainTooFewNodes(tables, row, leavingIds);
    if (obstacle !== undefined) return refuse("precondition", obstacle);
    if (intent === nodeIntent.active || intent === nodeIntent.maintenance) events.push(nodeDraining(tables, row, ""));
    const scope = isWithMachine ? removalScope.machine : removalScope.node;
    if (tables.get(intentDetailsTable, [nodeId])?.removalScope !== scope)
      events.push({ kind: "nodeRemovalScheduled", nodeId, isWithMachine });
  }
  return ok({ events, outcome: {} });
}

/** Returns advice for a node or machine that cannot be removed because it has the last replicas of some chunks. */
export function lastReplicasAdvice(name: string, isAway: boolean): string {
  return isAway
    ? `Bring ${name} back online. To list the files that depend on it, run \`holdfast admin fsck\`.`
    : `Drain ${name} first.`;
}

/** Ends the maintenance periods that have expired. */
export function decideEndMaintenance(tables: TableReader, atMs: number): Decision {
  const over = listNodes(tables).filter(
    (row) =>
      row.intent === nodeIntent.maintenance && (tables.get(intentDetailsTable, [row.nodeId])?.endsAtMs ?? 0) <= atMs,
  );
  const events = over.map(({ nodeId }) => ({ kind: "nodeActivated" as const, nodeId, reason: "maintenance-over" }));
  return { events, outcome: {} };
}

/** Whether a node's replicas can be read now, and the node is not about to go offline for maintenance. */
function staysReadable(tables: TableReader, nodeId: number, context: DecideContext): boolean {
  const row = tables.get(nodeTable, [nodeId]);
  if (row === undefined || !replicasCount(row) || row.intent === nodeIntent.maintenance) return false;
  const liveness = context.nodes.get(nodeId)?.liveness;
  return liveness === "live" || liveness === "unknown";
}

function explainLast(tables: TableReader, row: NodeRow, losses: NodeLosses): string {
  const { lastReplicasCount, isLastInStripe, unusableNodeIds } = losses;
  if (isLastInStripe) {
    const cause =
      unusableNodeIds.length === 0
        ? "other members of their stripes are missing or damaged"
        : `their stripes also depend on ${namesOf(tables, unusableNodeIds)}, which can't be relied on at the moment`;
    return `Without ${row.name}, ${chunksText(lastReplicasCount)} could be neither read nor decoded: ${cause}.`;
  }
  const others =
    unusableNodeIds.length === 0
      ? "no other node has a replica of them"
      : `the other replicas are on ${namesOf(tables, unusableNodeIds)}, which can't be relied on at the moment`;
  return `${row.name} holds the last replica of ${chunksText(lastReplicasCount)}: ${others}.`;
}

/**
 * Explains why a node with a missing or failed disk is not safe to remove, even after a drain. The tables do not say
 * which replicas are on that disk, so some of them may be the last ones. Returns undefined if all disks are readable.
 */
export function explainUnavailableDisks({ name, unavailableDisks }: NodeRow): string | undefined {
  if (unavailableDisks === undefined) return undefined;
  return (
    `${name} can't read ${listFewWords(unavailableDisks)}, which may hold the last replicas of some files. ` +
    "Make the disk available again. If it is broken, `holdfast admin fsck` shows whether any files depend on it, and you can force the removal once the node is stopped."
  );
}
