import { must, ok, type Result } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { forgetActions } from "../../activity/log/recent-actions.ts";
import { representativesOf } from "../../activity/notifications/recipients.ts";
import { checkInheritedDepth } from "../../changes/checks/depth.ts";
import { trashCount } from "../../changes/deletion/purge.ts";
import { chooseName } from "../../changes/entries/new-entries.ts";
import { forgetVacatedNames } from "../../changes/entries/vacated-names.ts";
import { forgetExtractions } from "../../files/extractions/state.ts";
import { forgetRecent } from "../../files/recent/list.ts";
import { forgetStars } from "../../files/stars/feature.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult, Decision, Refusal } from "../../kernel/decision.ts";
import { forgetDevices } from "../../kernel/device-names.ts";
import { directoryAccountTable, isDirectoryAccount } from "../../kernel/directory.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import type { EvolveContext } from "../../kernel/evolve-context.ts";
import type { FeedChange } from "../../kernel/feed-change.ts";
import type { NotificationRule } from "../../kernel/notifications.ts";
import { providerAccountTable } from "../../kernel/provider.ts";
import { invalid, notFound, refuseVerbatim } from "../../kernel/refusals.ts";
import { personOf, userByEmailTable, userKey, usersSet, usersTable, type UserRecord } from "../../kernel/users.ts";
import { forgetAccessRequests } from "../../sharing/access-requests/state.ts";
import { handedOverNotice } from "../../sharing/transfers/activity.ts";
import { orderedInsert, orderedPage, orderedRemove } from "../../store/ordered-index.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { idAtEnd, idKey, newestFirstKey } from "../../store/time-key.ts";
import { forgetCollections } from "../../tree/access/evolve-collections.ts";
import { reindexName, unindexGrantee, unindexPurged } from "../../tree/access/share-indexes.ts";
import { forgetCommentUsage } from "../../tree/entries/comments.ts";
import { emptiedTable, entryTable, trashSet } from "../../tree/entries/entries.ts";
import { touchFolders } from "../../tree/entries/etags.ts";
import { adoptingSet, inheritedSet, newOwnerTable, resolveOwnerId } from "../../tree/entries/new-owners.ts";
import { addUnlisted, removeUnlisted } from "../../tree/entries/unlisted-trash.ts";
import { changeOwner, deleteEntryRows, entryOf, stamp } from "../../tree/evolve-entries.ts";
import { forgetRecipient } from "../../tree/notifications.ts";
import { attach } from "../../tree/places/children.ts";
import { locateFolder } from "../../tree/places/locate.ts";
import { recordPlace } from "../../tree/places/places.ts";
import { noteClassOfMoved } from "../../tree/storage-classes/class-walks.ts";
import { addToFolders, addToTrash, sumsOf } from "../../tree/usage/sums.ts";
import { folderSumsTable } from "../../tree/usage/usage.ts";
import { endAppPasswords } from "../app-passwords/decide.ts";
import { leaveGroups } from "../groups/memberships.ts";
import { removePasskeys } from "../sign-in/passkeys.ts";
import { authenticatorTable } from "../sign-in/state.ts";
import { nextEndings } from "./account-shares.ts";
import { cutText } from "./checks.ts";
import { checkLastAdministrator, hasFiles } from "./decide-people.ts";
import { endSessions } from "./decide-sessions.ts";
import { checkDirectoryRemoval } from "./directory-rules.ts";
import { disconnectIdentities } from "./identities.ts";
import { forgetLanguages } from "./language.ts";
import { endLinks } from "./links.ts";

const folderNameBytesMax = 200;

/**
 * Deletes an account. A single small event transfers all of the account's files to the new owner, and
 * `decideAdoptTrash` later transfers the trash in batches. If `endsShares` is set and the account still has shares, the
 * call only revokes one batch of shares and must be repeated.
 */
export function decideRemoveUser(tables: TableReader, command: CommandOf<"removeUser">): DecideResult {
  const { userId, heirId } = command;
  const user = personOf(tables, userId);
  if (user === undefined) return notFound("account");
  if (heirId === userId) return invalid("Choose a different account to receive the files.");
  const refusal =
    checkDirectoryRemoval(tables, userId) ??
    checkLastAdministrator(tables, userId, { isAdmin: false, isDisabled: true });
  if (refusal !== undefined) return refusal;
  if (heirId === 0 && hasFiles(tables, userId, user))
    return refuseVerbatim(
      "precondition",
      "This account has files. Nothing was changed. Choose an account to receive the files.",
    );
  // An account without files needs no new owner. The event then has the `heirId` 0 and an empty folder name.
  const folder = heirId === 0 ? ok("") : inheritedFolderName(tables, user, heirId);
  if (!folder.ok) return folder;
  const revocations = command.endsShares === true ? nextEndings(tables, userId) : undefined;
  if (revocations !== undefined && revocations.events.length > 0) return ok(revocations);
  const { rootEntryId } = user;
  const removed = { kind: "userRemoved", userId, heirId, rootEntryId, folderName: folder.value } as const;
  const ended = [
    ...endSessions(tables, userId),
    ...endAppPasswords(tables, userId),
    ...endLinks(tables, userId),
    ...disconnectIdentities(tables, userId),
    ...removePasskeys(tables, userId),
  ];
  return ok({ events: [...ended, removed], outcome: heirId === 0 ? {} : { entryId: rootEntryId, name: folder.value } });
}

function inheritedFolderName(tables: TableReader, user: UserRecord, heirId: number): Result<string, Refusal> {
  const newOwner = personOf(tables, heirId);
  if (newOwner === undefined) return notFound("newOwner");
  const tooDeep = checkInheritedDepth(tables, locateFolder(tables, user.rootEntryId));
  if (tooDeep !== undefined) return tooDeep;
  const who = user.name === "" ? user.email : user.name;
  const name = cutText(`Files of ${who}`.normalize("NFC").replaceAll(/[\s/]+/g, " "), folderNameBytesMax);
  return chooseName(tables, {
    parentId: newOwner.rootEntryId,
    name,
    conflict: ConflictPolicy.KEEP_BOTH,
    isFolder: true,
  });
}

/**
 * Moves the next batch of entries from the trash of deleted accounts to the trash of the new owners. Each entry and
 * each older version counts as 1 towards `costMax`. The decision has no events when nothing is left to move.
 */
export function decideAdoptTrash(tables: TableReader, costMax: number): Decision {
  const events: DomainEvent[] = [];
  let left = costMax;
  for (const ownerKey of orderedPage(tables, adoptingSet, { offset: 0, limit: costMax })) {
    const removedId = idAtEnd(ownerKey);
    const ownerId = resolveOwnerId(tables, removedId).ownerId;
    const limit = Math.min(left, trashCount(tables, removedId));
    for (const key of orderedPage(tables, trashSet(removedId), { offset: 0, limit })) {
      const entryId = idAtEnd(key);
      events.push({ kind: "entryAdopted", entryId, ownerId });
      left -= Math.max(1, tables.get(entryTable, [entryId])?.versionCount ?? 0);
      if (left <= 0) return { events, outcome: {} };
    }
  }
  return { events, outcome: {} };
}

/** Deletes an account, and turns its files into a folder of the new owner. */
export function evolveUserRemoved(tables: Tables, event: EventOf<"userRemoved">, context: EvolveContext): void {
  const { userId } = event;
  const { email } = must(personOf(tables, userId), "an event removes an account that is there");
  tables.delete(usersTable, [userId]);
  tables.delete(userByEmailTable, [email]);
  tables.delete(authenticatorTable, [userId]);
  // Deleting a row that does not exist would change the digest of the entries that earlier builds have archived.
  if (isDirectoryAccount(tables, userId)) tables.delete(directoryAccountTable, [userId]);
  if (tables.get(providerAccountTable, [userId]) !== undefined) tables.delete(providerAccountTable, [userId]);
  forgetLanguages(tables, userId);
  forgetDevices(tables, userId);
  forgetActions(tables, userId);
  forgetExtractions(tables, userId);
  forgetStars(tables, userId);
  forgetCollections(tables, userId);
  forgetAccessRequests(tables, userId);
  forgetRecent(tables, userId);
  forgetVacatedNames(tables, userId);
  forgetRecipient(tables, userId);
  forgetCommentUsage(tables, userId);
  unindexGrantee(tables, userId);
  leaveGroups(tables, userId);
  orderedRemove(tables, usersSet, userKey(email, userId));
  passFilesToHeir(tables, event, context);
}

type Inheritance = Omit<EventOf<"userRemoved">, "kind">;

/**
 * Moves the root folder of a deleted account or team folder into the new owner's root folder, with its shares and
 * links.
 */
export function passFilesToHeir(tables: Tables, inheritance: Inheritance, context: EvolveContext): void {
  const { userId, heirId, rootEntryId, folderName } = inheritance;
  const root = entryOf(tables, rootEntryId);
  if (heirId === 0) {
    unindexPurged(tables, rootEntryId, root, context);
    tables.delete(folderSumsTable, [rootEntryId]);
    return deleteEntryRows(tables, rootEntryId);
  }
  const newOwner = must(personOf(tables, heirId), "an event names a new owner that is there");
  const placeId = recordPlace(tables, rootEntryId, root, context);
  const folder = { ...root, parentId: newOwner.rootEntryId, name: folderName, placeId, ...stamp(context) };
  tables.set(entryTable, [rootEntryId], folder);
  reindexName(tables, rootEntryId, { before: root, after: folder }, context);
  attach(tables, rootEntryId, folder);
  touchFolders(tables, newOwner.rootEntryId, context);
  addToFolders(tables, newOwner.rootEntryId, sumsOf(tables, rootEntryId, folder));
  tables.set(newOwnerTable, [userId], { ...tables.get(newOwnerTable, [userId]), heirId });
  orderedInsert(tables, inheritedSet(heirId), idKey(userId));
  if (trashCount(tables, userId) > 0) orderedInsert(tables, adoptingSet, idKey(userId));
  noteClassOfMoved(tables, rootEntryId, root);
}

/**
 * Returns what the change feed reports after `passFilesToHeir`. Every user is told that their access has changed,
 * because any items that were shared with them from that account now have a different owner.
 */
export function changesOfInheritance({ rootEntryId }: Pick<Inheritance, "rootEntryId">): readonly FeedChange[] {
  return [
    { kind: "entry", entryId: rootEntryId, sourceParentId: 0 },
    { kind: "access", granteeId: 0 },
  ];
}

/**
 * Moves an entry from the trash of a deleted account to the trash of the new owner. The entry remains visible even if
 * the new owner has emptied their trash since the entry was trashed.
 */
export function evolveEntryAdopted(tables: Tables, event: EventOf<"entryAdopted">, context: EvolveContext): void {
  const { entryId, ownerId } = event;
  const entry = entryOf(tables, entryId);
  const sums = sumsOf(tables, entryId, entry);
  addToTrash(tables, entry.ownerId, sums, -1);
  orderedRemove(tables, trashSet(entry.ownerId), newestFirstKey(entry.trashedAtMs, entryId));
  const emptiedThroughMs = tables.get(emptiedTable, [ownerId])?.throughMs ?? 0;
  // Entries up to `emptiedThroughMs` count as deleted, so an older entry is given a later time.
  const trashedAtMs = Math.max(entry.trashedAtMs, emptiedThroughMs + 1);
  const adopted = { ...changeOwner(tables, entryId, entry, ownerId), trashedAtMs, revision: context.index };
  tables.set(entryTable, [entryId], adopted);
  addToTrash(tables, ownerId, sums);
  orderedInsert(tables, trashSet(ownerId), newestFirstKey(trashedAtMs, entryId));
  if (removeUnlisted(tables, entryId, entry)) addUnlisted(tables, entryId, adopted);
  if (trashCount(tables, entry.ownerId) === 0) orderedRemove(tables, adoptingSet, idKey(entry.ownerId));
  noteClassOfMoved(tables, entryId, entry);
}

/** Notifies the new owner that they have received the files of a deleted account. */
export const inheritanceNotification: NotificationRule<EventOf<"userRemoved">> = {
  kind: handedOverNotice,
  notice: ({ heirId, rootEntryId }, tables) =>
    heirId === 0 ? undefined : { recipientIds: representativesOf(tables, heirId), entryId: rootEntryId },
};
