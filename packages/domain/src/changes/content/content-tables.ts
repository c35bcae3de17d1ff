import { idPart } from "../../store/key-codec.ts";
import { orderedFamily, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable } from "../../store/tables.ts";
import { record, uint } from "../../store/value-codec.ts";

/** The versions that refer to a chunk, if they do not fit into the list in the chunk's row; keys by `idKey`. */
export function furtherHoldersSet(chunkId: number): OrderedSet {
  return { family: orderedFamily.furtherHolders, group: chunkId };
}

/** The large versions that do not hold all their chunks yet; keys by `idKey`. */
export const pendingHoldsSet: OrderedSet = { family: orderedFamily.pendingHolds, group: 0 };

/** How many chunks a version in `pendingHoldsSet` already holds, counted from the start; key: version id. */
export const holdProgressTable = defineTable({
  name: "holdProgress",
  tag: 0xa4,
  keyParts: [idPart],
  value: record<{ readonly count: number }>({ count: uint }),
});

/** How many versions in `pendingHoldsSet` begin with a chunk; key: chunk id. */
export const pendingHoldCountTable = defineTable({
  name: "pendingHoldCount",
  tag: 0xa5,
  keyParts: [idPart],
  value: record<{ readonly count: number }>({ count: uint }),
});

/** The versions whose inline content has not been moved to a pack yet; keys by `idKey`. */
export const stagedSet: OrderedSet = { family: orderedFamily.staged, group: 0 };

/** The packs in which less than half of the bytes are still in use; keys by `idKey`. */
export const sparsePacksSet: OrderedSet = { family: orderedFamily.sparsePacks, group: 0 };

/** The packs that wait to be merged (see `isSmallPack`); keys by `idKey`. Packs from feature level 10 may be missing. */
export const smallPacksSet: OrderedSet = { family: orderedFamily.sparsePacks, group: 1 };

/**
 * The packs that compaction has created and that are still in use. The key is taken from the sequence of version ids.
 * Only earlier builds read this table. It is still written so that all masters have the same rows.
 */
export const compactedTable = defineTable({
  name: "compacted",
  tag: 0x2a,
  keyParts: [idPart],
  value: record<{ readonly chunkId: number }>({ chunkId: uint }),
});
