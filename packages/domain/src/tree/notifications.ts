/**
 * The notification tables. They hold the inbox of each person and group, and record which notifications have been read
 * or sent by e-mail.
 */
import type { Role } from "@holdfast/proto/model/v1/model";
import { idPart } from "../store/key-codec.ts";
import { orderedFamily, orderedInsert, orderedRemove, type OrderedSet } from "../store/ordered-index.ts";
import { defineTable, type TableReader, type Tables } from "../store/tables.ts";
import { idKey, oldestFirstKey } from "../store/time-key.ts";
import { enumeration, flag, later, listOf, nested, optionalIds, record, text, uint } from "../store/value-codec.ts";

/** A notification in an inbox. It stores only ids, because the names are looked up separately for each reader. */
export interface StoredNotification {
  /** The notification's position in the cluster-wide sequence `notificationCounter`. */
  readonly number: number;
  /** The name of a `NotificationKind`. */
  readonly kind: string;
  /** The leader time, which is used for comparisons. */
  readonly atMs: number;
  /** The date that readers are shown. */
  readonly datedAtMs: number;
  /** Identifies who caused the notification (see `activity/log/actors.ts`). */
  readonly actorId: number;
  /** The name that a link's visitor entered. For other actors, this is `Notice.detail` as text, or empty. */
  readonly sender: string;
  readonly entryId: number;
  readonly role: Role;
  /** How many times the event has happened since the recipient last read the notification. */
  readonly count: number;
  /** The comment thread that the notification opens, or 0. */
  readonly threadId: number;
}

/** A nested record cannot gain fields, so the thread ids are stored in a second list with the same order. */
const inboxCodec = record<{
  readonly notifications: readonly Omit<StoredNotification, "threadId">[];
  readonly threadIds: readonly number[] | undefined;
}>({
  notifications: listOf(
    nested({
      number: uint,
      kind: text,
      atMs: uint,
      datedAtMs: uint,
      actorId: uint,
      sender: text,
      entryId: uint,
      role: enumeration(),
      count: uint,
    }),
  ),
  threadIds: later(optionalIds),
});

/**
 * The notifications of a person or a group, newest first; key: user id or group id. A person also sees the
 * notifications in the inboxes of their groups.
 */
export const inboxTable = defineTable({
  name: "inbox",
  tag: 0x5b,
  keyParts: [idPart],
  value: {
    encode({ notifications }: { readonly notifications: readonly StoredNotification[] }) {
      const threadIds = notifications.map(({ threadId }) => threadId);
      return inboxCodec.encode({ notifications, threadIds: threadIds.some(Boolean) ? threadIds : undefined });
    },
    decode(bytes) {
      const { notifications, threadIds } = inboxCodec.decode(bytes);
      return {
        notifications: notifications.map((one, position) => ({ ...one, threadId: threadIds?.[position] ?? 0 })),
      };
    },
  },
});

/** Tracks which of a recipient's notifications have been read or e-mailed, and when the next e-mail is due. */
export interface Recipient {
  readonly readThroughNumber: number;
  readonly emailedThroughNumber: number;
  readonly refusesEmails: boolean;
  /** The leader time at which the next e-mail is due, or 0 if the recipient is not in `waitingEmailsSet`. */
  readonly dueAtMs: number;
  /** The leader times at which the most recent e-mails were sent, oldest first. */
  readonly emailedAtMs: readonly number[];
  /** For a group, the id of the last member who was queued for an e-mail. */
  readonly lastQueuedId: number;
  /** For a group, whether all members must be queued again after the last member has been queued. */
  readonly isQueuedAgain: boolean;
}

/** The state of each recipient; key: the id of a person or a group. Read it with `recipientOf`. */
export const recipientTable = defineTable({
  name: "recipient",
  tag: 0x5f,
  keyParts: [idPart],
  value: record<Recipient>({
    readThroughNumber: uint,
    emailedThroughNumber: uint,
    refusesEmails: flag,
    dueAtMs: uint,
    emailedAtMs: listOf(uint),
    lastQueuedId: uint,
    isQueuedAgain: flag,
  }),
});

const newRecipient = recipientTable.value.decode(new Uint8Array(0));

/** Stores the number of the newest notification. */
export const notificationCounter = "notifications";

/** The people and groups that are waiting for an e-mail; keys by `oldestFirstKey` of `dueAtMs`. */
export const waitingEmailsSet: OrderedSet = { family: orderedFamily.notificationEmails, group: 0 };

/** The people whose e-mail is due, so that a gateway may claim and send it; keys by `idKey`. */
export const dueEmailsSet: OrderedSet = { family: orderedFamily.notificationEmails, group: 1 };

/** Returns a recipient's row, or the default values if no row is stored. */
export function recipientOf(tables: TableReader, id: number): Recipient {
  return tables.get(recipientTable, [id]) ?? newRecipient;
}

/** Changes a recipient's row, and updates `waitingEmailsSet` to match. */
export function changeRecipient(tables: Tables, id: number, change: Partial<Recipient>): void {
  const before = recipientOf(tables, id);
  const after = { ...before, ...change };
  tables.set(recipientTable, [id], after);
  if (before.dueAtMs === after.dueAtMs) return;
  if (before.dueAtMs !== 0) orderedRemove(tables, waitingEmailsSet, oldestFirstKey(before.dueAtMs, id));
  if (after.dueAtMs !== 0) orderedInsert(tables, waitingEmailsSet, oldestFirstKey(after.dueAtMs, id));
}

/** Deletes the notification rows of a removed person or group. */
export function forgetRecipient(tables: Tables, id: number): void {
  tables.delete(inboxTable, [id]);
  if (tables.get(recipientTable, [id]) === undefined) return;
  changeRecipient(tables, id, { dueAtMs: 0 });
  orderedRemove(tables, dueEmailsSet, idKey(id));
  tables.delete(recipientTable, [id]);
}
