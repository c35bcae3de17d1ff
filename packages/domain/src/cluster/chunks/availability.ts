import type { EventOf } from "../../kernel/events.ts";
import type { Slices } from "../../kernel/feature.ts";
import { clusterEpoch, isFromEarlierEpoch, readCounter, setCounter } from "../../kernel/state.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { replicasCount, readStandings, standingsIn } from "../nodes/standing.ts";
import { nodeIntent, nodeTable, type NodeRow } from "../nodes/tables.ts";
import { isAwaitedFromSnapshot } from "../restore/state.ts";
import { copySetOf, holdsFileData, type CountedSet } from "./copy-set.ts";
import { failuresLeft } from "./protection.ts";
import { chunkTable, memberIdsOf, stripeTable, type ChunkRow } from "./tables.ts";

/**
 * Whether a chunk can be read or decoded. It is "away" if it can exist only on nodes that are down or have been declared
 * failed, or on disks that are unavailable. It is "restoring" until it has been copied back from an off-site snapshot, and "lost" if it cannot exist on any node.
 */
export type Availability = (typeof bestToWorst)[number];

/** A restore finishes automatically, whereas an offline node may need an administrator. */
const bestToWorst = ["readable", "restoring", "away", "lost"] as const;

const searchedCounter = "recovery:searchedFloor";

/** Returns whether a chunk can be read, according to the log. */
export function chunkAvailability(tables: TableReader, chunkId: number, row: ChunkRow): Availability {
  const { counts } = standingsIn(tables);
  if (row.confirmedNodeIds.some(counts)) return "readable";
  const set = copySetOf(tables, chunkId, row);
  if (failuresLeft(set, counts) >= 0) return "readable";
  if (row.confirmedNodeIds.length === 0 && isAwaitedFromSnapshot(tables, chunkId)) return "restoring";
  const mayReturn = (nodeId: number): boolean => {
    const node = tables.get(nodeTable, [nodeId]);
    return node !== undefined && isAway(node);
  };
  const mayHaveIt = (nodeId: number): boolean => mayReturn(nodeId) && !row.corruptNodeIds.includes(nodeId);
  if (row.placedNodeIds.some(mayHaveIt) || failuresLeft(set, (id) => counts(id) || mayReturn(id)) >= 0) return "away";
  if (maySalvageLater(tables, row, { counts, mayReturn }) || mayBeOnUnavailableDisk(tables, row)) return "away";
  // After a recovery, a node may have a replica that the log does not list, until the replica search has checked.
  return isSearchPending(tables) && isFromEarlierEpoch(tables, chunkId) ? "away" : "lost";
}

/** Whether a node with an unavailable disk is missing its replica of a chunk, or of another member of its stripe. */
function mayBeOnUnavailableDisk(tables: TableReader, row: ChunkRow): boolean {
  const stripe = row.stripeId === undefined ? undefined : tables.get(stripeTable, [row.stripeId]);
  const members =
    stripe === undefined ? [row] : memberIdsOf(stripe).flatMap((id) => tables.get(chunkTable, [id]) ?? []);
  return members.some(({ placedNodeIds, confirmedNodeIds, corruptNodeIds }) =>
    placedNodeIds.some((nodeId) => {
      if (confirmedNodeIds.includes(nodeId) || corruptNodeIds.includes(nodeId)) return false;
      const node = tables.get(nodeTable, [nodeId]);
      return node?.unavailableDisks !== undefined && node.intent !== nodeIntent.removed;
    }),
  );
}

/**
 * Whether a chunk might be put together from the intact blocks of its stripe once offline nodes are back. Damaged members
 * count, because their damage may be in different blocks.
 */
function maySalvageLater(
  tables: TableReader,
  { stripeId }: ChunkRow,
  { counts, mayReturn }: Readonly<Record<"counts" | "mayReturn", (nodeId: number) => boolean>>,
): boolean {
  const stripe = stripeId === undefined ? undefined : tables.get(stripeTable, [stripeId]);
  if (stripe === undefined) return false;
  const members = memberIdsOf(stripe).flatMap((memberId) => tables.get(chunkTable, [memberId]) ?? []);
  const nodeIdsByMember = members.map((member) => [...member.confirmedNodeIds, ...member.corruptNodeIds]);
  const remaining = nodeIdsByMember.filter((nodeIds) => nodeIds.some((nodeId) => counts(nodeId) || mayReturn(nodeId)));
  return remaining.length >= stripe.dataChunkIds.length && remaining.flat().some(mayReturn);
}

/** Returns the worse of two availabilities. */
export function worseAvailability(one: Availability, other: Availability): Availability {
  return bestToWorst.indexOf(other) > bestToWorst.indexOf(one) ? other : one;
}

/** Returns the worst availability among the given chunks. It yields after each chunk, so that the caller can pause. */
export function* worstAvailability(tables: TableReader, chunkIds: readonly number[]): Slices<Availability> {
  let worst: Availability = "readable";
  for (const chunkId of chunkIds) {
    const row = tables.get(chunkTable, [chunkId]);
    // The row is missing if the chunk's file was deleted while the generator was paused.
    const availability = row === undefined ? "readable" : chunkAvailability(tables, chunkId, row);
    if (availability === "lost") return availability;
    worst = worseAvailability(worst, availability);
    yield;
  }
  return worst;
}

/** Whether a node is still in the cluster but is down or declared failed, so that its replicas do not count. */
export function isAway(node: NodeRow): boolean {
  return !replicasCount(node) && node.intent !== nodeIntent.removed;
}

/** Returns the copy sets with chunks of files that can neither be read nor decoded. */
export function unreadableSets(tables: TableReader, sets: readonly CountedSet[]): readonly CountedSet[] {
  const { counts } = readStandings(tables);
  return sets.filter((set) => set.heldCount > 0 && holdsFileData(set) && failuresLeft(set, counts) < 0);
}

/** Whether some node has not been searched for missing chunks since the last recovery. */
export function isSearchPending(tables: TableReader): boolean {
  return readCounter(tables, searchedCounter) < clusterEpoch(tables);
}

/** Records that all nodes have been searched since the last recovery. */
export function evolveReplicaSearchEnded(tables: Tables, { idFloor }: EventOf<"replicaSearchEnded">): void {
  setCounter(tables, searchedCounter, idFloor);
}
