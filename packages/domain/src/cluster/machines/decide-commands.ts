import { listWords, ok, type Result } from "@holdfast/base";
import type { AdminCommandOf } from "../../kernel/commands.ts";
import type { DecideResult, Decision, Refusal } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { decided, refuse, unchanged } from "../../kernel/refusals.ts";
import { nextId } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { decideRemove, decideScheduleRemoval, lastReplicasAdvice } from "../nodes/decide-intents.ts";
import { isSuperfluous } from "../nodes/decide-replacement.ts";
import { countLosses } from "../nodes/losses.ts";
import { standingsIn } from "../nodes/standing.ts";
import { intentDetailsTable, nodeTable, removalScope, type NodeRow } from "../nodes/tables.ts";
import {
  findAnyMachine,
  findMachine,
  foundingMasterIdMax,
  listMachines,
  machineChanged,
  remainingNodesOf,
  type MachineRow,
} from "./state.ts";

/** Adds or removes a machine's master and gateway roles. Errors: `notFound`, `precondition`. */
export function decideSetRoles(tables: TableReader, request: AdminCommandOf<"setRoles">): DecideResult {
  const changed = withRoles(tables, request);
  if (!changed.ok) return changed;
  const { before, after } = changed.value;
  const describe = (role: string, isGiven: boolean) => `${isGiven ? "was given" : "lost"} the ${role} role`;
  const changes: string[] = [];
  if (before.wantsMaster !== after.wantsMaster) changes.push(describe("master", after.wantsMaster));
  if (before.hasGateway !== after.hasGateway) changes.push(describe("gateway", after.hasGateway));
  return changes.length === 0 ? unchanged : decided(machineChanged(after, listWords(changes)));
}

/**
 * Removes a machine and its nodes permanently. If the nodes are still needed and the request has `drainsFirst`, it
 * schedules the removal instead. Errors: `notFound`, `precondition`.
 */
export function decideRemoveMachine(
  tables: TableReader,
  { machineId, isForced, drainsFirst = false }: AdminCommandOf<"removeMachine">,
): DecideResult {
  const changed = withRoles(tables, { machineId, master: false, gateway: false });
  if (!changed.ok) return changed;
  const row = changed.value.after;
  const removal = removeImmediately(tables, row, isForced);
  if (removal.ok || !drainsFirst || isForced) return removal;
  return decideScheduleRemoval(tables, remainingNodesOf(tables, row), { isWithMachine: true });
}

/**
 * Removes a machine whose removal is scheduled and whose nodes are no longer needed. It removes only one machine at a
 * time, because each removal changes which machines the roles depend on.
 */
export function decideRetireMachine(tables: TableReader): Decision {
  const isReady = (node: NodeRow): boolean => leavesWithMachine(tables, node.nodeId) && isSuperfluous(tables, node);
  for (const row of listMachines(tables)) {
    const nodes = remainingNodesOf(tables, row);
    if (nodes.length === 0 || !nodes.every(isReady)) continue;
    const removal = decideRemoveMachine(tables, { machineId: row.machineId, isForced: false });
    if (removal.ok) return removal.value;
  }
  return { events: [], outcome: {} };
}

/** Says why the scheduled removal of a node's machine has to wait for another machine, if it does. */
export function explainWaitingRemoval(tables: TableReader, nodeId: number): string | undefined {
  if (!leavesWithMachine(tables, nodeId)) return undefined;
  const machineId = listMachines(tables).find(({ nodeIds }) => nodeIds.includes(nodeId))?.machineId ?? 0;
  const changed = withRoles(tables, { machineId, master: false, gateway: false });
  return changed.ok ? undefined : changed.error.message;
}

function leavesWithMachine(tables: TableReader, nodeId: number): boolean {
  return tables.get(intentDetailsTable, [nodeId])?.removalScope === removalScope.machine;
}

function removeImmediately(tables: TableReader, row: MachineRow, isForced: boolean): DecideResult {
  const { counts } = standingsIn(tables);
  const isLeft = (nodeId: number): boolean => counts(nodeId) && !row.nodeIds.includes(nodeId);
  const events: DomainEvent[] = [];
  for (const nodeId of row.nodeIds) {
    if (countLosses(tables, nodeId, isLeft).lastReplicasCount > 0) {
      const isAway = !counts(nodeId);
      const advice = lastReplicasAdvice(isAway ? row.name : "its nodes", isAway);
      return refuse("precondition", `${row.name} holds the last replicas of some files. ${advice}`);
    }
    const removal = decideRemove(tables, { nodeId, isForced }, row.nodeIds);
    if (!removal.ok) return removal;
    events.push(...removal.value.events);
  }
  return ok({
    events: [...events, machineChanged({ ...row, isRemoved: true }, "was removed permanently")],
    outcome: {},
  });
}

/** Returns the machine's row before and after a role change. Refuses to remove the last master or gateway. */
function withRoles(
  tables: TableReader,
  { machineId, master, gateway }: AdminCommandOf<"setRoles">,
): Result<{ readonly before: MachineRow; readonly after: MachineRow }, Refusal> {
  const before = findMachine(tables, machineId);
  if (before === undefined) return refuse("notFound", `There is no machine ${machineId}.`);
  // A machine whose nodes are all down is probably switched off, so it could not take over a role.
  const isUp = ({ nodeIds }: MachineRow): boolean =>
    nodeIds.length === 0 || nodeIds.some((nodeId) => tables.get(nodeTable, [nodeId])?.isDown === false);
  const stays = (row: MachineRow): boolean =>
    !remainingNodesOf(tables, row).some(({ nodeId }) => leavesWithMachine(tables, nodeId));
  const others = listMachines(tables).filter((row) => row.machineId !== machineId && isUp(row) && stays(row));
  const wantsMaster = master ?? before.wantsMaster;
  const hasGateway = gateway ?? before.hasGateway;
  const refuseLast = (role: string) =>
    refuse(
      "precondition",
      `No online machine other than ${before.name} has the ${role} role. Add the role to another machine first.`,
    );
  if (before.wantsMaster && !wantsMaster && !others.some((row) => row.wantsMaster)) return refuseLast("master");
  if (before.hasGateway && !hasGateway && others.every((row) => row.gatewayUrl === "")) return refuseLast("gateway");
  const masters = before.masters.map((each) => ({ ...each, isLeaving: each.isLeaving || !wantsMaster }));
  return ok({
    before,
    after: { ...before, wantsMaster, hasGateway, masters, gatewayUrl: hasGateway ? before.gatewayUrl : "" },
  });
}

/**
 * A step that the leader takes to change which masters a machine runs. "assign" adds a master, "retire" tells a master
 * to leave the Raft group, and "release" stops a master that has left.
 */
export type MasterAssignment =
  | { readonly kind: "assign"; readonly machineId: number }
  | { readonly kind: "retire" | "release"; readonly machineId: number; readonly masterId: number };

/**
 * Records one step of the leader's assignment of masters to machines. The step is never refused, but produces no event
 * if a command has since made it obsolete. `memberIds` lists the members of the Raft group.
 */
export function decideAssignment(
  tables: TableReader,
  step: MasterAssignment,
  memberIds: readonly number[],
): DecideResult {
  const row = findAnyMachine(tables, step.machineId);
  if (row === undefined) return unchanged;
  const withMasters = (masters: MachineRow["masters"], change: string) =>
    decided(machineChanged({ ...row, masters }, change));
  if (step.kind === "assign") {
    if (!row.wantsMaster || row.masters.some(({ isLeaving }) => !isLeaving)) return unchanged;
    const id = Math.max(nextId(tables, "master"), Math.max(foundingMasterIdMax, ...memberIds) + 1);
    return withMasters([...row.masters, { id, address: "", isLeaving: false }], `starts master-${id}`);
  }
  const { kind, masterId } = step;
  if (kind === "release") {
    const remaining = row.masters.filter(({ id }) => id !== masterId);
    return withMasters(remaining, `stops master-${masterId}, which is no longer a member`);
  }
  const masters = row.masters.map((master) => (master.id === masterId ? { ...master, isLeaving: true } : master));
  return withMasters(masters, `is retiring master-${masterId}, because it runs another master`);
}
