/** Drives the passes of a rewind. Both the rewind and its preview use this walk. */
import { compareBytes } from "@holdfast/base";
import { orderedPageAfter, type OrderedSet } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { newestFirstKey } from "../../store/time-key.ts";
import { firstFileKey } from "../../tree/entries/collation.ts";
import { childrenSet, entryTable, trashSet } from "../../tree/entries/entries.ts";
import { hiddenSet } from "../../tree/entries/hidden-set.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";
import { departuresSet } from "../../tree/places/places.ts";
import { sumsOf } from "../../tree/usage/sums.ts";
import { bringingBack, visitDeparture, visitHidden, visitSubfolder, type Visited } from "./bring-back.ts";
import { finishFolder, visitChild, visitTrashed } from "./clear-out.ts";
import { rewindTask, type Cursor } from "./state.ts";
import { cursorAt, isInScope, locateIn, type OpenCursor, type Step } from "./step.ts";

const pageKeys = 32;

/** The members of an ordered set that a task handles. */
interface Task {
  readonly set: OrderedSet;
  /** The task ends before this key. */
  readonly endKey?: Uint8Array;
  readonly visit: (step: Step, key: Uint8Array, folder: LocatedEntry, cursor: OpenCursor) => Visited;
}

/** Returns the cursors with which a rewind of a folder starts at the leader time `atMs`. */
export function firstCursors(tables: TableReader, scope: LocatedEntry, atMs: number): readonly Cursor[] {
  const buckets = scope.ancestorIds.filter((id) => tables.get(entryTable, [id])?.hiddenCount !== undefined);
  return [
    // The trash is sorted newest first, so the cursor skips the entries that the rewind itself adds to it.
    { ...cursorAt(rewindTask.trash, scope.entryId), afterKey: newestFirstKey(atMs + 2, 0) },
    cursorAt(rewindTask.children, scope.entryId),
    ...buckets.map((bucketId) => cursorAt(rewindTask.hidden, bucketId)),
    ...bringingBack(scope),
  ];
}

/** Continues the walk until it is complete, or until the step has done as much work as it may. */
export function advance(step: Step): void {
  for (
    let cursor = step.cursors.at(-1);
    cursor !== undefined && step.cost < step.costMax;
    cursor = step.cursors.at(-1)
  ) {
    // The second pass counts its progress from the start.
    if (cursor.afterKey.length === 0 && cursor.task === rewindTask.children && step.cursors.length === 2)
      step.visitedCount = 0;
    if (continueCursor(step, cursor) === "later") return;
  }
}

/** Handles the next page of a cursor. It returns early when another cursor must be continued first. */
function continueCursor(step: Step, cursor: OpenCursor): Visited {
  const folder = locateIn(step, cursor.folderId);
  const isReachable = folder?.isInTrash === false && (cursor.task === rewindTask.hidden || isInScope(step, folder));
  if (!isReachable) return close(step, cursor);
  const { set, endKey, visit } = taskOf(step, cursor);
  if (cursor.task >= rewindTask.children) step.draft.flushArrivals();
  const keys = orderedPageAfter(step.draft.tables, set, { key: cursor.afterKey, limit: pageKeys });
  step.cost += 2 + keys.length / 8;
  for (const key of keys) {
    if (endKey !== undefined && compareBytes(key, endKey) >= 0) return close(step, cursor);
    const { afterKey } = cursor;
    cursor.afterKey = key;
    if (visit(step, key, folder, cursor) === "later") {
      cursor.afterKey = afterKey;
      return "later";
    }
    if (step.cost >= step.costMax || step.cursors.at(-1) !== cursor || cursor.afterKey !== key) return "done";
  }
  if (keys.length === pageKeys) return "done";
  return finishFolder(step, cursor) === "later" ? "later" : close(step, cursor);
}

function close(step: Step, cursor: OpenCursor): Visited {
  const position = step.cursors.lastIndexOf(cursor);
  if (position !== -1) step.cursors.splice(position, 1);
  return "done";
}

function taskOf({ rewind }: Step, { task, folderId }: Cursor): Task {
  switch (task) {
    case rewindTask.departures:
      return { set: departuresSet(folderId), visit: visitDeparture };
    case rewindTask.subfolders:
      return { set: childrenSet(folderId), endKey: firstFileKey, visit: visitSubfolder };
    case rewindTask.hidden:
      return { set: hiddenSet(folderId), visit: visitHidden };
    case rewindTask.trash:
      return {
        set: trashSet(rewind.ownerId),
        endKey: newestFirstKey(Math.max(0, rewind.fromMs - 1), 0),
        visit: visitTrashed,
      };
    default:
      return { set: childrenSet(folderId), visit: visitChild };
  }
}

/** Estimates the progress in thousandths. The estimate never decreases. */
export function progressOf({ rewind, cursors, visitedCount, draft, scope }: Step): number {
  const [, secondPass] = cursors;
  if (secondPass === undefined) return cursors.length === 0 ? 1000 : 990;
  const { fileCount, folderCount } = sumsOf(draft.tables, scope.entryId, scope.entry);
  const size = Math.max(1, fileCount + folderCount + rewind.counts.trashed);
  // The number of departures is not known in advance, so the first pass only approaches its share of the progress.
  const estimate =
    secondPass.afterKey.length === 0
      ? (400 * visitedCount) / (visitedCount + size / 4)
      : 400 + 590 * Math.min(1, visitedCount / size);
  return Math.max(rewind.progressPermille, Math.floor(estimate));
}
