/**
 * The second pass of a rewind, which goes through the present tree. It restores contents, moves entries back out of the
 * folder, and moves unwanted entries to the trash. The last pass lists what is still in the trash.
 */
import { SkipReason } from "@holdfast/proto/rewind/v1/model";
import { idAtEnd } from "../../store/time-key.ts";
import { isVersioningEnabled } from "../../tree/buckets/bucket-versioning.ts";
import { entryKind } from "../../tree/entries/entries.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";
import { isGone, originalLocation } from "../../tree/places/lookup.ts";
import { presentPlace } from "../../tree/places/places.ts";
import { sumsOf } from "../../tree/usage/sums.ts";
import { discard, moveBack, placeBeforeOwnMove, restoreImplied, revert } from "./actions.ts";
import { bringingBack, hasChanged, type Visited } from "./bring-back.ts";
import { fateOf, formerRegion, type Fate } from "./fate.ts";
import { rewindTask } from "./state.ts";
import {
  abandonChecks,
  cursorAt,
  isInScope,
  locateIn,
  noteAffected,
  noteSkipped,
  type OpenCursor,
  type Step,
} from "./step.ts";
import { isAway, isSamePlace } from "./trails.ts";

/** Folders that move during the pass add cursors of their own, so the depth limit alone does not bound the cursors. */
const cursorsMax = 1500;

/** A child that is being handled, with the cursor of its folder. */
interface Child {
  readonly found: LocatedEntry;
  readonly fate: Fate;
  readonly cursor: OpenCursor;
}

/** Handles one child of a folder. */
export function visitChild(step: Step, key: Uint8Array, folder: LocatedEntry, cursor: OpenCursor): Visited {
  const entryId = idAtEnd(key);
  const entry = step.draft.entry(entryId);
  step.cost++;
  if (entry?.parentId !== folder.entryId || entry.hiddenKey !== undefined) return "done";
  const fate = fateOf(step, { entryId, entry }, { mayResume: true });
  if (fate === undefined) return "later";
  step.visitedCount++;
  const isUnchanged = fate.origin === undefined && fate.content === undefined && !fate.isUnwanted && !fate.hasKept;
  if (isUnchanged && entry.kind === entryKind.file) return "done";
  const found = locateIn(step, entryId);
  if (found !== undefined) (entry.kind === entryKind.file ? handleFile : handleFolder)(step, { found, fate, cursor });
  return "done";
}

function handleFile(step: Step, child: Child): void {
  const { found, fate, cursor } = child;
  const { isUnwanted } = fate;
  const moveFailure = isUnwanted ? undefined : moveHome(step, found, fate);
  const now = relocated(step, found, fate);
  // The rewind does not change the content of a file that it has moved out of its folder.
  if (now === undefined) return;
  const revertFailure = revertContent(step, now, fate);
  // The file goes to the trash together with its folder.
  if (isUnwanted && cursor.checkedId !== 0) noteAffected(step, fate.userIds, cursor.folderId);
  const isDiscarded = isUnwanted && !step.rewind.keepsNew && cursor.checkedId === 0;
  const discardFailure = isDiscarded ? discard(step, now, fate) : undefined;
  const missing = fate.isContentMissing && !isUnwanted ? SkipReason.CONTENT_MISSING : undefined;
  conclude(
    step,
    { ...child, found: now },
    moveFailure ?? discardFailure ?? (isUnwanted ? undefined : revertFailure) ?? missing,
  );
}

function revertContent(step: Step, found: LocatedEntry, { content }: Fate): SkipReason | undefined {
  if (content?.version === undefined || !content.isOutdated) return undefined;
  const failure = revert(step, found, content.version, content.isInexact);
  if (failure === undefined) noteAffected(step, content.userIds, found.entryId);
  return failure;
}

function handleFolder(step: Step, child: Child): void {
  const { found, fate, cursor } = child;
  const { entryId, entry } = found;
  if (step.cursors.length >= cursorsMax) return conclude(step, child, SkipReason.LIMIT);
  const isDiscarded = fate.isUnwanted && !step.rewind.keepsNew;
  // The first pass did not enter a folder that belongs somewhere else.
  const wasPassedOver = !fate.isUnwanted && (fate.home?.folderId ?? entry.parentId) !== entry.parentId;
  const failure = fate.isUnwanted ? undefined : moveHome(step, found, fate);
  const now = relocated(step, found, fate);
  if (now === undefined) return;
  conclude(step, { ...child, found: now }, failure);
  if (!fate.isUnwanted) restoreImplied(step, now, fate);
  // If the check of a folder above has been abandoned, the pass comes back to this folder.
  const hasLeft = now.entry.parentId !== entry.parentId;
  if (!hasLeft && !step.cursors.includes(cursor)) return;
  const checkedId = hasLeft ? 0 : cursor.checkedId;
  if (isDiscarded && checkedId === 0) {
    // In a versioned bucket, each file needs a delete marker of its own.
    const isVersioned = isVersioningEnabled(step.draft.tables, entry.parentId);
    step.cursors.push(
      isVersioned ? cursorAt(rewindTask.emptying, entryId) : cursorAt(rewindTask.children, entryId, entryId),
    );
  } else if (hasChanged(step, now))
    step.cursors.push(cursorAt(rewindTask.children, entryId, checkedId), ...(wasPassedOver ? bringingBack(now) : []));
  else {
    const { fileCount, folderCount } = sumsOf(step.draft.tables, entryId, entry);
    step.visitedCount += fileCount + folderCount - 1;
  }
}

/** Moves an entry to its home, unless it is there already. */
function moveHome(step: Step, found: LocatedEntry, fate: Fate): SkipReason | undefined {
  const { home } = fate;
  if (home === undefined || isSamePlace(home, presentPlace(found.entry))) return undefined;
  const failure = moveBack(step, found, home, fate);
  if (failure !== SkipReason.FOLDER_GONE || found.entry.name !== home.name) return failure;
  // A file that has returned to its S3 key is in a new folder with the path of its home.
  const former = placeBeforeOwnMove(step, found.entry);
  return former !== undefined && isAway(former) ? undefined : failure;
}

/** Returns an entry as it is after `moveHome`, or undefined if it has left the rewind's folder. */
function relocated(step: Step, found: LocatedEntry, { home, isUnwanted }: Fate): LocatedEntry | undefined {
  if (isUnwanted || home === undefined || isSamePlace(home, presentPlace(found.entry))) return found;
  step.draft.flush();
  const now = locateIn(step, found.entryId);
  return now !== undefined && isInScope(step, now) ? now : undefined;
}

/**
 * Lists a child that could not be put back. If the child must stay in a folder that was to go to the trash as a whole,
 * that folder is handled again, one child at a time.
 */
function conclude(step: Step, { found, fate, cursor }: Child, failure: SkipReason | undefined): void {
  const reason = failure ?? (fate.isBlocked && !fate.isUnwanted ? SkipReason.CHANGED_LATER : undefined);
  if (cursor.checkedId === 0 || found.entry.parentId !== cursor.folderId)
    return reason === undefined ? undefined : noteSkipped(step, found, reason);
  const isMisplaced = (fate.home?.folderId ?? cursor.folderId) !== cursor.folderId;
  if (reason !== undefined || (!fate.isUnwanted && (fate.hasKept || isMisplaced)))
    abandonChecks(step, (folderId) => folderId === cursor.checkedId);
}

/** Moves an unwanted folder to the trash after its children have been handled, if nothing in it must stay. */
export function finishFolder(step: Step, cursor: OpenCursor): Visited {
  const isWhole = cursor.checkedId === cursor.folderId;
  if (!isWhole && cursor.task !== rewindTask.emptying) return "done";
  step.draft.flush();
  const found = locateIn(step, cursor.folderId);
  if (found === undefined) return "done";
  const fate = fateOf(step, found, { mayResume: true });
  if (fate === undefined) return "later";
  const isDiscarded = fate.isUnwanted && (isWhole || found.entry.childCount === 0);
  // The folder may be wanted after all, if its former parent was inside it and has moved out in the meantime.
  const failure = isDiscarded ? discard(step, found, fate) : moveHome(step, found, fate);
  // The folder may be unable to go as a whole because of one locked file, and then the other files can still go.
  if (isWhole && (failure !== undefined || !isDiscarded))
    step.cursors.push(cursorAt(rewindTask.emptying, cursor.folderId));
  else if (failure !== undefined) noteSkipped(step, found, failure);
  return "done";
}

/** Lists an entry in the trash if it belongs in a folder that the first pass could not reach. */
export function visitTrashed(step: Step, key: Uint8Array): Visited {
  const { tables } = step.draft;
  const entryId = idAtEnd(key);
  const entry = step.draft.entry(entryId);
  step.cost++;
  if (entry === undefined || isGone(tables, entry)) return "done";
  const fate = fateOf(step, { entryId, entry }, { mayResume: true });
  if (fate === undefined) return "later";
  if (fate.isUnwanted || fate.home === undefined) return "done";
  const { folderId } = fate.home;
  const folder = locateIn(step, folderId);
  if (folder !== undefined && isInScope(step, folder)) return "done";
  const nearest =
    folder && locateIn(step, originalLocation(tables, { originParentId: folderId, parentId: 0 }).folderId);
  // A folder that was deleted permanently has left no trace, but it is certain to have been below the root folder.
  const wasInScope =
    nearest === undefined
      ? step.scope.ancestorIds.length === 0
      : isInScope(step, nearest) || formerRegion(step, folderId) === "scope";
  const reason = folder?.ownerId === step.rewind.ownerId ? SkipReason.CHANGED_LATER : SkipReason.FOLDER_GONE;
  if (wasInScope) noteSkipped(step, { entryId, entry }, reason);
  return "done";
}
