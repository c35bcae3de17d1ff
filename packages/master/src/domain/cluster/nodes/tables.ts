import { textPart, uint32Part } from "../../store/key-codec.ts";
import { flag, record, remembered, text, uint } from "../../store/value-codec.ts";
import { readCounter } from "../../kernel/state.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";

/** What an administrator wants a node to do; the numbers of `holdfast.model.v1.Intent`. */
export const nodeIntent = { active: 1, draining: 2, drained: 3, maintenance: 4, removed: 5, failed: 6 } as const;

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
  /** One of `nodeIntent`. */
  readonly intent: number;
  /** The last event was NodeDown, not NodeUp. Its replicas don't count. */
  readonly isDown: boolean;
  readonly downReason: string;
  /** Leader time of the last NodeJoined, NodeDown or NodeUp. */
  readonly changedAtMs: number;
  readonly rack: string;
  /** The join token with which it joined; 0 = none. */
  readonly joinTokenId: number;
}

/** Nodes by id. */
export const nodeTable = defineTable({
  name: "node",
  tag: 0x30,
  keyParts: [uint32Part],
  value: remembered(
    record<NodeRow>({
      nodeId: uint,
      nodeUuid: text,
      name: text,
      address: text,
      ip: text,
      mac: text,
      capacityBytes: uint,
      zone: text,
      intent: uint,
      isDown: flag,
      downReason: text,
      changedAtMs: uint,
      rack: text,
      joinTokenId: uint,
    }),
  ),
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

/** All nodes that joined and were not removed, by id. */
export function listNodes(tables: TableReader): readonly NodeRow[] {
  return listAllNodes(tables).filter((row) => row.intent !== nodeIntent.removed);
}

/** All nodes that ever joined, including removed ones, by id. */
export function listAllNodes(tables: TableReader): readonly NodeRow[] {
  const lastId = readCounter(tables, "id:node");
  const rows: NodeRow[] = [];
  for (let nodeId = 1; nodeId <= lastId; nodeId++) {
    const row = tables.get(nodeTable, [nodeId]);
    if (row !== undefined) rows.push(row);
  }
  return rows;
}

/** Why and since when a node has its intent. Exists while the intent is not `active`. */
export interface IntentDetailsRow {
  /** In the administrator's words. */
  readonly reason: string;
  /** Leader time. */
  readonly sinceMs: number;
  /** For maintenance, in leader time; otherwise 0. */
  readonly endsAtMs: number;
  /** For a drain: number of replicas when it began. */
  readonly copiesTotal: number;
  readonly actor: string;
}

/** By node id. Active nodes have none. */
export const intentDetailsTable = defineTable({
  name: "nodeOrder",
  tag: 0x33,
  keyParts: [uint32Part],
  value: record<IntentDetailsRow>({ reason: text, sinceMs: uint, endsAtMs: uint, copiesTotal: uint, actor: text }),
});
