/** The decisions that create, change, hide and revoke shares. */
import { normaliseGranteeName, ok, roles, sharedWithMeName, type AccountPrincipal, type Result } from "@holdfast/base";
import { ProfileKind } from "@holdfast/proto/model/v1/model";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult, Decision, Refusal } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { featureLevels, hasLevel } from "../../kernel/feature-level.ts";
import { groupIdsByName, profileName, profileOf } from "../../kernel/groups.ts";
import { decided, invalid, refuse, unchanged, type Refused } from "../../kernel/refusals.ts";
import { userByEmailTable, usersTable } from "../../kernel/users.ts";
import { orderedCount, orderedPage, type OrderedSet } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd } from "../../store/time-key.ts";
import { hiddenFor, isShareSuspended, mayShare } from "../tree/held-shares.ts";
import type { LocatedEntry } from "../tree/locate.ts";
import { aliasFor } from "../tree/share-names.ts";
import { goneEntriesSet, goneGranteesSet, granteesSet, receivedSet, sharedBySet, shareTable } from "../tree/shares.ts";
import { confirmingShares } from "./carried-shares.ts";
import { checkManagerLeft } from "./managers.ts";

const granteesAtOnceMax = 100;
/** No e-mail address or group name is longer, so longer input is truncated. */
export const granteeNameLengthMax = 300;
/** The most shares of one entry. More people than this should be put into a group. */
export const sharesOfEntryMax = 2000;
/** The most shares that a person or a group receives. Listing "Shared with me" reads them all. */
export const sharesOfGranteeMax = 5000;
/** Owners with fewer shared entries may go up to twice that limit, so that one account can't use it up for all others. */
const fewSharedEntries = 1000;
/** Shared entries with the same name are listed in one row, which every change of them rewrites. This bounds its size. */
export const sharedEntriesMax = 20_000;

/** An entry, and who changes its shares. */
export interface Sharing {
  readonly account: AccountPrincipal;
  readonly found: LocatedEntry;
}

/** The refusal if an entry can have neither shares nor links; otherwise undefined. */
export function checkShareable(tables: TableReader, { entry, ownerId }: LocatedEntry): Refused | undefined {
  if (entry.parentId !== 0 || tables.get(usersTable, [ownerId])?.isTeam === true) return undefined;
  return invalid("All of an account's files can't be shared at once. Share a folder among them");
}

/** Gives the role to all grantees, or to none. Errors: `invalidArgument`, `notFound`, `denied`, `precondition`. */
export function decideSetShares(
  tables: TableReader,
  { granteeIds, granteeNames, role }: Pick<CommandOf<"setShares">, "granteeIds" | "granteeNames" | "role">,
  { account: { userId, appPasswordId }, found }: Sharing,
): DecideResult {
  const { entryId, entry } = found;
  const wanted = [...granteeIds, ...granteeNames];
  if (wanted.length === 0 || wanted.length > granteesAtOnceMax)
    return invalid(`Name 1 to ${granteesAtOnceMax} people or groups`);
  if (role < roles.viewer || role > roles.manager) return invalid("A share gives the role viewer, editor or manager");
  const unshareable = checkShareable(tables, found);
  if (unshareable !== undefined) return unshareable;
  // The managers of a team folder can empty its trash, so appointing one would get around the restriction.
  if (role === roles.manager && entry.parentId === 0 && appPasswordId !== undefined)
    return refuse(
      "denied",
      "This app password is not allowed to delete files permanently, so it can't add managers to a team folder. Sign in with your password to do this.",
    );
  const events: DomainEvent[] = [];
  const [namedIds, changedIds] = [new Set<number>(), new Set<number>()];
  const sharedCount = orderedCount(tables, sharedBySet(found.ownerId));
  if (entry.shareCount === undefined && sharedCount >= sharedEntriesMax)
    return refuse(
      "precondition",
      `The owner already has ${sharedEntriesMax} files and folders with shares or links. Share a folder that contains several of them instead.`,
    );
  const receivedMax = sharedCount < fewSharedEntries ? 2 * sharesOfGranteeMax : sharesOfGranteeMax;
  let shareCount = entry.shareCount ?? 0;
  for (const idOrName of wanted) {
    const grantee = findGrantee(tables, idOrName);
    if (!grantee.ok) return grantee;
    const granteeId = grantee.value;
    const name = profileName(tables, granteeId);
    if (granteeId === found.ownerId) return invalid(`"${entry.name}" belongs to ${name}, who needs no share`);
    const present = tables.get(shareTable, [entryId, granteeId]);
    const formerRole = present?.role ?? 0;
    namedIds.add(granteeId);
    // Sharing again confirms a share that a former manager added, or that a restore has suspended.
    const isConfirmed =
      present !== undefined &&
      hasLevel(tables, featureLevels.isolation) &&
      (!mayShare(tables, present.userId, found) || isShareSuspended(tables, entryId, present));
    if ((formerRole === role && !isConfirmed) || changedIds.has(granteeId)) continue;
    changedIds.add(granteeId);
    if (formerRole === 0 && ++shareCount > sharesOfEntryMax)
      return refuse("precondition", `A file or folder can have ${sharesOfEntryMax} shares. Share it with a group.`);
    if (formerRole === 0 && orderedCount(tables, receivedSet(granteeId)) >= receivedMax)
      return refuse("precondition", `${name} has ${receivedMax} shares, and can't receive more.`);
    const alias = formerRole === 0 ? aliasFor(tables, granteeId, entryId, entry) : "";
    events.push({ kind: "shareSet", entryId, granteeId, role, userId, alias, formerRole });
  }
  const unmanaged = role === roles.manager ? undefined : checkManagerLeft(tables, found, changedIds);
  return unmanaged ?? ok({ events: [...events, ...confirmingShares(tables, entryId, namedIds)], outcome: {} });
}

/**
 * As `decideSetShares`, for a request. Managers can't add or raise a share of their own, because it would outlast the
 * share or the group membership that made them a manager.
 */
export function decideShareWithOthers(
  tables: TableReader,
  command: CommandOf<"setShares">,
  sharing: Sharing,
): DecideResult {
  const decision = decideSetShares(tables, command, sharing);
  const isOwnGain = (event: DomainEvent) =>
    event.kind === "shareSet" && event.granteeId === event.userId && event.role >= event.formerRole;
  if (!decision.ok || !decision.value.events.some(isOwnGain)) return decision;
  return refuse("denied", "You can't share with yourself. Ask the owner or another manager.");
}

/** Whether all grantees have a share of the entry already, with this role or a stronger one. */
export function isLowering(
  tables: TableReader,
  { entryId, granteeIds, granteeNames, role }: CommandOf<"setShares">,
): boolean {
  return [...granteeIds, ...granteeNames].slice(0, granteesAtOnceMax).every((idOrName) => {
    const grantee = findGrantee(tables, idOrName);
    return grantee.ok && (tables.get(shareTable, [entryId, grantee.value])?.role ?? 0) >= role;
  });
}

/** Revokes one of the entry's own shares. Errors: `notFound`, `precondition` (inherited, or the last manager). */
export function decideRemoveShare(
  tables: TableReader,
  command: Pick<CommandOf<"removeShare">, "granteeId" | "granteeName">,
  { account: { userId }, found }: Sharing,
): DecideResult {
  const { entryId, entry, sharedIds } = found;
  const grantee = findGrantee(tables, command.granteeId || command.granteeName);
  if (!grantee.ok) return grantee;
  const granteeId = grantee.value;
  const sharedId = sharedIds.find((id) => tables.get(shareTable, [id, granteeId]) !== undefined);
  if (sharedId === entryId) {
    const unmanaged = checkManagerLeft(tables, found, new Set([granteeId]));
    return unmanaged ?? decided({ kind: "shareRemoved", entryId, granteeId, userId });
  }
  const name = profileName(tables, granteeId);
  if (sharedId === undefined) return refuse("notFound", `"${entry.name}" is not shared with ${name}.`);
  return refuse("precondition", `${name} has access because a folder above "${entry.name}" is shared. End that share.`);
}

/** Finds a person or a group by id, e-mail address or group name, ignoring case. Errors: `notFound`. */
export function findGrantee(tables: TableReader, idOrName: number | string): Result<number, Refusal> {
  if (typeof idOrName === "number") {
    const kind = profileOf(tables, idOrName)?.kind;
    if (kind === ProfileKind.PERSON || kind === ProfileKind.GROUP) return ok(idOrName);
    return refuse("notFound", "One of the people or groups does not exist (any more).");
  }
  const name = normaliseGranteeName(idOrName).toLowerCase();
  const person = name.includes("\0") ? undefined : tables.get(userByEmailTable, [name.slice(0, granteeNameLengthMax)]);
  const id = person?.userId ?? groupIdsByName(tables).get(name);
  if (id !== undefined) return ok(id);
  return refuse(
    "notFound",
    `No account has the address "${idOrName.slice(0, granteeNameLengthMax)}", and no group has that name.`,
  );
}

/** Hides a received share for one person, or shows it again. */
export function decideSetShareHidden(
  tables: TableReader,
  isHidden: boolean,
  { account, found }: Sharing,
): DecideResult {
  const { userId } = account;
  const { entryId, entry, shares } = found;
  if (shares?.[0]?.entryId !== entryId) return invalid(`"${entry.name}" is not an entry of "${sharedWithMeName}"`);
  if (hiddenFor(tables, userId)(entryId) === isHidden) return unchanged;
  return decided({ kind: "shareHidden", userId, entryId, isHidden });
}

/** The controller's next step in removing the shares of deleted entries and of removed grantees. */
export function decideRemoveOrphans(tables: TableReader, eventsMax: number): Decision {
  const firstIds = (set: OrderedSet, limit: number) => orderedPage(tables, set, { offset: 0, limit }).map(idAtEnd);
  const events: DomainEvent[] = [];
  const remove = (entryId: number, granteeId: number) =>
    events.push({ kind: "shareRemoved", entryId, granteeId, userId: 0 });
  for (const entryId of firstIds(goneEntriesSet, eventsMax))
    for (const granteeId of firstIds(granteesSet(entryId), eventsMax - events.length)) remove(entryId, granteeId);
  // Removed grantees get steps of their own, or one step could remove the same share twice.
  for (const granteeId of events.length > 0 ? [] : firstIds(goneGranteesSet, eventsMax))
    for (const entryId of firstIds(receivedSet(granteeId), eventsMax - events.length)) remove(entryId, granteeId);
  return { events, outcome: {} };
}
