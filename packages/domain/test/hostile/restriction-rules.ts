/** The invariants of restricted folders. */
import { asAccount, includesRole, roleOf, roles } from "@holdfast/base";
import { isLockedOutGuest } from "../../src/kernel/guests.ts";
import { isEnabledPerson } from "../../src/kernel/users.ts";
import { findFor } from "../../src/tree/access/access.ts";
import { contentKeyOf, roleOn, userIds, type Census, type CountedEntry } from "./census.ts";
import type { Step } from "./rules.ts";

/** Only managers change a restriction, or move, rename or delete a restricted folder or a folder above it. */
export function* checkRestrictedChanges({ sender, command, before, after }: Step): Generator<string> {
  if (sender.isAdministrator === true || command.kind === "acceptTransfer") return;
  for (const former of before.all) {
    const entry = after.byId.get(former.entryId);
    if (former.isInTrash || includesRole(roleOn(former, sender.userId), roles.manager)) continue;
    if (entry !== undefined && isRestricted(entry) !== isRestricted(former))
      yield `the restriction of folder ${former.entryId} was changed without permission`;
    if (isRestricted(former) && (entry === undefined || pathOf(after, entry) !== pathOf(before, former)))
      yield `restricted folder ${former.entryId} was moved or deleted without permission`;
  }
}

/** Nobody copies content that they cannot read. */
export function* checkCopies({ sender, command, before, after }: Step): Generator<string> {
  if (sender.isAdministrator === true || sender.userId === 0) return;
  const contentsOf = (entries: readonly CountedEntry[]) =>
    new Set(entries.flatMap(({ versions }) => versions.filter(({ sizeBytes }) => sizeBytes > 0).map(contentKeyOf)));
  // Accepting a folder makes the receiver the owner of the restricted folders in it.
  const isReceived = ({ entryId, ownerId }: CountedEntry) =>
    command.kind === "acceptTransfer" && after.byId.get(entryId)?.ownerId !== ownerId;
  const isClosed = (entry: CountedEntry) =>
    !isReceived(entry) &&
    entry.restrictedId !== 0 &&
    roleOn(entry, sender.userId) === 0 &&
    entry.trasherId !== sender.userId;
  const closed = contentsOf(before.all.filter(isClosed));
  const open = contentsOf(before.all.filter((entry) => !isClosed(entry)));
  for (const content of contentsOf(after.all.filter((entry) => !before.byId.has(entry.entryId) || !isClosed(entry))))
    if (closed.has(content) && !open.has(content)) yield "content has left a restricted folder";
}

/** The product gives everybody the role that the census does, and shows them only what they can open. */
export function* checkRestrictedViews({ world, after }: Step): Generator<string> {
  const nearTop = after.all.filter(({ depth, isInTrash, isHidden }) => depth < 5 && !isInTrash && !isHidden);
  const parentIds = new Set(nearTop.filter(isRestricted).map(({ parentId }) => parentId));
  for (const userId of userIds) {
    if (!isEnabledPerson(world.tables, userId) || isLockedOutGuest(world.tables, userId)) continue;
    const account = asAccount(userId);
    for (const entry of nearTop.filter(({ restrictedId }) => restrictedId !== 0)) {
      const found = findFor(world.tables, account, "read", entry.entryId);
      if ((found === undefined ? 0 : roleOf(userId, found)) !== roleOn(entry, userId))
        yield `account ${userId} has the wrong role on entry ${entry.entryId}`;
    }
    for (const parentId of parentIds) {
      if (roleOn(after.byId.get(parentId), userId) === 0 || after.byId.get(parentId)?.depth === 4) continue;
      const expected = nearTop.filter((entry) => entry.parentId === parentId && roleOn(entry, userId) > 0);
      const { entries, totalCount } = world.ask(account, "listFolder", { folderId: BigInt(parentId) });
      const listed = entries.map(({ entryId }) => after.byId.get(Number(entryId)));
      if (totalCount !== expected.length || listed.some((entry) => roleOn(entry, userId) === 0))
        yield `account ${userId} sees a closed folder in folder ${parentId}`;
      const tree = world.ask(account, "getTree", { entryIds: [BigInt(parentId)] });
      if (tree.entries.some(({ entryId }) => roleOn(after.byId.get(Number(entryId)), userId) === 0))
        yield `account ${userId} can download a closed folder with folder ${parentId}`;
    }
  }
}

function isRestricted({ entryId, restrictedId }: CountedEntry): boolean {
  return restrictedId === entryId;
}

function pathOf(census: Census, { parentId, name }: CountedEntry): string {
  const parent = census.byId.get(parentId);
  return `${parent === undefined ? "" : pathOf(census, parent)}/${parentId}:${name}`;
}
