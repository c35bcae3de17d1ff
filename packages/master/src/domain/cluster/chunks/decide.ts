import { must, ok, refused, type Result } from "@holdfast/base";
import type { CommandOf, WrittenChunk } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult, Refusal } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { clusterTable, nextIds, type ClusterRecord } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { drillBehindDamage } from "../nodes/drills.ts";
import { placementNodes } from "../nodes/placement-nodes.ts";
import { standingsIn } from "../nodes/standing.ts";
import { nodeIntent, nodeTable } from "../nodes/tables.ts";
import { trimGranted } from "./decide-replicas.ts";
import { planPlacement } from "./placement/plan.ts";
import { chunkTable, deadBytesOf, grantedTable } from "./tables.ts";

/** Granted chunks that are not committed after so long become garbage. */
export const grantLifetimeMs = 15 * 60_000;

/** Chunks of one grant. */
export const grantChunksMax = 256;

/**
 * Proves that written chunks may be committed: each one granted and not expired by leader time, of a sound length and
 * hash, on known nodes, with the minimum of durable replicas on different nodes, and not in use by anybody. Gives one
 * ChunkPlaced each; who holds them is said by the events that follow. Errors: `invalidArgument`, `precondition`.
 */
export function decideChunksWritten(
  tables: TableReader,
  chunks: readonly WrittenChunk[],
  context: DecideContext,
): Result<readonly DomainEvent[], Refusal> {
  const cluster = tables.get(clusterTable, []);
  if (cluster === undefined) return refuse("unavailable", "The cluster is not initialised yet. Try again in a moment.");
  const events: EventOf<"chunkPlaced">[] = [];
  const seen = new Set<number>();
  for (const chunk of chunks) {
    if (seen.has(chunk.chunkId)) return refuse("invalidArgument", `Chunk ${chunk.chunkId} is named twice.`);
    seen.add(chunk.chunkId);
    const flaw = flawOf(tables, chunk, {
      chunkSizeBytes: cluster.chunkSizeBytes,
      writeCopiesMin: context.writeCopiesMin,
    });
    if (flaw !== undefined) return refused(flaw);
    const obstacle = grantObstacle(tables, chunk, context);
    if (obstacle !== undefined) return refused(obstacle);
    events.push(placedEvent(tables, chunk));
  }
  return ok(events);
}

/**
 * Ids and places to write to. Errors: `invalidArgument` (count), `noSpace`, `unavailable` (too few live nodes); both say
 * which nodes stand in the way and why. `precondition` if the pack to replace can't be compacted.
 */
export function decideGrantChunks(
  tables: TableReader,
  command: CommandOf<"grantChunks">,
  context: DecideContext,
): DecideResult {
  const cluster = tables.get(clusterTable, []);
  if (cluster === undefined) return refuse("unavailable", "The cluster is not initialised yet. Try again in a moment.");
  if (!Number.isInteger(command.count) || command.count < 1 || command.count > grantChunksMax) {
    return refuse("invalidArgument", `A grant is for 1 to ${grantChunksMax} chunks.`);
  }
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
  if (!planned.ok) return refused(planned.error);
  const addressById = new Map(nodes.map((node) => [node.nodeId, node.address]));
  const [grantId = 1] = nextIds(tables, "grant");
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
  return ok({
    events: [{ kind: "chunksGranted", grantId, gateway: command.gateway, chunks, expiresAtMs }],
    outcome: { grant: { grantId, chunks: places, expiresAtMs, lifetimeMs: grantLifetimeMs, copiesMin: replicasMin } },
  });
}

/** The nodes for a pack that replaces another: the same, so that each gets back more space than it lends. */
function placesOfPack(
  tables: TableReader,
  packId: number,
  { count, replicasMin }: { readonly count: number; readonly replicasMin: number },
): Result<readonly (readonly number[])[], Refusal> {
  if (count !== 1) return refuse("invalidArgument", "One chunk replaces a pack.");
  const row = tables.get(chunkTable, [packId]);
  if (row === undefined || deadBytesOf(row) === 0) return refuse("precondition", `Pack ${packId} needs no compaction.`);
  const nodeIds = row.confirmedNodeIds.filter(standingsIn(tables).counts);
  if (nodeIds.length < replicasMin)
    return refuse("precondition", `Pack ${packId} has too few replicas to be compacted.`);
  return ok([nodeIds]);
}

/** Frees granted chunks that will not be committed. Errors: `invalidArgument` (too many). */
export function decideReleaseChunks(
  tables: TableReader,
  { chunkIds }: CommandOf<"releaseChunks">,
  context: DecideContext,
): DecideResult {
  if (chunkIds.length > grantChunksMax)
    return refuse("invalidArgument", `At most ${grantChunksMax} chunks are released at once.`);
  const events = [...new Set(chunkIds)].flatMap((chunkId) =>
    trimGranted(tables, { chunkId, reason: "grant-released" }, context),
  );
  return ok({ events, outcome: {} });
}

/**
 * A reader found a replica missing or damaged. Nothing to do when the replica does not count anyway. A reader's word alone
 * does not take away the last replica that counts: its node has to say so itself. Errors: `notFound`, `invalidArgument`.
 */
export function decideReportBadReplica(
  tables: TableReader,
  command: CommandOf<"reportBadReplica">,
  _context: DecideContext,
): DecideResult {
  const { chunkId, nodeId, reason } = command;
  if (reason !== "missing" && reason !== "corrupt")
    return refuse("invalidArgument", 'The reason is "missing" or "corrupt".');
  const row = tables.get(chunkTable, [chunkId]);
  if (row === undefined) return refuse("notFound", `There is no chunk ${chunkId}.`);
  const others = row.confirmedNodeIds.filter((other) => other !== nodeId);
  if (others.length === row.confirmedNodeIds.length || !others.some(standingsIn(tables).counts)) {
    return ok({ events: [], outcome: {} });
  }
  const drillId = reason === "corrupt" ? drillBehindDamage(tables, nodeId, chunkId) : 0;
  return ok({ events: [{ kind: "replicaLost", chunkIds: [chunkId], nodeId, reason, drillId }], outcome: {} });
}

/** Durable replicas a write needs; never more than the cluster keeps. */
export function replicasNeeded(cluster: ClusterRecord, context: Pick<DecideContext, "writeCopiesMin">): number {
  return Math.max(1, Math.min(context.writeCopiesMin, cluster.replication));
}

function flawOf(
  tables: TableReader,
  chunk: WrittenChunk,
  limits: { readonly chunkSizeBytes: number; readonly writeCopiesMin: number },
): Refusal | undefined {
  const name = `Chunk ${chunk.chunkId}`;
  if (chunk.generation !== 1)
    return { kind: "invalidArgument", message: `${name} has generation ${chunk.generation}; a new chunk has 1.` };
  if (chunk.lengthBytes < 1 || chunk.lengthBytes > limits.chunkSizeBytes) {
    return {
      kind: "invalidArgument",
      message: `${name} has ${chunk.lengthBytes} bytes; a chunk has 1 to ${limits.chunkSizeBytes}.`,
    };
  }
  if (chunk.sha256.length !== 32) return { kind: "invalidArgument", message: `${name} lacks its SHA-256.` };
  const stranger = chunk.nodeIds.find((nodeId) => tables.get(nodeTable, [nodeId]) === undefined);
  if (stranger !== undefined)
    return { kind: "invalidArgument", message: `${name} is said to be on node ${stranger}, which does not exist.` };
  if (chunk.confirmedNodeIds.some((nodeId) => !chunk.nodeIds.includes(nodeId))) {
    return { kind: "invalidArgument", message: `${name} is confirmed by a node it was not placed on.` };
  }
  // A node that was declared failed or removed while the bytes were on their way proves nothing.
  const confirmed = new Set(chunk.confirmedNodeIds.filter((nodeId) => isTrusted(tables, nodeId)));
  const replication = tables.get(clusterTable, [])?.replication ?? 1;
  // A grant has fewer places if it was made before the number of replicas was raised.
  const placeCount = tables.get(grantedTable, [chunk.chunkId])?.nodeIds.length ?? replication;
  const needed = Math.max(1, Math.min(limits.writeCopiesMin, replication, placeCount));
  if (confirmed.size < needed) {
    const message = `${name} has ${confirmed.size} durable replicas of the ${needed} needed. Nothing was committed; write it again.`;
    return chunkRejected(message);
  }
  return undefined;
}

function grantObstacle(tables: TableReader, chunk: WrittenChunk, context: DecideContext): Refusal | undefined {
  if (tables.get(chunkTable, [chunk.chunkId]) !== undefined)
    return chunkRejected(`Chunk ${chunk.chunkId} is in use already. Write the bytes again under a new grant.`);
  const granted = tables.get(grantedTable, [chunk.chunkId]);
  if (granted === undefined)
    return chunkRejected(
      `Chunk ${chunk.chunkId} was not granted, or its grant ended. Write it again under a new grant.`,
    );
  if (context.atMs >= granted.expiresAtMs)
    return chunkRejected(`The grant of chunk ${chunk.chunkId} ended. Write it again under a new grant.`);
  return undefined;
}

function chunkRejected(message: string): Refusal {
  return { kind: "precondition", reason: "ChunksRejected", message };
}

function isTrusted(tables: TableReader, nodeId: number): boolean {
  const intent = tables.get(nodeTable, [nodeId])?.intent;
  return intent !== nodeIntent.failed && intent !== nodeIntent.removed;
}

function placedEvent(tables: TableReader, chunk: WrittenChunk): EventOf<"chunkPlaced"> {
  const { chunkId, generation, lengthBytes, sha256 } = chunk;
  const isThere = (nodeId: number): boolean => tables.get(nodeTable, [nodeId])?.intent !== nodeIntent.removed;
  const nodeIds = chunk.nodeIds.filter(isThere);
  const confirmedNodeIds = chunk.confirmedNodeIds.filter(isThere);
  return {
    kind: "chunkPlaced",
    chunkId,
    generation,
    lengthBytes,
    sha256,
    nodeIds: [...new Set(nodeIds)],
    confirmedNodeIds: [...new Set(confirmedNodeIds)],
    crc32: chunk.crc32,
  };
}

function refuse(kind: Refusal["kind"], message: string): { readonly ok: false; readonly error: Refusal } {
  return refused({ kind, message });
}
