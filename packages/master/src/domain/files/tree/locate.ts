import { must, type AccessTarget } from "@holdfast/base";
import type { EventOf } from "../../kernel/events.ts";
import { featureLevels, hasLevel } from "../../kernel/feature-level.ts";
import type { TableReader } from "../../store/tables.ts";
import { entryTable } from "./entries.ts";
import type { EntryRecord } from "./entry-record.ts";
import { isGone } from "./lookup.ts";
import { ownerOf } from "./new-owners.ts";

/**
 * Earlier releases let moves create trees of any depth, and did not find entries with more ancestors than this. They
 * recorded no activity for such entries, so the limit applies until all masters are upgraded.
 */
const formerAncestorsMax = 4096;

export interface LocatedEntry extends AccessTarget {
  readonly entry: EntryRecord;
  /** Those with shares among it and the folders above it, nearest first. */
  readonly sharedIds: readonly number[];
  /** The highest restore mark of the entry and the folders above it; undefined if none has one. */
  readonly restoreMark?: number | undefined;
}

/** An entry with the folders above it, whoever may see it. Undefined if it was deleted permanently, or is hidden. */
export function locate(tables: TableReader, entryId: number): LocatedEntry | undefined {
  const entry = tables.get(entryTable, [entryId]);
  if (entry === undefined || entry.hiddenKey !== undefined) return undefined;
  const ancestorIds: number[] = [];
  const sharedIds = entry.shareCount === undefined ? [] : [entryId];
  let top = entry;
  let { restoreMark } = entry;
  while (top.parentId !== 0) {
    ancestorIds.push(top.parentId);
    const parent = tables.get(entryTable, [top.parentId]);
    if (parent === undefined) return undefined;
    if (ancestorIds.length === formerAncestorsMax + 1 && !hasLevel(tables, featureLevels.isolation)) return undefined;
    if (parent.shareCount !== undefined) sharedIds.push(top.parentId);
    if (parent.restoreMark !== undefined) restoreMark = Math.max(restoreMark ?? 0, parent.restoreMark);
    top = parent;
  }
  const isInTrash = top.trashedAtMs > 0;
  // The trash of a removed account is hidden until the new owner has adopted it.
  if (isGone(tables, top) || (isInTrash && ownerOf(tables, top) !== top.ownerId)) return undefined;
  return {
    entryId,
    entry,
    ancestorIds,
    sharedIds,
    ownerId: top.ownerId,
    isInTrash,
    visitorId: entry.visitorId,
    restoreMark,
  };
}

/** A hidden file with the folders above it. Who may do something in a bucket may do it to its hidden files. */
export function hiddenIn(
  bucket: LocatedEntry,
  { entryId, entry }: Pick<LocatedEntry, "entryId" | "entry">,
): LocatedEntry {
  return { ...bucket, entryId, entry, ancestorIds: [bucket.entryId, ...bucket.ancestorIds] };
}

/** The folder that an event of a draft has just made, or that a running copy fills. */
export function locateFolder(tables: TableReader, folderId: number | undefined): LocatedEntry {
  return must(locate(tables, folderId ?? 0), "the folder is there");
}

/** The event by which an account puts an entry into its owner's trash. */
export function trashing({ entryId, entry, ownerId }: LocatedEntry, userId: number): EventOf<"entryTrashed"> {
  return {
    kind: "entryTrashed",
    entryId,
    sourceParentId: entry.parentId,
    ...(userId === ownerId ? {} : { guestId: userId }),
  };
}
