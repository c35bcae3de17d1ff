/** Narrows a rewind to the changes of one action, or of one line of activity. See `holdfast.rewind.v1.ChangeFilter`. */
import type { PlainOf } from "@holdfast/proto/plain";
import { ChangeKind, type ChangeFilter } from "@holdfast/proto/rewind/v1/model";
import type { TableReader } from "../../store/tables.ts";
import { entryTable } from "../../tree/entries/entries.ts";
import { memoised } from "../../tree/entries/ids.ts";
import { presentPlace, readPlace, type FormerPlace } from "../../tree/places/places.ts";

/** See `holdfast.rewind.v1.ChangeFilter`. */
export type Filter = PlainOf<ChangeFilter>;

/** The facts about a change that a filter tests. */
export interface FilteredChange {
  readonly entryId: number;
  readonly kind: "added" | "edited" | "moved" | "deleted" | "restored";
  readonly dateMs: number;
  readonly actionTag?: number | undefined;
  /** For a change of place, the folders before and after it. */
  readonly folderIds?: readonly [number, number];
}

/** The number of ids that each list of a filter can have. A row of activity names no more entries than this. */
const filterIdsMax = 100;
/** The most former places that are read to find an entry's folder. */
const placesMax = 64;

const changeKinds = {
  added: ChangeKind.ADDED,
  edited: ChangeKind.EDITED,
  moved: ChangeKind.MOVED,
  deleted: ChangeKind.DELETED,
  restored: ChangeKind.RESTORED,
} as const;

/** Returns whether a filter is small enough to be stored, and has only known kinds of change. */
export function isValidFilter({ kinds, entryIds, addedToIds }: Filter): boolean {
  const isShort = [kinds, entryIds, addedToIds].every(({ length }) => length <= filterIdsMax);
  return isShort && kinds.every((kind) => Object.values<number>(ChangeKind).includes(kind));
}

/**
 * Returns a function that tests whether a filter selects a change. Folders are taken to be where they were when the
 * former place `lastPlaceId` was the newest, so that the rewind's own moves don't change the result.
 */
export function filterTest(
  tables: TableReader,
  { kinds, entryIds, addedToIds, withinId, actionTag }: Filter,
  lastPlaceId: number,
): (change: FilteredChange) => boolean {
  const parentOf = memoised((id) => folderBefore(tables, id, (_place, placeId) => placeId > lastPlaceId));
  const isWithin = memoised((folderId) => {
    // The original folders of trashed folders can form a cycle.
    const passedIds = new Set([0]);
    for (let id = folderId; !passedIds.has(id); id = parentOf(id)) {
      if (id === withinId) return true;
      passedIds.add(id);
    }
    return false;
  });
  return (change) => {
    const { entryId, kind, dateMs } = change;
    if (actionTag !== undefined && actionTag !== (change.actionTag ?? 0)) return false;
    const isRename = kind === "moved" && change.folderIds?.[0] === change.folderIds?.[1];
    if (kinds.length > 0 && !kinds.includes(isRename ? ChangeKind.RENAMED : changeKinds[kind])) return false;
    if (addedToIds.length === 0 && withinId === 0) return entryIds.length === 0 || entryIds.includes(entryId);
    if (entryIds.includes(entryId)) return true;
    const folderIds = change.folderIds ?? [folderBefore(tables, entryId, (place) => place.dateMs > dateMs)];
    const isNewFile = kind === "added" && tables.get(entryTable, [entryId])?.versionId !== 0;
    return folderIds.some((id) => (isNewFile && addedToIds.includes(id)) || (withinId !== 0 && isWithin(id)));
  };
}

/** Returns the folder that an entry was in before its later changes of place, or 0 if the entry no longer exists. */
function folderBefore(
  tables: TableReader,
  entryId: number,
  isLater: (place: FormerPlace, placeId: number) => boolean,
): number {
  const entry = tables.get(entryTable, [entryId]);
  if (entry === undefined) return 0;
  let { folderId } = presentPlace(entry);
  for (let [placeId, count] = [entry.placeId ?? 0, 0]; count < placesMax; count++) {
    const place = readPlace(tables, placeId);
    if (place === undefined || !isLater(place, placeId)) break;
    [folderId, placeId] = [place.folderId, place.previousId];
  }
  return folderId;
}
