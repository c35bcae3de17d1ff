/** Stores the activity that events declare. Similar actions share a row, so a large batch changes only a few rows. */
import { controllerNameOfActor, hourMs, isActorOfKind, minuteMs, must, userIdOfActor } from "@holdfast/base";
import type { Action, ActivityKind, ActivityKinds } from "../../kernel/activity.ts";
import { changerOf, lifecycleControllerName } from "../../kernel/changer.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { dateOf, draftActor, type EvolveContext } from "../../kernel/evolve-context.ts";
import type { Declared } from "../../kernel/feature.ts";
import { writerKindOf } from "../../kernel/writer-ids.ts";
import { orderedInsert } from "../../store/ordered-index.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { oldestFirstKey } from "../../store/time-key.ts";
import { clusterActorId, lifecycleActorId, visitorActorId } from "./actors.ts";
import { withItem } from "./merge-items.ts";
import { noteAction } from "./recent-actions.ts";
import {
  activityTable,
  ownerActivityTable,
  tidyingSet,
  tidyIntervalMs,
  type ActivityItem,
  type ActivityRow,
  type ActorRows,
  type OwnerActivity,
} from "./state.ts";

/** If an owner has more activity items than this, the oldest row of the actor with the most items is deleted. */
export const ownerItemsMax = 3000;
/** A row accepts more actions until there is a pause of this length, or until the row is older than `rowSpanMs`. */
const pauseMs = 5 * minuteMs;
const rowSpanMs = hourMs;
/** Sync apps alternate between kinds of action, so an action may be added to any of the actor's latest few rows. */
const openRowsMax = 5;

/** An action whose kind and actor are known. */
type AttributedAction = Action &
  Pick<ActivityRow, "changerId" | "deviceId"> & { readonly kind: ActivityKind; readonly actorId: number };

/** Records the activity that an event declares. Call it before the event is applied. */
export function recordActivity(tables: Tables, event: DomainEvent, context: EvolveContext, declared: Declared): void {
  // A draft only simulates events while a command is being decided, so it records no activity.
  if (context.actor === draftActor) return;
  // A rewind is one line of activity, which its first event records. Its side effects are still recorded.
  const isSideEffect = event.kind === "linkStopped" || event.kind === "lifecyclePaused";
  if (writerKindOf(context.changer?.deviceId) === "rewind" && !isSideEffect) return;
  for (const rule of declared.rulesOfEvent(event).activity) {
    const action = rule.action(event, tables);
    if (action === undefined) continue;
    const actorId = action.actorId ?? actorIdOf(tables, { actor: context.actor, event, action }, declared);
    if (actorId === undefined) continue;
    const { userId, deviceId } = changerOf(context);
    const changer = { changerId: userId || undefined, deviceId: deviceId || undefined };
    const attributed = { ...action, kind: rule.kind, actorId, ...changer };
    store(tables, attributed, context, declared.activityKinds);
    noteAction(tables, attributed, context);
  }
}

/**
 * Returns the id of whoever performed an action, or undefined if that is unknown. The batch's `actor` is sufficient,
 * because `requestsOfGroup` puts only commands with the same actor into one batch.
 */
function actorIdOf(
  tables: TableReader,
  { actor, event, action }: { readonly actor: string; readonly event: DomainEvent; readonly action: Action },
  { controllerRules }: Declared,
): number | undefined {
  if (isActorOfKind(actor, "link")) return action.sender === undefined ? undefined : visitorActorId;
  const controllerName = controllerNameOfActor(actor);
  if (controllerName === undefined) return userIdOfActor(actor);
  if (controllerName === lifecycleControllerName) return lifecycleActorId;
  const actsFor = controllerRules.get(controllerName)?.actsFor;
  return actsFor === undefined ? clusterActorId : actsFor(tables, event, action);
}

function store(tables: Tables, action: AttributedAction, context: EvolveContext, kinds: ActivityKinds): void {
  const { ownerId, actorId } = action;
  const { atMs } = context;
  const owner = tables.get(ownerActivityTable, [ownerId]) ?? beginActivity(tables, ownerId, atMs);
  const own = owner.actors.find((one) => one.actorId === actorId) ?? { actorId, first: 0, next: 0, itemCount: 0 };
  const sequence = owner.sequence + 1;
  const item = itemOf(action, context, sequence);
  const open = findOpenRow(tables, own, action, { atMs, kinds });
  const items = open && withItem(open.row.items, item, action);
  const isNewRow = open === undefined || items === undefined;
  const row = isNewRow ? newRow(action, item) : { ...open.row, lastAtMs: atMs, items };
  tables.set(activityTable, [ownerId, actorId, isNewRow ? own.next : open.number], row);
  const addedCount = isNewRow ? 1 : items.length - open.row.items.length;
  const grown = { ...own, next: own.next + (isNewRow ? 1 : 0), itemCount: own.itemCount + addedCount };
  const others = owner.actors.filter((one) => one !== own);
  const actors = addedCount === 0 ? owner.actors : withinLimit(tables, ownerId, [...others, grown]);
  tables.set(ownerActivityTable, [ownerId], { ...owner, sequence, actors });
}

function newRow(
  { kind, sender = "", changerId, deviceId, versionAtMs }: AttributedAction,
  item: ActivityItem,
): ActivityRow {
  const { firstAtMs, lastDatedAtMs } = item;
  const firstDatedAtMs = changerId === undefined || lastDatedAtMs === firstAtMs ? undefined : lastDatedAtMs;
  return {
    kind: kind.name,
    firstAtMs,
    lastAtMs: firstAtMs,
    sender,
    items: [item],
    changerId,
    deviceId,
    firstDatedAtMs,
    versionAtMs,
  };
}

function beginActivity(tables: Tables, ownerId: number, atMs: number): OwnerActivity {
  const tidyAtMs = atMs + tidyIntervalMs;
  orderedInsert(tables, tidyingSet, oldestFirstKey(tidyAtMs, ownerId));
  return { sequence: 0, tidyAtMs, actors: [] };
}

function itemOf(action: AttributedAction, context: EvolveContext, sequence: number): ActivityItem {
  const { kind, entryId, isFolder, folder, source } = action;
  const sharedAboveIds = folder?.sharedIds ?? [];
  const fileId = kind.grouping === "additions" && !isFolder ? entryId : 0;
  return {
    entryId,
    firstFileId: fileId,
    lastFileId: fileId,
    name: action.name,
    formerName: action.formerName ?? "",
    count: 1,
    folderCount: isFolder ? 1 : 0,
    folderId: folder?.entryId ?? 0,
    sharedIds: action.isShared ? [entryId, ...sharedAboveIds] : sharedAboveIds,
    sourceFolderId: source?.entryId ?? 0,
    sourceSharedIds: source?.sharedIds ?? [],
    otherPartyId: action.otherPartyId ?? 0,
    role: action.role ?? 0,
    firstAtMs: context.atMs,
    lastDatedAtMs: dateOf(context),
    sequence,
  };
}

/** Returns the actor's latest row of the same kind and device, if that row still accepts actions. */
function findOpenRow(
  tables: TableReader,
  { actorId, first, next }: ActorRows,
  { ownerId, kind, sender = "", changerId, deviceId, versionAtMs }: AttributedAction,
  { atMs, kinds }: { readonly atMs: number; readonly kinds: ActivityKinds },
): { readonly number: number; readonly row: ActivityRow } | undefined {
  for (let number = next - 1; number >= Math.max(first, next - openRowsMax); number--) {
    const row = must(tables.get(activityTable, [ownerId, actorId, number]), "an actor's rows have no gap");
    const isSameSource = row.sender === sender && row.changerId === changerId && row.deviceId === deviceId;
    if (row.kind === kind.name && isSameSource && row.versionAtMs === versionAtMs)
      return atMs - row.lastAtMs < pauseMs && atMs - row.firstAtMs < rowSpanMs ? { number, row } : undefined;
    // A new grantee cannot see activity from before the share. An action after the share must therefore not be merged
    // into a row from before it.
    if (kinds.get(row.kind)?.grantsAccess === true) return undefined;
  }
  return undefined;
}

function withinLimit(tables: Tables, ownerId: number, actors: readonly ActorRows[]): readonly ActorRows[] {
  if (actors.reduce((sum, { itemCount }) => sum + itemCount, 0) <= ownerItemsMax) return actors;
  const busiest = actors.reduce((most, one) => (one.itemCount > most.itemCount ? one : most));
  return withoutOldestRow(tables, ownerId, actors, busiest.actorId);
}

/** Deletes an actor's oldest row, and returns the owner's updated list of actors. */
export function withoutOldestRow(
  tables: Tables,
  ownerId: number,
  actors: readonly ActorRows[],
  actorId: number,
): readonly ActorRows[] {
  return actors.flatMap((one) => {
    if (one.actorId !== actorId) return [one];
    const { items } = must(tables.get(activityTable, [ownerId, actorId, one.first]), "an actor has a first row");
    tables.delete(activityTable, [ownerId, actorId, one.first]);
    return one.first + 1 === one.next
      ? []
      : [{ ...one, first: one.first + 1, itemCount: one.itemCount - items.length }];
  });
}
