/** The types with which an event declares the activity that users see. `files/activity` stores and lists it (ADR 49). */
import { phrase, type Phrase } from "@holdfast/base";
import type { TableReader } from "../store/tables.ts";

/** The part of an event's declaration that records one kind of activity. */
export interface ActivityRule<E> {
  readonly kind: ActivityKind;
  /** Reads the tables as they are before the event. Returns undefined if there is nothing to record this time. */
  readonly action: (event: E, tables: TableReader) => Action | undefined;
}

/** An action on a file or folder. `actionOn` builds the action for an entry that exists. */
export interface Action {
  /** The account or team folder that stores the action in its activity. */
  readonly ownerId: number;
  readonly entryId: number;
  readonly name: string;
  readonly formerName?: string;
  readonly isFolder: boolean;
  /** Whether the entry has shares of its own, or is about to get one. */
  readonly isShared: boolean;
  /** The folder in which the action happened, or the target of a move. Undefined for a root folder. */
  readonly folder: ActionFolder | undefined;
  /** The folder that the entry was moved out of. */
  readonly source?: ActionFolder | undefined;
  /** The other person or group involved in the action, and the role granted to that person or group. */
  readonly granteeId?: number;
  readonly role?: number;
  /** The account that performed the action, if it differs from the actor of the batch. */
  readonly actorId?: number;
  /** The name that a link's visitor entered, which can be empty. A visitor's action is recorded only if this is set. */
  readonly sender?: string;
}

/** The fields of a folder that are needed to record activity. A `LocatedEntry` has these fields. */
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
  /** The sentence uses `people` as the subject of a clause, so the reader is "you" rather than "yourself". */
  readonly hasPeopleAsSubject?: true;
  /** By default, everyone who can read the entry sees the line. */
  readonly visibleTo?: "managers" | "owner";
  /**
   * Set if the action creates a share. The grantee then sees this action, although they cannot see any earlier
   * activity.
   */
  readonly grantsAccess?: true;
  /** Set if the action has both a source and a target folder. A reader may be allowed to see only one of the two. */
  readonly isMove?: true;
  /**
   * The sentence without its subject and full stop, such as "added 3 files to “Trips”". It is shown after the name of
   * the actor, so translations use the third person singular.
   */
  readonly sentence: (parts: SentenceParts) => Phrase;
}

/** The values for the sentence of an activity line. They contain only information that the reader may see. */
export interface SentenceParts {
  /** The item's name in quotation marks, or a count such as "3 files and 1 folder". */
  readonly items: Phrase | string;
  /** The people and groups that are involved, such as "Ada and the group Sales". */
  readonly people: Phrase | string;
  /** The folder's name in quotation marks. Undefined if the folder is unknown or obvious, or if there are several. */
  readonly folder: Phrase | string | undefined;
  /** Like `folder`, but for the folder that the items were moved out of. */
  readonly source: Phrase | string | undefined;
  readonly actorId: number;
  /** The details if the line is about a single entry. A name is empty if the reader may not know it. */
  readonly single:
    | (Required<Pick<Action, "name" | "formerName" | "isFolder" | "granteeId" | "role">> & { readonly count: number })
    | undefined;
}

/** All declared kinds of activity, by name. */
export type ActivityKinds = ReadonlyMap<string, ActivityKind>;

/** Puts a name in the quotation marks of the reader's language. */
export function quoted(name: string): Phrase {
  return phrase("“{name}”", { name });
}
