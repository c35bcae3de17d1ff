import { idPart } from "../../store/key-codec.ts";
import { orderedFamily, orderedInsert, orderedRemove, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { idKey, oldestFirstKey } from "../../store/time-key.ts";
import { flag, listOf, nested, record, text, uint } from "../../store/value-codec.ts";

/** It holds no name of an entry: those are looked up for each reader. */
export interface StoredNotification {
  /** From `notificationCounter`. */
  readonly number: number;
  /** See `holdfast.master.v1.Notification`. */
  readonly kind: string;
  /** Leader time, and the date that is shown. */
  readonly atMs: number;
  readonly datedAtMs: number;
  /** As in activity. */
  readonly actorId: number;
  readonly sender: string;
  readonly entryId: number;
  readonly role: number;
  /** Of received files. */
  readonly count: number;
}

/** The notifications of a person or a group, newest first; key: their id. Members read those of their groups. */
export const inboxTable = defineTable({
  name: "inbox",
  tag: 0x5b,
  keyParts: [idPart],
  value: record<{ readonly notifications: readonly StoredNotification[] }>({
    notifications: listOf(
      nested<StoredNotification>({
        number: uint,
        kind: text,
        atMs: uint,
        datedAtMs: uint,
        actorId: uint,
        sender: text,
        entryId: uint,
        role: uint,
        count: uint,
      }),
    ),
  }),
});

/** How far a person or a group has been told. */
export interface Recipient {
  readonly readThroughNumber: number;
  readonly emailedThroughNumber: number;
  readonly refusesEmails: boolean;
  /** Leader time of its key in `waitingEmailsSet`; 0 = it has none. */
  readonly dueAtMs: number;
  /** Leader times of the last e-mails, oldest first. */
  readonly emailedAtMs: readonly number[];
  /** Of a group: the last member who was queued for an e-mail, and whether all must be gone through again. */
  readonly lastQueuedId: number;
  readonly isQueuedAgain: boolean;
}

/** Key: the id of a person or a group. */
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

const untold = recipientTable.value.decode(new Uint8Array(0));

/** Counter with the number of the newest notification. */
export const notificationCounter = "notifications";

/** People and groups that wait for an e-mail; keys by `oldestFirstKey` of `dueAtMs`. */
export const waitingEmailsSet: OrderedSet = { family: orderedFamily.notificationEmails, group: 0 };

/** People whose e-mail a gateway may claim; keys by `idKey`. */
export const dueEmailsSet: OrderedSet = { family: orderedFamily.notificationEmails, group: 1 };

/** The row, or that of somebody who was never told anything. */
export function recipientOf(tables: TableReader, id: number): Recipient {
  return tables.get(recipientTable, [id]) ?? untold;
}

/** Changes a recipient's row, and their place in `waitingEmailsSet` with it. */
export function changeRecipient(tables: Tables, id: number, change: Partial<Recipient>): void {
  const before = recipientOf(tables, id);
  const after = { ...before, ...change };
  tables.set(recipientTable, [id], after);
  if (before.dueAtMs === after.dueAtMs) return;
  if (before.dueAtMs !== 0) orderedRemove(tables, waitingEmailsSet, oldestFirstKey(before.dueAtMs, id));
  if (after.dueAtMs !== 0) orderedInsert(tables, waitingEmailsSet, oldestFirstKey(after.dueAtMs, id));
}

/** When a person or a group is removed. Without any rows it writes nothing, so that old logs keep their state hash. */
export function forgetRecipient(tables: Tables, id: number): void {
  if (tables.get(inboxTable, [id]) !== undefined) tables.delete(inboxTable, [id]);
  if (tables.get(recipientTable, [id]) === undefined) return;
  changeRecipient(tables, id, { dueAtMs: 0 });
  orderedRemove(tables, dueEmailsSet, idKey(id));
  tables.delete(recipientTable, [id]);
}
