/** Puts the notifications that events declare into the inboxes of their recipients. */
import { taskActors, userIdOfActor } from "@holdfast/base";
import type { DomainEvent } from "../../kernel/events.ts";
import { dateOf, type EvolveContext } from "../../kernel/evolve-context.ts";
import type { ReadsDeclarations } from "../../kernel/feature.ts";
import type { Notice, NotificationKind } from "../../kernel/notifications.ts";
import { addToCounter, readCounter } from "../../kernel/state.ts";
import type { Tables } from "../../store/tables.ts";
import { inboxTable, notificationCounter, recipientOf, type StoredNotification } from "../../tree/notifications.ts";
import { clusterActorId } from "../log/actors.ts";
import { queueEmail } from "./emails.ts";
import { inboxMax } from "./inbox.ts";

/** Sends the notifications that an event declares. Call it before the event is applied. */
export function notifyOfEvent(
  tables: Tables,
  event: DomainEvent,
  context: EvolveContext,
  { rulesOfEvent }: ReadsDeclarations,
): void {
  // A restore only repeats earlier changes, and people have already been notified of those.
  if (context.actor === taskActors.recovery) return;
  for (const rule of rulesOfEvent(event).notifications) {
    const actorId = userIdOfActor(context.actor) ?? clusterActorId;
    const notice = rule.notice(event, tables, actorId);
    if (notice === undefined) continue;
    for (const recipientId of notice.recipientIds)
      deliver(tables, recipientId, { actorId, ...notice, kind: rule.kind }, context);
  }
}

/**
 * Adds a notification to an inbox, replacing any earlier notification with the same kind, actor and entry. If the
 * earlier notification was unread, the two counts are added together.
 */
function deliver(
  tables: Tables,
  recipientId: number,
  notice: Notice & { readonly kind: NotificationKind; readonly actorId: number },
  context: EvolveContext,
): void {
  const { actorId, entryId, sender = String(notice.detail ?? ""), role = 0, threadId = 0 } = notice;
  const { name: kind, quietForMs, emailDelayMs = 0, spansEntries = false } = notice.kind;
  const { atMs } = context;
  const before = tables.get(inboxTable, [recipientId])?.notifications ?? [];
  const same = before.find(
    (one) =>
      one.kind === kind &&
      one.actorId === actorId &&
      (spansEntries || one.entryId === entryId) &&
      one.sender === sender,
  );
  if (same !== undefined && quietForMs !== undefined && atMs - same.atMs < quietForMs) return;
  const isUnread = same !== undefined && same.number > recipientOf(tables, recipientId).readThroughNumber;
  addToCounter(tables, notificationCounter, 1);
  const number = readCounter(tables, notificationCounter);
  const isRepeated = spansEntries && same?.entryId === entryId;
  const count = isUnread || spansEntries ? (same?.count ?? 0) + Number(!isRepeated) : 1;
  const fresh = { number, kind, atMs, datedAtMs: dateOf(context), actorId, sender, entryId, role, count, threadId };
  const all = [fresh, ...before.filter((one) => one !== same)];
  const dropped = all.length > inboxMax ? oldestOfBusiestActor(all) : undefined;
  tables.set(inboxTable, [recipientId], { notifications: all.filter((one) => one !== dropped) });
  queueEmail(tables, recipientId, atMs + emailDelayMs, notice.kind);
}

/**
 * Chooses the notification to drop from a full inbox. It is the oldest one from the actor with the most notifications,
 * so an actor who floods the inbox displaces only their own.
 */
function oldestOfBusiestActor(notifications: readonly StoredNotification[]): StoredNotification | undefined {
  const byActor = [...Map.groupBy(notifications, ({ actorId }) => actorId).values()];
  return byActor.reduce((most, own) => (own.length >= most.length ? own : most)).at(-1);
}
