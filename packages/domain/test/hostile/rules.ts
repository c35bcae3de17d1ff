/**
 * The invariants that must hold after every command, whoever sent it. Each function yields the violations that it
 * finds.
 */
import { accessRequestLimits, asAccount, folderDepthMax, includesRole, roles, type Principal } from "@holdfast/base";
import { LinkState } from "@holdfast/proto/model/v1/link";
import { inheritedDepthMax } from "../../src/changes/checks/depth.ts";
import { readLink, stateOf } from "../../src/changes/sharing/link-access.ts";
import type { DomainCommand } from "../../src/kernel/commands.ts";
import { membershipsOf } from "../../src/kernel/groups.ts";
import { isGuest, isGuestId, isLockedOutGuest } from "../../src/kernel/guests.ts";
import { readCounter } from "../../src/kernel/state.ts";
import { usersTable } from "../../src/kernel/users.ts";
import { requestsBy } from "../../src/sharing/access-requests/state.ts";
import { orderedCount } from "../../src/store/ordered-index.ts";
import type { DomainWorld } from "../../src/testing/domain-world.ts";
import { readCollection } from "../../src/tree/access/collections.ts";
import { protectionEndOf } from "../../src/tree/buckets/version-protection.ts";
import { entriesMaxOf, uploadsMaxOf } from "../../src/tree/usage/account-limits.ts";
import { uploadsOfUserSet } from "../../src/tree/usage/upload-tables.ts";
import type { Version } from "../../src/tree/versions/versions.ts";
import { contentKeyOf, roleOn, userIds, type Census, type CountedEntry } from "./census.ts";

const hourMs = 3_600_000;

/** The sender of a command. */
export interface Sender {
  readonly principal: Principal;
  /** The account; 0 for the visitor of a link. */
  readonly userId: number;
  /** Whether the sender lacks the permission to delete permanently. */
  readonly isRestricted: boolean;
  readonly isAdministrator?: boolean;
}

/** One accepted command, with the background work that followed it. */
export interface Step {
  readonly world: DomainWorld;
  readonly sender: Sender;
  readonly command: DomainCommand;
  readonly before: Census;
  readonly after: Census;
}

/** No tree gets too deep, and no command adds to an account beyond its quota or its limits. */
export function* checkLimits({ world, sender, before, after }: Step): Generator<string> {
  // An administrator may transfer a deleted account's files to another account, even if that account is full.
  const { isAdministrator = false } = sender;
  for (const { entryId, isFolder, depth } of after.all) {
    const isDeeper = depth > (before.byId.get(entryId)?.depth ?? 0);
    if (isFolder && isDeeper && depth > (isAdministrator ? inheritedDepthMax : folderDepthMax))
      yield `folder ${entryId} is nested too deeply, at depth ${depth}`;
  }
  if (requestsBy(world.tables, sender.userId).length > accessRequestLimits.perAccountMax)
    yield `account ${sender.userId} has too many access requests`;
  if (isAdministrator) return;
  for (const ownerId of new Set(after.all.map((entry) => entry.ownerId))) {
    const owner = world.tables.get(usersTable, [ownerId]);
    if (owner === undefined) continue;
    const [was, is] = [holdingsOf(before, ownerId), holdingsOf(after, ownerId)];
    if (is.entryCount > Math.max(was.entryCount, entriesMaxOf(owner)))
      yield `account ${ownerId} has ${is.entryCount} files and folders, more than its limit`;
    if (is.bytes > Math.max(was.bytes, owner.quotaBytes || Infinity))
      yield `account ${ownerId} stores ${is.bytes} bytes, more than its quota`;
    if (orderedCount(world.tables, uploadsOfUserSet(ownerId)) > uploadsMaxOf(owner))
      yield `account ${ownerId} has too many unfinished uploads`;
  }
}

function holdingsOf({ all }: Census, ownerId: number): { readonly entryCount: number; readonly bytes: number } {
  const owned = all.filter((entry) => entry.ownerId === ownerId);
  const contents = owned.flatMap(({ versions }) => [
    ...new Map(versions.map((one) => [contentKeyOf(one), one])).values(),
  ]);
  return {
    // Root folders are free, and files below delete markers have a limit of their own.
    entryCount: owned.filter(({ depth, isInTrash, isHidden }) => (depth > 0 || isInTrash) && !isHidden).length,
    bytes: contents.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
  };
}

/** Whether the sender has undone their own move to another owner, and the entry was theirs when it was created. */
function isTakenBack({ world, sender, command }: Step, { entryId, ownerId }: Census["all"][number]): boolean {
  if (command.kind !== "moveEntry" || ownerId !== sender.userId) return false;
  const transfers = world.history.filter((event) => event.kind === "entryTransferred");
  const [given, taken] = transfers.filter((event) => event.entryId === transfers.at(-1)?.entryId).slice(-2);
  if (taken === undefined || given?.isReversible !== true || given.formerOwnerId !== ownerId) return false;
  const first = world.history.find((event) => "entryId" in event && event.entryId === entryId);
  return entryId === taken.entryId || (first !== undefined && "ownerId" in first && first.ownerId === ownerId);
}

/**
 * Only somebody who may share or move an existing file or folder can give others more access to it. Editors who may
 * create links can also give access to guests.
 */
export function* checkAccess(step: Step): Generator<string> {
  const { world, sender, command, before, after } = step;
  if (sender.isAdministrator === true) return;
  // The owner agreed to this when they offered the transfer.
  if (command.kind === "acceptTransfer") return;
  for (const entry of after.all) {
    const former = before.byId.get(entry.entryId);
    if (former === undefined) continue;
    const senderRole = roleOn(former, sender.userId);
    if (entry.ownerId !== former.ownerId && !includesRole(senderRole, roles.owner) && !isTakenBack(step, entry))
      yield `entry ${entry.entryId} was taken from its owner`;
    // Editors can restore the items that they deleted, and can move any item that they could also copy.
    if (former.isInTrash) continue;
    const neededRole = command.kind === "moveEntry" ? roles.editor : roles.manager;
    const mayInvite =
      ["setShares", "inviteGuests", "addToCollection", "grantCollection"].includes(command.kind) &&
      world.tables.get(usersTable, [entry.ownerId])?.editorsMayLink === true &&
      !isGuestId(world.tables, sender.userId) &&
      includesRole(senderRole, roles.editor);
    for (const userId of userIds) {
      const isAllowed = includesRole(senderRole, neededRole) || (mayInvite && isGuestId(world.tables, userId));
      if (!includesRole(roleOn(former, userId), roleOn(entry, userId)) && !isAllowed)
        yield `account ${userId} gained access to entry ${entry.entryId}`;
    }
  }
}

/** A link works only while the account that is responsible for it has access, and viewers see no older version. */
export function* checkExposure({ world, after }: Step): Generator<string> {
  for (let linkId = 1; linkId <= readCounter(world.tables, "id:user"); linkId++) {
    const link = readLink(world.tables, linkId);
    if (link === undefined || stateOf(world.tables, link, world.atMs) !== LinkState.ACTIVE) continue;
    if (readCollection(world.tables, link.entryId) !== undefined) continue;
    if (!includesRole(roleOn(after.byId.get(link.entryId), link.userId), roles.editor))
      yield `link ${linkId} works although account ${link.userId} has lost access`;
  }
  for (const entry of after.all) {
    const viewerId = userIds.find((userId) => roleOn(entry, userId) === roles.viewer);
    if (
      viewerId === undefined ||
      isLockedOutGuest(world.tables, viewerId) ||
      entry.versions.length < 2 ||
      entry.isHidden
    )
      continue;
    const { versions } = world.ask(asAccount(viewerId), "listVersions", { entryId: BigInt(entry.entryId) });
    if (versions.length > 1) yield `viewer ${viewerId} sees older versions of entry ${entry.entryId}`;
  }
}

/** Guests own nothing, manage nothing, belong to no group and have no password. While they are off, they do nothing. */
export function* checkGuests({ world: { tables }, sender, after }: Step): Generator<string> {
  if (sender.isAdministrator !== true && isLockedOutGuest(tables, sender.userId)) yield "a locked-out guest has acted";
  for (let id = 1; id <= readCounter(tables, "id:user"); id++) {
    if (isGuestId(tables, readLink(tables, id)?.userId ?? 0)) yield `link ${id} belongs to a guest`;
    const guest = tables.get(usersTable, [id]);
    if (guest === undefined || !isGuest(guest)) continue;
    if (guest.isAdmin || guest.passwordHash !== "" || membershipsOf(tables, id).length > 0)
      yield `guest ${id} is an administrator, has a password or is in a group`;
    for (const entry of after.all)
      if (
        entry.entryId !== guest.rootEntryId &&
        (entry.ownerId === id || includesRole(roleOn(entry, id), roles.manager))
      )
        yield `guest ${id} owns or manages entry ${entry.entryId}`;
  }
}

/** Only somebody who may delete a version can make it disappear, and only editors can change a file. */
export function* checkData(step: Step): Generator<string> {
  const { sender, before, after } = step;
  for (const former of before.all) {
    const entry = after.byId.get(former.entryId);
    const remainingIds = new Set(entry?.versions.map(({ versionId }) => versionId));
    for (const [position, version] of former.versions.entries())
      if (!remainingIds.has(version.versionId) && !mayDestroy(step, former, version, former.versions[position + 1]))
        yield `version ${version.versionId} of entry ${former.entryId} was destroyed`;
    const isChanged =
      entry?.versions.at(-1)?.versionId !== former.versions.at(-1)?.versionId || entry?.isInTrash !== former.isInTrash;
    const isEditor = includesRole(roleOn(former, sender.userId), roles.editor) || sender.isAdministrator === true;
    if (isChanged && !former.isInTrash && !isEditor) yield `entry ${former.entryId} was changed without permission`;
  }
}

function mayDestroy({ world, sender, command }: Step, file: CountedEntry, version: Version, next?: Version): boolean {
  const isOwner = roleOn(file, sender.userId) === roles.owner;
  if ((protectionEndOf(version) ?? 0) > world.atMs) {
    const isBypassed = "bypassesGovernance" in command && command.bypassesGovernance === true;
    return isOwner && isBypassed && version.retentionMode === "GOVERNANCE" && version.hasLegalHold !== true;
  }
  if (sender.isAdministrator === true || (isOwner && !sender.isRestricted)) return true;
  if (version.isKept) return false;
  // S3 has no trash, so any of the owner's S3 keys can permanently delete objects stored through S3 (see the threat model).
  const isS3 =
    "bucket" in command || "sourceBucket" in command || ("object" in command && command.object !== undefined);
  if (isS3 && isOwner && version.isFromS3 === true) return true;
  const isOwnWork = version.authorId === sender.userId && version.restrictedWriterId !== undefined;
  return isOwnWork && (next?.createdAtMs ?? world.atMs) - version.createdAtMs <= hourMs + 1000;
}
