/** Lists the links and shares that a manager should review after somebody has lost access to an entry. */
import { reachesEntry, safeInteger, type AccountPrincipal } from "@holdfast/base";
import {
  ReviewAccessResponseSchema,
  type ReviewAccessRequest,
  type ReviewAccessResponse,
} from "@holdfast/proto/master/v1/links";
import type { Share } from "@holdfast/proto/master/v1/shares";
import { messageOf, type PlainOf } from "@holdfast/proto/plain";
import { isStopped } from "../../changes/sharing/link-access.ts";
import { findGrantee } from "../../changes/sharing/sharing.ts";
import type { QueryContext, Slices } from "../../kernel/feature.ts";
import { peopleOf } from "../../kernel/groups.ts";
import { queryError } from "../../kernel/refusals.ts";
import { idsIn } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { holderOf, needsReview } from "../../tree/access/held-shares.ts";
import { linkIdsOf } from "../../tree/access/links.ts";
import { sharedBySet } from "../../tree/access/shares.ts";
import { ownersOf } from "../../tree/entries/new-owners.ts";
import type { SeenEntry } from "../../tree/listings/shown.ts";
import { locate, type LocatedEntry } from "../../tree/places/locate.ts";
import { shareOrigin, sharesOn } from "../shares/queries.ts";
import { describeLink } from "./queries.ts";

const listedMax = 200;

type ReviewContext = QueryContext & SeenEntry & { readonly account: AccountPrincipal };

/** An entry with shares or links that affect the reviewed entry. */
interface RelatedEntry {
  readonly located: LocatedEntry;
  /** True for a folder above the reviewed entry. False for the reviewed entry itself and for everything below it. */
  readonly isInherited: boolean;
  /** The entry's id and name as the reviewer sees them. They are 0 and empty if the reviewer may not read the entry. */
  readonly origin: Pick<PlainOf<Share>, "entryId" | "entryName">;
}

/**
 * Lists the links and shares to review for an entry, its ancestors and its descendants. If the request names a person
 * or group that is no longer a manager, the result also includes the shares that still give that person or group
 * access. Throws `notFound` if the person or group does not exist.
 */
export function* reviewAccess(
  tables: TableReader,
  request: ReviewAccessRequest,
  context: ReviewContext,
): Slices<ReviewAccessResponse> {
  const formerManagerIds = granteesOfFormerManager(tables, request);
  const links: ReturnType<typeof linksToReview> = [];
  const addedShares: PlainOf<Share>[] = [];
  const remainingShares: PlainOf<Share>[] = [];
  for (const entryId of candidateIds(tables, context.found)) {
    yield;
    const related = relatedEntry(tables, entryId, context);
    if (related === undefined) continue;
    // Normally only stopped links need a review. A former manager may know the URL of any link, so all links are listed
    // if the request names one.
    for (const link of linksToReview(tables, related, context.nowMs))
      if (formerManagerIds !== undefined || isStopped(link.state)) links.push(link);
    for (const share of sharesToReview(tables, related, context.account)) {
      yield;
      if (related.isInherited && !reachesEntry(context.found.sharedIds, { entryId, role: share.role })) continue;
      if (share.grantee !== undefined && formerManagerIds?.has(share.grantee.id) === true) remainingShares.push(share);
      else if (share.isSharerGone) addedShares.push(share);
    }
  }
  return messageOf(ReviewAccessResponseSchema, {
    links: links.slice(0, listedMax),
    addedShares: addedShares.slice(0, listedMax),
    remainingShares: remainingShares.slice(0, listedMax),
    hasMore: [links, addedShares, remainingShares].some(({ length }) => length > listedMax),
  });
}

/**
 * Returns every grantee through which the person or group in the request can have access. This includes the groups that
 * the person, or any member of the group, belongs to. Returns undefined if the request names nobody.
 */
function granteesOfFormerManager(tables: TableReader, request: ReviewAccessRequest): ReadonlySet<number> | undefined {
  const hasId = request.granteeId !== 0n;
  if (!hasId && request.granteeName === "") return undefined;
  const grantee = findGrantee(tables, hasId ? safeInteger(request.granteeId, "grantee_id") : request.granteeName);
  if (!grantee.ok) throw queryError(grantee.error);
  const grantees = peopleOf(tables, grantee.value).flatMap((userId) => holderOf(tables, userId).grantees);
  return new Set([grantee.value, ...grantees.map(({ granteeId }) => granteeId)]);
}

/**
 * Returns the ids of the entry and its shared ancestors. No index lists the shared entries below a folder, so if the
 * entry has children, every shared entry of the same owner is included. `relatedEntry` then filters out the unrelated
 * entries.
 */
function candidateIds(tables: TableReader, { entryId, entry, ownerId, sharedIds }: LocatedEntry): ReadonlySet<number> {
  const ownerIds = entry.childCount === 0 ? [] : [...ownersOf(tables, ownerId)];
  return new Set([entryId, ...sharedIds, ...ownerIds.flatMap((id) => idsIn(tables, sharedBySet(id)))]);
}

function relatedEntry(tables: TableReader, entryId: number, { found, view }: SeenEntry): RelatedEntry | undefined {
  const located = locate(tables, entryId);
  if (located === undefined) return undefined;
  const isWithin = entryId === found.entryId || located.ancestorIds.includes(found.entryId);
  if (!isWithin && !found.sharedIds.includes(entryId)) return undefined;
  return { located, isInherited: !isWithin, origin: shareOrigin(tables, view, view.find(entryId)) };
}

/** An item link needs no review. It ends with its creator's access, and other managers never see its URL. */
function linksToReview(tables: TableReader, { located, isInherited, origin }: RelatedEntry, nowMs: number) {
  if (isInherited) return [];
  return linkIdsOf(tables, located.entryId)
    .flatMap((linkId) => describeLink(tables, linkId, nowMs) ?? [])
    .filter(({ link }) => link.parentLinkId === undefined)
    .map(({ link }) => ({ ...link, entryName: origin.entryName }));
}

function* sharesToReview(
  tables: TableReader,
  { located, isInherited, origin }: RelatedEntry,
  reviewer: AccountPrincipal,
): Generator<PlainOf<Share>> {
  for (const share of sharesOn(tables, located.entryId)) {
    const isSharerGone = !isInherited && needsReview(tables, reviewer.userId, located, share.grantee?.id);
    yield { ...share, ...origin, isInherited, isSharerGone };
  }
}
