import { readCounter } from "../../kernel/state.ts";
import { textPart, uint32Part } from "../../store/key-codec.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";
import { enumeration, flag, later, optionalListOf, optionalUint, record, text, uint } from "../../store/value-codec.ts";

/** The states that an administrator can request for a node. The numbers match `holdfast.model.v1.Intent`. */
export const nodeIntent = { active: 1, draining: 2, drained: 3, maintenance: 4, removed: 5, failed: 6 } as const;
export type NodeIntent = (typeof nodeIntent)[keyof typeof nodeIntent];

/** The maximum length of the name of a node, machine or gateway. */
export const nodeNameLengthMax = 63;

/** Matches the random identity that a node keeps in its data folder. */
export const nodeUuidPattern = /^[0-9a-f]{32}$/;

/** A chunkserver as recorded in the log. Observed properties (liveness, load, free space) are not stored. */
export interface NodeRow {
  readonly nodeId: number;
  readonly nodeUuid: string;
  readonly name: string;
  readonly address: string;
  readonly ip: string;
  readonly mac: string;
  readonly capacityBytes: number;
  readonly zone: string;
  readonly intent: NodeIntent;
  /** Whether the log considers the node down, in which case its replicas do not count. */
  readonly isDown: boolean;
  readonly downReason: string;
  /** The leader time at which the node last joined, went down or came back up. */
  readonly changedAtMs: number;
  readonly rack: string;
  /** The join token with which the node joined; 0 if it needed none. */
  readonly joinTokenId: number;
  /**
   * The paths of the node's disks that are absent or have failed, and may still hold replicas. Undefined if there are
   * none. Such replicas are placed on the node but not confirmed.
   */
  readonly unavailableDisks?: readonly string[] | undefined;
  /** Keys whose certificates were issued before this time cannot be exchanged for a certificate. Undefined if all can. */
  readonly keysSupersededAtMs?: number | undefined;
}

/** Nodes by id. */
export const nodeTable = defineTable({
  name: "node",
  tag: 0x30,
  keyParts: [uint32Part],
  value: record<NodeRow>({
    nodeId: uint,
    nodeUuid: text,
    name: text,
    address: text,
    ip: text,
    mac: text,
    capacityBytes: uint,
    zone: text,
    intent: enumeration(),
    isDown: flag,
    downReason: text,
    changedAtMs: uint,
    rack: text,
    joinTokenId: uint,
    unavailableDisks: later(optionalListOf(text)),
    keysSupersededAtMs: later(optionalUint),
  }),
});

/** Node ids by the uuid in the node's data folder. */
export const nodeByUuidTable = defineTable({
  name: "nodeByUuid",
  tag: 0x31,
  keyParts: [textPart],
  value: record<{ readonly nodeId: number }>({ nodeId: uint }),
});

/** Node ids by name. */
export const nodeByNameTable = defineTable({
  name: "nodeByName",
  tag: 0x32,
  keyParts: [textPart],
  value: record<{ readonly nodeId: number }>({ nodeId: uint }),
});

/** Returns the node with this identity, even if it has been removed. */
export function nodeWithUuid(tables: TableReader, nodeUuid: string): NodeRow | undefined {
  const known = tables.get(nodeByUuidTable, [nodeUuid]);
  return known === undefined ? undefined : tables.get(nodeTable, [known.nodeId]);
}

/** Returns the name of a node for messages, or "node 7" if it is unknown. */
export function nodeName(tables: TableReader, nodeId: number): string {
  return tables.get(nodeTable, [nodeId])?.name ?? `node ${nodeId}`;
}

/** Returns the nodes that have not been removed, ordered by id. */
export function listNodes(tables: TableReader): readonly NodeRow[] {
  return listAllNodes(tables).filter((row) => row.intent !== nodeIntent.removed);
}

/** Returns all nodes that have ever joined, including removed ones, ordered by id. */
export function listAllNodes(tables: TableReader): readonly NodeRow[] {
  const lastId = readCounter(tables, "id:node");
  const rows: NodeRow[] = [];
  for (let nodeId = 1; nodeId <= lastId; nodeId++) {
    const row = tables.get(nodeTable, [nodeId]);
    if (row !== undefined) rows.push(row);
  }
  return rows;
}

/**
 * The reason for a node's intent, and the time at which it was set. The row exists only while the intent is not
 * `active`.
 */
export interface IntentDetailsRow {
  /** The reason in the administrator's own words. */
  readonly reason: string;
  /** The leader time at which the intent was set. */
  readonly sinceMs: number;
  /** The leader time at which maintenance ends, or 0 if the node is not in maintenance. */
  readonly endsAtMs: number;
  /** For a drain, the number of replicas that the node had when the drain began. */
  readonly copiesTotal: number;
  readonly actor: string;
  /** What is removed as soon as no data depends on the node (see `removalScope`). Undefined if the node stays. */
  readonly removalScope?: number | undefined;
}

/** An administrator can remove a single node, or a machine with all its nodes. */
export const removalScope = { node: 1, machine: 2 } as const;

/** Intent details by node id. Active nodes have no row. */
export const intentDetailsTable = defineTable({
  name: "nodeOrder",
  tag: 0x33,
  keyParts: [uint32Part],
  value: record<IntentDetailsRow>({
    reason: text,
    sinceMs: uint,
    endsAtMs: uint,
    copiesTotal: uint,
    actor: text,
    removalScope: later(optionalUint),
  }),
});
