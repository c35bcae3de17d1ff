import { must } from "@holdfast/base";
import { purgeEvents, runningCopies, trashCount, versionPurged } from "@holdfast/domain/changes";
import { usersTable, type DomainEvent } from "@holdfast/domain/kernel";
import { decideFollowTransfers } from "@holdfast/domain/sharing";
import { idAtEnd, orderedPage, type TableReader } from "@holdfast/domain/store";
import {
  delayedEndOf,
  entryKind,
  entryTable,
  isTrashedItself,
  lineageOf,
  ownerOf,
  readVersion,
  trashSet,
  type NumberedEntry,
} from "@holdfast/domain/tree";
import { findOwnerId, freeName, planOwner, planRecoveredFolder, untilDone, type Steps } from "./plan.ts";
import type { Place, RecoveryTree } from "./recovery-tree.ts";

/** The shared state that the restore steps use. */
export interface Replay {
  readonly tables: TableReader;
  readonly tree: RecoveryTree;
  readonly deletedIds: ReadonlySet<number>;
}

/** An entry and its last recorded place. */
interface Move {
  readonly entryId: number;
  readonly place: Place;
}

/**
 * Yields the events that replay the moves since the backup, and returns the number of moved entries. Deleted entries
 * are moved to the trash, from which `replayDeletions` purges them later.
 *
 * Recovery records say where entries ended up, but not in which order they were moved. Every moved entry is therefore
 * put into the trash first. This prevents name conflicts, and ensures that a deleted folder contains only the items
 * that were deleted with it.
 */
export function* replayMoves(
  tables: TableReader,
  tree: RecoveryTree,
  deletedIds: ReadonlySet<number>,
  nowMs: number,
): Steps<number> {
  const moves: Move[] = [];
  for (const entryId of tree.changedIds) {
    const place = must(tree.placeOf(entryId), "a changed entry has a place");
    const [entry] = lineageOf(tables, entryId);
    if (entry === undefined || isRoot(entry) || deletedIds.has(entryId)) continue;
    // Without the recorded delete markers, a hidden file would stay in the trash and expire there.
    if (
      tree.rows === undefined &&
      place.isTrashed &&
      (entry.hiddenKey !== undefined || isProtected(tables, entry, nowMs))
    )
      continue;
    if (entry.hiddenKey !== undefined || !isAt(entry, place)) moves.push({ entryId, place });
  }
  // Running folder copies are ended first, because a copy requires its source to stay unchanged.
  if (moves.length + deletedIds.size > 0)
    for (const { entryId } of runningCopies(tables))
      yield [{ kind: "copyEnded", entryId, failure: "the cluster was restored from a backup meanwhile" }];
  for (const { entryId } of moves) yield* trash(tables, entryId);
  for (const entryId of deletedIds)
    if (!lineageOf(tables, entryId).some((above) => above.entryId !== entryId && deletedIds.has(above.entryId)))
      yield* trash(tables, entryId);
  for (const move of moves) yield* transfer(tables, tree, move);
  // Entries that end up in the trash are moved first, because another entry may end up with the same name.
  for (const move of moves.toSorted((one, other) => Number(other.place.isTrashed) - Number(one.place.isTrashed)))
    yield* putBack({ tables, tree, deletedIds }, move);
  // The background work after a transfer clears the default retention of buckets, so that work must finish before the
  // bucket settings are restored.
  yield* untilDone(() => decideFollowTransfers(tables));
  return moves.length;
}

/**
 * Returns the entries in the backup that have since been permanently deleted. `absentIds` lists the entries for which
 * `RecoveryTree.isAbsent` is true. Unless the records are complete, entries under Object Lock and the folders above
 * them are kept. Only complete records can show that a lock was lifted, or that a delete marker removed the folders.
 */
export function findDeleted(
  tables: TableReader,
  tree: RecoveryTree,
  absentIds: readonly number[],
  nowMs: number,
): Set<number> {
  const movedIntoDeletedIds = [...tree.changedIds].filter((entryId) => {
    const place = must(tree.placeOf(entryId), "a changed entry has a place");
    return tree.locate(entryId, place)?.state === "deleted";
  });
  const entryIds = [...tree.deletedIds, ...absentIds, ...emptiedIds(tables, tree), ...movedIntoDeletedIds];
  return new Set(
    entryIds.filter((entryId) => {
      const [entry] = lineageOf(tables, entryId);
      return entry !== undefined && !isRoot(entry) && (tree.isComplete() || !isProtected(tables, entry, nowMs));
    }),
  );
}

/**
 * Yields the events that permanently delete entries and older versions, and returns the number of entries. Call it
 * after `replayMoves` and after the new files have been restored, because a new file may be a copy that shares the
 * chunks of a deleted original.
 */
export function* replayDeletions(
  tables: TableReader,
  tree: RecoveryTree,
  deletedIds: ReadonlySet<number>,
): Steps<number> {
  let deletedCount = 0;
  // If any recovery records are damaged, the entries stay in the trash, because a damaged record may have described
  // moving an item out of one of them.
  for (const entryId of tree.damagedCount > 0 ? [] : deletedIds) {
    const [entry] = lineageOf(tables, entryId);
    if (entry === undefined || !isTrashedItself(entry)) continue;
    yield purgeEvents(tables, entryId, entry);
    deletedCount++;
  }
  for (const versionId of tree.deletedVersionIds()) {
    const version = readVersion(tables, versionId);
    if (version === undefined || version.newerVersionId === 0) continue;
    if (lineageOf(tables, version.entryId).length > 0) yield [versionPurged({ ...version, versionId })];
  }
  for (const versionId of tree.revertedVersionIds()) {
    const version = readVersion(tables, versionId);
    if (version === undefined) continue;
    const [entry] = lineageOf(tables, version.entryId);
    if (entry !== undefined && entry.versionCount > 1) yield [versionPurged({ ...version, versionId })];
  }
  return deletedCount;
}

/**
 * Yields the events that create the folders that are missing from the backup, with their original ids. Call it after
 * `replayMoves`.
 */
export function* replayNewFolders(replay: Replay): Steps<void> {
  const { tables, tree } = replay;
  for (const folderId of tree.folderIds({ onlyNew: true })) {
    if (tables.get(entryTable, [folderId]) !== undefined) continue;
    const location = tree.locate(folderId, must(tree.placeOf(folderId), "a recorded folder has a place"));
    if (location === undefined || location.state === "deleted") continue;
    const { ownerId } = yield* planOwner(tables, location.owner);
    yield* provideFolder(replay, { folderId, ownerId });
  }
}

/** Returns the backup's entries that stayed in a trash until it was emptied. */
function emptiedIds(tables: TableReader, tree: RecoveryTree): readonly number[] {
  return [...tree.emptiedAt.keys()]
    .flatMap((ownerId) => orderedPage(tables, trashSet(ownerId), { offset: 0, limit: trashCount(tables, ownerId) }))
    .map(idAtEnd)
    .filter((entryId) => !tree.changedIds.has(entryId));
}

/** The time since the backup counts as a gap, because the clock of this machine may be ahead (ADR 119). */
function isProtected(tables: TableReader, { protectedUntilMs }: NumberedEntry, nowMs: number): boolean {
  return delayedEndOf(tables, { startMs: 0, endMs: protectedUntilMs }, nowMs) > nowMs;
}

function isRoot({ parentId, trashedAtMs }: NumberedEntry): boolean {
  return parentId === 0 && trashedAtMs === 0;
}

function isAt(entry: NumberedEntry, { parentId, name, isTrashed }: Place): boolean {
  const isInTrash = isTrashedItself(entry);
  if (entry.name !== name || isInTrash !== isTrashed) return false;
  return parentId === (isTrashed ? entry.originParentId : entry.parentId);
}

function* trash(tables: TableReader, entryId: number): Steps<void> {
  const { parentId } = must(tables.get(entryTable, [entryId]), "an entry that is trashed is there");
  if (parentId !== 0) yield [{ kind: "entryTrashed", entryId, sourceParentId: parentId }];
}

/** Transfers an entry that is temporarily in the trash to its final owner. */
function* transfer(tables: TableReader, tree: RecoveryTree, { entryId, place }: Move): Steps<void> {
  const entry = must(tables.get(entryTable, [entryId]), "a moved entry waits in the trash");
  const formerOwnerId = ownerOf(tables, entry);
  const recorded = tree.locate(entryId, place)?.owner ?? place;
  const formerRootId = tables.get(usersTable, [formerOwnerId])?.rootEntryId;
  if (formerRootId === undefined || recorded.ownerId === formerOwnerId) return;
  // If the recovery records contain no account rows, account removals are not replayed. The files of a removed account
  // then stay where they are, although the records name the heir as their owner.
  if (tree.placeOf(formerRootId)?.ownerId === recorded.ownerId) return;
  const { ownerId, rootEntryId } = yield* planOwner(tables, recorded);
  if (ownerId === formerOwnerId) return;
  const isFolder = entry.kind === entryKind.folder;
  const placeIn = (parentId: number) => ({
    targetParentId: parentId,
    targetName: freeName(tables, { parentId, entryId, name: place.name, isFolder }),
  });
  yield [
    { kind: "entryRestored", entryId, ...placeIn(formerRootId) },
    {
      kind: "entryTransferred",
      entryId,
      formerOwnerId,
      ownerId,
      sourceParentId: formerRootId,
      ...placeIn(rootEntryId),
    },
    { kind: "entryTrashed", entryId, sourceParentId: rootEntryId },
  ];
}

/**
 * Restores an entry from the trash to its recorded location. If the destination folder is unavailable, the entry goes
 * to "Recovered" or stays in the trash.
 */
function* putBack(replay: Replay, { entryId, place }: Move): Steps<void> {
  const { tables, tree } = replay;
  // `replayMarkers` takes hidden files out of the trash.
  if (place.isHidden && tree.rows !== undefined) return;
  const entry = must(tables.get(entryTable, [entryId]), "a moved entry waits in the trash");
  const ownerId = ownerOf(tables, entry);
  let parentId = yield* provideFolder(replay, { folderId: place.parentId, ownerId, childId: entryId });
  if (parentId === undefined) {
    if (place.isTrashed) return;
    const { rootEntryId } = must(tables.get(usersTable, [ownerId]), "an entry has an owner");
    // A folder is put directly into "Recovered" without its former path, because its contents might otherwise be nested
    // too deeply.
    const folders = (entry.kind === entryKind.file ? tree.locate(entryId, place)?.folders : undefined) ?? [];
    parentId = yield* planRecoveredFolder(tables, { ownerId, rootEntryId, folders });
  }
  const isFolder = entry.kind === entryKind.folder;
  const targetName = freeName(tables, { parentId, entryId, name: place.name, isFolder });
  const restored: DomainEvent = { kind: "entryRestored", entryId, targetParentId: parentId, targetName };
  yield place.isTrashed ? [restored, { kind: "entryTrashed", entryId, sourceParentId: parentId }] : [restored];
}

interface WantedFolder {
  readonly folderId: number;
  readonly ownerId: number;
  /** The entry that will be moved into the folder, if the entry already exists. */
  readonly childId?: number;
}

/**
 * Returns a folder's id, and creates the folder from the recovery records if the backup lacks it. Returns undefined if
 * the folder was deleted, has no recovery record, belongs to another account, or is inside `childId`.
 */
export function* provideFolder(replay: Replay, wanted: WantedFolder): Steps<number | undefined> {
  const { tables } = replay;
  const { ownerId } = wanted;
  const { missing, aboveId } = findMissingFolders(replay, wanted);
  let parentId = aboveId;
  for (const { entryId, place } of missing.toReversed()) {
    if (place.isTrashed) parentId ??= tables.get(usersTable, [ownerId])?.rootEntryId;
    if (parentId === undefined) continue;
    const name = freeName(tables, { parentId, entryId, name: place.name, isFolder: true });
    const { modifiedAtMs, isFromS3 } = place;
    const spelling = name === place.name ? place.spelling : undefined;
    yield [{ kind: "folderCreated", entryId, parentId, name, ownerId, modifiedAtMs, isFromS3, spelling }];
    if (place.isTrashed) yield* trash(tables, entryId);
    parentId = entryId;
  }
  return parentId;
}

/**
 * Returns the folders that must be created, innermost first. `aboveId` is the existing folder in which to create them,
 * or undefined if no folder is usable.
 */
function findMissingFolders(
  { tables, tree, deletedIds }: Replay,
  { folderId, ownerId, childId }: WantedFolder,
): { readonly missing: readonly Move[]; readonly aboveId: number | undefined } {
  const missing = new Map<number, Move>();
  const stopAt = (aboveId?: number) => ({ missing: [...missing.values()], aboveId });
  let id = folderId;
  // `locate` checks all folders up to the nearest trashed folder, so it is called again only after that folder.
  for (let needsLocation = true; tables.get(entryTable, [id]) === undefined;) {
    const place = tree.placeOf(id);
    if (place === undefined || missing.has(id)) return stopAt();
    const location = needsLocation ? tree.locate(id, place) : undefined;
    if (location?.state === "deleted" || (location && findOwnerId(tables, location.owner) !== ownerId)) return stopAt();
    if (place.parentId === 0 && !place.isTrashed) return stopAt(tables.get(usersTable, [ownerId])?.rootEntryId);
    missing.set(id, { entryId: id, place });
    id = place.parentId;
    needsLocation = place.isTrashed;
  }
  const lineage = lineageOf(tables, id);
  const top = lineage.at(-1);
  const isUsable = top !== undefined && ownerOf(tables, top) === ownerId && !deletedIds.has(top.entryId);
  return stopAt(isUsable && !lineage.some(({ entryId }) => entryId === childId) ? id : undefined);
}
