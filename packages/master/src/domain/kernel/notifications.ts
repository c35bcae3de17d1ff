/** The types with which an event declares whom it notifies. `files/notifications` stores and sends them (ADR 49). */
import type { Phrase } from "@holdfast/base";
import type { TableReader } from "../store/tables.ts";

/** The part of an event's declaration that sends one kind of notification. */
export interface NotificationRule<E> {
  readonly kind: NotificationKind;
  /**
   * Reads the tables as they are before the event. Returns undefined if nobody is notified this time. `actorId` is the
   * account that sent the command, or `clusterActorId`.
   */
  readonly notice: (event: E, tables: TableReader, actorId: number) => Notice | undefined;
}

/** A notification before it is put into the inboxes of its recipients. */
export interface Notice {
  /** People and groups. Keep the list short, because each recipient adds rows to the batch. */
  readonly recipientIds: readonly number[];
  readonly entryId: number;
  /** Who did it, if that is not the actor of the batch. */
  readonly actorId?: number;
  /** The name that a link's visitor gave. */
  readonly sender?: string;
  readonly role?: number;
}

/** A kind of notification. Everything but `sentence`, `roleMin` and `target` shapes stored rows, so it must never change. */
export interface NotificationKind {
  /** The API reports it as `Notification.kind`. */
  readonly name: string;
  /** The sentence without its subject and full stop. Undefined hides the notification from this reader. */
  readonly sentence: (notice: ShownNotice, tables: TableReader) => Phrase | undefined;
  /** The role that the reader must still have on the entry. By default, it is enough that they can read it. */
  readonly roleMin?: number;
  /** For an entry that the reader can't open yet. It replaces the check of their role; undefined hides it. */
  readonly target?: (tables: TableReader, notice: AddressedNotice) => NoticeTarget | undefined;
  /** By default, people are not notified of what their own account did. */
  readonly notifiesActor?: true;
  /** The e-mail waits this long, so that it can report more of the same. */
  readonly emailDelayMs?: number;
  /** The same notification is not sent again within this time. */
  readonly quietForMs?: number;
}

/** A stored notification and the person who reads it. */
export interface AddressedNotice {
  readonly readerId: number;
  /** The reader, or one of their groups. */
  readonly recipientId: number;
  readonly actorId: number;
  readonly entryId: number;
  readonly role: number;
  /** How often it has happened since the reader last read it. */
  readonly count: number;
}

/** What a notification is about, as its reader sees that. */
export interface NoticeTarget {
  /** The name of the file or folder, in quotation marks. */
  readonly item: Phrase | string;
  readonly ownerId: number;
  /** Where the notification leads: see `holdfast.master.v1.Notification`. */
  readonly place: { readonly entryId: number; readonly folderId: number; readonly path: string };
}

/** Everything that the sentence of a notification can use. */
export type ShownNotice = AddressedNotice & NoticeTarget;

/** All declared kinds of notification, by name. */
export type NotificationKinds = ReadonlyMap<string, NotificationKind>;
