/**
 * Enforces locks. The dispatcher passes the events of every command through this module, so no decision can
 * bypass a lock. A lock protects an entry's content. A lock on a folder also protects the names of the items in the
 * folder (RFC 4918, section 7).
 */
import { asAccount, ok, phrase, type Principal } from "@holdfast/base";
import { LockKind } from "@holdfast/proto/model/v1/model";
import { replacedBy, type WriteTarget } from "../../changes/checks/write-target.ts";
import { isAppPasswordValid } from "../../kernel/app-passwords.ts";
import type { DecideResult, Decision } from "../../kernel/decision.ts";
import type { DomainEvent, EventKind, EventOf } from "../../kernel/events.ts";
import type { ReadsDeclarations } from "../../kernel/feature.ts";
import type { FeedChange } from "../../kernel/feed-change.ts";
import { isLockedOutGuest } from "../../kernel/guests.ts";
import { refuse, type Refused } from "../../kernel/refusals.ts";
import { readCounter } from "../../kernel/state.ts";
import { isEnabledPerson } from "../../kernel/users.ts";
import { orderedPage, orderedPageAfter } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd, idKey } from "../../store/time-key.ts";
import { findFor } from "../../tree/access/access.ts";
import {
  aboveAllFoldersId,
  deepLocks,
  isManual,
  lockedBelowSet,
  ownLocks,
  reviewCounter,
  userIdsOf,
  type PlacedLock,
} from "../../tree/access/locks.ts";
import { hasRestrictedBelow } from "../../tree/access/restrictions.ts";
import { isProtectedProperty } from "../../tree/entries/dead-properties.ts";
import { entryTable } from "../../tree/entries/entries.ts";
import { chargePath, locate, type LocatedEntry } from "../../tree/places/locate.ts";
import { hasDestination } from "../../tree/usage/upload-tables.ts";
import { sourceIdOf } from "../copy/step.ts";
import { lockedRefusal, type Asker } from "./refusal.ts";

/** The maximum number of locked entries below a folder that one command examines. */
const lockedBelowMax = 200;
/** The maximum number of locked entries that one step of the review examines. */
const reviewedMax = 100;

/** Events that can remove a lock holder's access even though they do not declare an access change. */
const endsAccess: ReadonlySet<EventKind> = new Set([
  "userDisabled",
  "userChanged",
  "userRemoved",
  "appPasswordEnded",
  "guestPolicySet",
]);

/**
 * An entry that is changed by a decision. `isLeaving` is set if the entry is being moved or deleted, in which case all
 * its descendants are affected too.
 */
interface Touch {
  readonly entryId: number;
  readonly isLeaving?: true;
  /** Set if the leaving entry is moved or renamed, rather than deleted. */
  readonly isMoved?: boolean;
}

/** The locks that a decision removes, and the manual locks that move with their files. */
interface Effects {
  readonly ended: PlacedLock[];
  readonly moved: PlacedLock[];
}

/**
 * Refuses any decision that would change a locked entry, unless the request presents the lock's token. If the decision
 * is accepted, events are added to remove the locks on moved or deleted entries. Only a manual lock moves with its file.
 * An expired lock is also removed if the entry is changed by someone other than the lock's holder.
 */
export function judgeLocks(tables: TableReader, decision: Decision, context: Asker & ReadsDeclarations): DecideResult {
  const touches: Touch[] = [];
  let needsReview = false;
  for (const event of decision.events) {
    const rules = context.rulesOfEvent(event);
    const changes = rules.changes === "none" ? [] : rules.changes(event, tables);
    needsReview ||= endsAccess.has(event.kind) || changes.some(({ kind }) => kind === "access");
    if (rules.passesLocks !== true || deletesCurrentVersion(tables, event))
      touches.push(...touchesOf(tables, event, changes));
  }
  // If a lock's holder has lost access to the entry, the lock is removed now. Otherwise, the lock would take effect
  // again if this decision restored the holder's access.
  const ended = needsReview ? [...(reviewStep(tables, context.atMs)?.lost ?? [])] : [];
  const moved: PlacedLock[] = [];
  for (const touch of touches) {
    const refusal = judgeTouch(tables, touch, context, { ended, moved });
    if (refusal !== undefined) return refusal;
  }
  const review = needsReview ? [{ kind: "lockReviewAdvanced", nextEntryId: 1 } as const] : [];
  // The added events come last, because the change feed finds an entry's former folder in the entry's first event.
  return ok({ ...decision, events: [...decision.events, ...moved.map(setEvent), ...endEvents(ended), ...review] });
}

/** Starts the review of locks if a controller's step removes a share, so that a new share cannot revive the locks. */
export function withLockReview(step: Decision): Decision {
  if (!step.events.some(({ kind }) => kind === "shareRemoved")) return step;
  return { ...step, events: [...step.events, { kind: "lockReviewAdvanced", nextEntryId: 1 }] };
}

/** Locks do not protect older versions. S3 can also delete the current version, which changes the file's content. */
function deletesCurrentVersion(tables: TableReader, event: DomainEvent): boolean {
  return event.kind === "versionPurged" && tables.get(entryTable, [event.entryId])?.versionId === event.versionId;
}

/** Returns the refusal that locks would cause if this file were stored now. */
export function checkPlannedFile(tables: TableReader, file: WriteTarget, asker: Asker): Refused | undefined {
  return judgeTouch(tables, touchOfFile(tables, file), asker, { ended: [], moved: [] });
}

function touchOfFile(tables: TableReader, file: WriteTarget): Touch {
  return { entryId: replacedBy(tables, file)?.entryId ?? file.parentId };
}

function touchesOf(tables: TableReader, event: DomainEvent, changes: readonly FeedChange[]): readonly Touch[] {
  // Changes to dead properties are not in the change feed, so they are checked separately.
  if (event.kind === "attributesSet") return isProtected(event) ? [{ entryId: event.entryId }] : [];
  // Starting an upload or a long-running move does not change the entry yet. Locks are checked now anyway, so that the
  // operation does not fail only after all its work has been done.
  if (event.kind === "uploadStarted") return hasDestination(event) ? [touchOfFile(tables, event)] : [];
  if (event.kind === "copyAdvanced" && event.trashesSource === true) return leaving(tables, sourceIdOf(event));
  return changes.flatMap((change): readonly Touch[] => {
    if (change.kind !== "entry") return [];
    const { entryId, sourceParentId } = change;
    if (sourceParentId === undefined) return [{ entryId }];
    const source = sourceParentId === 0 ? [] : leaving(tables, entryId, "targetParentId" in event);
    if ("targetParentId" in event) return [...source, { entryId: event.targetParentId }];
    return "parentId" in event ? [...source, { entryId: event.parentId }] : source;
  });
}

/**
 * Returns whether locks apply to an attribute change. Timestamps and Windows attributes are exempt, because Microsoft
 * Office omits the lock token when it sets them on a locked document.
 */
function isProtected(event: EventOf<"attributesSet">): boolean {
  const { propertyChanges, propertiesSourceId, clientChecksums, isExecutable } = event;
  return (
    (propertiesSourceId ?? clientChecksums ?? isExecutable) !== undefined || propertyChanges.some(isProtectedProperty)
  );
}

function leaving(tables: TableReader, entryId: number, isMoved = false): readonly Touch[] {
  return [{ entryId, isLeaving: true, isMoved }, { entryId: locate(tables, entryId)?.entry.parentId ?? 0 }];
}

/** Returns a refusal if a lock forbids a change. Otherwise it appends the affected locks to `effects`. */
function judgeTouch(tables: TableReader, touch: Touch, asker: Asker, effects: Effects): Refused | undefined {
  const belowIds = touch.isLeaving === true ? lockedBelow(tables, touch.entryId) : [];
  const examinedIds = new Set([touch.entryId, ...belowIds]);
  const examinedByParent = Map.groupBy(examinedIds, (entryId) => tables.get(entryTable, [entryId])?.parentId);
  for (const entryId of examinedIds) {
    const found = locate(tables, entryId);
    // An entry that this decision creates does not exist yet. Its parent folder is checked separately.
    if (found === undefined || found.isInTrash) continue;
    const { entry } = found;
    const locks = locksCovering(tables, found);
    const active = locks.filter((lock) => isActive(tables, lock, asker.atMs));
    // Children without locks of their own leave with the folder, and only its deep locks cover them.
    const takesOthers = touch.isLeaving === true && entry.childCount > (examinedByParent.get(entryId)?.length ?? 0);
    const onOthers = takesOthers ? active.filter(({ isDeep }) => isDeep) : [];
    const obstacle = blockingLock(active, asker.principal) ?? blockingLock(onOthers, asker.principal);
    if (obstacle !== undefined) return lockedRefusal(tables, obstacle, { ...asker, entryId });
    const isOver = (lock: PlacedLock) => !active.includes(lock) && !isPresented(lock, asker.principal);
    for (const lock of locks.filter((one) => isOver(one) || (touch.isLeaving === true && one.entryId === entryId))) {
      const isKept = touch.isMoved === true && isManual(lock) && active.includes(lock);
      effects[isKept ? "moved" : "ended"].push(lock);
    }
  }
  return checkAllSeen(belowIds);
}

/**
 * Returns one of an entry's active locks that forbids a change. A manual lock allows every request of its holder. The
 * other locks require a token, and if there are several shared locks, the token of any one of them is enough.
 */
export function blockingLock(active: readonly PlacedLock[], principal: Principal): PlacedLock | undefined {
  const userId = principal.kind === "account" && principal.isAutomatic !== true ? principal.userId : undefined;
  const manual = active.find((lock) => isManual(lock) && lock.holderId !== userId);
  const others = active.filter((lock) => !isManual(lock));
  return manual ?? (others.some((lock) => isPresented(lock, principal)) ? undefined : others[0]);
}

/**
 * Returns the locked entries below a folder, up to a limit. If none of their locks conflicts, pass the result to
 * `checkAllSeen`, because there may be more.
 */
export function lockedBelow(tables: TableReader, folderId: number): readonly number[] {
  return orderedPage(tables, lockedBelowSet(folderId), { offset: 0, limit: lockedBelowMax + 1 }).map(idAtEnd);
}

/** Returns a refusal if the result of `lockedBelow` reached its limit, which means that some locks were not checked. */
export function checkAllSeen(belowIds: readonly number[]): Refused | undefined {
  if (belowIds.length <= lockedBelowMax) return undefined;
  return refuse(
    "locked",
    phrase("More than {limit} files in this folder are locked. Close some of them first.", { limit: lockedBelowMax }),
  );
}

/** Returns an entry's own locks followed by the deep locks above it, including expired locks. */
export function locksCovering(tables: TableReader, { entryId, ancestorIds }: LocatedEntry): readonly PlacedLock[] {
  return [...ownLocks(tables, entryId), ...deepLocks(tables, ancestorIds)];
}

/**
 * Returns whether a lock is in force. The lock's expiry time and its holder's access are checked here, so the result is
 * correct even before a controller has removed the lock.
 */
export function isActive(tables: TableReader, lock: PlacedLock, atMs: number): boolean {
  return !lock.isLapsed && lock.expiresAtMs > atMs && hasAccess(tables, lock, atMs);
}

/**
 * Returns whether a lock's holder may still edit the entry, with an account and app password that are still valid. An
 * office lock lasts while any of its editors may do so.
 */
export function hasAccess(tables: TableReader, lock: PlacedLock, atMs: number): boolean {
  const { appPasswordSha256 } = lock;
  if (appPasswordSha256.length > 0 && !isAppPasswordValid(tables, appPasswordSha256, atMs)) return false;
  return mayCoverContents(tables, lock) && userIdsOf(lock).some((userId) => mayEdit(tables, userId, lock.entryId));
}

/** Only a manager's deep lock can cover restricted folders. Anybody else would keep their members from working. */
export function mayCoverContents(tables: TableReader, { isDeep, entryId, holderId }: PlacedLock): boolean {
  const coversRestricted = isDeep && hasRestrictedBelow(tables, entryId);
  return !coversRestricted || findFor(tables, asAccount(holderId), "share", entryId) !== undefined;
}

/** Returns whether an account is enabled, and may edit an entry that is not in the trash. */
export function mayEdit(tables: TableReader, userId: number, entryId: number): boolean {
  if (!isEnabledPerson(tables, userId) || isLockedOutGuest(tables, userId)) return false;
  return findFor(tables, asAccount(userId), "edit", entryId)?.isInTrash === false;
}

/**
 * Performs one step of the lock review. Returns the locks whose holders have lost access, and the entry at which the
 * next step continues. Returns undefined if no review is running.
 */
export function reviewStep(
  tables: TableReader,
  atMs: number,
): { readonly lost: readonly PlacedLock[]; readonly nextEntryId: number } | undefined {
  const fromEntryId = readCounter(tables, reviewCounter);
  if (fromEntryId === 0) return undefined;
  const page = { key: idKey(fromEntryId - 1), limit: reviewedMax + 1 };
  const entryIds = orderedPageAfter(tables, lockedBelowSet(aboveAllFoldersId), page).map(idAtEnd);
  const lost: PlacedLock[] = [];
  for (const [position, entryId] of entryIds.entries()) {
    if (position === reviewedMax || (position > 0 && tables.meter.isSliceFull())) return { lost, nextEntryId: entryId };
    chargePath(tables, entryId);
    lost.push(...ownLocks(tables, entryId).filter((lock) => !hasAccess(tables, lock, atMs)));
  }
  return { lost, nextEntryId: 0 };
}

/** Returns whether a user who may edit an entry may also use the token of this lock on it. */
export function mayUse({ holderId, lockKind }: PlacedLock, userId: number): boolean {
  return holderId === userId || lockKind === LockKind.OFFICE;
}

/** Returns whether a request includes a lock's token, and comes from a user who may use it. */
export function isPresented(lock: PlacedLock, principal: Principal): boolean {
  return (
    principal.kind === "account" &&
    mayUse(lock, principal.userId) &&
    principal.lockTokens?.includes(lock.token) === true
  );
}

/** Returns the event that stores a lock, and lists it in the folders that are then above its entry. */
export function setEvent({ isLapsed: _was, ...fields }: PlacedLock): EventOf<"lockSet"> {
  return { ...fields, kind: "lockSet" };
}

/** Returns the events that remove locks, one event per entry. */
export function endEvents(locks: readonly PlacedLock[]): readonly EventOf<"locksEnded">[] {
  return [...Map.groupBy(locks, ({ entryId }) => entryId)].map(([entryId, ofEntry]) => ({
    kind: "locksEnded",
    entryId,
    tokens: [...new Set(ofEntry.map(({ token }) => token))],
  }));
}
