import type { DecideContext } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { isFromEarlierEpoch, readCounter, replicationOf } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { standingsIn } from "../nodes/standing.ts";
import { listNodes } from "../nodes/tables.ts";
import { holdsFileData, type CountedSet } from "./copy-set.ts";
import { trimOf } from "./decide-trims.ts";
import { failuresLeft, failuresWanted } from "./protection.ts";
import { chunkTable, grantedTable, isTrimPending } from "./tables.ts";

/**
 * Whether a node's replica is an orphan, which means that the masters lost all record of its chunk in the last
 * recovery. No running upload can be using such a chunk, because a recovery ends all grants, and later grants have
 * higher chunk ids.
 */
export function isOrphan(tables: TableReader, nodeId: number, chunkId: number): boolean {
  if (!isFromEarlierEpoch(tables, chunkId) || tables.get(chunkTable, [chunkId]) !== undefined) return false;
  return tables.get(grantedTable, [chunkId]) === undefined && !isTrimPending(tables, nodeId, chunkId);
}

/** Whether a chunk has an id that this log never issued. */
export function isUnexplained(tables: TableReader, chunkId: number): boolean {
  return chunkId > readCounter(tables, "id:chunk");
}

/**
 * Whether some files would not survive another failure, although repair has a second node to work with. Until it has
 * finished, the orphans may be their only redundancy, because they can include stripes that the tables do not know.
 */
export function hasExposedChunks(tables: TableReader, sets: readonly CountedSet[]): boolean {
  const { counts } = standingsIn(tables);
  const isExposed = (set: CountedSet): boolean =>
    failuresLeft(set, counts) === 0 && failuresWanted(set, replicationOf(tables)) > 0;
  const nodeCount = listNodes(tables).filter(({ nodeId }) => counts(nodeId)).length;
  return nodeCount > 1 && sets.some((set) => set.heldCount > 0 && holdsFileData(set) && isExposed(set));
}

/** Returns trim commands for the given replicas of a node, skipping any that are no longer orphans. */
export function decideFreeOrphans(
  tables: TableReader,
  wanted: {
    readonly nodeId: number;
    readonly orphans: readonly { readonly chunkId: number; readonly generation: number }[];
  },
  { term }: Pick<DecideContext, "term">,
): readonly DomainEvent[] {
  const { nodeId, orphans } = wanted;
  const generations = new Map(orphans.map(({ chunkId, generation }) => [chunkId, generation]));
  const trim = { kind: "trimOrdered", nodeId, term, reason: "orphan", confirmedNodeIds: [] } as const;
  return [...generations]
    .filter(([chunkId]) => isOrphan(tables, nodeId, chunkId))
    .flatMap(([chunkId, generation]) => trimOf(tables, { ...trim, chunkId, generation }));
}
