/** Finds the shares that a person holds. `judgeAccess` decides what those allow. */
import { asAccount, judgeAccess, roles, type HeldShare } from "@holdfast/base";
import { idsIn, membershipsOf } from "../../kernel/groups.ts";
import { hasSuspension, isSuspended } from "../../kernel/suspension.ts";
import { isEnabledPerson, usersTable } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import { entryTable } from "./entries.ts";
import { locate, type LocatedEntry } from "./locate.ts";
import { wayBack } from "./lookup.ts";
import { hiddenSharesTable, receivedSet, shareTable, type ShareRecord } from "./shares.ts";

/** A person and the grantees whose shares reach them: first the person, then each group with the time of joining. */
export interface Holder {
  readonly userId: number;
  readonly grantees: readonly { readonly granteeId: number; readonly sinceMs: number }[];
}

/** Looks up a person's groups. */
export function holderOf(tables: TableReader, userId: number): Holder {
  const groups = membershipsOf(tables, userId).map(({ groupId, sinceMs }) => ({ granteeId: groupId, sinceMs }));
  return { userId, grantees: [{ granteeId: userId, sinceMs: 0 }, ...groups] };
}

/**
 * Whether a share gives no access until it is confirmed (ADR 80). The managers of a team folder are confirmed with their
 * accounts instead, because they confirm its other shares.
 */
export function isShareSuspended(tables: TableReader, entryId: number, share: ShareRecord): boolean {
  if (!isSuspended(tables, share)) return false;
  const entry = tables.get(entryTable, [entryId]);
  const isTeamFolder = entry?.parentId === 0 && entry.trashedAtMs === 0;
  return !(isTeamFolder && share.role === roles.manager);
}

/** Returns the owner of one suspended share that a person would otherwise see; undefined if there is none. */
export function ownerOfSuspendedShare(tables: TableReader, userId: number): number | undefined {
  if (!hasSuspension(tables)) return undefined;
  const holder = holderOf(tables, userId);
  const isHidden = hiddenFor(tables, userId);
  for (const entryId of receivedIds(tables, holder)) {
    if (isHidden(entryId) || shareOf(tables, holder, entryId) !== undefined) continue;
    const found = locate(tables, entryId);
    if (found?.isInTrash === false && found.ownerId !== userId) return found.ownerId;
  }
  return undefined;
}

/** Combines a person's shares of one entry into the share that they have held longest, with their strongest role. */
export function shareOf(
  tables: TableReader,
  holder: Holder,
  entryId: number,
  { includesSuspended = false } = {},
): ShareRecord | undefined {
  let held: ShareRecord | undefined;
  for (const { granteeId, sinceMs } of holder.grantees) {
    const share = tables.get(shareTable, [entryId, granteeId]);
    if (share === undefined || (!includesSuspended && isShareSuspended(tables, entryId, share))) continue;
    const atMs = Math.max(share.atMs, sinceMs);
    const role = Math.max(share.role, held?.role ?? 0);
    held = held === undefined || atMs < held.atMs ? { ...share, atMs, role } : { ...held, role };
  }
  return held;
}

/**
 * The shares through which a person reaches somebody else's entry, nearest first. Shares do not apply in the trash,
 * except for the managers of a team folder, and for the person who trashed the entry as long as they may restore it.
 */
export function sharesReaching(tables: TableReader, holder: Holder, located: LocatedEntry): readonly HeldShare[] {
  if (!located.isInTrash) return sharesAmong(tables, holder, located);
  const owner = tables.get(usersTable, [located.ownerId]);
  const teamFolder = owner?.isTeam === true ? locate(tables, owner.rootEntryId) : undefined;
  const ofTeam = teamFolder === undefined ? [] : sharesAmong(tables, holder, teamFolder);
  if (ofTeam[0]?.role === roles.owner) return ofTeam;
  const trashed = tables.get(entryTable, [located.ancestorIds.at(-1) ?? located.entryId]);
  if (trashed?.guestId !== holder.userId) return [];
  const folder = locate(tables, wayBack(tables, trashed).folderId);
  if (folder?.ownerId !== located.ownerId) return [];
  return sharesAmong(tables, holder, folder).filter(({ role }) => role >= roles.editor);
}

function sharesAmong(
  tables: TableReader,
  holder: Holder,
  located: LocatedEntry,
  options?: { readonly includesSuspended: boolean },
): readonly HeldShare[] {
  const rootId = located.ancestorIds.at(-1) ?? located.entryId;
  return located.sharedIds.flatMap((entryId) => {
    const role = shareOf(tables, holder, entryId, options)?.role;
    if (role === undefined) return [];
    // The only root folders with shares are team folders, whose managers stand in for an owner.
    return { entryId, role: entryId === rootId && role === roles.manager ? roles.owner : role };
  });
}

/**
 * Whether a person owns an entry outside the trash, or manages it with an account that is enabled. A suspended share counts,
 * so that a suspension does not permanently stop the links of managers.
 */
export function mayShare(tables: TableReader, userId: number, located: LocatedEntry): boolean {
  if (userId === located.ownerId) return true;
  if (!isEnabledPerson(tables, userId)) return false;
  const shares = sharesAmong(tables, holderOf(tables, userId), located, { includesSuspended: true });
  return judgeAccess(asAccount(userId), "share", { ...located, shares }) === "allowed";
}

/**
 * Whether a manager should review a share because the person who added it may no longer share. This excludes the
 * reviewer's own share, which they can't confirm, and a manager whom an administrator appointed.
 */
export function needsReview(tables: TableReader, reviewerId: number, located: LocatedEntry, granteeId = 0): boolean {
  const share = tables.get(shareTable, [located.entryId, granteeId]);
  if (share === undefined || granteeId === reviewerId || mayShare(tables, share.userId, located)) return false;
  const team = tables.get(usersTable, [located.ownerId]);
  if (team?.rootEntryId !== located.entryId) return true;
  const isFirstManager = share.atMs === team.createdAtMs && tables.get(usersTable, [share.userId])?.isAdmin === true;
  const isAppointed = granteeId === team.appointedId && share.userId === team.appointedById;
  return !isFirstManager && !isAppointed;
}

/** The entries that are shared with a person or with their groups, including trashed and deleted ones. */
export function receivedIds(tables: TableReader, holder: Holder): ReadonlySet<number> {
  return new Set(holder.grantees.flatMap(({ granteeId }) => idsIn(tables, receivedSet(granteeId))));
}

type IsHidden = (entryId: number) => boolean;

/**
 * Tells whether a person has hidden a received entry. A share that reached them later shows it again, so nothing has to be
 * written for each member of a group.
 */
export function hiddenFor(tables: TableReader, userId: number): IsHidden {
  const entries = tables.get(hiddenSharesTable, [userId])?.entries;
  if (entries === undefined) return () => false;
  const { grantees } = holderOf(tables, userId);
  return (entryId) => {
    const hidden = entries.find((one) => one.entryId === entryId);
    if (hidden === undefined) return false;
    return grantees.every(({ granteeId, sinceMs }) => {
      const share = tables.get(shareTable, [entryId, granteeId]);
      return share === undefined || Math.max(share.atMs, sinceMs) <= hidden.atMs;
    });
  };
}

/** The share at which a person's paths to an entry begin: the topmost that is not hidden, or else the topmost. */
export function topOf(shares: readonly HeldShare[], isHidden: IsHidden): number | undefined {
  return (shares.findLast(({ entryId }) => !isHidden(entryId)) ?? shares.at(-1))?.entryId;
}
