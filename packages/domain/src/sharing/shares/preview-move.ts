/** Predicts who would gain or lose access if entries were moved, so that the web app can show a warning first. */
import type { AccountPrincipal } from "@holdfast/base";
import { PreviewMoveResponseSchema, type PreviewMoveResponse } from "@holdfast/proto/master/v1/shares";
import { messageOf } from "@holdfast/proto/plain";
import { isTransfer, managesTarget } from "../../changes/moving/transferring-move.ts";
import { compareAudience, copiedTo, movedTo, type PublicChange } from "../../changes/sharing/audience.ts";
import { losesHistory } from "../../files/copy/lost-history.ts";
import type { Slices } from "../../kernel/feature.ts";
import { isGuestId } from "../../kernel/guests.ts";
import { profileOf } from "../../kernel/profiles.ts";
import type { TableReader } from "../../store/tables.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";

/** The maximum number of people and groups that each list names. Any others are only counted. */
const namedMax = 20;

/** Returns the effect of moving entries into a folder. They keep their names if `name` is empty. */
export function* previewMove(
  tables: TableReader,
  sources: readonly LocatedEntry[],
  { folder: target, name }: { readonly folder: LocatedEntry; readonly name: string },
  { account: mover, nowMs }: { readonly account: AccountPrincipal; readonly nowMs: number },
): Slices<PreviewMoveResponse> {
  const leaving = sources.filter(({ ownerId }) => ownerId !== target.ownerId);
  const copied = leaving.filter((source) => !isTransfer(tables, { source, parent: target }, mover, nowMs));
  const changes: PublicChange[] = [];
  const [gaining, losing] = [new Set<number>(), new Set<number>()];
  for (const from of sources) {
    const to = (copied.includes(from) ? copiedTo : movedTo)(target, from, name || from.entry.name);
    const { gainingIds, losingIds, ...change } = compareAudience(tables, { from, to, moverId: mover.userId }, nowMs);
    changes.push(change);
    yield;
    // A guest must not learn who else has access.
    if (isGuestId(tables, mover.userId)) continue;
    for (const id of gainingIds) gaining.add(id);
    for (const id of losingIds) losing.add(id);
  }
  const formerOwnerId = (copied[0] ?? leaving[0])?.ownerId;
  const effect = {
    gaining: profilesOf(tables, gaining),
    gainingCount: gaining.size,
    losing: profilesOf(tables, losing),
    losingCount: losing.size,
    isGainingLink: changes.some(({ isGainingLink }) => isGainingLink),
    isLosingLink: changes.some(({ isLosingLink }) => isLosingLink),
    ...(changes.some(({ isBecomingPublic }) => isBecomingPublic) && { isBecomingPublic: true }),
    ...(changes.some(({ isBecomingPrivate }) => isBecomingPrivate) && { isBecomingPrivate: true }),
    ...(copied[0] !== undefined && losesHistory(tables, copied[0]) !== false && { losesHistory: true }),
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

function profilesOf(tables: TableReader, ids: ReadonlySet<number>) {
  return [...ids].slice(0, namedMax).flatMap((id) => profileOf(tables, id) ?? []);
}
