/** The queries that list shares, and that suggest people and groups to share with. */
import {
  granteesFoundMax,
  includesRole,
  reachesEntry,
  roleOf,
  roles,
  teamFoldersId,
  type AccountPrincipal,
} from "@holdfast/base";
import {
  FindGranteesResponseSchema,
  ListHeldSharesResponseSchema,
  ListSharedWithMeResponseSchema,
  ListSharesResponseSchema,
  ReceivedShareSchema,
  ShareSchema,
  type FindGranteesResponse,
  type ListHeldSharesResponse,
  type ListSharedWithMeResponse,
  type ListSharesResponse,
  type Share,
} from "@holdfast/proto/master/v1/shares";
import { messageOf, type PlainOf } from "@holdfast/proto/plain";
import { granteeNameLengthMax } from "../../changes/sharing/sharing.ts";
import type { QueryContext, Slices } from "../../kernel/feature.ts";
import { groupsSet } from "../../kernel/groups.ts";
import { isGuestId } from "../../kernel/guests.ts";
import { profileOf } from "../../kernel/profiles.ts";
import { accountByEmail, personOf, usersSet } from "../../kernel/users.ts";
import { idsIn } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { aliveEntry, type View } from "../../tree/access/access.ts";
import { holderOf, needsReview, type Holder } from "../../tree/access/held-shares.ts";
import { isSponsor } from "../../tree/access/link-creators.ts";
import { granteesSet, shareTable } from "../../tree/access/shares.ts";
import { fold } from "../../tree/entries/collation.ts";
import { firstIds } from "../../tree/entries/ids.ts";
import { isNamed, listReceived } from "../../tree/listings/received-listing.ts";
import { receivedEntries, shownEntry } from "../../tree/listings/shown.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";

interface Asker extends Pick<QueryContext, "derive"> {
  readonly account: AccountPrincipal;
  readonly view: View;
}

/**
 * Lists who has access to an entry, and through which share. Folders that the asker cannot read are not named. A guest
 * sees only the owner and their own shares.
 */
export function* listShares(
  tables: TableReader,
  { account, view, found }: Asker & { readonly found: LocatedEntry },
): Slices<ListSharesResponse> {
  const shares: Share[] = [];
  const onlyId = isGuestId(tables, account.userId) ? account.userId : undefined;
  for (const sharedId of found.sharedIds) {
    yield;
    const source = view.find(sharedId);
    const origin = { ...shareOrigin(tables, view, source), isInherited: sharedId !== found.entryId };
    const isManaged = source !== undefined && includesRole(roleOf(account.userId, source), roles.manager);
    for (const share of sharesOn(tables, sharedId)) {
      if (!reachesEntry(found.sharedIds, share) || (onlyId !== undefined && share.grantee?.id !== onlyId)) continue;
      const isSharerGone = isManaged && needsReview(tables, account.userId, source, share.grantee?.id);
      shares.push(messageOf(ShareSchema, { ...share, ...origin, isSharerGone }));
      yield;
    }
  }
  const owner = profileOf(tables, found.ownerId);
  const role = roleOf(account.userId, found);
  const hasCarriedLinks =
    (found.entry.linkCount !== undefined && isSponsor(tables, account.userId, found)) || undefined;
  const mayLink = aliveEntry("link", found.entryId)(tables, account).ok;
  const { isRestricted } = found.entry;
  return { ...messageOf(ListSharesResponseSchema, { owner, role, hasCarriedLinks, mayLink, isRestricted }), shares };
}

/** Returns the `Share` fields that identify the shared entry. They are empty if the viewer cannot read that entry. */
export function shareOrigin(
  tables: TableReader,
  view: View,
  shared: LocatedEntry | undefined,
): Pick<PlainOf<Share>, "entryId" | "entryName"> {
  if (shared === undefined) return { entryId: 0, entryName: "" };
  return { entryId: shared.entryId, entryName: shownEntry(tables, view, shared).name };
}

/** Yields up to `limit` of an entry's own shares. Shares of removed grantees are skipped. */
export function* sharesOn(tables: TableReader, entryId: number, limit = Infinity): Generator<PlainOf<Share>> {
  for (const granteeId of firstIds(tables, granteesSet(entryId), limit)) {
    const share = tables.get(shareTable, [entryId, granteeId]);
    const grantee = profileOf(tables, granteeId);
    if (share === undefined || grantee === undefined) continue;
    const sharedBy = profileOf(tables, share.grantedById);
    const origin = { isInherited: false, entryId, entryName: "" };
    const { role, atMs: sharedAtMs, expiresAtMs, isByEditor } = share;
    yield { grantee, role, ...origin, sharedBy, sharedAtMs, isSharerGone: false, expiresAtMs, isByEditor };
  }
}

/** Lists the items in "Shared with me" and "Team folders", including hidden items. */
export function* listSharedWithMe(tables: TableReader, asker: Asker): Slices<ListSharedWithMeResponse> {
  const { account } = asker;
  const entryOf = receivedEntries(tables, account.userId);
  const holder = holderOf(tables, account.userId);
  const answer = messageOf(ListSharedWithMeResponseSchema, {});
  for (const received of (yield* listReceived(tables, account, asker)).filter(isNamed)) {
    const { found, share, isHidden } = received;
    const sharedBy = profileOf(tables, share.grantedById);
    const expiresAtMs = share.expiresAtMs && lastExpiryOf(tables, holder, found.entryId);
    const rest = { owner: profileOf(tables, found.ownerId), sharedBy, sharedAtMs: share.atMs, isHidden, expiresAtMs };
    answer.shares.push({ ...messageOf(ReceivedShareSchema, rest), entry: entryOf(received) });
    yield;
  }
  return answer;
}

/** Returns when the last of a person's shares of an entry expires, or undefined if one of them does not expire. */
function lastExpiryOf(tables: TableReader, { grantees }: Holder, entryId: number): number | undefined {
  const shares = grantees.flatMap(({ granteeId }) => tables.get(shareTable, [entryId, granteeId]) ?? []);
  const lastMs = Math.max(...shares.map(({ expiresAtMs = Infinity }) => expiresAtMs));
  return Number.isFinite(lastMs) ? lastMs : undefined;
}

/**
 * Suggests people and groups that match `text`. The text must match the start of the e-mail address or the start of any
 * word in the name. Case and accents are ignored. A guest whom somebody else invited is suggested only for their whole
 * address, and a guest who asks gets no suggestions.
 */
export function* findGrantees(tables: TableReader, text: string, { account }: Asker): Slices<FindGranteesResponse> {
  const wanted = fold(text.trim().slice(0, granteeNameLengthMax));
  const namedId = accountByEmail(tables, text.trim().slice(0, granteeNameLengthMax))?.userId;
  const grantees = [];
  const ids =
    wanted === "" || isGuestId(tables, account.userId) ? [] : [...idsIn(tables, groupsSet), ...idsIn(tables, usersSet)];
  for (const id of ids) {
    yield;
    const profile = id === account.userId ? undefined : profileOf(tables, id);
    if (profile === undefined || profile.isDisabled) continue;
    const isOthersGuest = profile.isGuest === true && personOf(tables, id)?.invitedById !== account.userId;
    if (isOthersGuest && id !== namedId) continue;
    const isMatch = fold(profile.email).startsWith(wanted) || ` ${fold(profile.name)}`.includes(` ${wanted}`);
    if ((isMatch || id === namedId) && grantees.push(profile) === granteesFoundMax) break;
  }
  return messageOf(FindGranteesResponseSchema, { grantees });
}

/**
 * Lists all shares that apply to an account, and the ids of the account's groups. The fields are documented in
 * `holdfast.master.v1.HeldShare`.
 */
export function* listHeldShares(
  tables: TableReader,
  asker: Omit<Asker, "view"> & { readonly index: bigint },
): Slices<ListHeldSharesResponse> {
  const { account, index } = asker;
  const holder = holderOf(tables, account.userId);
  const shares = (yield* listReceived(tables, account, asker)).map(({ found, share, folderId, name }) => ({
    entryId: found.entryId,
    role: roleOf(account.userId, found),
    sinceMs: share.atMs,
    name: found.entry.name,
    shownName: name ?? "",
    isInTeamFolders: folderId === teamFoldersId,
    ancestorIds: found.ancestorIds,
    ownerId: found.ownerId,
  }));
  const groupIds = holder.grantees.map(({ granteeId }) => granteeId).filter((id) => id !== account.userId);
  return messageOf(ListHeldSharesResponseSchema, { shares, groupIds, index: Number(index) });
}
