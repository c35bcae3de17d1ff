/** Predicts who would gain or lose access if entries were moved, so that the web app can show a warning first. */
import type { AccountPrincipal } from "@holdfast/base";
import { PreviewMoveResponseSchema, type PreviewMoveResponse } from "@holdfast/proto/master/v1/shares";
import { ProfileKind } from "@holdfast/proto/model/v1/model";
import { messageOf } from "@holdfast/proto/plain";
import { membershipsOf } from "../../kernel/groups.ts";
import { isGuestId } from "../../kernel/guests.ts";
import { profileOf } from "../../kernel/profiles.ts";
import { idsIn } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { isTransfer, managesTarget } from "../../changes/moving/transferring-move.ts";
import { entryTable, hasSharesOrLinks } from "../../tree/entries/entries.ts";
import { memoised } from "../../tree/entries/ids.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";
import { bucketLinksOf, exposureChangeOf } from "../../tree/access/public-buckets.ts";
import { granteesSet } from "../../tree/access/shares.ts";

/** The maximum number of people and groups that each list names. Any others are only counted. */
const namedMax = 20;

/** The access changes caused by moving one entry. */
interface AccessChange {
  readonly gainingIds: readonly number[];
  readonly losingIds: readonly number[];
  readonly isGainingLink: boolean;
  readonly isLosingLink: boolean;
}

/**
 * Returns the effect of moving entries into a folder. They keep their names if `name` is empty. It ignores the shares
 * of entries inside a moved folder.
 */
export function previewMove(
  tables: TableReader,
  allSources: readonly LocatedEntry[],
  { folder: target, name }: { readonly folder: LocatedEntry; readonly name: string },
  mover: AccountPrincipal,
): PreviewMoveResponse {
  const sources = withoutEquivalents(allSources);
  const leaving = sources.filter(({ ownerId }) => ownerId !== target.ownerId);
  const copied = leaving.filter((source) => !isTransfer(tables, { source, parent: target }, mover));
  const accessChangeOf = createAccessComparison(tables, target);
  const changes = sources.map((source) => accessChangeOf(source, { isCopied: copied.includes(source) }));
  // A guest must not learn who else has access.
  const named = isGuestId(tables, mover.userId) ? [] : changes;
  const gaining = distinctProfiles(
    tables,
    named.flatMap(({ gainingIds }) => gainingIds),
  );
  const losing = distinctProfiles(
    tables,
    named.flatMap(({ losingIds }) => losingIds),
  );
  const exposures = allSources.map((source) => exposureChangeOf(tables, source, target, name || source.entry.name));
  const formerOwnerId = (copied[0] ?? leaving[0])?.ownerId;
  const effect = {
    gaining: gaining.slice(0, namedMax),
    gainingCount: gaining.length,
    losing: losing.slice(0, namedMax),
    losingCount: losing.length,
    isGainingLink: changes.some(({ isGainingLink }) => isGainingLink),
    isLosingLink: changes.some(({ isLosingLink }) => isLosingLink),
    ...(exposures.some(({ isBecomingPublic }) => isBecomingPublic) && { isBecomingPublic: true }),
    ...(exposures.some(({ isBecomingPrivate }) => isBecomingPrivate) && { isBecomingPrivate: true }),
    ...(copied.length < leaving.length && {
      isTransfer: true,
      isPartlyCopied: copied.length > 0,
      carriesAccess: !managesTarget(tables, target, mover),
    }),
    ...(formerOwnerId !== undefined && {
      newOwner: profileOf(tables, target.ownerId),
      formerOwner: profileOf(tables, formerOwnerId),
    }),
  };
  return messageOf(PreviewMoveResponseSchema, { effect });
}

/**
 * Drops entries whose move would have the same effect on access as the move of another entry. This is the case for
 * entries that are in the same folder and have no shares or links of their own.
 */
function withoutEquivalents(sources: readonly LocatedEntry[]): readonly LocatedEntry[] {
  const keyOf = ({ entryId, entry }: LocatedEntry) =>
    hasSharesOrLinks(entry) ? `entry ${entryId}` : `folder ${entry.parentId}`;
  return [...new Map(sources.map((source) => [keyOf(source), source])).values()];
}

/** Returns a function that compares the access to an entry before and after it is moved into `target`. */
function createAccessComparison(tables: TableReader, target: LocatedEntry) {
  const granteesOf = memoised((entryId) => idsIn(tables, granteesSet(entryId)));
  const linkedAmong = (ids: readonly number[]) =>
    ids.filter((id) => {
      const linkCount = tables.get(entryTable, [id])?.linkCount;
      return linkCount !== undefined && linkCount > bucketLinksOf(tables, id).length;
    });
  const linkedAfter = linkedAmong([target.entryId, ...target.ancestorIds]);
  return (source: LocatedEntry, { isCopied }: { readonly isCopied: boolean }): AccessChange => {
    // A copy does not keep the shares and links of the original.
    const sharedAfter = isCopied ? target.sharedIds : [source.entryId, ...target.sharedIds];
    const before = new Set([source.ownerId, ...source.sharedIds.flatMap(granteesOf)]);
    const after = new Set([target.ownerId, ...sharedAfter.flatMap(granteesOf)]);
    const linkedBefore = linkedAmong(source.ancestorIds);
    const losesOwnLink = isCopied && source.entry.linkCount !== undefined;
    return {
      gainingIds: [...after].filter((id) => !isAmong(tables, id, before)),
      losingIds: [...before].filter((id) => !isAmong(tables, id, after)),
      isGainingLink: linkedAfter.some((id) => !linkedBefore.includes(id)),
      isLosingLink: losesOwnLink || linkedBefore.some((id) => !linkedAfter.includes(id)),
    };
  };
}

/** Returns the profiles of people and groups, without duplicates. Team folders are skipped. */
function distinctProfiles(tables: TableReader, ids: readonly number[]) {
  return [...new Set(ids)].flatMap((id) => profileOf(tables, id) ?? []).filter(({ kind }) => kind !== ProfileKind.TEAM);
}

/** Returns whether a grantee is in `granteeIds`, or is a member of a group that is. */
function isAmong(tables: TableReader, id: number, granteeIds: ReadonlySet<number>): boolean {
  return granteeIds.has(id) || membershipsOf(tables, id).some(({ groupId }) => granteeIds.has(groupId));
}
