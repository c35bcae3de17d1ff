/** Combines an entry's former places and versions into what a rewind must do with it. */
import { orderedIds } from "../../store/ordered-index.ts";
import { childrenSet, entryKind } from "../../tree/entries/entries.ts";
import { entryExistedAt, type IdentifiedEntry } from "../../tree/past/past.ts";
import { existedAt } from "../../tree/places/moments.ts";
import { departuresSet, placement, presentPlace, type Place } from "../../tree/places/places.ts";
import { judgeChange, type Verdict } from "./selection.ts";
import { locateIn, type Step } from "./step.ts";
import {
  followPlaces,
  followVersions,
  isAway,
  readNumbered,
  type ContentTrail,
  type NumberedPlace,
  type PlaceTrail,
} from "./trails.ts";
import { isNeededByVault } from "./vaults.ts";

/** What a rewind must do with an entry. */
export interface Fate {
  /** Set if the entry would not exist, or would be deleted, without the selected changes. */
  readonly isUnwanted: boolean;
  /** The place before the selected changes, if they moved the entry. */
  readonly origin: NumberedPlace | undefined;
  /** The folder and name to go back to. An unwanted folder goes there if it must stay because of its contents. */
  readonly home: NumberedPlace | undefined;
  /** Undefined for a folder, and for a file that has had no new version. */
  readonly content: ContentTrail | undefined;
  /** Set if the file existed, but none of its versions from that time is left. */
  readonly isContentMissing: boolean;
  /** Set if the entry has later work, which the folders above it must stay for. */
  readonly hasKept: boolean;
  /** Set if later work prevents a selected change from being undone. */
  readonly isBlocked: boolean;
  readonly isMovedAlready: boolean;
  /** The people whose changes to the entry are undone. */
  readonly userIds: readonly number[];
}

/** The most rows that are read to answer a question about the folders above or below an entry. */
const surveyCostMax = 1000;

/** The fate of an entry that stays as it is, and keeps the folders above it. */
const kept: Fate = {
  isUnwanted: false,
  origin: undefined,
  home: undefined,
  content: undefined,
  isContentMissing: false,
  hasKept: true,
  isBlocked: false,
  isMovedAlready: false,
  userIds: [],
};

/** Returns the fate of an entry, or undefined if it has too many former places. See `followPlaces`. */
export function fateOf(step: Step, found: IdentifiedEntry, { mayResume = false } = {}): Fate | undefined {
  const isNew = !entryExistedAt(step.selection.from, found);
  const trail = followPlaces(step, found, { mayResume, isNew });
  if (trail === undefined) return undefined;
  const isFile = found.entry.kind === entryKind.file;
  const content = isFile ? followVersions(step, found) : undefined;
  const hasNoVersion = content !== undefined && content.version === undefined;
  const creation = isNew && !isFile ? judgeCreation(step, found) : "earlier";
  const isAdded = isNew && !trail.hasKept && (hasNoVersion || creation === "undone");
  if (isAdded && isNeededByVault(step, found.entry, (sibling) => staysInPlace(step, sibling))) return kept;
  const wasDeleted = !isAdded && wasAway(step, found, trail, isNew);
  return {
    isUnwanted: isAdded || (wasDeleted && !wasEditedSince(trail.origin, content)),
    origin: trail.origin,
    home: homeOf(trail, wasDeleted),
    content,
    isContentMissing: hasNoVersion && !isNew,
    hasKept: hasLaterWork(trail, content, creation),
    isBlocked: trail.isBlocked || content?.isBlocked === true,
    isMovedAlready: trail.isMovedAlready,
    userIds: [...trail.userIds, ...authorsOf(found, content, creation)],
  };
}

function staysInPlace(step: Step, found: IdentifiedEntry): boolean {
  const { isUnwanted, home } = fateOf(step, found) ?? kept;
  return !isUnwanted && (home === undefined || home.folderId === found.entry.parentId);
}

function homeOf({ home, origin }: PlaceTrail, wasDeleted: boolean): NumberedPlace | undefined {
  return wasDeleted && home === origin ? undefined : home;
}

function authorsOf(
  { entry }: IdentifiedEntry,
  content: ContentTrail | undefined,
  creation: Verdict,
): readonly number[] {
  return content?.userIds ?? (creation === "undone" ? [entry.creatorId ?? 0] : []);
}

/** Whether a file has kept a version that was saved after it left a place. */
function wasEditedSince(place: NumberedPlace | undefined, content: ContentTrail | undefined): boolean {
  const editedAtMs = content?.hasKept === true ? content.version?.createdAtMs : undefined;
  return editedAtMs !== undefined && editedAtMs >= (place?.dateMs ?? 0);
}

function hasLaterWork(trail: PlaceTrail, content: ContentTrail | undefined, creation: Verdict): boolean {
  return trail.hasKept || content?.hasKept === true || creation === "kept" || creation === "own";
}

function judgeCreation({ selection }: Step, { entryId, entry }: IdentifiedEntry): Verdict {
  const { createdAtMs: dateMs, creatorId: userId = 0, creatorDeviceId: deviceId = 0 } = entry;
  const changer = { userId, deviceId, actionTag: entry.creatorActionTag };
  return judgeChange(selection, { entryId, kind: "added", series: "entry", id: entryId, dateMs, ...changer });
}

/** Returns whether the selected changes took an entry out of the trash, or out of a folder in the trash. */
function wasAway(step: Step, { entryId }: IdentifiedEntry, { origin, hasKept }: PlaceTrail, isNew: boolean): boolean {
  if (origin === undefined || isAway(origin)) return origin !== undefined;
  const folder = locateIn(step, origin.folderId);
  // An entry can go back into a folder that has left the trash since, unless that folder is now inside the entry.
  if (folder === undefined || !(folder.isInTrash || folder.ancestorIds.includes(entryId))) return false;
  if (formerRegion(step, origin.folderId, ({ placeId }) => placeId < origin.placeId) === "trash") return true;
  // The folder's state at the date of the rewind matters only for an entry that was already in it.
  return !isNew && !hasKept && formerRegion(step, origin.folderId) === "trash";
}

/**
 * Returns where a folder used to be: in the rewind's folder, in the trash, or somewhere else. `isEarlier` selects the
 * former places that it had already left. By default, these are the places before the date of the rewind.
 */
export function formerRegion(
  step: Step,
  folderId: number,
  isEarlier = ({ placeId, dateMs }: NumberedPlace) => existedAt(step.selection.from, "place", placeId, dateMs),
): "scope" | "trash" | "other" {
  const costMax = step.cost + surveyCostMax;
  for (let id = folderId; id !== step.scope.entryId;) {
    const entry = step.draft.entry(id);
    if (entry === undefined) return "other";
    let place: Place = presentPlace(entry);
    let former = readNumbered(step, entry.placeId ?? 0);
    for (; former !== undefined && !isEarlier(former); former = readNumbered(step, former.previousId)) {
      if (step.cost > costMax) return "other";
      place = former;
    }
    if (place.placement !== placement.child || step.cost > costMax) return isAway(place) ? "trash" : "other";
    id = place.folderId;
  }
  return "scope";
}

/**
 * Returns whether an unwanted folder in the trash may contain later work, or may be the home of an entry. It must then
 * be restored. If the folder is too large to tell, it is restored too, and a later pass moves it back to the trash.
 */
export function mayBeNeeded(step: Step, topId: number): boolean {
  if (!step.selection.isPartial) return false;
  const costMax = step.cost + surveyCostMax;
  const folderIds = new Set([topId]);
  const page = { offset: 0, limit: surveyCostMax };
  // The loop adds to `folderIds` when it finds a subfolder.
  for (const folderId of folderIds) {
    const { tables } = step.draft;
    const placeIds = orderedIds(tables, departuresSet(folderId), page);
    const formerIds = placeIds.flatMap((placeId) => readNumbered(step, placeId)?.entryId ?? []);
    for (const entryId of [...orderedIds(tables, childrenSet(folderId), page), ...formerIds]) {
      const entry = step.draft.entry(entryId);
      if (entry === undefined) continue;
      const fate = ++step.cost > costMax ? undefined : fateOf(step, { entryId, entry });
      if (fate === undefined) return true;
      if ((fate.home?.folderId ?? entry.parentId) !== folderId) continue;
      if (fate.hasKept && !fate.isUnwanted) return true;
      if (entry.kind === entryKind.folder) folderIds.add(entryId);
    }
  }
  return false;
}
