/** The replacement of a machine that has lost its data folder by a new machine with the same name and host. */
import { ok, type Result } from "@holdfast/base";
import type { Refusal } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { refuseVerbatim } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { listMachines, machineChanged, numberedName, remainingNodesOf, type MachineRow } from "./state.ts";

/**
 * Returns the machine that a new machine replaces, or undefined if there is none. Refuses with `precondition` until that
 * machine has stopped reporting and all its nodes have been declared offline.
 */
export function findPredecessor(
  tables: TableReader,
  { name, host }: { readonly name: string; readonly host: string },
  isAway: (machineId: number) => boolean,
): Result<MachineRow | undefined, Refusal> {
  // Machines that share a host name were given numbered names when they joined.
  const hasAskedForName = (row: MachineRow): boolean =>
    row.name === name || row.name === numberedName(name, Number(/-(\d+)$/.exec(row.name)?.[1] ?? 1));
  const [first, ...later] = listMachines(tables).filter((machine) => machine.host === host && hasAskedForName(machine));
  if (first === undefined) return ok(undefined);
  // A backup can be older than a replacement. The restored cluster then lists the former machine, and its successor
  // under a numbered name. Separate machines on one host cannot have the same gateway address.
  const row = later.findLast(({ gatewayUrl }) => gatewayUrl !== "" && gatewayUrl === first.gatewayUrl) ?? first;
  if (isAway(row.machineId) && remainingNodesOf(tables, row).every(({ isDown }) => isDown)) return ok(row);
  return refuseVerbatim(
    "precondition",
    `The cluster already has a machine called ${row.name} at ${host}. This machine will replace it once it has been offline for a few seconds.`,
  );
}

/**
 * Returns the event that takes a replaced machine's roles away. Its masters then leave the Raft group. Its nodes stay
 * until their replicas have been rebuilt, so that the old data folder is still of use if it turns up again.
 */
export function replacedEvent(row: MachineRow): DomainEvent {
  const masters = row.masters.map((master) => ({ ...master, isLeaving: true }));
  return machineChanged(
    { ...row, isRemoved: true, wantsMaster: false, masters, hasGateway: false, gatewayUrl: "" },
    "was replaced by a new machine with the same name and address",
  );
}
