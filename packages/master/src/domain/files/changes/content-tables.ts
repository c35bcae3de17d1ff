import { idPart } from "../../store/key-codec.ts";
import { orderedFamily, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable } from "../../store/tables.ts";
import { record, uint } from "../../store/value-codec.ts";

/** The versions that hold a chunk besides those in its row; keys by `idKey`. */
export function furtherHoldersSet(chunkId: number): OrderedSet {
  return { family: orderedFamily.furtherHolders, group: chunkId };
}

/** Versions whose inline content is yet to be moved to a pack; keys by `idKey`. */
export const stagedSet: OrderedSet = { family: orderedFamily.staged, group: 0 };

/** Packs of which less than half is held; keys by `idKey`. */
export const sparsePacksSet: OrderedSet = { family: orderedFamily.sparsePacks, group: 0 };

/**
 * Packs that were made by compaction, while they are held. The key is drawn from the version ids, because machines ask
 * for the recovery records after a version id and must learn of the move.
 */
export const compactedTable = defineTable({
  name: "compacted",
  tag: 0x2a,
  keyParts: [idPart],
  value: record<{ readonly chunkId: number }>({ chunkId: uint }),
});
