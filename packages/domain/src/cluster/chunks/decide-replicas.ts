/** Records what nodes report about their replicas. */
import type { DecideContext } from "../../kernel/decision.ts";
import { type DomainEvent } from "../../kernel/events.ts";
import { isFromEarlierEpoch, readCounter } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { drillBehindDamage } from "../nodes/drills.ts";
import { nodeIntent, nodeTable } from "../nodes/tables.ts";
import { chunkTable, grantedTable, isTrimPending, type ChunkRow } from "./tables.ts";

/** A replica as a node reports it. */
export interface HeldReplica {
  readonly chunkId: number;
  readonly generation: number;
  readonly lengthBytes: number;
}

/** What a node reports about its replicas. */
export interface ReplicaReport {
  readonly nodeId: number;
  /** The replicas that the node has written durably and verified since its last report. */
  readonly added: readonly HeldReplica[];
  /** The replicas that the node has found to be damaged, and has set aside. */
  readonly corrupt: readonly HeldReplica[];
  /**
   * The trim commands that the node has carried out. A command is included even if the node did not have the replica.
   */
  readonly trimmed: readonly HeldReplica[];
  /**
   * The replicas in the node's inventory. A replica in this list exists, but its content has not been verified again.
   */
  readonly listed: readonly HeldReplica[];
  /** The chunks that the log expects on the node, but that are missing from the node's inventory. */
  readonly missingChunkIds: readonly number[];
}

/**
 * Returns the events that bring the tables up to date with a node's report. Repeating a report produces no more events.
 * If the node has a replica of a deleted chunk, it is ordered to trim the replica. Reports from a removed node are
 * ignored.
 */
export function decideReplicaReport(
  tables: TableReader,
  report: ReplicaReport,
  context: Pick<DecideContext, "term">,
): readonly DomainEvent[] {
  const { nodeId } = report;
  if (tables.get(nodeTable, [nodeId])?.intent === nodeIntent.removed) return [];
  const events: DomainEvent[] = [];
  const { confirmed, leftOver } = findUnrecorded(tables, report);
  const corrupt = report.corrupt
    .map((replica) => replica.chunkId)
    .filter((chunkId) => !isKnownDamaged(tables, { nodeId, chunkId }));
  const counts = (chunkId: number): boolean =>
    tables.get(chunkTable, [chunkId])?.confirmedNodeIds.includes(nodeId) === true;
  const missing = report.missingChunkIds.filter((chunkId) => counts(chunkId) && !corrupt.includes(chunkId));
  for (const chunkId of corrupt) confirmed.delete(chunkId);
  if (confirmed.size > 0) events.push({ kind: "replicaConfirmed", chunkIds: [...confirmed], nodeId });
  events.push(...damagedReplicas(tables, nodeId, corrupt));
  if (missing.length > 0)
    events.push({ kind: "replicaLost", chunkIds: missing, nodeId, reason: "missing", drillId: 0 });
  for (const replica of report.trimmed) {
    if (!isTrimPending(tables, nodeId, replica.chunkId)) continue;
    events.push({ kind: "replicaTrimmed", chunkId: replica.chunkId, nodeId });
  }
  for (const [chunkId, generation] of leftOver) {
    const trim = { chunkId, generation, nodeId, term: context.term, reason: "left-over", confirmedNodeIds: [] };
    events.push({ kind: "trimOrdered", ...trim });
  }
  return events;
}

/**
 * Finds the reported replicas that the tables do not list yet. `confirmed` contains the ids of chunks that still exist.
 * `leftOver` maps the id of each deleted chunk to the generation of its replica.
 */
function findUnrecorded(tables: TableReader, { nodeId, added, listed }: ReplicaReport) {
  const confirmed = new Set<number>();
  const leftOver = new Map<number, number>();
  const noteReplica = (replica: HeldReplica, wasRewritten: boolean): void => {
    const row = tables.get(chunkTable, [replica.chunkId]);
    if (row === undefined) {
      if (isLeftOver(tables, nodeId, replica.chunkId)) leftOver.set(replica.chunkId, replica.generation);
      return;
    }
    // A damaged replica counts again only after the node has rewritten it, which it reports as `added`.
    if (!wasRewritten && row.corruptNodeIds.includes(nodeId)) return;
    if (isNewReplica(tables, row, { nodeId, replica })) confirmed.add(replica.chunkId);
  };
  for (const replica of added) noteReplica(replica, true);
  for (const replica of listed) noteReplica(replica, false);
  return { confirmed, leftOver };
}

/**
 * Whether a replica without a chunk row belongs to a deleted chunk, and can therefore be trimmed. Such a replica
 * appears if the write to one node is so slow that the chunk is committed and deleted again in the meantime. If this
 * log did not issue the chunk's id, the replica is kept, because the log itself may be out of date.
 */
function isLeftOver(tables: TableReader, nodeId: number, chunkId: number): boolean {
  if (chunkId > readCounter(tables, "id:chunk") || isFromEarlierEpoch(tables, chunkId)) return false;
  if (tables.get(grantedTable, [chunkId]) !== undefined) return false;
  return !isTrimPending(tables, nodeId, chunkId);
}

/**
 * Returns `replicaLost` events for damaged replicas. Replicas that were damaged by a drill get a separate event, which
 * names the drill.
 */
function damagedReplicas(tables: TableReader, nodeId: number, chunkIds: readonly number[]): readonly DomainEvent[] {
  const byDrill = Map.groupBy(chunkIds, (chunkId) => drillBehindDamage(tables, nodeId, chunkId));
  return [...byDrill].map(([drillId, ids]) => ({
    kind: "replicaLost",
    chunkIds: ids,
    nodeId,
    reason: "corrupt",
    drillId,
  }));
}

function isNewReplica(
  tables: TableReader,
  row: ChunkRow,
  { nodeId, replica }: { readonly nodeId: number; readonly replica: HeldReplica },
): boolean {
  if (row.generation !== replica.generation || row.lengthBytes !== replica.lengthBytes) return false;
  return !row.confirmedNodeIds.includes(nodeId) && !isTrimPending(tables, nodeId, replica.chunkId);
}

function isKnownDamaged(
  tables: TableReader,
  { nodeId, chunkId }: { readonly nodeId: number; readonly chunkId: number },
): boolean {
  const row = tables.get(chunkTable, [chunkId]);
  return row === undefined || row.corruptNodeIds.includes(nodeId);
}
