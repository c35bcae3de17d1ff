/**
 * A transfer is a move into a folder of another owner. Access and quota follow from an entry's place, so they are
 * right at once. What is indexed by each entry's `ownerId` follows in steps; `tree/new-owners.ts` keeps track of it.
 */
import { asAccount, concatBytes, distinctBytesFormat, must, ok } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { DecideResult, Decision } from "../../kernel/decision.ts";
import { createDraft } from "../../kernel/draft.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import type { EvolveContext } from "../../kernel/evolve-context.ts";
import type { MayDraft } from "../../kernel/feature.ts";
import { refuse, type Refused } from "../../kernel/refusals.ts";
import { takeFirst } from "../../kernel/sequences.ts";
import { userName, usersTable } from "../../kernel/users.ts";
import { orderedPage, orderedPageAfter } from "../../store/ordered-index.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { idAtEnd, idKey } from "../../store/time-key.ts";
import { retainArrived } from "../changes/evolve-versioning.ts";
import { chooseName } from "../changes/new-entries.ts";
import { bytesOverQuota, fitsQuota } from "../changes/quota.ts";
import { decideSetShares } from "../changes/sharing.ts";
import { checkEntryLimit } from "../tree/account-limits.ts";
import { hiddenAfter, hiddenKeyOf, hiddenKind, type Hidden } from "../tree/bucket-versioning.ts";
import { holdsAnything } from "../tree/children.ts";
import { childrenSet, entryTable } from "../tree/entries.ts";
import { entryKind } from "../tree/entry-record.ts";
import { changeOwner, entryOf, evolveEntryMoved, followTransfer } from "../tree/evolve-entries.ts";
import { locateFolder, type LocatedEntry } from "../tree/locate.ts";
import { beginFollowing, ownerOf, pendingFoldersSet, pendingFolderTable, unmarkPending } from "../tree/new-owners.ts";
import { shareTable } from "../tree/shares.ts";
import { sumsOf } from "../tree/sums.ts";

/** Entries and older versions that follow in one batch. Each changes a few rows. */
const followedAtOnceMax = 100;
/** Sorts after every key of `childrenSet`. */
const afterChildren = Uint8Array.of(0xff);

type Terms = Pick<EventOf<"transferOffered">, "userId" | "receiverId" | "keptRole">;

/** The events of a transfer to which the receiver has agreed. What was trashed from the folder stays where it is. */
export function decideTransfer(
  tables: TableReader,
  found: LocatedEntry,
  { userId, receiverId, keptRole }: Terms,
  context: MayDraft,
): DecideResult {
  const { entryId, entry } = found;
  const { rootEntryId: parentId } = must(tables.get(usersTable, [receiverId]), "a receiver is there");
  const isFolder = entry.kind === entryKind.folder;
  const name =
    checkRoom(tables, found, receiverId) ??
    chooseName(tables, { parentId, name: entry.name, conflict: ConflictPolicy.KEEP_BOTH, isFolder });
  if (!name.ok) return name;
  const draft = createDraft(tables, context);
  const owners = { formerOwnerId: found.ownerId, ownerId: receiverId };
  const places = { sourceParentId: entry.parentId, targetParentId: parentId, targetName: name.value };
  draft.add([{ kind: "entryTransferred", entryId, ...owners, ...places }]);
  if (tables.get(shareTable, [entryId, receiverId]) !== undefined)
    draft.add([{ kind: "shareRemoved", entryId, granteeId: receiverId, userId }]);
  if (userId !== receiverId && keptRole !== 0) {
    const share = { granteeIds: [userId], granteeNames: [], role: keptRole };
    const sharing = { account: asAccount(userId), found: locateFolder(draft.tables, entryId) };
    const kept = decideSetShares(draft.tables, share, sharing);
    if (!kept.ok) return kept;
    draft.add(kept.value.events);
  }
  return ok({ events: draft.events, outcome: { entryId, name: name.value } });
}

/** Whoever accepts may know the receiver's figures. No version gives way to a transfer. */
function checkRoom(tables: TableReader, { entryId, entry }: LocatedEntry, receiverId: number): Refused | undefined {
  const { bytes, oldBytes, fileCount, folderCount } = sumsOf(tables, entryId, entry);
  const advice = "Make room, or ask an administrator for more.";
  const receiver = userName(tables, receiverId);
  if (checkEntryLimit(tables, receiverId, fileCount + folderCount) !== undefined)
    return refuse(
      "quotaExceeded",
      `With "${entry.name}", ${receiver} would have too many files and folders. ${advice}`,
    );
  const neededBytes = bytes + oldBytes;
  if (fitsQuota(tables, receiverId, neededBytes)) return undefined;
  const leftBytes = Math.max(0, -bytesOverQuota(tables, receiverId));
  const format = distinctBytesFormat([neededBytes, leftBytes]);
  const shortage = `"${entry.name}" needs ${format(neededBytes)}, and ${receiver} has ${format(leftBytes)} left.`;
  return refuse("quotaExceeded", `${shortage} ${advice}`);
}

/** Changes the entry and the folders above its two places, however much is below it. */
export function evolveEntryTransferred(
  tables: Tables,
  event: EventOf<"entryTransferred">,
  context: EvolveContext,
): void {
  const { entryId, ownerId } = event;
  evolveEntryMoved(tables, event, context);
  const entry = changeOwner(tables, entryId, entryOf(tables, entryId), ownerId);
  tables.set(entryTable, [entryId], entry);
  if (holdsAnything(entry)) beginFollowing(tables, entryId, event);
  if (event.isMove === true) retainArrived(tables, entryId, event.sourceParentId, context);
}

/** The next step of following transfers. No events: nothing is left. For a controller. */
export function decideFollowTransfers(tables: TableReader): Decision {
  const events: DomainEvent[] = [];
  let left = followedAtOnceMax;
  for (const folderId of orderedPage(tables, pendingFoldersSet, { offset: 0, limit: left }).map(idAtEnd)) {
    let childCount = 0;
    for (const key of pendingChildren(tables, folderId, left)) {
      childCount++;
      left -= Math.max(1, tables.get(entryTable, [idAtEnd(key)])?.versionCount ?? 0);
      if (left <= 0) break;
    }
    events.push({ kind: "transferAdvanced", folderId, childCount });
    if (--left <= 0) break;
  }
  return { events, outcome: {} };
}

/** The next children get their owner's id, and those with children of their own become pending. */
export function evolveTransferAdvanced(tables: Tables, { folderId, childCount }: EventOf<"transferAdvanced">): void {
  const keys = pendingChildren(tables, folderId, childCount + 1);
  const ownerId = keys.length === 0 ? 0 : ownerOf(tables, entryOf(tables, folderId));
  for (const entryId of keys
    .slice(0, childCount)
    .map(idAtEnd)
    .filter((id) => id !== 0))
    tables.set(entryTable, [entryId], followTransfer(tables, entryId, entryOf(tables, entryId), ownerId));
  const afterKey = keys[childCount - 1];
  if (keys.length <= childCount) unmarkPending(tables, folderId);
  else if (afterKey !== undefined) tables.set(pendingFolderTable, [folderId], { afterKey });
}

/**
 * Keys that end with the ids of a folder's children, and then of its hidden files; for a delete marker the id is 0. None of a
 * folder that was deleted permanently.
 */
function pendingChildren(tables: TableReader, folderId: number, limit: number): readonly Uint8Array[] {
  const { afterKey: key } = must(tables.get(pendingFolderTable, [folderId]), "a pending folder has a row");
  if (tables.get(entryTable, [folderId])?.isPurged !== false) return [];
  const children = orderedPageAfter(tables, childrenSet(folderId), { key, limit });
  const after = key[0] === afterChildren[0] ? key.subarray(1, -8) : new Uint8Array(0);
  const hidden = takeFirst(hiddenAfter(tables, folderId, after), limit - children.length);
  const keyOf = (one: Hidden) =>
    concatBytes([afterChildren, hiddenKeyOf(one), idKey(one.kind === hiddenKind.file ? one.value : 0)]);
  return [...children, ...hidden.map(keyOf)];
}
