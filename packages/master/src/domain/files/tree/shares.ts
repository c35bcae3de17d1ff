/** The tables and indexes of shares. */
import { accessEpochField, type Credential } from "../../kernel/suspension.ts";
import { idPart, textPart } from "../../store/key-codec.ts";
import { orderedFamily, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable } from "../../store/tables.ts";
import { later, listOf, nested, record, text, uint } from "../../store/value-codec.ts";

/** The access that one person or group has to an entry and to everything below it. */
export interface ShareRecord extends Credential {
  /** One of `roles`, below that of the owner. */
  readonly role: number;
  /** Who added it, or last raised or confirmed it. The share does not depend on that account. */
  readonly userId: number;
  /** Leader time at which it was created. */
  readonly atMs: number;
  /** Its name in "Shared with me" while the entry is named `aliasOf`. If it is empty, the entry's name is used. */
  readonly alias: string;
  readonly aliasOf: string;
}

/** Shares; key: entry, grantee (a person or a group). An entry's row counts them, so most lookups never get here. */
export const shareTable = defineTable({
  name: "share",
  tag: 0x17,
  keyParts: [idPart, idPart],
  value: record<ShareRecord>({
    role: uint,
    userId: uint,
    atMs: uint,
    alias: later(text),
    aliasOf: later(text),
    accessEpoch: accessEpochField,
  }),
});

/** An entry with shares, and the leader time since which it has had them under its present name. */
export interface NamedShare {
  readonly entryId: number;
  readonly sinceMs: number;
}

/** The entries with shares whose names could collide in somebody's "Shared with me"; key: `nameFamilyOf`. */
export const nameFamilyTable = defineTable({
  name: "sharedNames",
  tag: 0x18,
  keyParts: [textPart],
  value: record<{ readonly entries: readonly NamedShare[] }>({
    entries: listOf(nested<NamedShare>({ entryId: uint, sinceMs: uint })),
  }),
});

/** An entry that a person hid, and the leader time at which they did. */
export interface HiddenShare {
  readonly entryId: number;
  readonly atMs: number;
}

/** The received shares that a person has hidden; key: user id. `hiddenFor` says which of them still count. */
export const hiddenSharesTable = defineTable({
  name: "hiddenShares",
  tag: 0x19,
  keyParts: [idPart],
  value: record<{ readonly entries: readonly HiddenShare[] }>({
    entries: listOf(nested<HiddenShare>({ entryId: uint, atMs: uint })),
  }),
});

/** Counter of the rows in `shareTable`. */
export const shareCounter = "shares";

/** The grantees of an entry; keys by `idKey`. */
export function granteesSet(entryId: number): OrderedSet {
  return { family: orderedFamily.granteesOfEntry, group: entryId };
}

/** The entries that are shared with a person or a group; keys by `idKey`. */
export function receivedSet(granteeId: number): OrderedSet {
  return { family: orderedFamily.entriesOfGrantee, group: granteeId };
}

/** The entries with this `ownerId` that have shares or links; keys by `idKey`. */
export function sharedBySet(ownerId: number): OrderedSet {
  return { family: orderedFamily.sharedOfOwner, group: ownerId };
}

/** What a person has put into the trash of others; keys by `idKey`. */
export function trashedByGuestSet(userId: number): OrderedSet {
  return { family: orderedFamily.trashedByGuest, group: userId };
}

/** Entries that were deleted permanently and still have shares; keys by `idKey`. */
export const goneEntriesSet: OrderedSet = { family: orderedFamily.orphanedShares, group: 0 };

/** Grantees that were removed and still have shares; keys by `idKey`. */
export const goneGranteesSet: OrderedSet = { family: orderedFamily.orphanedShares, group: 1 };
