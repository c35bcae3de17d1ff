/**
 * The one rule for locks. The dispatcher asks it about the events of every command, so no decision has to, and a new one
 * can't forget it. RFC 4918, section 7, says what a lock protects: an entry's content, and the names in a folder.
 */
import { ok, spanText, type Principal } from "@holdfast/base";
import { isAppPasswordValid } from "../../kernel/app-passwords.ts";
import type { DecideResult, Decision } from "../../kernel/decision.ts";
import type { DomainEvent, EventKind, EventOf } from "../../kernel/events.ts";
import type { ReadsDeclarations, FeedChange } from "../../kernel/feature.ts";
import { refuse, type Refused } from "../../kernel/refusals.ts";
import { readCounter } from "../../kernel/state.ts";
import { isEnabledPerson } from "../../kernel/users.ts";
import { orderedPage, orderedPageAfter } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd, idKey } from "../../store/time-key.ts";
import { replacedBy } from "../changes/commit.ts";
import { sourceIdOf } from "../copy/step.ts";
import { aliveEntry, findFor } from "../tree/access.ts";
import { isProtectedProperty } from "../tree/dead-properties.ts";
import { locate, type LocatedEntry } from "../tree/locate.ts";
import { deepLocks, lockedBelowSet, ownLocks, reviewCounter, shownLock, type PlacedLock } from "../tree/locks.ts";
import { entryName } from "../tree/lookup.ts";

/** Locked entries below a folder that one command looks at. */
const lockedBelowMax = 200;
/** Locked entries that one step of the review looks at. */
const reviewedMax = 100;

/** Besides those that tell of a change of access, these may take it from the holder of a lock. */
const endsAccess: ReadonlySet<EventKind> = new Set(["userDisabled", "userChanged", "userRemoved", "appPasswordEnded"]);

/** Who asks, and when. */
export interface Asker {
  readonly principal: Principal;
  readonly atMs: number;
}

/** An entry that a decision changes. With `isLeaving` it leaves its place, with all that is below it. */
interface Touch {
  readonly entryId: number;
  readonly isLeaving?: true;
}

/**
 * Refuses a decision that changes what a lock protects, unless the request presents the token. Otherwise it adds the end of
 * the locks on what is moved or deleted, and of lapsed ones on what somebody else changes.
 */
export function judgeLocks(tables: TableReader, decision: Decision, context: Asker & ReadsDeclarations): DecideResult {
  const touches: Touch[] = [];
  let needsReview = false;
  for (const event of decision.events) {
    const rules = context.rulesOfEvent(event);
    const changes = rules.changes === "none" ? [] : rules.changes(event, tables);
    needsReview ||= endsAccess.has(event.kind) || changes.some(({ kind }) => kind === "access");
    if (rules.passesLocks !== true) touches.push(...touchesOf(tables, event, changes));
  }
  // Access that comes back before the review has run must not bring its locks back.
  const ended = needsReview ? [...(reviewStep(tables, context.atMs)?.lost ?? [])] : [];
  for (const touch of touches) {
    const refusal = judgeTouch(tables, touch, context, ended);
    if (refusal !== undefined) return refusal;
  }
  const review = needsReview ? [{ kind: "lockReviewAdvanced", nextEntryId: 1 } as const] : [];
  // After the others, because the change feed takes from an entry's first event where it was.
  return ok({ ...decision, events: [...decision.events, ...endEvents(ended), ...review] });
}

/** The refusal that locks would give if this file were stored now; otherwise undefined. */
export function checkPlannedFile(tables: TableReader, file: PlannedFile, asker: Asker): Refused | undefined {
  return judgeTouch(tables, touchOfFile(tables, file), asker, []);
}

type PlannedFile = Parameters<typeof replacedBy>[1];

function touchOfFile(tables: TableReader, file: PlannedFile): Touch {
  return { entryId: replacedBy(tables, file)?.entryId ?? file.parentId };
}

function touchesOf(tables: TableReader, event: DomainEvent, changes: readonly FeedChange[]): readonly Touch[] {
  // The change feed does not tell of dead properties.
  if (event.kind === "attributesSet") return isProtected(event) ? [{ entryId: event.entryId }] : [];
  // These two change nothing yet. They are refused now, so that nobody waits for a refusal at the end.
  if (event.kind === "uploadStarted") return event.name === "" ? [] : [touchOfFile(tables, event)];
  if (event.kind === "copyAdvanced" && event.trashesSource === true) return leaving(tables, sourceIdOf(event));
  return changes.flatMap((change): readonly Touch[] => {
    if (change.kind !== "entry") return [];
    const { entryId, sourceParentId } = change;
    if (sourceParentId === undefined) return [{ entryId }];
    const targetId = "targetParentId" in event ? event.targetParentId : "parentId" in event ? event.parentId : 0;
    return [...(sourceParentId === 0 ? [] : leaving(tables, entryId)), { entryId: targetId }];
  });
}

/** Microsoft Office sets the times and the Windows attributes of a document that it has locked, without the token. */
function isProtected({ propertyChanges, propertiesSourceId, clientChecksums }: EventOf<"attributesSet">): boolean {
  return (propertiesSourceId ?? clientChecksums) !== undefined || propertyChanges.some(isProtectedProperty);
}

function leaving(tables: TableReader, entryId: number): readonly Touch[] {
  return [{ entryId, isLeaving: true }, { entryId: locate(tables, entryId)?.entry.parentId ?? 0 }];
}

/** Adds to `ended` the locks that end if the change is made. */
function judgeTouch(tables: TableReader, touch: Touch, asker: Asker, ended: PlacedLock[]): Refused | undefined {
  const belowIds = touch.isLeaving === true ? lockedBelow(tables, touch.entryId) : [];
  for (const entryId of [touch.entryId, ...belowIds]) {
    // What the same decision makes is not there yet, and its folder is judged instead.
    const found = locate(tables, entryId);
    if (found === undefined || found.isInTrash) continue;
    const locks = locksCovering(tables, found);
    const active = locks.filter((lock) => isActive(tables, lock, asker.atMs));
    // Of shared locks, one token is enough.
    if (active[0] !== undefined && !active.some((lock) => isPresented(lock, asker.principal)))
      return lockedRefusal(tables, active[0], { ...asker, entryId });
    const isOver = (lock: PlacedLock) => !active.includes(lock) && !isPresented(lock, asker.principal);
    ended.push(...locks.filter((lock) => isOver(lock) || (touch.isLeaving === true && lock.entryId === entryId)));
  }
  return checkAllSeen(belowIds);
}

/** The first locked entries below a folder. Ask `checkAllSeen` if none of them is in the way. */
export function lockedBelow(tables: TableReader, folderId: number): readonly number[] {
  return orderedPage(tables, lockedBelowSet(folderId), { offset: 0, limit: lockedBelowMax + 1 }).map(idAtEnd);
}

/** The refusal if there may be more than `lockedBelow` gave; otherwise undefined. */
export function checkAllSeen(belowIds: readonly number[]): Refused | undefined {
  if (belowIds.length <= lockedBelowMax) return undefined;
  return refuse("locked", `More than ${lockedBelowMax} files in the folder are locked. Close some of them first.`);
}

/** An entry's own locks, then the deep ones above it; also lapsed ones. */
export function locksCovering(tables: TableReader, { entryId, ancestorIds }: LocatedEntry): readonly PlacedLock[] {
  return [...ownLocks(tables, entryId), ...deepLocks(tables, ancestorIds)];
}

/** Whether a lock protects what it covers. That does not wait for the controller which removes those that don't. */
export function isActive(tables: TableReader, lock: PlacedLock, atMs: number): boolean {
  return !lock.isLapsed && lock.expiresAtMs > atMs && hasAccess(tables, lock, atMs);
}

/** Whether the holder of a lock could still take it. */
export function hasAccess(tables: TableReader, lock: PlacedLock, atMs: number): boolean {
  const { holderId: userId, appPasswordSha256 } = lock;
  if (!isEnabledPerson(tables, userId)) return false;
  if (appPasswordSha256.length > 0 && !isAppPasswordValid(tables, appPasswordSha256, atMs)) return false;
  return findFor(tables, { userId, folderId: 0 }, "edit", lock.entryId)?.isInTrash === false;
}

/** The next locks whose holders have lost their access, and where the review goes on. Undefined if none is under way. */
export function reviewStep(
  tables: TableReader,
  atMs: number,
): { readonly lost: readonly PlacedLock[]; readonly nextEntryId: number } | undefined {
  const fromEntryId = readCounter(tables, reviewCounter);
  if (fromEntryId === 0) return undefined;
  const page = { key: idKey(fromEntryId - 1), limit: reviewedMax + 1 };
  const entryIds = orderedPageAfter(tables, lockedBelowSet(0), page).map(idAtEnd);
  const locks = entryIds.slice(0, reviewedMax).flatMap((entryId) => ownLocks(tables, entryId));
  return { lost: locks.filter((lock) => !hasAccess(tables, lock, atMs)), nextEntryId: entryIds[reviewedMax] ?? 0 };
}

/** Whether a request has a lock's token, and is its holder's. */
export function isPresented({ holderId, token }: PlacedLock, principal: Principal): boolean {
  return (
    principal.kind === "account" && principal.userId === holderId && principal.lockTokens?.includes(token) === true
  );
}

/** Whether a principal may end a lock without its token: as its holder, or as an owner or manager of what it locks. */
export function mayBreak(tables: TableReader, lock: PlacedLock, principal: Principal): boolean {
  const isHolder = principal.kind === "account" && principal.userId === lock.holderId;
  return aliveEntry(isHolder ? "edit" : "share", lock.entryId)(tables, principal).ok;
}

/** The events that end locks, one for each entry. */
export function endEvents(locks: readonly PlacedLock[]): readonly EventOf<"locksEnded">[] {
  return [...Map.groupBy(locks, ({ entryId }) => entryId)].map(([entryId, ofEntry]) => ({
    kind: "locksEnded",
    entryId,
    tokens: [...new Set(ofEntry.map(({ token }) => token))],
  }));
}

/** The refusal because of a lock that covers an entry. Who may not read the entry learns no names. */
export function lockedRefusal(
  tables: TableReader,
  lock: PlacedLock,
  { principal, atMs, entryId }: Asker & { readonly entryId: number },
): Refused {
  const mayRead = (id: number) => principal.kind === "account" && aliveEntry("read", id)(tables, principal).ok;
  if (!mayRead(entryId)) return refuse("locked", "Somebody is working on this and has locked it. Try again later.");
  const name = entryName(tables, mayRead(lock.entryId) ? lock.entryId : entryId).replace(/^t/, "T");
  const isOwn = principal.kind === "account" && principal.userId === lock.holderId;
  const who = isOwn ? "you" : shownLock(tables, lock).holderName;
  const where = lock.deviceName === "" ? "" : ` on "${lock.deviceName}"`;
  const otherwise = mayBreak(tables, lock, principal) ? "break the lock" : "ask the owner to break the lock";
  const age = spanText(Math.max(1000, atMs - lock.createdAtMs));
  return refuse("locked", `${name} was locked by ${who}${where} ${age} ago. Wait until it is closed, or ${otherwise}.`);
}
