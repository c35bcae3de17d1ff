/**
 * The tables that store activity. Rows are grouped by owner and actor, so an upload changes only two rows, however deep
 * its folder is.
 */
import { dayMs } from "@holdfast/base";
import type { Role } from "@holdfast/proto/model/v1/model";
import { idPart } from "../../store/key-codec.ts";
import { orderedFamily, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";
import { enumeration, later, listOf, nested, optionalUint, record, text, uint } from "../../store/value-codec.ts";

/**
 * One item in an activity row. An item describes either the actions on one entry or the files added to one folder. When
 * the row is full, additional actions are recorded in items that only have a count and do not name an entry.
 */
export interface ActivityItem {
  /** The entry's id. For added files, this is the id of the first file. It is 0 if the item only counts actions. */
  readonly entryId: number;
  /** The lowest and the highest id of the added files. Both are 0 if the item is not about added files. */
  readonly firstFileId: number;
  readonly lastFileId: number;
  /** The entry's name at the time of the action. It is erased after the entry is deleted permanently. */
  readonly name: string;
  readonly formerName: string;
  readonly count: number;
  /** How many of the `count` actions concern folders. */
  readonly folderCount: number;
  /** The folder in which the action happened, or the target of a move. */
  readonly folderId: number;
  /** The ids of the entry and its ancestors that had shares at the time of the action. */
  readonly sharedIds: readonly number[];
  /** The folder that a moved entry came from. */
  readonly sourceFolderId: number;
  /** The ids of the source folder and its ancestors that had shares at the time of the move. */
  readonly sourceSharedIds: readonly number[];
  /** The other person or group involved in the action. For a move between owners, this is the other owner. */
  readonly otherPartyId: number;
  /** The role that the grantee was given, or 0 if the action gave no role. */
  readonly role: Role;
  /** Leader time of the first action. */
  readonly firstAtMs: number;
  /** The date that is shown for the last action. */
  readonly lastDatedAtMs: number;
  /** The position of the last action among all actions in this owner's files. */
  readonly sequence: number;
}

/** Returns whether an item only counts actions in a full row, without naming an entry. */
export function isCounter({ entryId }: ActivityItem): boolean {
  return entryId === 0;
}

/** Returns a copy of an item that keeps the action count but no longer names the entry. */
export function asCounter(item: ActivityItem): ActivityItem {
  return { ...item, entryId: 0, name: "", formerName: "" };
}

/** Returns whether an item describes or counts files that were added to a folder. */
export function hasAddedFiles({ lastFileId }: ActivityItem): boolean {
  return lastFileId !== 0;
}

/** Returns whether an item's action involved a grantee or another owner. */
export function hasOtherParty({ otherPartyId }: ActivityItem): boolean {
  return otherPartyId !== 0;
}

/** A group of actions of the same kind that one actor performed within a short time. */
export interface ActivityRow {
  /** The name of an `ActivityKind`. */
  readonly kind: string;
  /** Leader time of the first and of the last action. */
  readonly firstAtMs: number;
  readonly lastAtMs: number;
  /** The name that a link's visitor entered, or empty for other actors. */
  readonly sender: string;
  readonly items: readonly ActivityItem[];
  /**
   * The `Changer` of the actions, which is recorded from feature level 10. Zero is stored as undefined. `changerId`
   * differs from the actor's id for the visitors of a link.
   */
  readonly changerId?: number | undefined;
  readonly deviceId?: number | undefined;
  /** The date of the first action, if it differs from `firstAtMs`. It is recorded together with `changerId`. */
  readonly firstDatedAtMs?: number | undefined;
  /** See `Action.versionAtMs`. Actions on different versions never share a row. */
  readonly versionAtMs?: number | undefined;
}

/** The activity in each owner's files; key: owner id, actor id, row number. */
export const activityTable = defineTable({
  name: "activity",
  tag: 0x3f,
  keyParts: [idPart, idPart, idPart],
  value: record<ActivityRow>({
    kind: text,
    firstAtMs: uint,
    lastAtMs: uint,
    sender: text,
    items: listOf(
      nested<ActivityItem>({
        entryId: uint,
        firstFileId: uint,
        lastFileId: uint,
        name: text,
        formerName: text,
        count: uint,
        folderCount: uint,
        folderId: uint,
        sharedIds: listOf(uint),
        sourceFolderId: uint,
        sourceSharedIds: listOf(uint),
        otherPartyId: uint,
        role: enumeration(),
        firstAtMs: uint,
        lastDatedAtMs: uint,
        sequence: uint,
      }),
    ),
    changerId: later(optionalUint),
    deviceId: later(optionalUint),
    firstDatedAtMs: later(optionalUint),
    versionAtMs: later(optionalUint),
  }),
});

/** The rows of one actor, which are numbered from `first` up to, but not including, `next`. */
export interface ActorRows {
  readonly actorId: number;
  readonly first: number;
  readonly next: number;
  readonly itemCount: number;
}

/** The index of an owner's activity. */
export interface OwnerActivity {
  /** The sequence number of the last action. */
  readonly sequence: number;
  /** The leader time of the next cleanup. */
  readonly tidyAtMs: number;
  readonly actors: readonly ActorRows[];
}

/** Lists the rows that each owner has in `activityTable`; key: owner id. */
export const ownerActivityTable = defineTable({
  name: "ownerActivity",
  tag: 0x5a,
  keyParts: [idPart],
  value: record<OwnerActivity>({
    sequence: uint,
    tidyAtMs: uint,
    actors: listOf(nested<ActorRows>({ actorId: uint, first: uint, next: uint, itemCount: uint })),
  }),
});

/** The owners that have activity; keys by `oldestFirstKey` of `tidyAtMs`. */
export const tidyingSet: OrderedSet = { family: orderedFamily.activityTidying, group: 0 };

/** How often an owner's activity is cleaned up. The name of a permanently deleted entry can remain for this long. */
export const tidyIntervalMs = dayMs;

/** Yields all rows of an owner, grouped by actor, with each actor's oldest row first. */
export function* activityRowsOf(
  tables: TableReader,
  ownerId: number,
): Generator<{ readonly actorId: number; readonly number: number; readonly row: ActivityRow }> {
  for (const { actorId, first, next } of tables.get(ownerActivityTable, [ownerId])?.actors ?? [])
    for (let number = first; number < next; number++) {
      const row = tables.get(activityTable, [ownerId, actorId, number]);
      if (row !== undefined) yield { actorId, number, row };
    }
}
