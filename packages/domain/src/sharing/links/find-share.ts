/** Sync apps identify shares and links by a number. This file finds the share or link that a number stands for. */
import { HoldfastError, judgeAccess, shareNumberOf, toHex, type AccountPrincipal } from "@holdfast/base";
import { FindShareResponseSchema, type FindShareResponse } from "@holdfast/proto/master/v1/links";
import { messageOf } from "@holdfast/proto/plain";
import { managedLink, readLink } from "../../changes/sharing/link-access.ts";
import type { Slices } from "../../kernel/feature.ts";
import { absent } from "../../kernel/refusals.ts";
import { idsIn } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { aliveEntry } from "../../tree/access/access.ts";
import { holderOf } from "../../tree/access/held-shares.ts";
import { linkIdsOf, type LinkRecord } from "../../tree/access/links.ts";
import { allReceived } from "../../tree/access/received-shares.ts";
import { granteesSet, sharedBySet } from "../../tree/access/shares.ts";
import { ownersOf } from "../../tree/entries/new-owners.ts";
import { linkFacts } from "../../tree/places/team-folders.ts";

/** Returns a link's number (see `shareNumberOf`). The number stays the same when the link becomes upload-only. */
export function numberOfLink({ entryId, tokenSha256 }: LinkRecord): number {
  return shareNumberOf(entryId, toHex(tokenSha256));
}

/**
 * Finds a share or link by its number. Numbers are not stored, so the search reads every shared entry that the account
 * might manage. Throws `notFound` if there is no match, and `precondition` if the number is ambiguous.
 */
export function* findShare(
  tables: TableReader,
  shareNumber: number,
  account: AccountPrincipal,
): Slices<FindShareResponse> {
  const { userId } = account;
  const received = (yield* allReceived(tables, holderOf(tables, userId))).map(({ found }) => found);
  const managed = received.filter(
    (found) => judgeAccess(account, "link", { ...found, ...linkFacts(tables, userId, found.ownerId) }) === "allowed",
  );
  const ownerIds = [...new Set([userId, ...managed.map(({ ownerId }) => ownerId)])];
  const entryIds = ownerIds.flatMap((id) => [...ownersOf(tables, id)]).flatMap((id) => idsIn(tables, sharedBySet(id)));
  const matches = [];
  for (const entryId of [...new Set(entryIds)]) {
    yield;
    const shares = idsIn(tables, granteesSet(entryId))
      .filter((granteeId) => shareNumberOf(entryId, granteeId) === shareNumber)
      .filter(() => aliveEntry("share", entryId)(tables, account).ok)
      .map((granteeId) => ({ entryId, granteeId }));
    const links = linkIdsOf(tables, entryId)
      .flatMap((linkId) => readLink(tables, linkId) ?? [])
      .filter((link) => (link.bucket ?? link.parentLinkId) === undefined && numberOfLink(link) === shareNumber)
      .filter(
        ({ linkId }) => aliveEntry("link", entryId)(tables, account).ok && managedLink(linkId)(tables, account).ok,
      )
      .map(({ linkId }) => ({ entryId, linkId }));
    matches.push(...shares, ...links);
  }
  const [match] = matches;
  if (match === undefined) throw absent("share");
  if (matches.length > 1)
    throw new HoldfastError(
      "precondition",
      "Two shares have the same number. Change this share in the web app instead.",
    );
  return messageOf(FindShareResponseSchema, match);
}
