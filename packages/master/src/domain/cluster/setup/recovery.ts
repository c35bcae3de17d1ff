import { dayMs } from "@holdfast/base";
import { endGrant } from "../chunks/evolve.ts";
import type { EventOf } from "../../kernel/events.ts";
import { idFloorCounter, noteId, readCounter, setCounter } from "../../kernel/state.ts";
import type { TableReader, Tables } from "../../store/tables.ts";

const timeOriginMs = Date.UTC(2026, 0, 1);
const entriesPerMs = 100;
const returnWindowMs = 7 * dayMs;
const skippedIdKinds = ["entry", "version", "user", "chunk"] as const;

/** Counter with `ClusterRecovered.knownVersionId` of the last recovery that had one. */
export const knownVersionCounter = "recovery:knownVersionId";

/**
 * Returns a term and a log index that are higher than any the lost masters can have reached. The index is also the
 * floor of new ids. Both are derived from the time, so they also exceed those of an earlier recovery that this state
 * does not know about. This holds as long as a cluster averages less than one election and 100,000 entries or ids per
 * second (ADR 18).
 */
export function recoveryPosition(
  known: { readonly term: number; readonly index: number },
  nowMs: number,
): { readonly term: number; readonly index: number } {
  const ageMs = Math.floor(nowMs - timeOriginMs);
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

/**
 * Whether nodes that only the lost masters knew may rejoin with their certificate. They may for a week after a
 * recovery, whose time is derived from the id floor.
 */
export function mayNodesReturn(tables: TableReader, atMs: number): boolean {
  const idFloor = readCounter(tables, idFloorCounter);
  return idFloor > 0 && atMs < timeOriginMs + idFloor / entriesPerMs + returnWindowMs;
}

/** Skips the ids that may still mean something else on the nodes' disks and in browser caches. */
export function evolveClusterRecovered(
  tables: Tables,
  { idFloor, grantedChunkIds, knownVersionId }: EventOf<"clusterRecovered">,
): void {
  for (const kind of skippedIdKinds) noteId(tables, kind, idFloor);
  setCounter(tables, idFloorCounter, idFloor);
  if (knownVersionId !== undefined) setCounter(tables, knownVersionCounter, knownVersionId);
  for (const chunkId of grantedChunkIds) endGrant(tables, chunkId);
}
