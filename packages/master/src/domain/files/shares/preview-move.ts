/** Predicts who gains or loses access by a move, so that the web app can warn before it happens. */
import type { AccountPrincipal } from "@holdfast/base";
import { PreviewMoveResponseSchema, type PreviewMoveResponse } from "@holdfast/proto/master/v1/shares";
import { ProfileKind } from "@holdfast/proto/model/v1/model";
import { messageOf } from "@holdfast/proto/plain";
import { idsIn, membershipsOf, profileOf } from "../../kernel/groups.ts";
import type { TableReader } from "../../store/tables.ts";
import { isTransfer, managesTarget } from "../changes/transferring-move.ts";
import { entryTable } from "../tree/entries.ts";
import type { LocatedEntry } from "../tree/locate.ts";
import { granteesSet } from "../tree/shares.ts";

/** The most people and groups that are listed in each direction. The rest are only counted. */
const namedMax = 20;

/** The effect of moving entries into a folder. It ignores the shares of entries inside a moved folder. */
export function previewMove(
  tables: TableReader,
  sources: readonly LocatedEntry[],
  target: LocatedEntry,
  mover: AccountPrincipal,
): PreviewMoveResponse {
  const granteesByEntry = new Map<number, readonly number[]>();
  const granteesOf = (entryId: number): readonly number[] => {
    const ids = granteesByEntry.get(entryId) ?? idsIn(tables, granteesSet(entryId));
    granteesByEntry.set(entryId, ids);
    return ids;
  };
  const linkedAmong = (ids: readonly number[]) =>
    ids.filter((id) => tables.get(entryTable, [id])?.linkCount !== undefined);
  const targetLinks = linkedAmong([target.entryId, ...target.ancestorIds]);
  const [gainingIds, losingIds] = [new Set<number>(), new Set<number>()];
  let [isGainingLink, isLosingLink] = [false, false];
  // Entries of one folder without shares or links of their own have the same effect.
  const distinctSources = new Map(
    sources.map((one) => [(one.entry.shareCount ?? one.entry.linkCount) ? one.entryId : one.entry.parentId, one]),
  );
  const isCopied = (source: LocatedEntry) =>
    source.ownerId !== target.ownerId && !isTransfer(tables, { source, parent: target }, mover);
  for (const source of distinctSources.values()) {
    const { entryId, entry, ownerId, sharedIds, ancestorIds } = source;
    const kept = isCopied(source) ? [] : [entryId];
    const before = new Set([ownerId, ...sharedIds.flatMap(granteesOf)]);
    const after = new Set([target.ownerId, ...[...kept, ...target.sharedIds].flatMap(granteesOf)]);
    for (const id of after) if (!isAmong(tables, id, before)) gainingIds.add(id);
    for (const id of before) if (!isAmong(tables, id, after)) losingIds.add(id);
    const links = linkedAmong(ancestorIds);
    isGainingLink ||= targetLinks.some((id) => !links.includes(id));
    isLosingLink ||=
      links.some((id) => !targetLinks.includes(id)) || (kept.length === 0 && entry.linkCount !== undefined);
  }
  const [gaining = [], losing = []] = [gainingIds, losingIds].map((ids) =>
    [...ids].flatMap((id) => profileOf(tables, id) ?? []).filter(({ kind }) => kind !== ProfileKind.TEAM),
  );
  const leaving = [...distinctSources.values()].filter(({ ownerId }) => ownerId !== target.ownerId);
  const copied = leaving.filter(isCopied);
  const formerId = (copied[0] ?? leaving[0])?.ownerId;
  const effect = {
    gaining: gaining.slice(0, namedMax),
    gainingCount: gaining.length,
    losing: losing.slice(0, namedMax),
    losingCount: losing.length,
    isGainingLink,
    isLosingLink,
    ...(copied.length < leaving.length && {
      isTransfer: true,
      isPartlyCopied: copied.length > 0,
      carriesAccess: !managesTarget(tables, target, mover),
    }),
    ...(formerId === undefined
      ? {}
      : { newOwner: profileOf(tables, target.ownerId), formerOwner: profileOf(tables, formerId) }),
  };
  return messageOf(PreviewMoveResponseSchema, { effect });
}

/** Whether a grantee is one of these, or a member of one. */
function isAmong(tables: TableReader, id: number, granteeIds: ReadonlySet<number>): boolean {
  return granteeIds.has(id) || membershipsOf(tables, id).some(({ groupId }) => granteeIds.has(groupId));
}
