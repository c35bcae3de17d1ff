import { assert, must, sumOf } from "@holdfast/base";
import { dateOf, type DomainEvent } from "@holdfast/domain/kernel";
import {
  defineTable,
  idPart,
  listOf,
  nested,
  record,
  text,
  uint,
  type Field,
  type Table,
  type Tables,
} from "@holdfast/domain/store";
import type { Projection } from "../application/state-machine.ts";

/**
 * The maximum number of records in a ring buffer, where a record counts once for each of its chunks. Older events
 * remain in the log's archive.
 */
export const ledgerRecordsMax = 200_000;

/** The kinds of records. A row stores a kind as its position in this list. */
const ledgerKinds = ["placed", "confirmed", "lost", "trimOrdered", "trimmed"] as const;
type LedgerKind = (typeof ledgerKinds)[number];

const kindField: Field<LedgerKind> = {
  write: (kind, writer) => uint.write(ledgerKinds.indexOf(kind), writer),
  normalise: (kind) => kind,
  read: (reader) => must(ledgerKinds[uint.read(reader)], "a ledger record has a known kind"),
  absent: "placed",
};

/** Something that happened to replicas of some chunks on some nodes. */
export interface LedgerRecord {
  readonly kind: LedgerKind;
  readonly chunkIds: readonly number[];
  readonly nodeIds: readonly number[];
  readonly reason: string;
  /** The nodes that had a confirmed replica when a trim was ordered. It is empty for other kinds. */
  readonly evidenceNodeIds: readonly number[];
  /** The term in which a trim was ordered. It is 0 for other kinds. */
  readonly term: number;
}

/** The records of one batch. */
export interface LedgerRow {
  readonly index: number;
  readonly atMs: number;
  readonly actor: string;
  readonly records: readonly LedgerRecord[];
}

/** The extent of a ring buffer. Its rows are numbered from `first` to `next - 1`. */
interface LedgerCursor {
  readonly first: number;
  readonly next: number;
  readonly recordCount: number;
}

/** A table used as a ring buffer, with its cursor. */
export interface LedgerRing {
  readonly rows: Table<readonly [number], LedgerRow>;
  readonly cursor: Table<readonly [], LedgerCursor>;
}

function defineRing(name: string, tag: number): LedgerRing {
  const item = { kind: kindField, chunkIds: listOf(uint), nodeIds: listOf(uint) };
  const why = { reason: text, evidenceNodeIds: listOf(uint), term: uint };
  const records = listOf(nested<LedgerRecord>({ ...item, ...why }));
  return {
    rows: defineTable<readonly [number], LedgerRow>({
      name,
      tag,
      keyParts: [idPart],
      value: record<LedgerRow>({ index: uint, atMs: uint, actor: text, records }),
    }),
    cursor: defineTable<readonly [], LedgerCursor>({
      name: `${name}Cursor`,
      tag: tag + 1,
      keyParts: [],
      value: record<LedgerCursor>({ first: uint, next: uint, recordCount: uint }),
    }),
  };
}

/**
 * The ring buffer that records how replicas were added. Removals are much rarer, so they are kept in a separate ring,
 * where additions cannot overwrite them.
 */
export const arrivalsRing = defineRing("ledgerArrivals", 0x62);
/** The ring buffer that records how replicas were removed. */
export const removalsRing = defineRing("ledgerRemovals", 0x64);

/**
 * Stores why replicas were added and removed, with one row per batch. There is no index, so a query for one chunk reads
 * all rows of both ring buffers.
 */
export const chunkLedgerProjection: Projection = (tables, { index, batch }) => {
  const records = batch.events.flatMap(recordsOf);
  if (records.length === 0) return;
  const at = { index, atMs: dateOf(batch), actor: batch.actor };
  const isArrival = (item: LedgerRecord): boolean => item.kind === "placed" || item.kind === "confirmed";
  append(tables, arrivalsRing, { ...at, records: records.filter(isArrival) });
  append(tables, removalsRing, { ...at, records: records.filter((item) => !isArrival(item)) });
};

function append(tables: Tables, { rows, cursor }: LedgerRing, row: LedgerRow): void {
  if (row.records.length === 0) return;
  const before = tables.get(cursor, []) ?? { first: 0, next: 0, recordCount: 0 };
  tables.set(rows, [before.next], row);
  let { first, recordCount } = before;
  recordCount += countRecords(row);
  // The newest row is always kept, even if it exceeds the limit on its own.
  while (recordCount > ledgerRecordsMax && first < before.next) {
    const oldest = tables.get(rows, [first]);
    assert(oldest !== undefined, "every number of the ring has its row");
    tables.delete(rows, [first]);
    recordCount -= countRecords(oldest);
    first += 1;
  }
  tables.set(cursor, [], { first, next: before.next + 1, recordCount });
}

function countRecords({ records }: LedgerRow): number {
  return sumOf(records, (item) => item.chunkIds.length);
}

function recordsOf(event: DomainEvent): readonly LedgerRecord[] {
  const item = (kind: LedgerKind, fields: Partial<LedgerRecord>): LedgerRecord => {
    const nothing = { chunkIds: [], nodeIds: [], reason: "", evidenceNodeIds: [], term: 0 };
    return { ...nothing, ...fields, kind };
  };
  switch (event.kind) {
    case "chunkPlaced": {
      const chunkIds = [event.chunkId];
      return [
        item("placed", { chunkIds, nodeIds: event.nodeIds, reason: "written" }),
        item("confirmed", { chunkIds, nodeIds: event.confirmedNodeIds, reason: "written" }),
      ];
    }
    case "replicaPlaced":
      return [item("placed", { chunkIds: event.chunkIds, nodeIds: [event.nodeId], reason: event.reason })];
    case "replicaConfirmed":
      return [item("confirmed", { chunkIds: event.chunkIds, nodeIds: [event.nodeId] })];
    case "replicaLost":
      return [item("lost", { chunkIds: event.chunkIds, nodeIds: [event.nodeId], reason: event.reason })];
    case "trimOrdered": {
      const { chunkId, nodeId, reason, term, confirmedNodeIds: evidenceNodeIds } = event;
      return [item("trimOrdered", { chunkIds: [chunkId], nodeIds: [nodeId], reason, term, evidenceNodeIds })];
    }
    case "replicaTrimmed":
      return [item("trimmed", { chunkIds: [event.chunkId], nodeIds: [event.nodeId] })];
    default:
      return [];
  }
}
