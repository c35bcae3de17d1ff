import type { DecideContext } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { drillBehindDamage } from "../nodes/drills.ts";
import { standingsIn } from "../nodes/standing.ts";
import { nodeIntent, nodeTable } from "../nodes/tables.ts";
import { clusterTable, idFloorCounter, readCounter } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { chunkTable, grantedTable, isHeld, trimTable, type ChunkRow } from "./tables.ts";

/** A replica as a node reports it. */
export interface HeldReplica {
  readonly chunkId: number;
  readonly generation: number;
  readonly lengthBytes: number;
}

export interface ReplicaReport {
  readonly nodeId: number;
  /** Durable and verified since the last report. */
  readonly added: readonly HeldReplica[];
  /** Found damaged and put aside. */
  readonly corrupt: readonly HeldReplica[];
  /** Trim commands carried out (or without anything to carry out). */
  readonly trimmed: readonly HeldReplica[];
  /** Seen in a full listing; proves that a replica is there, not that it was verified anew. */
  readonly listed: readonly HeldReplica[];
  /** Expected, and not in a full listing. */
  readonly missingChunkIds: readonly number[];
}

/**
 * The events for a node's report: only what differs from the tables, so a repeated report gives no events. Replicas of
 * chunks the log never gave out are left alone, replicas of chunks that are over are marked for removal; replicas that
 * were requested away do not count again; a removed node's do not at all.
 */
export function decideReplicaReport(
  tables: TableReader,
  report: ReplicaReport,
  context: Pick<DecideContext, "term">,
): readonly DomainEvent[] {
  const { nodeId } = report;
  if (tables.get(nodeTable, [nodeId])?.intent === nodeIntent.removed) return [];
  const events: DomainEvent[] = [];
  const confirmed = new Set<number>();
  const leftOver = new Map<number, number>();
  const take = (replica: HeldReplica, wasRewritten: boolean): void => {
    const row = tables.get(chunkTable, [replica.chunkId]);
    if (row === undefined) {
      if (isLeftOver(tables, nodeId, replica.chunkId)) leftOver.set(replica.chunkId, replica.generation);
      return;
    }
    // A replica called damaged counts again only when the node wrote it anew, which comes as `added`.
    if (!wasRewritten && row.corruptNodeIds.includes(nodeId)) return;
    if (isNewReplica(tables, row, { nodeId, replica })) confirmed.add(replica.chunkId);
  };
  for (const replica of report.added) take(replica, true);
  for (const replica of report.listed) take(replica, false);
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
    if (tables.get(trimTable, [nodeId, replica.chunkId]) === undefined) continue;
    events.push({ kind: "replicaTrimmed", chunkId: replica.chunkId, nodeId });
  }
  for (const [chunkId, generation] of leftOver) {
    const trim = { chunkId, generation, nodeId, term: context.term, reason: "left-over", confirmedNodeIds: [] };
    events.push({ kind: "trimOrdered", ...trim });
  }
  return events;
}

/**
 * Whether a replica whose chunk has no row came after its chunk was over: its bytes were held up on the way to the node while
 * the chunk was committed elsewhere, purged and trimmed everywhere. Ids are given once, so nobody can ever want it. An id
 * that this log did not give out proves nothing: the log may be the one that is wrong.
 */
function isLeftOver(tables: TableReader, nodeId: number, chunkId: number): boolean {
  if (chunkId > readCounter(tables, "id:chunk") || chunkId <= readCounter(tables, idFloorCounter)) return false;
  if (tables.get(grantedTable, [chunkId]) !== undefined) return false;
  return tables.get(trimTable, [nodeId, chunkId]) === undefined;
}

/** ReplicaLost for damaged replicas; those that a drill damaged are an event of their own, which names it. */
export function damagedReplicas(
  tables: TableReader,
  nodeId: number,
  chunkIds: readonly number[],
): readonly DomainEvent[] {
  const byDrill = Map.groupBy(chunkIds, (chunkId) => drillBehindDamage(tables, nodeId, chunkId));
  return [...byDrill].map(([drillId, ids]) => {
    return { kind: "replicaLost", chunkIds: ids, nodeId, reason: "corrupt", drillId };
  });
}

/** Issues trim commands for every replica of chunks that nobody needs: garbage, and granted ids whose time ran out. */
export function decideTrimGarbage(
  tables: TableReader,
  chunkIds: readonly number[],
  context: DecideContext,
): readonly DomainEvent[] {
  return chunkIds.flatMap((chunkId) => {
    const row = tables.get(chunkTable, [chunkId]);
    if (row !== undefined) return isHeld(row) ? [] : trimEverywhere(tables, { chunkId, row }, context);
    const granted = tables.get(grantedTable, [chunkId]);
    if (granted === undefined || context.atMs < granted.expiresAtMs) return [];
    return trimGranted(tables, { chunkId, reason: "grant-expired" }, context);
  });
}

/** Issues trim commands for what may have been written of a granted chunk; nothing when it was committed or is over. */
export function trimGranted(
  tables: TableReader,
  { chunkId, reason }: { readonly chunkId: number; readonly reason: "grant-expired" | "grant-released" },
  { term }: Pick<DecideContext, "term">,
): readonly DomainEvent[] {
  const nodeIds = tables.get(grantedTable, [chunkId])?.nodeIds ?? [];
  const trim = { kind: "trimOrdered", chunkId, generation: 1, term, reason, confirmedNodeIds: [] } as const;
  return nodeIds.flatMap((nodeId) => trimOf(tables, { ...trim, nodeId }));
}

/** A command; for a node that was removed also that it is carried out: its replicas went with it. */
export function trimOf(tables: TableReader, trim: EventOf<"trimOrdered">): readonly DomainEvent[] {
  const { chunkId, nodeId } = trim;
  if (tables.get(nodeTable, [nodeId])?.intent !== nodeIntent.removed) return [trim];
  return [trim, { kind: "replicaTrimmed", chunkId, nodeId }];
}

/**
 * Issues a trim command for one replica of a chunk that is needed, or nothing when that is not safe: as many other
 * replicas as the cluster keeps must be confirmed on nodes that are heard now and shall stay, and not be marked for
 * removal themselves. `reason` is that of the event: "extra" (the default), "drained", "balanced", "replication".
 */
export function decideTrimExtra(
  tables: TableReader,
  replica: { readonly chunkId: number; readonly nodeId: number; readonly reason?: string },
  context: DecideContext,
): readonly DomainEvent[] {
  const { chunkId, nodeId } = replica;
  const row = tables.get(chunkTable, [chunkId]);
  const replication = tables.get(clusterTable, [])?.replication;
  if (row === undefined || replication === undefined || !isHeld(row) || !row.confirmedNodeIds.includes(nodeId))
    return [];
  const confirmedNodeIds = reliableReplicas(tables, row, context).filter((other) => other !== nodeId);
  if (confirmedNodeIds.length < replication) return [];
  return [
    {
      kind: "trimOrdered",
      chunkId,
      generation: row.generation,
      nodeId,
      term: context.term,
      reason: replica.reason ?? "extra",
      confirmedNodeIds,
    },
  ];
}

/** Nodes whose replica is proof enough to remove another one: up and active in the log, and heard at this moment. */
export function reliableReplicas(tables: TableReader, row: ChunkRow, context: DecideContext): readonly number[] {
  const { isSolid } = standingsIn(tables);
  // The lost masters may have removed replicas that these tables still count.
  const isRecovered = readCounter(tables, idFloorCounter) > 0;
  return row.confirmedNodeIds.filter((nodeId) => {
    const node = context.nodes.get(nodeId);
    return isSolid(nodeId) && node?.liveness === "live" && (!isRecovered || node.isCompared === true);
  });
}

function trimEverywhere(
  tables: TableReader,
  chunk: { readonly chunkId: number; readonly row: ChunkRow },
  context: DecideContext,
): DomainEvent[] {
  const { chunkId, row } = chunk;
  const nodeIds = [...new Set([...row.placedNodeIds, ...row.confirmedNodeIds])].sort((left, right) => left - right);
  // A chunk from a restore that no node has reported. Node 0 does not exist, so the event only removes the row.
  if (nodeIds.length === 0) return [{ kind: "replicaTrimmed", chunkId, nodeId: 0 }];
  const reason = row.placedNodeIds.length === 0 ? "extra" : "purged";
  return nodeIds
    .filter((nodeId) => tables.get(trimTable, [nodeId, chunkId]) === undefined)
    .flatMap((nodeId) => {
      const { generation, confirmedNodeIds } = row;
      const { term } = context;
      return trimOf(tables, { kind: "trimOrdered", chunkId, generation, nodeId, term, reason, confirmedNodeIds });
    });
}

function isNewReplica(
  tables: TableReader,
  row: ChunkRow,
  { nodeId, replica }: { readonly nodeId: number; readonly replica: HeldReplica },
): boolean {
  if (row.generation !== replica.generation || row.lengthBytes !== replica.lengthBytes) return false;
  return !row.confirmedNodeIds.includes(nodeId) && tables.get(trimTable, [nodeId, replica.chunkId]) === undefined;
}

function isKnownDamaged(
  tables: TableReader,
  { nodeId, chunkId }: { readonly nodeId: number; readonly chunkId: number },
): boolean {
  const row = tables.get(chunkTable, [chunkId]);
  return row === undefined || row.corruptNodeIds.includes(nodeId);
}
