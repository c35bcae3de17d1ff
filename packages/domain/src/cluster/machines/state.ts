import { splitAddress } from "@holdfast/base";
import type { EventOf } from "../../kernel/events.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";
import { blob, flag, later, listOf, nested, optionalUint, record, text, uint } from "../../store/value-codec.ts";
import { nodeIntent, nodeNameLengthMax, nodeTable, type NodeRow } from "../nodes/tables.ts";

/** A machine. The fields are explained at `holdfast.events.v1.MachineChanged`. */
export type MachineRow = Omit<EventOf<"machineChanged">, "kind" | "change">;
export type MachineMaster = MachineRow["masters"][number];

/**
 * The highest id that a founding master can have. `npm start` numbers its masters from 1, even after a restore, so the
 * masters that the leader adds later get ids above this value.
 */
export const foundingMasterIdMax = 5;

/**
 * All machines, ordered by id and stored in a single row. A removed machine stays in the list, so that the masters can
 * tell it about its removal if it reports again.
 */
export const machinesTable = defineTable({
  name: "machines",
  tag: 0x3c,
  keyParts: [],
  value: record<{ readonly rows: readonly MachineRow[] }>({
    rows: listOf(
      nested<MachineRow>({
        machineId: uint,
        name: text,
        secretSha256: blob,
        joinTokenId: uint,
        host: text,
        wantsMaster: flag,
        masters: listOf(nested<MachineMaster>({ id: uint, address: text, isLeaving: flag })),
        hasGateway: flag,
        gatewayUrl: text,
        nodeIds: listOf(uint),
        isRemoved: flag,
        replicationGoal: uint,
      }),
    ),
  }),
});

interface BackupKeyRow {
  /** The public key with which scheduled backups are encrypted. */
  readonly recipient: string;
  /** The machine that stores the private key until an administrator has saved it, or 0 if no machine does. */
  readonly holderId: number;
  /** When an administrator last downloaded the key, if ever. */
  readonly downloadedAtMs?: number | undefined;
}

/** The backup key. The table has at most one row. */
export const backupKeyTable = defineTable({
  name: "backupKey",
  tag: 0x3d,
  keyParts: [],
  value: record<BackupKeyRow>({ recipient: text, holderId: later(uint), downloadedAtMs: later(optionalUint) }),
});

/** Returns all machines that have ever joined, including removed ones. */
export function listAllMachines(tables: TableReader): readonly MachineRow[] {
  return tables.get(machinesTable, [])?.rows ?? [];
}

/** Returns the machines that have not been removed. */
export function listMachines(tables: TableReader): readonly MachineRow[] {
  return listAllMachines(tables).filter(({ isRemoved }) => !isRemoved);
}

/** Returns a machine even if it has been removed. Returns undefined if no machine has ever had this id. */
export function findAnyMachine(tables: TableReader, machineId: number): MachineRow | undefined {
  return listAllMachines(tables).find((row) => row.machineId === machineId);
}

/** Returns a machine, or undefined if it does not exist or has been removed. */
export function findMachine(tables: TableReader, machineId: number): MachineRow | undefined {
  const row = findAnyMachine(tables, machineId);
  return row?.isRemoved === false ? row : undefined;
}

/**
 * Returns the nodes of a machine that have not been removed. A machine that was replaced keeps its nodes until all
 * their replicas have been rebuilt.
 */
export function remainingNodesOf(tables: TableReader, { nodeIds }: MachineRow): readonly NodeRow[] {
  const rows = nodeIds.flatMap((nodeId) => tables.get(nodeTable, [nodeId]) ?? []);
  return rows.filter(({ intent }) => intent !== nodeIntent.removed);
}

/** Whether a machine has nodes, and all of them are offline. */
export function areAllNodesDown(tables: TableReader, machineId: number): boolean {
  const row = findMachine(tables, machineId);
  const nodes = row === undefined ? [] : remainingNodesOf(tables, row);
  return nodes.length > 0 && nodes.every(({ isDown }) => isDown);
}

/** Whether a machine was removed or replaced, and the cluster no longer needs any of its masters or nodes. */
export function hasLeft(tables: TableReader, row: MachineRow): boolean {
  return row.isRemoved && row.masters.length === 0 && remainingNodesOf(tables, row).length === 0;
}

/** A name is cut to this length before a number is appended, which leaves space for a dash and four digits. */
const numberedNameLengthMax = nodeNameLengthMax - 5;

/** Returns the name of the first, second or later machine that asks for the same name, such as "attic-2". */
export function numberedName(requestedName: string, number: number): string {
  return number === 1 ? requestedName : `${requestedName.slice(0, numberedNameLengthMax)}-${number}`;
}

/** Whether other machines can reach a gateway at this URL. */
export function isReachableUrl(url: string): boolean {
  return url !== "" && !/^https?:\/\/(127\.|localhost[:/]|\[::1\])/.test(url);
}

/**
 * Returns the machine that runs a node. If the node was started manually, the machine is identified from the node's
 * address.
 */
export function machineOfNode(
  machines: readonly MachineRow[],
  { nodeId, address }: { readonly nodeId: number; readonly address: string },
): MachineRow | undefined {
  return (
    machines.find(({ nodeIds }) => nodeIds.includes(nodeId)) ??
    machines.find(({ host }) => host === splitAddress(address).host)
  );
}

/**
 * Returns the event that stores a machine's row. `change` describes the change in words that follow the machine's name.
 */
export function machineChanged(row: MachineRow, change: string): EventOf<"machineChanged"> {
  return { ...row, kind: "machineChanged", change };
}
