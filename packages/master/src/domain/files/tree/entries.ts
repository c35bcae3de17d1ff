import { idPart, textPart } from "../../store/key-codec.ts";
import { orderedFamily, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable } from "../../store/tables.ts";
import {
  blob,
  contentBlob,
  flag,
  later,
  listOf,
  optionalFlag,
  optionalText,
  optionalUint,
  record,
  text,
  uint,
} from "../../store/value-codec.ts";
import { entryCodec, entryKind, objectFields, type VersionRecord } from "./entry-record.ts";

export { entryKind };

/** Files and folders; key: entry id. */
export const entryTable = defineTable({ name: "entry", tag: 0x07, keyParts: [idPart], value: entryCodec });

/**
 * Entry ids; key: parent, name. A child gets a row only if it sorts like another one; the others are found in
 * `childrenSet`. Builds from before version 0.1.0 wrote a row for every child.
 */
export const childTable = defineTable({
  name: "child",
  tag: 0x08,
  keyParts: [idPart, textPart],
  value: record<{ readonly entryId: number }>({ entryId: uint }),
});

/** Versions of files, except those within their entries; key: version id. Use `readVersion` and `writeVersion`. */
export const versionTable = defineTable({
  name: "version",
  tag: 0x09,
  keyParts: [idPart],
  value: record<VersionRecord>({
    entryId: uint,
    sizeBytes: uint,
    sha256: blob,
    chunkIds: listOf(uint),
    inlineContent: contentBlob,
    createdAtMs: uint,
    newerVersionId: uint,
    modifiedAtMs: later(uint),
    crc32: later(optionalUint),
    offsetBytes: later(optionalUint),
    authorId: later(optionalUint),
    isKept: later(flag),
    name: later(text),
    clientChecksums: later(optionalText),
    appPasswordId: later(optionalUint),
    contentId: later(optionalUint),
    ...objectFields,
    listedAs: later(optionalUint),
    olderVersionId: later(optionalUint),
    retentionMode: later(optionalText),
    retainUntilMs: later(optionalUint),
    hasLegalHold: later(optionalFlag),
  }),
});

/** A folder's children in display order; keys by `childSortKey`. */
export function childrenSet(folderId: number): OrderedSet {
  return { family: orderedFamily.children, group: folderId };
}

/** A user's trash, newest first; keys by `newestFirstKey`. */
export function trashSet(ownerId: number): OrderedSet {
  return { family: orderedFamily.trash, group: ownerId };
}

/**
 * An emptied trash: entries that were trashed up to this leader time are hidden from the owner and deleted in steps.
 */
export interface EmptiedRecord {
  readonly throughMs: number;
}

/** Emptied trashes; key: owner. A row is removed with the last of its entries. */
export const emptiedTable = defineTable({
  name: "emptied",
  tag: 0x13,
  keyParts: [idPart],
  value: record<EmptiedRecord>({ throughMs: uint }),
});

/** Owners with a row in `emptiedTable`; keys by `idKey`. */
export const emptiedSet: OrderedSet = { family: orderedFamily.emptied, group: 0 };

/** Deleted versions that still have chunks; keys by `idKey`. */
export const freeingSet: OrderedSet = { family: orderedFamily.freeing, group: 0 };

/** Deleted folders that still have children; keys by `idKey`. */
export const purgingSet: OrderedSet = { family: orderedFamily.purging, group: 0 };
