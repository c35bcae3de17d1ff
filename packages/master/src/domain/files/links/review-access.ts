/** Lists what remains after somebody loses access: links, the shares that they added, and their other shares. */
import type { AccountPrincipal } from "@holdfast/base";
import {
  ReviewAccessResponseSchema,
  type ReviewAccessRequest,
  type ReviewAccessResponse,
} from "@holdfast/proto/master/v1/links";
import { messageOf } from "@holdfast/proto/plain";
import type { QueryContext, Slices } from "../../kernel/feature.ts";
import { idsIn, peopleOf } from "../../kernel/groups.ts";
import { queryError } from "../../kernel/refusals.ts";
import { requestInteger } from "../../kernel/request.ts";
import type { TableReader } from "../../store/tables.ts";
import { isStopped } from "../changes/link-access.ts";
import { findGrantee } from "../changes/sharing.ts";
import { sharesOn } from "../shares/queries.ts";
import { holderOf, needsReview } from "../tree/held-shares.ts";
import { linkIdsOf } from "../tree/links.ts";
import { locate, type LocatedEntry } from "../tree/locate.ts";
import { ownersOf } from "../tree/new-owners.ts";
import { sharedBySet } from "../tree/shares.ts";
import { shownEntry, type SeenEntry } from "../tree/shown.ts";
import { describeLink } from "./queries.ts";

const listedMax = 200;
/** The query yields to other work after this many rows. */
const sliceRows = 200;

/** The links and shares on and below an entry that a manager should review. Errors: `notFound` (the grantee). */
export function* reviewAccess(
  tables: TableReader,
  request: ReviewAccessRequest,
  { account, found, view, nowMs }: QueryContext & SeenEntry & { readonly account: AccountPrincipal },
): Slices<ReviewAccessResponse> {
  const reachingIds = granteesReaching(tables, requestInteger(request.granteeId, "grantee_id") || request.granteeName);
  const links = [];
  const addedShares = [];
  const remainingShares = [];
  let rowCount = 0;
  for (const entryId of entriesToReview(tables, found)) {
    if (++rowCount % sliceRows === 0) yield;
    const located = locate(tables, entryId);
    const isInherited = entryId !== found.entryId && found.sharedIds.includes(entryId);
    const isWithin = entryId === found.entryId || located?.ancestorIds.includes(found.entryId) === true;
    if (located === undefined || !(isWithin || isInherited)) continue;
    const seen = view.find(entryId);
    const origin = { isInherited, entryId: seen?.entryId ?? 0, entryName: seen && shownEntry(tables, view, seen).name };
    for (const { link } of isWithin ? linkIdsOf(tables, entryId).flatMap((id) => describeLink(tables, id, nowMs)) : [])
      if (reachingIds.size > 0 || isStopped(link.state)) links.push({ ...link, entryName: origin.entryName });
    for (const share of sharesOn(tables, entryId, Infinity)) {
      if (++rowCount % sliceRows === 0) yield;
      const isSharerGone = isWithin && needsReview(tables, account.userId, located, share.grantee?.id);
      if (reachingIds.has(share.grantee?.id ?? 0)) remainingShares.push({ ...share, ...origin, isSharerGone });
      else if (isSharerGone) addedShares.push({ ...share, ...origin, isSharerGone });
    }
  }
  return messageOf(ReviewAccessResponseSchema, {
    links: links.slice(0, listedMax),
    addedShares: addedShares.slice(0, listedMax),
    remainingShares: remainingShares.slice(0, listedMax),
    hasMore: [links, addedShares, remainingShares].some(({ length }) => length > listedMax),
  });
}

/** The grantees whose shares reach a person or the members of a group. There are none for the empty name. */
function granteesReaching(tables: TableReader, idOrName: number | string): ReadonlySet<number> {
  if (idOrName === "") return new Set();
  const grantee = findGrantee(tables, idOrName);
  if (!grantee.ok) throw queryError(grantee.error);
  const reaching = peopleOf(tables, grantee.value).flatMap((userId) => holderOf(tables, userId).grantees);
  return new Set([grantee.value, ...reaching.map(({ granteeId }) => granteeId)]);
}

/** The candidates for the review: the entry, the shared folders above it and, if it has children, all its owner shares. */
function entriesToReview(
  tables: TableReader,
  { entryId, entry, ownerId, sharedIds }: LocatedEntry,
): ReadonlySet<number> {
  const ownerIds = entry.childCount === 0 ? [] : [...ownersOf(tables, ownerId)];
  return new Set([entryId, ...sharedIds, ...ownerIds.flatMap((id) => idsIn(tables, sharedBySet(id)))]);
}
