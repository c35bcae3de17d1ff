/** The decisions that create and dissolve stripes. Each one checks the controller's plan against the current tables. */
import { parityCountOf, type ChunkDigest } from "@holdfast/base";
import type { DecideContext } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { clusterClassOf, nextId, nextIds } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { copySetOf } from "../chunks/copy-set.ts";
import { relianceIn, trimOf } from "../chunks/decide-trims.ts";
import { grantLifetimeMs } from "../chunks/decide.ts";
import { replicasWanted } from "../chunks/protection.ts";
import {
  chunkTable,
  grantedTable,
  isFileData,
  isTrimPending,
  moveTable,
  stripeTable,
  type ChunkRow,
} from "../chunks/tables.ts";
import { canJoinStripe } from "../chunks/work-indexes.ts";
import { isHeldForBackup } from "./evolve.ts";
import { readConversion } from "./tables.ts";

/** A member of a new stripe, and the one node that will keep it. */
export interface KeptChunk {
  readonly chunkId: number;
  readonly nodeId: number;
}

/** A parity chunk that its node has stored. */
export interface WrittenParity extends KeptChunk {
  readonly lengthBytes: number;
  readonly digest: ChunkDigest;
  readonly crc32: number;
}

/** A stripe whose parity has been written, and then verified by another node. */
export interface VerifiedStripe {
  readonly data: readonly KeptChunk[];
  readonly parity: readonly WrittenParity[];
}

/** Why a stripe is dissolved. */
export type DissolveReason = "class" | "deleted" | "stranded" | "drain" | "narrow";

/**
 * Returns the number of parity chunks in the stripe that a chunk should join, or 0 if it should not join one. Packs,
 * small chunks and the chunks of unfinished uploads keep their replicas.
 */
export function parityWantedFor(tables: TableReader, row: ChunkRow): number {
  const isOwnedByFiles = row.holderVersionId !== 0 && row.holderUploadId === "";
  if (!isOwnedByFiles || !canJoinStripe(tables, row)) return 0;
  return parityCountOf(row.storageClass ?? clusterClassOf(tables));
}

/**
 * Reserves a new chunk id for a parity chunk on each of these nodes. Every attempt gets new ids, so parity from an
 * earlier attempt can never be mistaken for the current one. Unused parity is deleted when its grant ends.
 */
export function decideGrantParity(tables: TableReader, nodeIds: readonly number[], atMs: number): DomainEvent {
  const chunks = nextIds(tables, "chunk", nodeIds.length).map((chunkId, position) => ({
    chunkId,
    nodeIds: nodeIds.slice(position, position + 1),
  }));
  const grantId = nextId(tables, "grant");
  return { kind: "chunksGranted", grantId, gateway: "the leader", chunks, expiresAtMs: atMs + grantLifetimeMs };
}

/** Whether a data chunk can still join a stripe with this much parity, and still has the replica that it should keep. */
export function mayJoinStripe(tables: TableReader, { chunkId, nodeId }: KeptChunk, parityCount: number): boolean {
  const row = tables.get(chunkTable, [chunkId]);
  if (row === undefined || parityWantedFor(tables, row) !== parityCount) return false;
  // Only a move that is still copying is waited for. If its source has failed, no trim ever ends it.
  const move = tables.get(moveTable, [chunkId]);
  const isCopying = move !== undefined && !row.confirmedNodeIds.includes(move.targetNodeId);
  return row.confirmedNodeIds.includes(nodeId) && !isCopying;
}

/**
 * Seals a stripe and trims the replicas that it makes unnecessary, in one batch. Returns no events unless every member
 * is on a reliable node, and all these nodes are on different machines.
 */
export function decideSealStripe(
  tables: TableReader,
  { data, parity }: VerifiedStripe,
  context: DecideContext,
): readonly DomainEvent[] {
  const { isReliable, machineOf } = relianceIn(tables, context);
  const nodeIds = [...data, ...parity].map(({ nodeId }) => nodeId).sort((left, right) => left - right);
  const isSpread = nodeIds.every(isReliable) && new Set(nodeIds.map(machineOf)).size === nodeIds.length;
  const isGranted = ({ chunkId, nodeId }: KeptChunk): boolean => {
    const granted = tables.get(grantedTable, [chunkId]);
    return granted?.nodeIds.includes(nodeId) === true && context.atMs < granted.expiresAtMs;
  };
  if (readConversion(tables).isPaused || !isSpread || !parity.every(isGranted)) return [];
  if (!data.every((chunk) => mayJoinStripe(tables, chunk, parity.length))) return [];
  const placed = parity.map(({ nodeId, ...chunk }): DomainEvent => {
    return { kind: "chunkPlaced", ...chunk, generation: 1, nodeIds: [nodeId], confirmedNodeIds: [nodeId] };
  });
  const trims = data.flatMap(({ chunkId, nodeId: keptId }) => {
    const { generation = 1, placedNodeIds = [], confirmedNodeIds = [] } = tables.get(chunkTable, [chunkId]) ?? {};
    const trim = { chunkId, generation, term: context.term, reason: "striped", confirmedNodeIds: nodeIds };
    return [...new Set([...placedNodeIds, ...confirmedNodeIds])]
      .filter((nodeId) => nodeId !== keptId && !isTrimPending(tables, nodeId, chunkId))
      .flatMap((nodeId) => trimOf(tables, { kind: "trimOrdered", ...trim, nodeId }));
  });
  const idsOf = (chunks: readonly KeptChunk[]): number[] => chunks.map(({ chunkId }) => chunkId);
  return [...placed, { kind: "stripeSealed", dataChunkIds: idsOf(data), parityChunkIds: idsOf(parity) }, ...trims];
}

/** Starts to dissolve stripes. This removes nothing, so it is always safe. */
export function decideStartDissolving(
  tables: TableReader,
  candidateIds: readonly number[],
  reason: DissolveReason,
): readonly DomainEvent[] {
  const stripeIds = candidateIds.filter((stripeId) => tables.get(stripeTable, [stripeId])?.isDissolving === false);
  return stripeIds.length === 0 ? [] : [{ kind: "stripesDissolving", stripeIds, reason }];
}

/**
 * Removes the dissolving stripes in which every chunk that a file uses has all its replicas on different, reliable
 * machines. A stripe with an unreadable chunk therefore stays, because the missing members may still come back.
 */
export function decideFinishDissolving(
  tables: TableReader,
  candidateIds: readonly number[],
  context: Pick<DecideContext, "nodes">,
): readonly DomainEvent[] {
  const { replication, isReliable, machineOf } = relianceIn(tables, context);
  const isIndependent = (chunkId: number): boolean => {
    const row = tables.get(chunkTable, [chunkId]);
    if (row === undefined || !isFileData(row)) return true;
    const set = copySetOf(tables, chunkId, row);
    return new Set(set.nodeIds.filter(isReliable).map(machineOf)).size >= replicasWanted(set, replication);
  };
  const stripeIds = candidateIds.filter((stripeId) => {
    const stripe = tables.get(stripeTable, [stripeId]);
    return (
      stripe?.isDissolving === true && stripe.dataChunkIds.every(isIndependent) && !isHeldForBackup(tables, stripe)
    );
  });
  return stripeIds.length === 0 ? [] : [{ kind: "stripesDissolved", stripeIds }];
}
