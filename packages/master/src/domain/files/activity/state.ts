import { idPart } from "../../store/key-codec.ts";
import { orderedFamily, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";
import { listOf, nested, record, text, uint } from "../../store/value-codec.ts";

/** Actions on one entry; or the files that were added to one folder; or what a full row has only counted. */
export interface ActivityItem {
  /** Of added files, the first. 0 = it is only counted. */
  readonly entryId: number;
  /** The range of the ids of added files; otherwise 0. */
  readonly firstFileId: number;
  readonly lastFileId: number;
  /** Its name then. Empty once it was deleted permanently. */
  readonly name: string;
  readonly formerName: string;
  readonly count: number;
  /** How many of `count` are folders. */
  readonly folderCount: number;
  /** Where it happened; for a move, the target. */
  readonly folderId: number;
  /** Those that had shares then, among the entry, that folder and the folders above. */
  readonly sharedIds: readonly number[];
  /** The same two for the folder that a move left. */
  readonly sourceFolderId: number;
  readonly sourceSharedIds: readonly number[];
  /** Who got or lost something, and the role. For a move between two owners it is the other owner. */
  readonly granteeId: number;
  readonly role: number;
  /** Leader time of the first action. */
  readonly atMs: number;
  /** The date of the last action, and its place among all of this owner. */
  readonly datedAtMs: number;
  readonly sequence: number;
}

/** Actions of one kind by one actor in a short time. */
export interface ActivityRow {
  readonly kind: string;
  /** Leader time of the first and of the last action. */
  readonly firstAtMs: number;
  readonly lastAtMs: number;
  /** The name that the visitor of a link gave. */
  readonly sender: string;
  readonly items: readonly ActivityItem[];
}

/** What happened to an owner's files; key: owner, actor, a running number. */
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
        granteeId: uint,
        role: uint,
        atMs: uint,
        datedAtMs: uint,
        sequence: uint,
      }),
    ),
  }),
});

/** The rows of one actor: those with the numbers from `first` to before `next`. */
export interface ActorRows {
  readonly actorId: number;
  readonly first: number;
  readonly next: number;
  readonly itemCount: number;
}

export interface OwnerActivity {
  /** Of the last action. */
  readonly sequence: number;
  /** Leader time of the next tidying. */
  readonly tidyAtMs: number;
  readonly actors: readonly ActorRows[];
}

/** Which rows `activityTable` has; key: owner. */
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

/** So long the name of a permanently deleted entry can stay. */
export const tidyIntervalMs = 86_400_000;

/** All rows of an owner, each actor's oldest first. */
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
