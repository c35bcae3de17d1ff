/**
 * Sends notifications by e-mail. Each recipient is queued with the earliest time at which another e-mail may be sent to
 * them. At that time, the leader marks the e-mail as due. A gateway's job then claims and sends it.
 */
import { dayMs, minuteMs, ok } from "@holdfast/base";
import { ListDueEmailsResponseSchema, type ListDueEmailsResponse } from "@holdfast/proto/master/v1/activity";
import { messageOf } from "@holdfast/proto/plain";
import { isRunning, readJob, type JobRules } from "../../cluster/jobs/state.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult, Decision } from "../../kernel/decision.ts";
import { isDirectoryAccount } from "../../kernel/directory.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import type { EvolveContext } from "../../kernel/evolve-context.ts";
import { batchCostMax, type Slices } from "../../kernel/feature.ts";
import { groupTable, membersSet } from "../../kernel/groups.ts";
import { areGuestsOff, isGuest } from "../../kernel/guests.ts";
import type { NotificationKind, NotificationKinds } from "../../kernel/notifications.ts";
import { invalid, unchanged } from "../../kernel/refusals.ts";
import { inOneStep, mapInSlices } from "../../kernel/sequences.ts";
import { readCounter } from "../../kernel/state.ts";
import { languagesOf, usersTable } from "../../kernel/users.ts";
import { orderedCount, orderedHas, orderedInsert, orderedPageAfter, orderedRemove } from "../../store/ordered-index.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { idAtEnd, idKey } from "../../store/time-key.ts";
import { firstIds } from "../../tree/entries/ids.ts";
import {
  changeRecipient,
  dueEmailsSet,
  inboxTable,
  notificationCounter,
  recipientOf,
  waitingEmailsSet,
  type StoredNotification,
} from "../../tree/notifications.ts";
import { notificationsFor, newestNumberOf } from "./inbox.ts";

/** The shortest time between two e-mails to one person. An e-mail reports all new notifications together. */
export const emailPauseMs = 10 * minuteMs;
/** The maximum number of e-mails that one person receives in any 24 hours. */
export const dailyEmailsMax = 10;
const claimedAtOnceMax = 20;

type Urgency = Pick<NotificationKind, "isUrgent">;

/**
 * Queues an e-mail for a person or a group. The e-mail is due at the leader time `fromMs`, or later if the recipient
 * would otherwise get e-mails too often and the e-mail is not urgent.
 */
export function queueEmail(tables: Tables, recipientId: number, fromMs: number, { isUrgent }: Urgency = {}): void {
  const { refusesEmails, dueAtMs, emailedAtMs, lastQueuedId } = recipientOf(tables, recipientId);
  // If e-mails are already being queued for this group's members, the group is processed again afterwards.
  if (lastQueuedId !== 0) return changeRecipient(tables, recipientId, { isQueuedAgain: true });
  if (refusesEmails || orderedHas(tables, dueEmailsSet, idKey(recipientId))) return;
  const afterPauseMs = (emailedAtMs.at(-1) ?? -Infinity) + emailPauseMs;
  const nextDayMs = (emailedAtMs.at(-dailyEmailsMax) ?? -Infinity) + dayMs;
  // The time must be at least 1, because a `dueAtMs` of 0 means that no e-mail is queued.
  const allowedAtMs = Math.max(1, fromMs, ...(isUrgent ? [] : [afterPauseMs, nextDayMs]));
  if (dueAtMs === 0 || allowedAtMs < dueAtMs) changeRecipient(tables, recipientId, { dueAtMs: allowedAtMs });
}

/**
 * Decides the controller's next step. If a group's e-mail is due, the step queues e-mails for the next members of that
 * group. Otherwise, it marks the e-mails of individual people as due.
 */
export function decideDueEmails(tables: TableReader, atMs: number): Decision {
  const ids = firstIds(tables, waitingEmailsSet, batchCostMax).filter((id) => recipientOf(tables, id).dueAtMs <= atMs);
  const [groupId] = ids.filter((id) => tables.get(groupTable, [id]) !== undefined);
  const events: DomainEvent[] = [];
  if (groupId !== undefined) {
    const key = idKey(recipientOf(tables, groupId).lastQueuedId);
    const userIds = orderedPageAfter(tables, membersSet(groupId), { key, limit: batchCostMax }).map(idAtEnd);
    events.push({ kind: "groupEmailsQueued", groupId, userIds, isDone: userIds.length < batchCostMax });
  } else if (ids.length > 0) events.push({ kind: "emailsFellDue", userIds: ids });
  return { events, outcome: {} };
}

/** Queues e-mails for some members of a group, and stores the member after which the next step continues. */
export function evolveGroupEmailsQueued(
  tables: Tables,
  kinds: NotificationKinds,
  { groupId, userIds, isDone }: EventOf<"groupEmailsQueued">,
  { atMs }: EvolveContext,
): void {
  // The members' own pauses must not delay an urgent notification that the group has just received.
  const inbox = tables.get(inboxTable, [groupId])?.notifications ?? [];
  for (const userId of userIds) queueEmail(tables, userId, atMs, urgencyOf(tables, kinds, userId, inbox));
  if (!isDone) return changeRecipient(tables, groupId, { lastQueuedId: userIds.at(-1) ?? 0 });
  const dueAtMs = recipientOf(tables, groupId).isQueuedAgain ? atMs : 0;
  changeRecipient(tables, groupId, { dueAtMs, lastQueuedId: 0, isQueuedAgain: false });
}

/** Returns whether any of these notifications is urgent and has not been e-mailed to a person. */
function urgencyOf(
  tables: TableReader,
  kinds: NotificationKinds,
  userId: number,
  notifications: readonly StoredNotification[],
): Urgency {
  const urgent = notifications.find(({ kind }) => kinds.get(kind)?.isUrgent === true);
  const isUnsent = urgent !== undefined && urgent.number > recipientOf(tables, userId).emailedThroughNumber;
  return isUnsent ? { isUrgent: true } : {};
}

/** Moves people from `waitingEmailsSet` to `dueEmailsSet`. */
export function evolveEmailsFellDue(tables: Tables, { userIds }: EventOf<"emailsFellDue">): void {
  for (const userId of userIds) {
    changeRecipient(tables, userId, { dueAtMs: 0 });
    orderedInsert(tables, dueEmailsSet, idKey(userId));
  }
}

/**
 * Returns the notifications that a person has not received by e-mail, and that are unread or urgent. The list is empty
 * if the person has turned e-mails off, or if their account is disabled or deleted. Alerts have their own e-mails.
 */
function* unsentFor(tables: TableReader, kinds: NotificationKinds, userId: number) {
  const { refusesEmails, readThroughNumber, emailedThroughNumber } = recipientOf(tables, userId);
  const user = tables.get(usersTable, [userId]);
  if (refusesEmails || user?.isDisabled !== false) return [];
  // Notifications quote names that users choose. They must not reach an outside address whose owner never signed in.
  if (isGuest(user) && (user.lastSignInAtMs === 0 || areGuestsOff(tables))) return [];
  // A person who has not accepted their invitation could not open the links yet.
  if (user.passwordHash === "" && user.lastSignInAtMs === 0 && !isDirectoryAccount(tables, userId)) return [];
  const unsent = yield* notificationsFor(tables, kinds, userId, ({ number }, kind) => {
    return number > emailedThroughNumber && (number > readThroughNumber || kind?.isUrgent === true);
  });
  return unsent.filter(({ kind }) => kind !== "alert");
}

/** One job sends all e-mails that are due. It is still needed while it sends the last ones that it has claimed. */
export const emailJobs: JobRules = {
  name: "emails",
  listWork: (tables) =>
    orderedCount(tables, dueEmailsSet) > 0 || isRunning(readJob(tables, emailJobs.name)) ? [{ subject: "" }] : [],
  describe: () => "Notification e-mail delivery",
};

/** Lists the next e-mails that a gateway may claim. */
export function* listDueEmails(tables: TableReader, kinds: NotificationKinds): Slices<ListDueEmailsResponse> {
  const emails = [];
  for (const userId of firstIds(tables, dueEmailsSet, claimedAtOnceMax)) {
    const notifications = yield* mapInSlices(yield* unsentFor(tables, kinds, userId), (one) => ({
      ...one,
      quote: one.quote ?? kinds.get(one.kind)?.quote?.(tables, one),
    }));
    emails.push({
      userId,
      address: tables.get(usersTable, [userId])?.email,
      notifications,
      ...languagesOf(tables, userId),
    });
    yield;
  }
  return messageOf(ListDueEmailsResponseSchema, { emails, throughNumber: readCounter(tables, notificationCounter) });
}

/** Assigns the requested e-mails to a gateway, unless another gateway has claimed them. Errors: `invalidArgument`. */
export function decideClaimEmails(
  tables: TableReader,
  kinds: NotificationKinds,
  command: CommandOf<"claimEmails">,
): DecideResult {
  if (command.userIds.length > claimedAtOnceMax)
    return invalid(`At most ${claimedAtOnceMax} e-mails can be claimed in one request`);
  const throughNumber = Math.min(command.throughNumber, readCounter(tables, notificationCounter));
  const dueIds = [...new Set(command.userIds)].filter((id) => orderedHas(tables, dueEmailsSet, idKey(id)));
  if (dueIds.length === 0) return unchanged;
  const userIds = dueIds.filter((id) =>
    inOneStep(unsentFor(tables, kinds, id)).some(({ number }) => number <= throughNumber),
  );
  const skippedUserIds = dueIds.filter((id) => !userIds.includes(id));
  const claimed = { kind: "emailsClaimed", userIds, skippedUserIds, throughNumber } as const;
  return ok({ events: [claimed], outcome: { claimedUserIds: userIds } });
}

/**
 * Records the e-mails as sent. If a person got another notification after the gateway listed the e-mails, a new e-mail
 * is queued for that person.
 */
export function evolveEmailsClaimed(
  tables: Tables,
  kinds: NotificationKinds,
  event: EventOf<"emailsClaimed">,
  { atMs }: EvolveContext,
): void {
  const { userIds, skippedUserIds, throughNumber } = event;
  for (const userId of userIds) {
    const emailedAtMs = [...recipientOf(tables, userId).emailedAtMs, atMs].slice(-dailyEmailsMax);
    changeRecipient(tables, userId, { emailedAtMs, emailedThroughNumber: throughNumber });
  }
  for (const userId of [...userIds, ...skippedUserIds]) {
    orderedRemove(tables, dueEmailsSet, idKey(userId));
    if (newestNumberOf(tables, kinds, userId) <= throughNumber) continue;
    const inbox = tables.get(inboxTable, [userId])?.notifications ?? [];
    queueEmail(tables, userId, atMs, urgencyOf(tables, kinds, userId, inbox));
  }
}
