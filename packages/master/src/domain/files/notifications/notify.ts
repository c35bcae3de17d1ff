import { roles } from "@holdfast/base";
import { ProfileKind } from "@holdfast/proto/model/v1/model";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { dateOf, type EvolveContext } from "../../kernel/evolve-context.ts";
import { featureLevels, hasLevel } from "../../kernel/feature-level.ts";
import type { FeedChange } from "../../kernel/feature.ts";
import { idsIn, profileOf } from "../../kernel/groups.ts";
import { addToCounter, readCounter } from "../../kernel/state.ts";
import { teamOf } from "../../kernel/users.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { userIdOf } from "../activity/actions.ts";
import { clusterActorId, visitorActorId } from "../activity/state.ts";
import { locate } from "../entries/locate.ts";
import { linkTable } from "../links/state.ts";
import { granteesSet, shareTable } from "../shares/state.ts";
import { isLocking } from "../versioning/protection.ts";
import { versioningIn } from "../versioning/state.ts";
import { queueEmail } from "./emails.ts";
import { inboxMax } from "./inbox.ts";
import { inboxTable, notificationCounter, recipientOf, type StoredNotification } from "./state.ts";

/** The e-mail about received files waits so long for more of them. */
const gatheringMs = 5 * 60_000;
/** Backup tools lock files every night. */
const lockingPauseMs = 7 * 86_400_000;
const toldManagersMax = 20;

type News = Pick<StoredNotification, "kind" | "actorId" | "entryId"> &
  Partial<Pick<StoredNotification, "sender" | "role">>;

/** Tells those whom an event concerns, before it is applied. */
export function notifyOfEvent(tables: Tables, event: DomainEvent, context: EvolveContext): void {
  if (event.kind === "shareSet" && event.formerRole === 0 && event.granteeId !== event.userId) {
    const { granteeId, userId: actorId, entryId, role } = event;
    notify(tables, granteeId, { kind: "shared", actorId, entryId, role }, context);
  } else if (event.kind === "linkUploaded" && !event.isFolder) {
    const entryId = tables.get(linkTable, [event.linkId])?.entryId ?? 0;
    const news = { kind: "filesReceived", actorId: visitorActorId, sender: event.senderName, entryId };
    for (const userId of toldOfUpload(tables, event.linkId)) notify(tables, userId, news, context);
  } else if (event.kind === "transferOffered") {
    const news = { kind: "offered", actorId: event.userId, entryId: event.entryId };
    for (const id of actingFor(tables, event.receiverId)) notify(tables, id, news, context);
  } else if (event.kind === "entryTransferred" && event.isMove === true) {
    notifyOfMove(tables, event, context);
  } else if (event.kind === "entryTransferred") {
    const { entryId, ownerId, formerOwnerId } = event;
    const actorId = userIdOf(context.actor) ?? clusterActorId;
    const [kind, toldId] = actorId === ownerId ? ["accepted", formerOwnerId] : ["handedOver", ownerId];
    for (const id of actingFor(tables, toldId)) notify(tables, id, { kind, actorId, entryId }, context);
  } else if (event.kind === "userRemoved" && event.heirId !== 0 && hasLevel(tables, featureLevels.sharing)) {
    const news = { kind: "handedOver", actorId: userIdOf(context.actor) ?? clusterActorId, entryId: event.rootEntryId };
    for (const id of actingFor(tables, event.heirId)) notify(tables, id, news, context);
  } else if (event.kind === "linkStopped") {
    const news = { kind: "linksStopped", actorId: clusterActorId, entryId: event.entryId };
    for (const id of ownersOfEntry(tables, event.entryId)) notify(tables, id, news, context);
  } else notifyOfObjectLock(tables, event, context);
}

/** Owners are told of every change of a bucket's settings, and at most once a week that somebody locks files in it. */
function notifyOfObjectLock(tables: Tables, event: DomainEvent, context: EvolveContext): void {
  const isSetting = event.kind === "versioningSet" && event.hasObjectLock === true;
  if (!(isSetting || isLocking(tables, event)) || !hasLevel(tables, featureLevels.isolation)) return;
  const entryId = versioningIn(tables, event.entryId)?.entryId ?? event.entryId;
  const actorId = userIdOf(context.actor) ?? clusterActorId;
  const news = isSetting
    ? { kind: "objectLockSet", actorId, entryId: event.entryId }
    : { kind: "versionsLocked", actorId, entryId };
  const isRecent = (one: StoredNotification) => isSameNews(one, news) && context.atMs - one.atMs < lockingPauseMs;
  for (const id of ownersOfEntry(tables, news.entryId))
    if (isSetting || tables.get(inboxTable, [id])?.notifications.some(isRecent) !== true)
      notify(tables, id, news, context);
}

/** The change feed's part of notifying those who own an entry. */
export function ownersNotified(tables: TableReader, entryId: number): readonly FeedChange[] {
  return ownersOfEntry(tables, entryId).map((userId) => ({ kind: "personalList", userId, list: "notifications" }));
}

function ownersOfEntry(tables: TableReader, entryId: number): readonly number[] {
  const ownerId = locate(tables, entryId)?.ownerId;
  return ownerId === undefined ? [] : actingFor(tables, ownerId);
}

function isSameNews(one: StoredNotification, { kind, actorId, entryId, sender = "" }: News): boolean {
  return one.kind === kind && one.actorId === actorId && one.entryId === entryId && one.sender === sender;
}

/** Tells both owners, and the first of those with whom the entry is shared. Moves to or from one folder add up. */
function notifyOfMove(tables: Tables, move: EventOf<"entryTransferred">, context: EvolveContext): void {
  const { entryId, ownerId, formerOwnerId } = move;
  const actorId = userIdOf(context.actor) ?? clusterActorId;
  const tell = (ids: readonly number[], news: Pick<News, "kind" | "entryId">) => {
    for (const id of ids) if (id !== actorId) notify(tables, id, { ...news, actorId }, context);
  };
  const arrival =
    move.carriesAccess === true ? { kind: "carriedIn", entryId } : { kind: "movedIn", entryId: move.targetParentId };
  tell(actingFor(tables, ownerId), arrival);
  tell(actingFor(tables, formerOwnerId), { kind: "movedOut", entryId: move.sourceParentId });
  const granteeIds = idsIn(tables, granteesSet(entryId)).filter((id) => id !== ownerId);
  tell(granteeIds.slice(0, toldManagersMax), { kind: "ownerChanged", entryId });
}

/** The person, or the first people and groups that manage the team folder. */
function actingFor(tables: TableReader, ownerId: number): readonly number[] {
  const rootId = teamOf(tables, ownerId)?.rootEntryId;
  if (rootId === undefined) return [ownerId];
  const isManager = (id: number) => tables.get(shareTable, [rootId, id])?.role === roles.manager;
  return idsIn(tables, granteesSet(rootId)).filter(isManager).slice(0, toldManagersMax);
}

/** Who is told of files that come through a link: the folder's owner if that is a person, and who made the link. */
export function toldOfUpload(tables: TableReader, linkId: number): readonly number[] {
  const link = tables.get(linkTable, [linkId]);
  const userIds = link === undefined ? [] : [locate(tables, link.entryId)?.ownerId ?? 0, link.userId];
  return [...new Set(userIds)].filter((id) => profileOf(tables, id)?.kind === ProfileKind.PERSON);
}

/** It replaces an earlier one of the same actor about the same entry. In a full inbox, the actor with the most loses one. */
function notify(tables: Tables, recipientId: number, news: News, context: EvolveContext): void {
  const { kind, actorId, entryId, sender = "", role = 0 } = news;
  const { atMs } = context;
  const before = tables.get(inboxTable, [recipientId])?.notifications ?? [];
  const same = before.find((one) => isSameNews(one, news));
  const isUnread = same !== undefined && same.number > recipientOf(tables, recipientId).readThroughNumber;
  addToCounter(tables, notificationCounter, 1);
  const number = readCounter(tables, notificationCounter);
  const count = isUnread ? same.count + 1 : 1;
  const fresh = { number, kind, atMs, datedAtMs: dateOf(context), actorId, sender, entryId, role, count };
  const all = [fresh, ...before.filter((one) => one !== same)];
  const dropped = all.length > inboxMax ? oldestOfBusiest(all) : undefined;
  tables.set(inboxTable, [recipientId], { notifications: all.filter((one) => one !== dropped) });
  queueEmail(tables, recipientId, kind === "filesReceived" ? atMs + gatheringMs : atMs);
}

function oldestOfBusiest(notifications: readonly StoredNotification[]): StoredNotification | undefined {
  const byActor = [...Map.groupBy(notifications, ({ actorId }) => actorId).values()];
  return byActor.reduce((most, own) => (own.length >= most.length ? own : most)).at(-1);
}
