/** Determines which activity concerns an entry, and which details of that activity a reader may see. */
import { includesRole, roleOf, roles, sharesAlong, type AccountPrincipal } from "@holdfast/base";
import type { Role } from "@holdfast/proto/model/v1/model";
import type { ActivityKind } from "../../kernel/activity.ts";
import { usersTable } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import type { View } from "../../tree/access/access.ts";
import { holderOf, shareOf } from "../../tree/access/held-shares.ts";
import { wasRestricted } from "../../tree/access/restrictions.ts";
import { type ShareRecord } from "../../tree/access/shares.ts";
import { entryKind, entryTable } from "../../tree/entries/entries.ts";
import { memoised } from "../../tree/entries/ids.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";
import { originalLocation } from "../../tree/places/lookup.ts";
import { readVersion } from "../../tree/versions/versions.ts";
import { visitorActorId } from "./actors.ts";
import type { SeenItem } from "./sentences.ts";
import type { ActivityItem } from "./state.ts";

/** The requesting account, and the entry whose activity is requested. */
export interface Asking {
  readonly account: AccountPrincipal;
  readonly view: View;
  readonly found: LocatedEntry;
}

/** The folders of an action that the reader may see. `source` is set only for a move. */
type KnownFolders = Pick<SeenItem, "folder" | "source">;

/**
 * Filters the activity in one owner's files for a reader. The reader sees an action in a folder only if they can
 * currently read that folder. A collaborator must also have held a share of the folder when the action took place.
 */
export class ActivityFilter {
  readonly #tables: TableReader;
  readonly #readerId: number;
  /** The entry whose activity was requested. */
  readonly #subject: LocatedEntry;
  readonly #isOwner: boolean;
  readonly #find: View["find"];
  /** Maps a trashed folder to the folder that it came from, and any other folder to itself. 0 means no access. */
  readonly #outsideTrash: (folderId: number) => number;
  readonly #shareOn: (entryId: number) => ShareRecord | undefined;
  /**
   * Whether the action that added the subject has already been listed. The subject's id can fall within the id ranges
   * of several items, but the subject was added only once.
   */
  #isAdditionListed = false;

  constructor(tables: TableReader, { account, view, found }: Asking, ownerId: number) {
    const holder = holderOf(tables, account.userId);
    this.#tables = tables;
    this.#readerId = account.userId;
    this.#subject = found;
    this.#isOwner = ownerId === account.userId;
    this.#find = memoised(view.find);
    this.#outsideTrash = memoised((parentId) => {
      const origin = originalLocation(tables, { originParentId: 0, parentId });
      return wasRestricted(origin) && !this.#manages(this.#find(origin.folderId)) ? 0 : origin.folderId;
    });
    this.#shareOn = memoised((entryId) => shareOf(tables, holder, entryId));
  }

  /**
   * Returns an item with only the details that the reader may see. Returns undefined if the item does not concern the
   * subject, or if the reader may not see it at all.
   */
  visiblePartOf(kind: ActivityKind, actorId: number, stored: ActivityItem): SeenItem | undefined {
    const subject = this.#subject;
    const isAddition = isAmongAdded(this.#tables, subject, { actorId, item: stored });
    if (isAddition && this.#isAdditionListed) return undefined;
    const item = isAddition ? narrowToFile(stored, subject) : stored;
    if (subject.entry.kind === entryKind.file && item.entryId !== subject.entryId) return undefined;
    const known = this.#knownFolders(kind, item);
    if (!this.#concernsSubject(kind, item, known)) return undefined;
    const entry = this.#find(item.entryId);
    const nearest = entry ?? known.folder;
    const role = nearest === undefined ? 0 : roleOf(this.#readerId, nearest);
    if (!this.#isInAudience(kind, role) || this.#isClosed(item, known)) return undefined;
    this.#isAdditionListed ||= isAddition;
    // An id range can span unrelated files, so the range alone does not prove that the subject was added to this
    // folder.
    const isFolderCertain = !isAddition || stored.entryId === item.entryId || subject.entry.parentId === item.folderId;
    return {
      ...item,
      ...(kind.isMove === true && knownNames(item, known)),
      folder: isFolderCertain && known.folder?.entryId === item.folderId ? known.folder : undefined,
      source: known.source?.entryId === item.sourceFolderId ? known.source : undefined,
      isReadable: entry !== undefined,
      isManaged: includesRole(role, roles.manager),
    };
  }

  #manages(found: LocatedEntry | undefined): boolean {
    return found !== undefined && includesRole(roleOf(this.#readerId, found), roles.manager);
  }

  /** Whether an item is about a restricted folder that the reader cannot open. Managers also see it in the trash. */
  #isClosed({ entryId, folderCount }: ActivityItem, { folder, source }: KnownFolders): boolean {
    const isRestricted = folderCount > 0 && this.#tables.get(entryTable, [entryId])?.isRestricted === true;
    return isRestricted && this.#find(entryId) === undefined && !this.#manages(folder ?? source);
  }

  /** Whether the reader, who has `role` on an item, may see this kind of activity. */
  #isInAudience({ visibleTo }: ActivityKind, role: Role): boolean {
    if (visibleTo === "commenters") return includesRole(role, roles.commenter);
    if (visibleTo === "managers") return includesRole(role, roles.manager);
    return visibleTo !== "owner" || roleOf(this.#readerId, this.#subject) === roles.owner;
  }

  #knownFolders(kind: ActivityKind, item: ActivityItem): KnownFolders {
    const ifKnown = (folderId: number, sharedIds: readonly number[]) =>
      folderId !== 0 && this.#hadAccess(kind, item, sharedIds) ? this.#find(this.#outsideTrash(folderId)) : undefined;
    const sharedAboveIds = item.sharedIds.filter((id) => id !== item.entryId);
    return {
      folder: ifKnown(item.folderId, sharedAboveIds),
      source: ifKnown(item.sourceFolderId, item.sourceSharedIds),
    };
  }

  /** Returns whether the reader can tell that an action happened to the subject, or to something below it. */
  #concernsSubject(kind: ActivityKind, item: ActivityItem, { folder, source }: KnownFolders): boolean {
    const { entryId, sharedIds } = item;
    const ownShareIds = sharedIds.filter((id) => id === entryId);
    // Collaborators cannot see the folder that contains a shared entry, so they are not told when the entry is moved.
    const knewEntry = kind.isMove !== true && this.#hadAccess(kind, item, ownShareIds);
    if (entryId === this.#subject.entryId && (knewEntry || folder !== undefined || source !== undefined)) return true;
    if (this.#isWithinSubject(folder) || this.#isWithinSubject(source)) return true;
    return knewEntry && sharedIds[0] === entryId && this.#isWithinSubject(this.#find(entryId));
  }

  /** Returns whether the reader was the owner, or held a share of one of these entries, at the time of an action. */
  #hadAccess({ grantsAccess }: ActivityKind, { firstAtMs }: ActivityItem, sharedIds: readonly number[]): boolean {
    // A grantee sees the action that created their share, but nothing else from the same millisecond.
    const beforeMs = grantsAccess === true ? firstAtMs + 1 : firstAtMs;
    const roleThen = (id: number) => {
      const share = this.#shareOn(id);
      return share !== undefined && share.atMs < beforeMs ? share.role : undefined;
    };
    return this.#isOwner || sharesAlong(sharedIds, roleThen).length > 0;
  }

  #isWithinSubject(located: LocatedEntry | undefined): boolean {
    const { entryId } = this.#subject;
    return located !== undefined && (located.entryId === entryId || located.ancestorIds.includes(entryId));
  }
}

/** If the reader can see only one of the two folders of a move, they learn only the name that the entry had there. */
function knownNames({ name, formerName }: ActivityItem, { folder, source }: KnownFolders) {
  if (folder === undefined) return { name: formerName, formerName: "" };
  return { name, formerName: source === undefined ? "" : formerName };
}

/**
 * Returns whether a file is among the added files of an item. The id range alone is not enough, because it can span
 * other people's files.
 */
function isAmongAdded(
  tables: TableReader,
  { entryId, entry }: LocatedEntry,
  { actorId, item }: { readonly actorId: number; readonly item: ActivityItem },
): boolean {
  const { firstFileId, lastFileId } = item;
  if (entry.kind !== entryKind.file || entryId < firstFileId || entryId > lastFileId) return false;
  if (entryId === firstFileId || entryId === lastFileId) return true;
  const first = readVersion(tables, entry.oldestVersionId);
  if (first?.createdAtMs !== entry.createdAtMs) return false;
  // The author of a visitor's file is the link, which is not an account.
  const authorId = first.authorId ?? 0;
  return actorId === visitorActorId ? tables.get(usersTable, [authorId]) === undefined : authorId === actorId;
}

/**
 * Narrows an item about many added files to one of those files. The result has the lowest sequence number, because a
 * file is created before anything else can happen to it.
 */
function narrowToFile(item: ActivityItem, { entryId, entry }: LocatedEntry): ActivityItem {
  const name = entryId === item.entryId ? item.name : entry.name;
  return { ...item, entryId, name, count: 1, folderCount: 0, lastDatedAtMs: entry.createdAtMs, sequence: 0 };
}
