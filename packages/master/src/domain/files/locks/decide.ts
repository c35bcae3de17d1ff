/** Taking, refreshing and ending locks. `judge.ts` says what they refuse. */
import { fromHex, lockOwnerBytesMax, must, normaliseName, ok, utf8Length, type AccountPrincipal } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import { appPasswordTable } from "../../kernel/app-passwords.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult, Decision } from "../../kernel/decision.ts";
import type { Resource } from "../../kernel/feature.ts";
import type { MayDraft } from "../../kernel/feature.ts";
import { invalid, refuse, type Refused } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { checkPlannedQuota, decideCommitFile } from "../changes/commit.ts";
import type { MayBeSaving } from "../changes/transient-entries.ts";
import { aliveEntry, destination, idOrPath } from "../tree/access.ts";
import { entryKind } from "../tree/entries.ts";
import { locate, type LocatedEntry } from "../tree/locate.ts";
import { deepLocks, lockCountsOf, ownLocks, shownLock, type PlacedLock } from "../tree/locks.ts";
import {
  checkAllSeen,
  endEvents,
  hasAccess,
  isActive,
  isPresented,
  lockedBelow,
  lockedRefusal,
  locksCovering,
  mayBreak,
  type Asker,
} from "./judge.ts";

/** Locks of one account. davfs2 holds one for each file that waits for its upload. */
export const locksOfAccountMax = 10_000;
/** Shared locks of one entry. */
export const locksOfEntryMax = 20;
/** What a client may ask for. It gets half as much again, because some refresh at the last moment. */
const askedSecondsMax = 3600;

const sha256OfNothing = must(fromHex("e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"), "it is hex");

/** Who asks about which entry. */
interface Request extends DecideContext {
  readonly account: AccountPrincipal;
  readonly found: LocatedEntry;
}

/** The entry to lock; with `missingName`, the folder in which that file has to be made. */
export function lockTarget({
  entryId,
  path,
}: CommandOf<"lockEntry">): Resource<LocatedEntry & { readonly missingName?: string }> {
  return (tables, principal) => {
    const found = aliveEntry("edit", idOrPath(entryId, path))(tables, principal);
    if (found.ok || found.error.kind !== "notFound" || path === undefined) return found;
    const names = path.split("/").filter((name) => name !== "");
    const missingName = normaliseName(names.pop() ?? "");
    const parent = destination({ path: `/${names.join("/")}` })(tables, principal);
    return parent.ok ? ok({ ...parent.value.folder, missingName }) : parent;
  };
}

/** A new lock, on a new empty file if the name is free. */
export function decideLockEntry(
  tables: TableReader,
  { token, isShared, isDeep, ownerXml, timeoutSeconds, appPasswordSha256, clientId }: CommandOf<"lockEntry">,
  context: Request & MayDraft & { readonly found: { readonly missingName?: string } },
): DecideResult {
  const { account, found, atMs } = context;
  if (!/^[\x21-\x7e]{1,100}$/.test(token)) return invalid("A lock token is a URI of at most 100 characters");
  if (utf8Length(ownerXml) > lockOwnerBytesMax)
    return invalid(`The owner of a lock is described in at most ${lockOwnerBytesMax} bytes`);
  if (appPasswordSha256.length !== 0 && appPasswordSha256.length !== 32) return invalid("A SHA-256 has 32 bytes");
  const password = appPasswordSha256.length === 0 ? undefined : tables.get(appPasswordTable, [appPasswordSha256]);
  if (appPasswordSha256.length > 0 && password?.userId !== account.userId)
    return refuse("unauthenticated", "This app password has ended.");
  const made =
    found.missingName === undefined
      ? undefined
      : decideEmptyFile(tables, { name: found.missingName, clientId }, context);
  if (made?.ok === false) return made;
  const lock = {
    entryId: made?.value.outcome.entryId ?? found.entryId,
    token,
    isShared,
    isDeep,
    ownerXml,
    holderId: account.userId,
    appPasswordSha256,
    deviceName: password?.name ?? "",
    createdAtMs: atMs,
    expiresAtMs: expiryOf(timeoutSeconds, atMs),
    isLapsed: false,
  };
  const aboveIds = made === undefined ? found.ancestorIds : [found.entryId, ...found.ancestorIds];
  const set = decideSet(tables, lock, aboveIds, { principal: account, atMs });
  if (!set.ok || made === undefined) return set;
  return ok({
    events: [...made.value.events, ...set.value.events],
    outcome: { ...made.value.outcome, ...set.value.outcome },
  });
}

/** It needs room for one byte: some clients tell their user of a full quota now or never. */
function decideEmptyFile(
  tables: TableReader,
  wanted: MayBeSaving & { readonly name: string },
  context: Request & MayDraft,
): DecideResult {
  const { account: writer, found: folder } = context;
  const file = { ...wanted, parentId: folder.entryId, conflict: ConflictPolicy.FAIL };
  const content = { sizeBytes: 0, sha256: sha256OfNothing, chunks: [], inlineContent: new Uint8Array(0) };
  const commit = { kind: "commitFile", userId: writer.userId, modifiedAtMs: 0, ...file, ...content } as const;
  return (
    checkPlannedQuota(tables, folder.ownerId, { ...file, sizeBytes: 1 }, { ...context, writer }) ??
    decideCommitFile(tables, commit, folder, { ...context, writer })
  );
}

/** More time for a lock, also for a lapsed one. */
export function decideRefreshLock(
  tables: TableReader,
  { timeoutSeconds }: CommandOf<"refreshLock">,
  { account, found, atMs }: Request,
): DecideResult {
  const lock = locksCovering(tables, found).find((one) => isPresented(one, account) && hasAccess(tables, one, atMs));
  if (lock === undefined) return noSuchLock;
  const { ancestorIds } = must(locate(tables, lock.entryId), "a lock that covers an entry is on it or above it");
  const refreshed = { ...lock, expiresAtMs: expiryOf(timeoutSeconds, atMs) };
  return decideSet(tables, refreshed, ancestorIds, { principal: account, atMs });
}

const noSuchLock = refuse(
  "precondition",
  "No lock with this token covers the file or folder. It may have ended.",
  "NoSuchLock",
);

function expiryOf(askedSeconds: number, atMs: number): number {
  return atMs + 1000 * Math.ceil(1.5 * Math.min(askedSeconds || Infinity, askedSecondsMax));
}

/** Stores a lock unless another one is in its way, and ends those that cover the same entry and protect nothing any more. */
function decideSet(tables: TableReader, lock: PlacedLock, aboveIds: readonly number[], asker: Asker): DecideResult {
  const { entryId, holderId } = lock;
  const stored = [...ownLocks(tables, entryId), ...deepLocks(tables, aboveIds)];
  const others = stored.filter(({ token }) => token !== lock.token);
  const active = others.filter((other) => isActive(tables, other, asker.atMs));
  const isFolder = locate(tables, entryId)?.entry.kind === entryKind.folder;
  const belowIds = lock.isDeep && isFolder ? lockedBelow(tables, entryId) : [];
  const conflicts = (other: PlacedLock) => !lock.isShared || !other.isShared;
  const inTheWay =
    active.find(conflicts) ??
    belowIds.flatMap((id) => ownLocks(tables, id)).find((one) => conflicts(one) && isActive(tables, one, asker.atMs));
  if (inTheWay !== undefined) {
    const coveredId = belowIds.includes(inTheWay.entryId) ? inTheWay.entryId : entryId;
    // A new file is not there yet.
    const seenId = locate(tables, coveredId) === undefined ? (aboveIds[0] ?? 0) : coveredId;
    return lockedRefusal(tables, inTheWay, { ...asker, entryId: seenId });
  }
  const isCounted = stored.some(({ token, isLapsed }) => token === lock.token && !isLapsed);
  const ownCount = active.filter((other) => other.entryId === entryId).length;
  const tooMany = isCounted ? undefined : (checkAllSeen(belowIds) ?? checkLimits(tables, holderId, ownCount));
  if (tooMany !== undefined) return tooMany;
  const { isLapsed: _was, ...fields } = lock;
  return ok({
    events: [...endEvents(others.filter((other) => !active.includes(other))), { kind: "lockSet", ...fields }],
    outcome: { entryId, lock: shownLock(tables, { ...lock, isLapsed: false }) },
  });
}

function checkLimits(tables: TableReader, holderId: number, ownCount: number): Refused | undefined {
  if (ownCount >= locksOfEntryMax)
    return refuse("locked", `A file or folder has at most ${locksOfEntryMax} shared locks. Wait until one ends.`);
  if (lockCountsOf(tables, holderId).activeCount < locksOfAccountMax) return undefined;
  return refuse("tooBusy", `An account holds at most ${locksOfAccountMax} locks. Close some files first.`);
}

/** The end of a lock, by its holder. */
export function decideUnlockEntry(
  tables: TableReader,
  { token }: CommandOf<"unlockEntry">,
  { account, found, atMs }: Request,
): DecideResult {
  const lock = locksCovering(tables, found).find((one) => one.token === token && hasAccess(tables, one, atMs));
  if (lock === undefined) return noSuchLock;
  if (lock.holderId !== account.userId) return refuse("denied", "This lock is somebody else's.");
  return ok({ events: endEvents([lock]), outcome: {} });
}

/** The locks that cover an entry, if the principal may break all of them. Errors: `notFound`, `denied`. */
export function breakableLocks(entryId: number): Resource<readonly PlacedLock[]> {
  return (tables, principal) => {
    const found = aliveEntry("read", entryId)(tables, principal);
    if (!found.ok) return found;
    // Regardless of the time, so that whatever is still shown can be broken.
    const locks = locksCovering(tables, found.value).filter((lock) => isActive(tables, lock, 0));
    if (locks.every((lock) => mayBreak(tables, lock, principal))) return ok(locks);
    return refuse("denied", "Only its holder, the owner and managers can break a lock.");
  };
}

/** The end of locks, after which their tokens don't count either. */
export function decideBreakLocks(entryId: number, locks: readonly PlacedLock[]): Decision {
  const events = endEvents(locks).map((event) => ({
    ...event,
    brokenHolderId: must(
      locks.find((lock) => lock.entryId === event.entryId),
      "an event ends a lock",
    ).holderId,
  }));
  return { events, outcome: { entryId } };
}
