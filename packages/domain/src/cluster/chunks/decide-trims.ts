/** Decides which replicas nodes must delete. */
import type { DecideContext } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { clusterEpoch, replicationOf } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { machinesIn } from "../nodes/placement-nodes.ts";
import { standingsIn } from "../nodes/standing.ts";
import { nodeIntent, nodeTable } from "../nodes/tables.ts";
import { isOnHold, listChunkHolds } from "../offsite/jobs.ts";
import { isAwaitingClasses } from "../stripes/class-pass.ts";
import { copySetOf } from "./copy-set.ts";
import { isFullyProtected, nodesOf, withoutReplica, type Reliance } from "./protection.ts";
import { chunkTable, garbageTable, grantedTable, isHeld, isTrimPending, type ChunkRow } from "./tables.ts";

/**
 * Issues trim commands for all replicas of chunks that nobody needs: garbage, and chunks whose grant has expired. Garbage
 * that an off-site backup still has to read is skipped.
 */
export function decideTrimGarbage(
  tables: TableReader,
  chunkIds: readonly number[],
  context: DecideContext,
): readonly DomainEvent[] {
  const holds = listChunkHolds(tables);
  return chunkIds.flatMap((chunkId) => {
    const row = tables.get(chunkTable, [chunkId]);
    if (row !== undefined)
      return isHeld(row) || isOnHold(holds, chunkId) ? [] : trimEverywhere(tables, { chunkId, row }, context);
    const granted = tables.get(grantedTable, [chunkId]);
    if (granted === undefined || context.atMs < granted.expiresAtMs) return [];
    return trimGranted(tables, { chunkId, reason: "grant-expired" }, context);
  });
}

/**
 * Issues trim commands for all nodes of a granted chunk. Does nothing if the chunk was committed or its grant has
 * ended.
 */
export function trimGranted(
  tables: TableReader,
  { chunkId, reason }: { readonly chunkId: number; readonly reason: "grant-expired" | "grant-released" | "parity" },
  { term }: Pick<DecideContext, "term">,
): readonly DomainEvent[] {
  const nodeIds = tables.get(grantedTable, [chunkId])?.nodeIds ?? [];
  const trim = { kind: "trimOrdered", chunkId, generation: 1, term, reason, confirmedNodeIds: [] } as const;
  return nodeIds.flatMap((nodeId) => trimOf(tables, { ...trim, nodeId }));
}

/**
 * Returns the events for a trim command. If the node has been removed, the trim is also recorded as completed, because
 * the node will never report it.
 */
export function trimOf(tables: TableReader, trim: EventOf<"trimOrdered">): readonly DomainEvent[] {
  const { chunkId, nodeId } = trim;
  if (tables.get(nodeTable, [nodeId])?.intent !== nodeIntent.removed) return [trim];
  return [trim, { kind: "replicaTrimmed", chunkId, nodeId }];
}

/** Why a replica of a needed chunk is no longer wanted. */
export type TrimReason = "extra" | "drained" | "balanced" | "replication";

/**
 * Issues trim commands for those replicas of needed chunks without which their chunks are still fully protected. Each
 * replica is judged as if the others stayed, so a batch trims at most one replica of each chunk and of each stripe.
 */
export function decideTrimExtra(
  tables: TableReader,
  replicas: readonly { readonly chunkId: number; readonly nodeId: number; readonly reason?: TrimReason }[],
  context: DecideContext,
): readonly DomainEvent[] {
  const trimmedIds = new Set<number>();
  return replicas.flatMap(({ chunkId, nodeId, reason = "extra" }) => {
    const row = tables.get(chunkTable, [chunkId]);
    // A stripe has the id of its first parity chunk, so the two kinds of ids cannot be confused.
    const id = row?.stripeId ?? chunkId;
    if (row?.confirmedNodeIds.includes(nodeId) !== true || trimmedIds.has(id)) return [];
    const events = trimIfProtected(tables, { chunkId, nodeId, reason }, context);
    if (events.length > 0) trimmedIds.add(id);
    return events;
  });
}

/**
 * Returns the trim command for a replica of a needed chunk, or no events unless the chunk is fully protected by other
 * reliable nodes. The event lists those nodes as evidence. Every trim of a needed chunk is decided here, except for the
 * trims that accompany a new stripe.
 */
export function trimIfProtected(
  tables: TableReader,
  { chunkId, nodeId, reason }: { readonly chunkId: number; readonly nodeId: number; readonly reason: string },
  context: DecideContext,
): readonly DomainEvent[] {
  const row = tables.get(chunkTable, [chunkId]);
  if (row === undefined || !isHeld(row)) return [];
  const reliance = relianceIn(tables, context);
  const remaining = withoutReplica(copySetOf(tables, chunkId, row), nodeId);
  if (!isFullyProtected(remaining, reliance)) return [];
  const evidence = { term: context.term, reason, confirmedNodeIds: nodesOf(remaining).filter(reliance.isReliable) };
  return trimOf(tables, { kind: "trimOrdered", chunkId, generation: row.generation, nodeId, ...evidence });
}

/**
 * Says which replicas can be relied on when another replica is trimmed. The log must list their nodes as up and active,
 * and the nodes must currently be live. No replica can be relied on while it is unclear how many a chunk needs.
 */
export function relianceIn(tables: TableReader, context: Pick<DecideContext, "nodes">): Reliance {
  const standings = standingsIn(tables);
  // After a recovery, these tables may still count replicas that the lost masters had already removed.
  const isRecovered = clusterEpoch(tables) > 0;
  const isUnclear = isAwaitingClasses(tables);
  const isReliable = (nodeId: number): boolean => {
    if (isUnclear) return false;
    const node = context.nodes.get(nodeId);
    return standings.isReliable(nodeId) && node?.liveness === "live" && (!isRecovered || node.isCompared === true);
  };
  return { replication: replicationOf(tables), isReliable, machineOf: machinesIn(tables) };
}

function trimEverywhere(
  tables: TableReader,
  chunk: { readonly chunkId: number; readonly row: ChunkRow },
  context: DecideContext,
): DomainEvent[] {
  const { chunkId, row } = chunk;
  const nodeIds = [...new Set([...row.placedNodeIds, ...row.confirmedNodeIds])].sort((left, right) => left - right);
  // A chunk without any node was restored, but no node has reported it. An event for the non-existent node 0 deletes
  // only the chunk's row.
  if (nodeIds.length === 0) return [{ kind: "replicaTrimmed", chunkId, nodeId: 0 }];
  const reasonIfPlaced = tables.get(garbageTable, [chunkId])?.reason === "parity" ? "parity" : "purged";
  const reason = row.placedNodeIds.length === 0 ? "extra" : reasonIfPlaced;
  return nodeIds
    .filter((nodeId) => !isTrimPending(tables, nodeId, chunkId))
    .flatMap((nodeId) => {
      const { generation, confirmedNodeIds } = row;
      const { term } = context;
      return trimOf(tables, { kind: "trimOrdered", chunkId, generation, nodeId, term, reason, confirmedNodeIds });
    });
}
