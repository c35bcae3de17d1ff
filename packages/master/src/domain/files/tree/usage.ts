import type { AccountPrincipal } from "@holdfast/base";
import { idPart } from "../../store/key-codec.ts";
import { orderedFamily, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable, firstDerivedTag } from "../../store/tables.ts";
import { flag, later, record, uint } from "../../store/value-codec.ts";

/**
 * Totals of many files. They can be computed from the other tables, so masters don't compare them. For tables of an
 * earlier version they are computed once (`application/fill-sums.ts`).
 */
export interface SumsRecord {
  readonly fileCount: number;
  /** Size of the current versions. */
  readonly bytes: number;
  /** Size of the older versions. */
  readonly oldBytes: number;
  readonly folderCount: number;
  /** See `tree/metadata-bytes.ts`. A folder's row includes the folder's own metadata. */
  readonly metadataBytes: number;
}

const sums = record<SumsRecord>({
  fileCount: uint,
  bytes: uint,
  oldBytes: uint,
  folderCount: later(uint),
  metadataBytes: later(uint),
});

/** Totals of everything below a folder; key: folder. Empty folders without metadata have no row. */
export const folderSumsTable = defineTable({
  name: "folderSums",
  tag: firstDerivedTag,
  keyParts: [idPart],
  value: sums,
});

/** Totals of a user's trash; key: owner. */
export const trashSumsTable = defineTable({
  name: "trashSums",
  tag: firstDerivedTag + 1,
  keyParts: [idPart],
  value: sums,
});

/** One row, which exists when all totals were computed. Version 0.1.0 did not count metadata, and only reads `hasCounts`. */
export const sumsFilledTable = defineTable({
  name: "sumsFilled",
  tag: firstDerivedTag + 2,
  keyParts: [],
  value: record<{ readonly hasCounts: boolean; readonly hasMetadata: boolean }>({
    hasCounts: later(flag),
    hasMetadata: later(flag),
  }),
});

/** Smaller files are not indexed by size, because that would cost more than it is worth. */
export const largeFileBytesMin = 64 * 1024;

/** A user's large files including those in the trash, largest first; keys by `sizeKey`. */
export function largeFilesSet(ownerId: number): OrderedSet {
  return { family: orderedFamily.largeFiles, group: ownerId };
}

/** The limits of whoever stores something. They decide which older versions may give way to it. */
export type Writer = Pick<AccountPrincipal, "folderId" | "appPasswordId" | "mayLockObjects">;
