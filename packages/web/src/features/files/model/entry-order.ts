import { kindOf } from "@holdfast/base";
import { compareEntries, type DriveEntry } from "./entry.ts";

/** The properties by which a list can be sorted, in menu order. */
export const sortProperties = ["name", "author", "modified", "size", "kind"] as const;

/** How a list is sorted. Folders always come before files. */
export interface EntryOrder {
  readonly by: (typeof sortProperties)[number];
  readonly isDescending: boolean;
}

/** The order in which the server lists a folder. Any other order requires loading the whole folder. */
export const serverOrder: EntryOrder = { by: "name", isDescending: false };

export function isServerOrder(order: EntryOrder): boolean {
  return order.by === serverOrder.by && order.isDescending === serverOrder.isDescending;
}

/**
 * Returns the sort order after a click on a column header. The first click sorts dates and sizes in descending order
 * and names in ascending order. Another click reverses the order.
 */
export function orderAfterClick(order: EntryOrder | undefined, by: EntryOrder["by"]): EntryOrder {
  return { by, isDescending: order?.by === by ? !order.isDescending : by === "modified" || by === "size" };
}

/** Returns a comparator for `sort`. Ties are sorted by name. */
export function comparisonOf({ by, isDescending }: EntryOrder): (left: DriveEntry, right: DriveEntry) => number {
  const sign = isDescending ? -1 : 1;
  const difference = (left: DriveEntry, right: DriveEntry): number => {
    if (by === "modified") return left.modifiedAtMs - right.modifiedAtMs;
    if (by === "size") return left.sizeBytes - right.sizeBytes;
    if (by === "author") return authorKey(left).localeCompare(authorKey(right)) || right.arrivedAtMs - left.arrivedAtMs;
    if (by === "kind") return kindOf(left).localeCompare(kindOf(right), "en");
    return compareEntries(left, right);
  };
  return (left, right) =>
    left.kind === right.kind
      ? sign * difference(left, right) || compareEntries(left, right)
      : compareEntries(left, right);
}

function authorKey({ changedBy }: DriveEntry): string {
  return changedBy ? changedBy.name + changedBy.email : "";
}
