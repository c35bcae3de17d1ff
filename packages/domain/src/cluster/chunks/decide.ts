import { grantChunksMax, isChunkDigest, minuteMs, must, ok, type Result } from "@holdfast/base";
import type { CommandOf, WrittenChunk } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult, Refusal } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { decided, notInitialised, refuseVerbatim, unchanged, type Refused } from "../../kernel/refusals.ts";
import { clusterTable, nextId, nextIds, type ClusterRecord } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { drillBehindDamage } from "../nodes/drills.ts";
import { placementNodes } from "../nodes/placement-nodes.ts";
import { isTrusted, standingsIn } from "../nodes/standing.ts";
import { nodeIntent, nodeTable } from "../nodes/tables.ts";
import { copySetOf } from "./copy-set.ts";
import { trimGranted } from "./decide-trims.ts";
import { planPlacement } from "./placement/plan.ts";
import { failuresLeft, withoutReplica } from "./protection.ts";
import { chunkTable, isCompactable, grantedTable } from "./tables.ts";

/** Granted chunks that have not been committed after this time become garbage. */
export const grantLifetimeMs = 15 * minuteMs;

/**
 * Checks that written chunks may be committed, and returns a `chunkPlaced` event for each of them. Each chunk needs a
 * valid grant, a valid length and hash, and enough durable replicas. The caller must add the events that assign the
 * chunks to a version or an upload. Errors: `invalidArgument`, `precondition`, `unavailable`.
 */
export function decideChunksWritten(
  tables: TableReader,
  chunks: readonly WrittenChunk[],
  context: DecideContext,
): Result<readonly DomainEvent[], Refusal> {
  const cluster = tables.get(clusterTable, []);
  if (cluster === undefined) return notInitialised();
  const events: EventOf<"chunkPlaced">[] = [];
  const seen = new Set<number>();
  for (const chunk of chunks) {
    if (seen.has(chunk.chunkId)) return refuseVerbatim("invalidArgument", `Chunk ${chunk.chunkId} is listed twice.`);
    seen.add(chunk.chunkId);
    const refusal =
      checkChunk(tables, chunk, cluster) ??
      checkDurability(tables, chunk, replicasNeeded(cluster, context)) ??
      checkGrant(tables, chunk, context);
    if (refusal !== undefined) return refusal;
    events.push(placedEvent(tables, chunk));
  }
  return ok(events);
}

/**
 * Grants chunk ids, and chooses the nodes to which the chunks will be written. Errors: `invalidArgument`,
 * `precondition` (the pack cannot be compacted), `noSpace` and `unavailable` (too few nodes can take a replica).
 */
export function decideGrantChunks(
  tables: TableReader,
  command: CommandOf<"grantChunks">,
  context: DecideContext,
): DecideResult {
  const cluster = tables.get(clusterTable, []);
  if (cluster === undefined) return notInitialised();
  if (!Number.isInteger(command.count) || command.count < 1 || command.count > grantChunksMax)
    return refuseVerbatim("invalidArgument", `A grant must be for 1 to ${grantChunksMax} chunks.`);
  const nodes = placementNodes(tables, context);
  const chunkIds = nextIds(tables, "chunk", command.count);
  const replicasMin = replicasNeeded(cluster, context);
  const planned =
    command.replacedPackId === undefined
      ? planPlacement({
          nodes,
          chunkIds,
          replicaCount: cluster.replication,
          replicasMin,
          chunkSizeBytes: cluster.chunkSizeBytes,
          avoidNodeIds: command.avoidNodeIds,
        })
      : placesOfPack(tables, command.replacedPackId, { count: command.count, replicasMin });
  if (!planned.ok) return planned;
  const addressById = new Map(nodes.map((node) => [node.nodeId, node.address]));
  const grantId = nextId(tables, "grant");
  const expiresAtMs = context.atMs + grantLifetimeMs;
  const chunks = chunkIds.map((chunkId, index) => ({
    chunkId,
    nodeIds: must(planned.value[index], "a plan has a set for each chunk"),
  }));
  const places = chunks.map(({ chunkId, nodeIds }) => ({
    chunkId,
    places: nodeIds.map((nodeId) => ({
      nodeId,
      address: must(addressById.get(nodeId), "places are nodes of the cluster"),
    })),
  }));
  const slowNodeIds = nodes.filter(({ hasWarning }) => hasWarning).map(({ nodeId }) => nodeId);
  const terms = { expiresAtMs, lifetimeMs: grantLifetimeMs, copiesMin: replicasMin, slowNodeIds };
  return ok({
    events: [{ kind: "chunksGranted", grantId, gateway: command.gateway, chunks, expiresAtMs }],
    outcome: { grant: { grantId, chunks: places, ...terms } },
  });
}

/**
 * Returns the nodes for a pack that is compacted in place. The new pack is written to the same nodes as the pack that
 * it replaces, so that each of these nodes gains free space.
 */
function placesOfPack(
  tables: TableReader,
  packId: number,
  { count, replicasMin }: { readonly count: number; readonly replicasMin: number },
): Result<readonly (readonly number[])[], Refusal> {
  if (count !== 1) return refuseVerbatim("invalidArgument", "A pack must be replaced by exactly one chunk.");
  const row = tables.get(chunkTable, [packId]);
  if (row === undefined || !isCompactable(row))
    return refuseVerbatim("precondition", `Pack ${packId} needs no compaction.`);
  const nodeIds = row.confirmedNodeIds.filter(standingsIn(tables).counts);
  if (nodeIds.length < replicasMin)
    return refuseVerbatim("precondition", `Pack ${packId} has too few replicas to be compacted.`);
  return ok([nodeIds]);
}

/** Frees granted chunks that will not be committed. Errors: `invalidArgument` (too many). */
export function decideReleaseChunks(
  tables: TableReader,
  { chunkIds }: CommandOf<"releaseChunks">,
  context: DecideContext,
): DecideResult {
  if (chunkIds.length > grantChunksMax)
    return refuseVerbatim("invalidArgument", `A request can release at most ${grantChunksMax} chunks.`);
  const events = [...new Set(chunkIds)].flatMap((chunkId) =>
    trimGranted(tables, { chunkId, reason: "grant-released" }, context),
  );
  return ok({ events, outcome: {} });
}

/**
 * Handles a reader's report of a missing or damaged replica. The report is ignored if the replica is unconfirmed. It is
 * also ignored if the chunk could neither be read nor decoded without the replica, because only the node that stores
 * such a replica may declare it lost.
 * Errors: `notFound`, `invalidArgument`.
 */
export function decideReportBadReplica(tables: TableReader, command: CommandOf<"reportBadReplica">): DecideResult {
  const { chunkId, nodeId, reason } = command;
  if (reason !== "missing" && reason !== "corrupt")
    return refuseVerbatim("invalidArgument", 'The reason must be "missing" or "corrupt".');
  const row = tables.get(chunkTable, [chunkId]);
  if (row === undefined) return refuseVerbatim("notFound", `There is no chunk ${chunkId}.`);
  const remaining = withoutReplica(copySetOf(tables, chunkId, row), nodeId);
  if (!row.confirmedNodeIds.includes(nodeId) || failuresLeft(remaining, standingsIn(tables).counts) < 0)
    return unchanged;
  const drillId = reason === "corrupt" ? drillBehindDamage(tables, nodeId, chunkId) : 0;
  return decided({ kind: "replicaLost", chunkIds: [chunkId], nodeId, reason, drillId });
}

/** Returns how many durable replicas a write needs. This never exceeds the cluster's replication factor. */
export function replicasNeeded(cluster: ClusterRecord, context: Pick<DecideContext, "writeCopiesMin">): number {
  return Math.max(1, Math.min(context.writeCopiesMin, cluster.replication));
}

function checkChunk(tables: TableReader, chunk: WrittenChunk, { chunkSizeBytes }: ClusterRecord): Refused | undefined {
  const malformed = (problem: string) => refuseVerbatim("invalidArgument", `Chunk ${chunk.chunkId} ${problem}.`);
  if (chunk.generation !== 1)
    return malformed(`has generation ${chunk.generation}; a new chunk must have generation 1`);
  if (chunk.lengthBytes < 1 || chunk.lengthBytes > chunkSizeBytes)
    return malformed(`has ${chunk.lengthBytes} bytes; a chunk must have 1 to ${chunkSizeBytes}`);
  if (!isChunkDigest(chunk.digest)) return malformed("lacks its digest");
  const unknownNodeId = chunk.nodeIds.find((nodeId) => tables.get(nodeTable, [nodeId]) === undefined);
  if (unknownNodeId !== undefined) return malformed(`refers to node ${unknownNodeId}, which does not exist`);
  if (chunk.confirmedNodeIds.some((nodeId) => !chunk.nodeIds.includes(nodeId)))
    return malformed("is confirmed by a node it was not placed on");
  return undefined;
}

function checkDurability(tables: TableReader, chunk: WrittenChunk, replicasMin: number): Refused | undefined {
  // A replica does not count if its node was declared failed or removed during the write.
  const confirmed = new Set(chunk.confirmedNodeIds.filter((nodeId) => isTrusted(tables, nodeId)));
  // A grant lists fewer nodes if it was issued before the replication factor was raised.
  const placeCount = tables.get(grantedTable, [chunk.chunkId])?.nodeIds.length ?? replicasMin;
  const needed = Math.max(1, Math.min(replicasMin, placeCount));
  if (confirmed.size >= needed) return undefined;
  return chunkRejected(
    `Chunk ${chunk.chunkId} has ${confirmed.size} of the ${needed} required durable replicas. Nothing was committed. Write it again.`,
  );
}

function checkGrant(tables: TableReader, chunk: WrittenChunk, context: DecideContext): Refused | undefined {
  if (tables.get(chunkTable, [chunk.chunkId]) !== undefined)
    return chunkRejected(`Chunk ${chunk.chunkId} is already in use. Write the bytes again under a new grant.`);
  const granted = tables.get(grantedTable, [chunk.chunkId]);
  if (granted === undefined)
    return chunkRejected(
      `Chunk ${chunk.chunkId} was not granted, or its grant has expired. Write it again under a new grant.`,
    );
  if (context.atMs >= granted.expiresAtMs)
    return chunkRejected(`The grant of chunk ${chunk.chunkId} has expired. Write it again under a new grant.`);
  return undefined;
}

function chunkRejected(message: string): Refused {
  return refuseVerbatim("precondition", message, "ChunksRejected");
}

function placedEvent(tables: TableReader, chunk: WrittenChunk): EventOf<"chunkPlaced"> {
  const { chunkId, generation, lengthBytes, digest } = chunk;
  const isMember = (nodeId: number): boolean => tables.get(nodeTable, [nodeId])?.intent !== nodeIntent.removed;
  const nodeIds = chunk.nodeIds.filter(isMember);
  const confirmedNodeIds = chunk.confirmedNodeIds.filter(isMember);
  return {
    kind: "chunkPlaced",
    chunkId,
    generation,
    lengthBytes,
    digest,
    nodeIds: [...new Set(nodeIds)],
    confirmedNodeIds: [...new Set(confirmedNodeIds)],
    crc32: chunk.crc32,
  };
}
