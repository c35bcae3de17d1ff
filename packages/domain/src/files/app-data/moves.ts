/** Follows the entries that move within or out of a folder with application data. */
import type { EventOf } from "../../kernel/events.ts";
import { featureLevels, hasLevel } from "../../kernel/feature-level.ts";
import type { FeedChange } from "../../kernel/feed-change.ts";
import { nextId } from "../../kernel/state.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { entryKind, entryTable } from "../../tree/entries/entries.ts";
import { holdsAppData, isUnprotected, usesAppData } from "../../tree/places/app-data.ts";
import { locate, locateEvenIfHidden } from "../../tree/places/locate.ts";
import { originalLocation } from "../../tree/places/lookup.ts";
import { readPlace } from "../../tree/places/places.ts";

/** Makes the gateways compare their search indexes and thumbnails with all files, as they do after a transfer. */
export const searchableFilesChanged: FeedChange = { kind: "access", granteeId: 0 };

/** Lets an unprotected entry stay unprotected if it is about to move within its marked folder. */
export function noteMoveWithin(tables: Tables, event: EventOf<"entryMoved" | "fileHidden" | "fileRevealed">): void {
  const found = usesAppData(tables) ? locateEvenIfHidden(tables, event.entryId) : undefined;
  if (found === undefined || !isUnprotected(tables, found)) return;
  const targetId = event.kind === "fileHidden" ? event.bucketId : event.targetParentId;
  if (locate(tables, targetId)?.appDataId !== found.appDataId) return;
  // Older logs have folders that were set to keep deleted files. A file that left such a folder stayed protected.
  const wasKeeping = (id: number) => tables.get(entryTable, [id])?.keepsReplacedObjects === true;
  const isOldMove = targetId !== found.entry.parentId && !hasLevel(tables, featureLevels.third);
  if (isOldMove && found.ancestorIds.some(wasKeeping)) return;
  tables.set(entryTable, [found.entryId], { ...found.entry, appDataPlaceId: nextId(tables, "place") });
}

/** Returns the change to report if a folder that was just moved or restored may have left a marked folder or ended a mark. */
export function changesOfLeaving(tables: TableReader, entryId: number): readonly FeedChange[] {
  const entry = usesAppData(tables) ? tables.get(entryTable, [entryId]) : undefined;
  const former = entry?.kind === entryKind.folder ? readPlace(tables, entry.placeId ?? 0) : undefined;
  if (former === undefined || holdsAppData(tables, entryId)) return [];
  const { folderId, trashed } = originalLocation(tables, { originParentId: former.folderId, parentId: 0 });
  const mayHaveLeft =
    entry?.mayContainAppData === true ||
    folderId === 0 ||
    holdsAppData(tables, folderId) ||
    trashed.some((one) => one.appDataOwnerId !== undefined);
  return mayHaveLeft ? [searchableFilesChanged] : [];
}
