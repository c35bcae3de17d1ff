import { endGrant } from "../chunks/evolve.ts";
import type { EventOf } from "../../kernel/events.ts";
import { counterTable, idFloorCounter, noteId, readCounter } from "../../kernel/state.ts";
import type { TableReader, Tables } from "../../store/tables.ts";

const epochMs = Date.UTC(2026, 0, 1);
const entriesPerMs = 100;
const returnWindowMs = 7 * 24 * 3_600_000;
const skippedIdKinds = ["entry", "version", "user", "chunk"] as const;

/** Counter with `ClusterRecovered.knownVersionId` of the last recovery that had one. */
export const knownVersionCounter = "recovery:knownVersionId";

/**
 * Returns a term and a log index above all that the lost masters can have reached; the index also serves as the floor of
 * ids. Both follow from the time, so that they also lie above those of an earlier recovery that this state knows nothing of.
 * This holds for clusters with less than one election and 100,000 entries or ids a second on average (ADR 18).
 */
export function recoveryPosition(
  known: { readonly term: number; readonly index: number },
  nowMs: number,
): { readonly term: number; readonly index: number } {
  const ageMs = Math.floor(nowMs - epochMs);
  return {
    term: Math.max(known.term + 1, Math.floor(ageMs / 1000)),
    index: Math.max(known.index + 1, ageMs * entriesPerMs),
  };
}

/** Returns the floor of ids for an epoch that begins in a running log. Unlike a recovery, it is not a log index. */
export function nextIdFloor(tables: TableReader, nowMs: number): number {
  const lastId = Math.max(...skippedIdKinds.map((kind) => readCounter(tables, `id:${kind}`)));
  return recoveryPosition({ term: 0, index: lastId }, nowMs).index;
}

/** Whether nodes that only the lost masters knew are let in by their certificate: for a week after a recovery. */
export function mayNodesReturn(tables: TableReader, atMs: number): boolean {
  const idFloor = readCounter(tables, idFloorCounter);
  return idFloor > 0 && atMs < epochMs + idFloor / entriesPerMs + returnWindowMs;
}

/** Skips the ids that nodes' disks and browsers' caches may still have with another meaning. */
export function evolveClusterRecovered(
  tables: Tables,
  { idFloor, grantedChunkIds, knownVersionId }: EventOf<"clusterRecovered">,
): void {
  for (const kind of skippedIdKinds) noteId(tables, kind, idFloor);
  tables.set(counterTable, [idFloorCounter], { value: idFloor });
  if (knownVersionId !== undefined) tables.set(counterTable, [knownVersionCounter], { value: knownVersionId });
  for (const chunkId of grantedChunkIds) endGrant(tables, chunkId);
}
