import { must, ok } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult, Decision } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { invalid, refuse } from "../../kernel/refusals.ts";
import { takeFirst } from "../../kernel/sequences.ts";
import { orderedCount, orderedPage, orderedRank } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd, newestFirstKey } from "../../store/time-key.ts";
import { hiddenKind, hiddenSet, parseHiddenKey, type Hidden } from "../tree/bucket-versioning.ts";
import {
  childrenSet,
  emptiedSet,
  emptiedTable,
  entryTable,
  freeingSet,
  purgingSet,
  trashSet,
  versionTable,
} from "../tree/entries.ts";
import type { EntryRecord } from "../tree/entry-record.ts";
import type { LocatedEntry } from "../tree/locate.ts";
import { ownerOf, resolveOwnerId } from "../tree/new-owners.ts";
import { versionsOf, type Version } from "../tree/versions.ts";
import { checkEtag } from "./new-entries.ts";

/** Chunks that one event may turn into garbage; those of larger files follow in steps. */
export const freedAtOnceMax = 16;
/** Older versions, and chunks that become garbage with them, that one command or step deletes. */
export const purgeBatchCostMax = 64;
/** A file with more versions, as versioning makes them, loses its oldest in steps first. */
const purgedAtOnceMax = 256;

/** Permanently. What is below a folder follows in steps of `decideContinuePurge`. */
export function decidePurgeEntry(
  tables: TableReader,
  { ifTag, onlyIfTrashed }: CommandOf<"purgeEntry">,
  { found }: { readonly found: LocatedEntry },
): DecideResult {
  const { entryId, entry, isInTrash } = found;
  if (!isInTrash && onlyIfTrashed === true)
    return refuse("precondition", `"${entry.name}" is not in the trash any more, so it was not deleted.`);
  if (!isInTrash && entry.parentId === 0) return invalid("A user's root folder can't be deleted");
  return checkEtag(tables, found, ifTag) ?? ok({ events: purgeEvents(tables, entryId, entry), outcome: { entryId } });
}

/** The events that permanently delete an entry other than a root folder. */
export function purgeEvents(tables: TableReader, entryId: number, entry: EntryRecord): readonly DomainEvent[] {
  const { isFreedLater } = weighVersions(versionsOf(tables, entry));
  const purged: DomainEvent = { kind: "entryPurged", entryId, ownerId: ownerOf(tables, entry), isFreedLater };
  return entry.trashedAtMs > 0 ? [purged] : [{ kind: "entryTrashed", entryId, sourceParentId: entry.parentId }, purged];
}

/** All that lies in the trash, permanently. Its entries follow in steps of `decideContinuePurge`. */
export function decideEmptyTrash(tables: TableReader, userId: number): DecideResult {
  // That of a removed account is its new owner's.
  const isOwn = resolveOwnerId(tables, userId).ownerId === userId;
  if (!isOwn || trashCount(tables, userId) === 0) return ok({ events: [], outcome: {} });
  return ok({ events: [{ kind: "trashEmptied", ownerId: userId }], outcome: {} });
}

/** Entries in the trash that their owner still sees; they come first in `trashSet`. */
export function trashCount(tables: TableReader, ownerId: number): number {
  const emptied = tables.get(emptiedTable, [ownerId]);
  if (emptied === undefined) return orderedCount(tables, trashSet(ownerId));
  return orderedRank(tables, trashSet(ownerId), newestFirstKey(emptied.throughMs, 0));
}

/** Whether the chunks of these versions are too many to become garbage at once; `chunkCount` is then a lower bound. */
function weighVersions(versions: Iterable<Version>): { readonly isFreedLater: boolean; readonly chunkCount: number } {
  let chunkCount = 0;
  for (const version of versions) {
    chunkCount += version.chunkIds.length;
    if (chunkCount > freedAtOnceMax) return { isFreedLater: true, chunkCount };
  }
  return { isFreedLater: false, chunkCount };
}

/**
 * The next step of freeing what nobody can reach any more: chunks of large versions, what is below purged folders, what lay
 * in emptied trashes. Cost, which `costMax` bounds: one for each event, older version and chunk that becomes garbage. No events:
 * nothing is left. For a controller; each step is a decision of its own so that other commands go on between them.
 */
export function decideContinuePurge(tables: TableReader, costMax: number): Decision {
  const events: DomainEvent[] = [];
  let left = costMax;
  for (const key of orderedPage(tables, freeingSet, { offset: 0, limit: costMax })) {
    if (left < 2) break;
    const versionId = idAtEnd(key);
    const version = must(tables.get(versionTable, [versionId]), "a version that is being freed is there");
    const chunkCount = Math.min(version.chunkIds.length, left - 1);
    events.push({ kind: "chunksFreed", versionId, chunkCount });
    left -= 1 + chunkCount;
  }
  for (const entryId of unreachableEntries(tables, left)) {
    const entry = must(tables.get(entryTable, [entryId]), "what lies in a folder or in the trash is there");
    if (entry.versionCount > purgedAtOnceMax) {
      const oldest = takeFirst(versionsOf(tables, entry), purgeBatchCostMax);
      return { events: events.length > 0 ? events : purgesOfOneBatch(oldest), outcome: {} };
    }
    const { isFreedLater, chunkCount } = weighVersions(versionsOf(tables, entry));
    left -= Math.max(1, entry.versionCount) + (isFreedLater ? 0 : chunkCount);
    if (left < 0 && events.length > 0) break;
    events.push({ kind: "entryPurged", entryId, ownerId: 0, isFreedLater });
  }
  return { events: events.length > 0 ? events : markersOfPurged(tables, costMax), outcome: {} };
}

/** The removal of the first delete markers of a purged bucket. */
function markersOfPurged(tables: TableReader, limit: number): readonly DomainEvent[] {
  const [bucketId = 0] = orderedPage(tables, purgingSet, { offset: 0, limit: 1 }).map(idAtEnd);
  return firstHidden(tables, bucketId, limit)
    .filter(({ kind }) => kind !== hiddenKind.file)
    .map(({ key, markerId }) => ({ kind: "deleteMarkerRemoved", bucketId, key, markerId }));
}

function firstHidden(tables: TableReader, bucketId: number, limit: number): readonly Hidden[] {
  return orderedPage(tables, hiddenSet(bucketId), { offset: 0, limit }).map(parseHiddenKey);
}

/** Children of purged folders, then what lay longest in emptied trashes. */
function* unreachableEntries(tables: TableReader, limit: number): Generator<number, void, undefined> {
  if (limit <= 0) return;
  for (const folderKey of orderedPage(tables, purgingSet, { offset: 0, limit })) {
    for (const childKey of orderedPage(tables, childrenSet(idAtEnd(folderKey)), { offset: 0, limit }))
      yield idAtEnd(childKey);
    for (const { kind, value } of firstHidden(tables, idAtEnd(folderKey), limit))
      if (kind === hiddenKind.file) yield value;
  }
  for (const ownerKey of orderedPage(tables, emptiedSet, { offset: 0, limit })) {
    const ownerId = idAtEnd(ownerKey);
    const trash = trashSet(ownerId);
    const offset = Math.max(trashCount(tables, ownerId), orderedCount(tables, trash) - limit);
    for (const key of orderedPage(tables, trash, { offset, limit })) yield idAtEnd(key);
  }
}

/** The event that deletes one older version. */
export function versionPurged(version: Version): DomainEvent {
  const { entryId, versionId } = version;
  return { kind: "versionPurged", entryId, versionId, isFreedLater: weighVersions([version]).isFreedLater };
}

/** The events that delete the first of these older versions, as many as `purgeBatchCostMax` allows. */
export function purgesOfOneBatch(versions: readonly Version[]): readonly DomainEvent[] {
  const events: DomainEvent[] = [];
  let left = purgeBatchCostMax;
  for (const version of versions) {
    const { isFreedLater, chunkCount } = weighVersions([version]);
    left -= isFreedLater ? 1 : 1 + chunkCount;
    if (left < 0) break;
    events.push(versionPurged(version));
  }
  return events;
}
