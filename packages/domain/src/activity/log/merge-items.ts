/** Adds an action to the items of a row. Two items are merged only if the same people may see both. */
import { inheritedPath, must } from "@holdfast/base";
import type { Action, ActivityKind } from "../../kernel/activity.ts";
import { asCounter, hasAddedFiles, hasOtherParty, isCounter, type ActivityItem } from "./state.ts";

/** Once a row has this many items, additional actions are only counted. */
const rowItemsMax = 100;

/** Returns the items of a row after adding an action, or undefined if the action needs a new row. */
export function withItem(
  items: readonly ActivityItem[],
  item: ActivityItem,
  { kind: { grouping }, folder }: Pick<Action, "folder"> & { readonly kind: ActivityKind },
): readonly ActivityItem[] | undefined {
  const isSameSubject = (other: ActivityItem) =>
    hasAddedFiles(item)
      ? hasAddedFiles(other) && !isCounter(other)
      : grouping === "repeats" && other.entryId === item.entryId;
  const same = items.findLastIndex((other) => isSameSubject(other) && isSamePlace(other, item));
  if (same >= 0) return mergedAt(items, same, item);
  if (items.length < rowItemsMax) return [...items, item];
  // A move between owners always gets its own item, because the query uses it to find the entry's earlier activity.
  const mustKeepItem = grouping === "separate" || grouping === "byEntry" || hasOtherParty(item);
  if (mustKeepItem || folder === undefined) return undefined;
  return withCounted(items, item, inheritedPath(folder));
}

/**
 * Records an action when the activity row has no room for another item. The action is added to the count of the nearest
 * ancestor folder that the row already mentions. This reveals nothing, because anybody who could read that folder could
 * also read its subfolders, as long as none is restricted. Returns undefined if the action needs a new row.
 */
function withCounted(
  items: readonly ActivityItem[],
  item: ActivityItem,
  folderIds: readonly number[],
): readonly ActivityItem[] | undefined {
  for (const folderId of folderIds) {
    const isThere = (other: ActivityItem) =>
      other.folderId === folderId && other.sourceFolderId === item.sourceFolderId;
    const counterPosition = items.findLastIndex((other) => isCounter(other) && isThere(other));
    const known = items[counterPosition] ?? items.find(isThere);
    if (known === undefined) continue;
    const sharedIds = known.sharedIds.filter((id) => id !== known.entryId && item.sharedIds.includes(id));
    const counter = { ...asCounter(item), folderId, sharedIds };
    if (counterPosition < 0) return [...items, counter];
    return isSamePlace(known, counter) ? mergedAt(items, counterPosition, item) : undefined;
  }
  return undefined;
}

/**
 * Returns whether two items have the same folders and the same shared ancestors. Such items are visible to the same
 * people.
 */
function isSamePlace(one: ActivityItem, other: ActivityItem): boolean {
  return (
    one.folderId === other.folderId &&
    one.sourceFolderId === other.sourceFolderId &&
    areEqual(one.sharedIds, other.sharedIds) &&
    areEqual(one.sourceSharedIds, other.sourceSharedIds)
  );
}

function areEqual(ids: readonly number[], others: readonly number[]): boolean {
  return ids.length === others.length && ids.every((id, position) => id === others[position]);
}

function mergedAt(items: readonly ActivityItem[], position: number, next: ActivityItem): readonly ActivityItem[] {
  const item = must(items[position], "the position is within the row");
  return items.with(position, {
    ...item,
    firstFileId: item.firstFileId || next.firstFileId,
    lastFileId: next.lastFileId || item.lastFileId,
    count: item.count + 1,
    folderCount: item.folderCount + next.folderCount,
    lastDatedAtMs: next.lastDatedAtMs,
    sequence: next.sequence,
  });
}
