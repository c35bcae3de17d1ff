/** A move into a folder of another owner. It is a transfer if the mover may give the entry away (ADR 82). */
import { asAccount, featureLevels, judgeAccess, ok, roles, type AccountPrincipal, type Result } from "@holdfast/base";
import type { DecideResult, Refusal } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { hasLevel } from "../../kernel/feature-level.ts";
import { batchCostMax } from "../../kernel/feature.ts";
import { idsIn } from "../../kernel/groups.ts";
import { refuse, type Refused } from "../../kernel/refusals.ts";
import { teamOf } from "../../kernel/users.ts";
import { orderedCount, orderedPage } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd } from "../../store/time-key.ts";
import { checkEntryLimit } from "../tree/account-limits.ts";
import { holdsAnything } from "../tree/children.ts";
import { entryTable } from "../tree/entries.ts";
import { holderOf, sharesReaching } from "../tree/held-shares.ts";
import type { LocatedEntry } from "../tree/locate.ts";
import { ownersOf } from "../tree/new-owners.ts";
import { granteesSet, sharedBySet, shareTable } from "../tree/shares.ts";
import { sumsOf } from "../tree/sums.ts";
import { fitsQuota, quotaRefusal } from "./quota.ts";
import { sharedEntriesMax } from "./sharing.ts";

/** The most rows that a move reads to find the shares and links inside a folder. */
const searchedRowsMax = 20_000;

/** An entry and the folder into which it moves, both with the shares through which the mover reaches them. */
export interface Move {
  readonly source: LocatedEntry;
  readonly parent: LocatedEntry;
}

/**
 * Whether a move to another owner takes the entry itself along. Otherwise it makes a copy and leaves the original in its
 * owner's trash. Giving away takes the same permission as deleting permanently, so an editor takes nobody's files or
 * history. A restricted app password gives nothing to another person, who could delete it for a thief.
 */
export function isTransfer(tables: TableReader, { source, parent }: Move, mover: AccountPrincipal): boolean {
  const mayGiveAway = judgeAccess(asAccount(mover.userId, mover.folderId), "purge", source) === "allowed";
  if (!mayGiveAway || !hasLevel(tables, featureLevels.isolation)) return false;
  const isToOtherPerson = parent.ownerId !== mover.userId && teamOf(tables, parent.ownerId) === undefined;
  return mover.appPasswordId === undefined || !isToOtherPerson;
}

/** Whether the mover manages the target, so that what they bring along is as if they had shared it there. */
export function managesTarget(tables: TableReader, parent: LocatedEntry, mover: AccountPrincipal): boolean {
  const shares = sharesReaching(tables, holderOf(tables, mover.userId), parent);
  return judgeAccess(mover, "share", { ...parent, shares }) === "allowed";
}

/** Decides a transfer to a free name. Errors: `quotaExceeded`, `precondition` (too many shares and links). */
export function decideTransferringMove(
  tables: TableReader,
  { source, parent }: Move,
  { name, mover }: { readonly name: string; readonly mover: AccountPrincipal },
): DecideResult {
  const { entryId, entry } = source;
  const { ownerId } = parent;
  const { bytes, oldBytes, fileCount, folderCount } = sumsOf(tables, entryId, entry);
  const moreBytes = bytes + oldBytes;
  if (!fitsQuota(tables, ownerId, moreBytes)) return quotaRefusal(tables, { ownerId, moreBytes });
  const carried =
    checkEntryLimit(tables, ownerId, fileCount + folderCount) ??
    checkSharedLimit(tables, { source, parent }) ??
    (managesTarget(tables, parent, mover) ? ok([]) : carrying(tables, { source, parent }, mover.userId));
  if (!carried.ok) return carried;
  const owners = { formerOwnerId: source.ownerId, ownerId };
  const places = { sourceParentId: entry.parentId, targetParentId: parent.entryId, targetName: name };
  const marks = { isMove: true, ...(carried.value.length > 0 && { carriesAccess: true }) };
  const events: DomainEvent[] = [{ kind: "entryTransferred", entryId, ...owners, ...places, ...marks }];
  if (tables.get(shareTable, [entryId, ownerId]) !== undefined)
    events.push({ kind: "shareRemoved", entryId, granteeId: ownerId, userId: mover.userId });
  return ok({ events: [...events, ...carried.value], outcome: { entryId, name } });
}

/** Returns a refusal if the move would give the new owner too many entries with shares or links. */
function checkSharedLimit(tables: TableReader, { source, parent }: Move): Refused | undefined {
  const leftCount = Math.max(0, sharedEntriesMax - orderedCount(tables, sharedBySet(parent.ownerId)));
  if (orderedCount(tables, sharedBySet(source.ownerId)) <= leftCount) return undefined;
  if ((sharedWithin(tables, source)?.length ?? Infinity) <= leftCount) return undefined;
  return refuse(
    "precondition",
    `"${source.entry.name}" can't be moved there, because its new owner would have more than ${sharedEntriesMax} files and folders with shares or links. Nothing was changed. Remove its shares and links first.`,
  );
}

/** The events that tie an entry's shares and links to the mover, and leave nobody a stronger role than the mover's. */
function carrying(
  tables: TableReader,
  { source, parent }: Move,
  userId: number,
): Result<readonly DomainEvent[], Refusal> {
  const tooMany = refuse(
    "precondition",
    `"${source.entry.name}" can't be moved there, because too many shares and links would have to be checked. Nothing was changed. Move it in smaller parts, or use "Transfer ownership".`,
  );
  const entryIds = sharedWithin(tables, source);
  if (entryIds === undefined) return tooMany;
  const events: DomainEvent[] = [];
  let count = 0;
  for (const entryId of entryIds) {
    const granteeIds = idsIn(tables, granteesSet(entryId)).filter((id) => id !== parent.ownerId);
    if (granteeIds.length === 0 && tables.get(entryTable, [entryId])?.linkCount === undefined) continue;
    if ((count += 1 + granteeIds.length) > batchCostMax) return tooMany;
    const lowered = { kind: "shareSet", entryId, userId, alias: "", role: roles.editor } as const;
    for (const granteeId of granteeIds)
      if (tables.get(shareTable, [entryId, granteeId])?.role === roles.manager)
        events.push({ ...lowered, granteeId, formerRole: roles.manager });
    events.push({ kind: "carriedAccessSet", entryId, sponsorId: userId, granteeIds });
  }
  return ok(events);
}

/** The entries with shares or links among an entry and all below it; undefined if finding them takes too many reads. */
function sharedWithin(tables: TableReader, { entryId, entry, ownerId }: LocatedEntry): readonly number[] | undefined {
  if (!holdsAnything(entry)) return (entry.shareCount ?? entry.linkCount) === undefined ? [] : [entryId];
  const isWithin = new Map([
    [0, false],
    [entryId, true],
  ]);
  const foundIds: number[] = [];
  for (const storedId of ownersOf(tables, ownerId))
    for (const sharedId of orderedPage(tables, sharedBySet(storedId), { offset: 0, limit: searchedRowsMax }).map(
      idAtEnd,
    )) {
      const wayIds: number[] = [];
      let id = sharedId;
      for (; !isWithin.has(id); id = tables.get(entryTable, [id])?.parentId ?? 0) wayIds.push(id);
      const verdict = isWithin.get(id) === true;
      for (const wayId of wayIds) isWithin.set(wayId, verdict);
      if (isWithin.size >= searchedRowsMax) return undefined;
      if (verdict) foundIds.push(sharedId);
    }
  return foundIds;
}
