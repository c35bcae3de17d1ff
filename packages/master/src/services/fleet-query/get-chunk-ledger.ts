import { create } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import {
  GetChunkLedgerResponseSchema,
  LedgerEntrySchema,
  type GetChunkLedgerRequest,
  type GetChunkLedgerResponse,
  type LedgerEntry,
} from "@holdfast/proto/fleet/v1/fleet";
import { chunkTable } from "../../domain/cluster/chunks/tables.ts";
import {
  arrivalsRing,
  ledgerKinds,
  removalsRing,
  type LedgerRecord,
  type LedgerRing,
  type LedgerRow,
} from "../../projections/chunk-ledger.ts";
import { tableRange } from "../../application/table-range.ts";
import { requestInteger } from "../../domain/kernel/request.ts";
import type { FleetRead } from "./fleet-read.ts";

/** Maximum number of entries in an answer. */
const entriesMax = 200;

/**
 * Returns the history of a chunk's replicas, which shows when and why each replica was added or removed. Throws
 * `notFound`, `invalidArgument` or `cancelled`.
 */
export async function getChunkLedger(request: GetChunkLedgerRequest, read: FleetRead): Promise<GetChunkLedgerResponse> {
  const chunkId = requestInteger(request.chunkId, "chunk_id");
  const found = [
    ...(await readRing(arrivalsRing, chunkId, read)),
    ...(await readRing(removalsRing, chunkId, read)),
  ].toSorted((left, right) => Number(left.index - right.index));
  const row = read.tables.get(chunkTable, [chunkId]);
  if (found.length === 0 && row === undefined)
    throw new HoldfastError("notFound", `Chunk ${chunkId} does not exist, and there is no recent history for it.`);
  return create(GetChunkLedgerResponseSchema, {
    entries: found.slice(-entriesMax),
    placedNodeIds: [...(row?.placedNodeIds ?? [])],
    confirmedNodeIds: [...(row?.confirmedNodeIds ?? [])],
  });
}

/**
 * Scans one of the ledger's ring buffers for entries about a chunk. The ledger has no index by chunk, because
 * administrators rarely use this query.
 */
async function readRing(ring: LedgerRing, chunkId: number, { store, signal }: FleetRead): Promise<LedgerEntry[]> {
  const entries: LedgerEntry[] = [];
  for await (const [, row] of tableRange(store, ring.rows)) {
    signal.throwIfAborted();
    for (const item of row.records) if (item.chunkIds.includes(chunkId)) entries.push(...entriesOf(row, item));
  }
  return entries;
}

function entriesOf({ index, atMs, actor }: LedgerRow, item: LedgerRecord): readonly LedgerEntry[] {
  return item.nodeIds.map((nodeId) =>
    create(LedgerEntrySchema, {
      index: BigInt(index),
      atMs: BigInt(atMs),
      kind: ledgerKinds[item.kind] ?? "",
      nodeId,
      actor,
      reason: item.reason,
      evidenceNodeIds: [...item.evidenceNodeIds],
      term: BigInt(item.term),
    }),
  );
}
