import { idPart, textPart } from "../../store/key-codec.ts";
import { orderedFamily, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable } from "../../store/tables.ts";
import {
  blob,
  contentBlob,
  flag,
  later,
  listOf,
  optionalEnumeration,
  optionalFlag,
  optionalText,
  optionalUint,
  record,
  text,
  uint,
} from "../../store/value-codec.ts";
import { entryCodec } from "./entry-codec.ts";
import { entryKind, type EntryRecord, type VersionRecord } from "./entry-record.ts";
import { objectFields } from "./object-fields.ts";

export { entryKind };

/** Files and folders; key: entry id. */
export const entryTable = defineTable({ name: "entry", tag: 0x07, keyParts: [idPart], value: entryCodec });

/**
 * Finds a child by its exact name; key: parent id, name. A child gets a row only if its name has the same sort key as a
 * sibling's. All other children are found through `childrenSet`. Builds before version 0.1.0 wrote a row for every
 * child.
 */
export const childTable = defineTable({
  name: "child",
  tag: 0x08,
  keyParts: [idPart, textPart],
  value: record<{ readonly entryId: number }>({ entryId: uint }),
});

/** File versions, except those embedded in their file's row; key: version id. Use `readVersion` and `writeVersion`. */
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
    restrictedWriterId: later(optionalUint),
    contentId: later(optionalUint),
    ...objectFields,
    listedAs: later(optionalEnumeration()),
    olderVersionId: later(optionalUint),
    retentionMode: later(optionalText),
    retainUntilMs: later(optionalUint),
    hasLegalHold: later(optionalFlag),
    deviceId: later(optionalUint),
    gapFromId: later(optionalUint),
    publicLinkId: later(optionalUint),
    actionTag: later(optionalUint),
    editSession: later(optionalUint),
    keptUntilMs: later(optionalUint),
  }),
});

/** A folder's children in display order; keys by `childSortKey`. */
export function childrenSet(folderId: number): OrderedSet {
  return { family: orderedFamily.children, group: folderId };
}

/** The restricted folders among a folder's children; keys as in `childrenSet`. */
export function restrictedChildrenSet(folderId: number): OrderedSet {
  return { family: orderedFamily.restrictedChildren, group: folderId };
}

/** A user's trash, newest first; keys by `newestFirstKey`. */
export function trashSet(ownerId: number): OrderedSet {
  return { family: orderedFamily.trash, group: ownerId };
}

/** The entries that a collaborator has moved to other owners' trashes; keys by `idKey`. */
export function trashedByCollaboratorSet(userId: number): OrderedSet {
  return { family: orderedFamily.trashedByCollaborator, group: userId };
}

/** Returns whether an entry has shares or links of its own. Shares and links on ancestor folders do not count. */
export function hasSharesOrLinks({ shareCount, linkCount }: EntryRecord): boolean {
  return shareCount !== undefined || linkCount !== undefined;
}

/**
 * Records that a trash was emptied. Entries that were trashed up to the leader time `throughMs` are hidden from the
 * owner and deleted in the background.
 */
export interface EmptiedRecord {
  readonly throughMs: number;
}

/** Emptied trashes; key: owner id. A row is removed once all the entries that it covers have been deleted. */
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

/** Deleted folders that still have children, and deleted files that still have versions; keys by `idKey`. */
export const purgingSet: OrderedSet = { family: orderedFamily.purging, group: 0 };
