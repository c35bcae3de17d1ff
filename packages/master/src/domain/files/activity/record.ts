/** Writes activity. A batch changes two rows, however many files it has. */
import { must } from "@holdfast/base";
import type { DomainEvent } from "../../kernel/events.ts";
import { dateOf, type EvolveContext } from "../../kernel/evolve-context.ts";
import { featureLevels, hasLevel } from "../../kernel/feature-level.ts";
import { orderedInsert } from "../../store/ordered-index.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { oldestFirstKey } from "../../store/time-key.ts";
import { actionsOf, actorIdOf, type Action } from "./actions.ts";
import {
  activityTable,
  ownerActivityTable,
  tidyingSet,
  tidyIntervalMs,
  type ActivityItem,
  type ActivityKind,
  type ActivityRow,
  type ActorRows,
} from "./state.ts";

/** Items of one owner. Beyond that, the actor who has the most loses their oldest row. */
export const ownerItemsMax = 3000;
/** A row with so many items only counts further actions. */
const rowItemsMax = 100;
/** A row takes more actions until there is such a pause, or until it is this old. */
const pauseMs = 5 * 60_000;
const rowSpanMs = 3_600_000;
/** A program that syncs mixes several kinds of actions, so an actor's last rows all take more. */
const openRowsMax = 5;
/** For these, each item matters. */
const neverCounted: ReadonlySet<ActivityKind> = new Set([
  "shared",
  "unshared",
  "linkCreated",
  "linkChanged",
  "linkEnded",
  "linkStopped",
  "linkTakenOver",
  "handedOver",
  "lockBroken",
]);

/** Notes what an event does, before it is applied. */
export function recordActivity(tables: Tables, event: DomainEvent, context: EvolveContext): void {
  // Drafts have no actor.
  if (context.actor === "") return;
  for (const action of actionsOf(tables, event)) {
    const actorId = actorIdOf(tables, context.actor, event, action);
    if (actorId !== undefined && hasLevel(tables, featureLevels.sharing)) record(tables, action, actorId, context);
  }
}

function record(tables: Tables, action: Action, actorId: number, context: EvolveContext): void {
  const { ownerId, kind, sender = "" } = action;
  const { atMs } = context;
  const owner = tables.get(ownerActivityTable, [ownerId]) ?? beginActivity(tables, ownerId, atMs);
  const own = owner.actors.find((one) => one.actorId === actorId) ?? { actorId, first: 0, next: 0, itemCount: 0 };
  const sequence = owner.sequence + 1;
  const item = itemOf(action, context, sequence);
  const open = findOpenRow(tables, own, action, atMs);
  const items = open && withItem(open.row.items, item, action);
  const isNew = open === undefined || items === undefined;
  const row = { kind, firstAtMs: isNew ? atMs : open.row.firstAtMs, lastAtMs: atMs, sender, items: items ?? [item] };
  tables.set(activityTable, [ownerId, actorId, isNew ? own.next : open.number], row);
  const addedCount = isNew ? 1 : items.length - open.row.items.length;
  const grown = { ...own, next: own.next + (isNew ? 1 : 0), itemCount: own.itemCount + addedCount };
  const actors =
    addedCount === 0
      ? owner.actors
      : withinLimit(tables, ownerId, [...owner.actors.filter((one) => one !== own), grown]);
  tables.set(ownerActivityTable, [ownerId], { ...owner, sequence, actors });
}

function beginActivity(tables: Tables, ownerId: number, atMs: number) {
  const tidyAtMs = atMs + tidyIntervalMs;
  orderedInsert(tables, tidyingSet, oldestFirstKey(tidyAtMs, ownerId));
  return { sequence: 0, tidyAtMs, actors: [] as readonly ActorRows[] };
}

function itemOf(action: Action, context: EvolveContext, sequence: number): ActivityItem {
  const { kind, entryId, isFolder, folder, source } = action;
  const above = folder?.sharedIds ?? [];
  const fileId = kind === "added" && !isFolder ? entryId : 0;
  return {
    entryId,
    firstFileId: fileId,
    lastFileId: fileId,
    name: action.name,
    formerName: action.formerName ?? "",
    count: 1,
    folderCount: isFolder ? 1 : 0,
    folderId: folder?.entryId ?? 0,
    sharedIds: action.isShared ? [entryId, ...above] : above,
    sourceFolderId: source?.entryId ?? 0,
    sourceSharedIds: source?.sharedIds ?? [],
    granteeId: action.granteeId ?? 0,
    role: action.role ?? 0,
    atMs: context.atMs,
    datedAtMs: dateOf(context),
    sequence,
  };
}

function findOpenRow(
  tables: TableReader,
  { actorId, first, next }: ActorRows,
  { ownerId, kind, sender = "" }: Action,
  atMs: number,
): { readonly number: number; readonly row: ActivityRow } | undefined {
  for (let number = next - 1; number >= Math.max(first, next - openRowsMax); number--) {
    const row = must(tables.get(activityTable, [ownerId, actorId, number]), "an actor's rows have no gap");
    if (row.kind === kind && row.sender === sender)
      return atMs - row.lastAtMs < pauseMs && atMs - row.firstAtMs < rowSpanMs ? { number, row } : undefined;
    // Who got a share sees nothing from before it, so what follows must not join that.
    if (row.kind === "shared") return undefined;
  }
  return undefined;
}

/** The items of a row with one more action; undefined if that needs a new row. */
function withItem(
  items: readonly ActivityItem[],
  item: ActivityItem,
  { kind, folder }: Action,
): readonly ActivityItem[] | undefined {
  const isBeside = (other: ActivityItem) =>
    other.folderId === item.folderId &&
    other.sourceFolderId === item.sourceFolderId &&
    areEqual(other.sharedIds, item.sharedIds) &&
    areEqual(other.sourceSharedIds, item.sourceSharedIds);
  const joining = (position: number) => items.with(position, joined(must(items[position], "it was found"), item));
  const isSame = (other: ActivityItem) =>
    item.lastFileId !== 0
      ? other.lastFileId !== 0 && other.entryId !== 0
      : kind === "saved" && other.entryId === item.entryId;
  const same = items.findLastIndex((other) => isSame(other) && isBeside(other));
  if (same >= 0) return joining(same);
  if (items.length < rowItemsMax) return [...items, item];
  // A move between owners is what leads to the earlier activity of its entry.
  if (neverCounted.has(kind) || item.granteeId !== 0 || folder === undefined) return undefined;
  // It is counted for the nearest folder that the row knows. Whoever could read that one then could read this one.
  for (const folderId of [folder.entryId, ...folder.ancestorIds]) {
    const isThere = (other: ActivityItem) =>
      other.folderId === folderId && other.sourceFolderId === item.sourceFolderId;
    const counter = items.findLastIndex((other) => other.entryId === 0 && isThere(other));
    const known = items[counter] ?? items.find(isThere);
    if (known === undefined) continue;
    const sharedIds = known.sharedIds.filter((id) => id !== known.entryId && item.sharedIds.includes(id));
    if (counter >= 0)
      return areEqual(sharedIds, known.sharedIds) && areEqual(known.sourceSharedIds, item.sourceSharedIds)
        ? joining(counter)
        : undefined;
    return [...items, { ...item, entryId: 0, name: "", formerName: "", folderId, sharedIds }];
  }
  return undefined;
}

function joined(item: ActivityItem, next: ActivityItem): ActivityItem {
  return {
    ...item,
    firstFileId: item.firstFileId || next.firstFileId,
    lastFileId: next.lastFileId || item.lastFileId,
    count: item.count + 1,
    folderCount: item.folderCount + next.folderCount,
    datedAtMs: next.datedAtMs,
    sequence: next.sequence,
  };
}

function areEqual(ids: readonly number[], others: readonly number[]): boolean {
  return ids.length === others.length && ids.every((id, position) => id === others[position]);
}

function withinLimit(tables: Tables, ownerId: number, actors: readonly ActorRows[]): readonly ActorRows[] {
  if (actors.reduce((sum, { itemCount }) => sum + itemCount, 0) <= ownerItemsMax) return actors;
  const busiest = actors.reduce((most, one) => (one.itemCount > most.itemCount ? one : most));
  return withoutOldestRow(tables, ownerId, actors, busiest.actorId);
}

/** Deletes an actor's oldest row, and returns the owner's actors after that. */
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
