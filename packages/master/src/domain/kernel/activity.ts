/** The types with which an event declares the activity that users see. `files/activity` stores and lists it (ADR 49). */
import type { TableReader } from "../store/tables.ts";

/** The part of an event's declaration that records one kind of activity. */
export interface ActivityRule<E> {
  readonly kind: ActivityKind;
  /** Reads the tables as they are before the event. Returns undefined if there is nothing to record this time. */
  readonly action: (event: E, tables: TableReader) => Action | undefined;
}

/** One thing that was done to a file or folder. `actionOn` builds it for an entry that exists. */
export interface Action {
  /** The account or team folder in whose activity it is stored. */
  readonly ownerId: number;
  readonly entryId: number;
  readonly name: string;
  readonly formerName?: string;
  readonly isFolder: boolean;
  /** Whether the entry has shares of its own, or is about to get one. */
  readonly isShared: boolean;
  /** The folder in which it happened, or the target of a move. Undefined for a root folder. */
  readonly folder: ActionFolder | undefined;
  /** The folder that a move left. */
  readonly source?: ActionFolder | undefined;
  /** The other person or group that is involved, and the role that they get. */
  readonly granteeId?: number;
  readonly role?: number;
  /** Who did it, if that is not the actor of the batch. */
  readonly actorId?: number;
  /** The name that a link's visitor gave. A visitor's actions are recorded only if they have it, even if it is empty. */
  readonly sender?: string;
}

/** What activity needs to know about a folder. A `LocatedEntry` has these fields. */
export interface ActionFolder {
  readonly entryId: number;
  readonly entry: { readonly isTransient?: boolean | undefined };
  readonly ancestorIds: readonly number[];
  readonly sharedIds: readonly number[];
}

/** A kind of activity. Its name, `grouping` and `grantsAccess` shape stored rows, so they must never change. */
export interface ActivityKind {
  /** The API reports it as `ActivityLine.kind`. */
  readonly name: string;
  /**
   * How actions that follow each other are combined.
   * - "separate": each action is stored, and has a line of its own.
   * - "byEntry": each action is stored, and those with the same entry and role share a line.
   * - "summary": more than three share a line, and beyond a limit they are only counted.
   * - "repeats": like "summary", and repeated actions on one entry are stored as one item.
   * - "additions": like "summary", and the files of one folder are stored as a range of ids.
   */
  readonly grouping: "separate" | "byEntry" | "summary" | "repeats" | "additions";
  /** By default, everyone who can read the entry sees the line. */
  readonly visibleTo?: "managers" | "owner";
  /** The action creates a share, so the grantee sees it although they see nothing that happened earlier. */
  readonly grantsAccess?: true;
  /** The action has a source and a target folder, and a reader may know only one of them. */
  readonly isMove?: true;
  /** The sentence without its subject and full stop, such as "added 3 files to “Trips”". */
  readonly sentence: (phrases: ActivityPhrases) => string;
}

/** The parts of a sentence. They contain only what the reader may know. */
export interface ActivityPhrases {
  /** The entry's name in quotation marks, or a count such as "3 files and 1 folder". */
  readonly what: string;
  /** The people and groups that are involved, such as "you and the group Sales". */
  readonly whom: string;
  /** " to “Trips”" for the preposition "to". Empty if the folder is unknown or obvious, or if there are several. */
  readonly folder: (preposition: string) => string;
  /** The same for the folder that a move left. */
  readonly source: (preposition: string) => string;
  readonly actorId: number;
  /** The details if the line is about a single entry. A name is empty if the reader may not know it. */
  readonly single:
    | (Required<Pick<Action, "name" | "formerName" | "isFolder" | "granteeId" | "role">> & { readonly count: number })
    | undefined;
}

/** All declared kinds of activity, by name. */
export type ActivityKinds = ReadonlyMap<string, ActivityKind>;
