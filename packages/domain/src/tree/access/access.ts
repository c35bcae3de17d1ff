import {
  asAccount,
  checkName,
  checkPath,
  isVirtualFolder,
  judgeAccess,
  normaliseName,
  ok,
  phrase,
  safeInteger,
  sharedWithMeId,
  sharedWithMeName,
  teamFoldersId,
  teamFoldersName,
  type AccessTarget,
  type AccountPrincipal,
  type Action,
  type Principal,
  type Result,
} from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import type { CommandOf } from "../../kernel/commands.ts";
import type { Refusal } from "../../kernel/decision.ts";
import type { Resource } from "../../kernel/feature.ts";
import { isGuestId } from "../../kernel/guests.ts";
import { invalid, notFound, refuse } from "../../kernel/refusals.ts";
import { ownAccount, ownWriter, wholeAccount } from "../../kernel/resources.ts";
import { usersTable } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import { entryTable, versionTable } from "../entries/entries.ts";
import { entryKind } from "../entries/entry-record.ts";
import { childNamed } from "../places/children.ts";
import { locate, locateFolder, type LocatedEntry } from "../places/locate.ts";
import { hasTeamFolders, linkFacts, teamFoldersNameOf } from "../places/team-folders.ts";
import { throughItemLink, visibleCollection, type Collection } from "./collections.ts";
import { explainToCollaborator } from "./denials.ts";
import { hiddenFor, holderOf, sharesReaching, topOf } from "./held-shares.ts";
import { isPublicThrough } from "./public-buckets.ts";
import { receivedNamed, type VirtualFolder } from "./received-shares.ts";
import { containsRestricted } from "./restrictions.ts";

/**
 * Refers to an entry by its id, by its path from the principal's top folder, or as the parent of another entry. A root
 * folder is its own parent.
 */
export type EntryRef = number | { readonly path: string } | { readonly parentOf: EntryRef };

/**
 * Builds a reference from a request that has both an id field and a path field. The path takes precedence. Errors:
 * `invalidArgument` if the id is out of range.
 */
export function idOrPath(entryId: number | bigint, path?: string): number | { readonly path: string } {
  if (path !== undefined) return { path };
  return typeof entryId === "number" ? entryId : safeInteger(entryId, "entry_id");
}

/**
 * Resolves a file or folder, which may be in the trash. Errors: `notFound`, `denied`, `invalidArgument` (a malformed
 * path).
 */
export function anyEntry(action: Action, ref: EntryRef): Resource<LocatedEntry> {
  return (tables, principal) => {
    const found = follow(tables, principal, ref);
    if (!found.ok) return found;
    if (found.value.missingNames.length > 0) return notFound("path");
    return judge(tables, principal, action, found.value.entryId);
  };
}

/** Resolves an entry for reading, like `anyEntry`, or a virtual folder or a collection, which are not stored entries. */
export function listedEntry(ref: EntryRef): Resource<LocatedEntry | VirtualFolder | Collection> {
  return (tables, principal) => {
    const found = follow(tables, principal, ref);
    if (!found.ok) return found;
    const { entryId, missingNames } = found.value;
    if (missingNames.length > 0) return notFound("path");
    const virtual = virtualFolder(tables, principal, entryId);
    if (virtual !== undefined) return ok(virtual);
    const entry = judge(tables, principal, "read", entryId);
    const collection = entry.ok ? undefined : visibleCollection(tables, principal, entryId);
    return collection === undefined ? entry : ok(collection);
  };
}

/**
 * Resolves an entry that the principal wants to move to the trash. `isReceived` is set if the item is directly in one
 * of the account's virtual folders. The caller then hides the item instead of trashing it. Fails with the same errors
 * as `anyEntry`.
 */
export function trashableEntry(ref: EntryRef): Resource<LocatedEntry & { readonly isReceived?: true }> {
  return (tables, principal) => {
    const found = aliveEntry("read", ref)(tables, principal);
    if (!found.ok) return found;
    const { entryId, shares = [] } = found.value;
    const receiver = receiverOf(principal);
    const isReceived = receiver !== undefined && topOf(shares, hiddenFor(tables, receiver.userId)) === entryId;
    return isReceived ? ok({ ...found.value, isReceived }) : judge(tables, principal, "change", entryId);
  };
}

/**
 * Resolves the owner of a trash: a team folder that the account manages, or the account itself if `teamFolderId` is 0.
 * Errors: `notFound`, `denied`.
 */
export function trashOwner(teamFolderId: number): Resource<number> {
  return (tables, principal) => {
    const account = wholeAccount(tables, principal);
    if (!account.ok) return account;
    if (teamFolderId === 0) return ok(account.value.userId);
    const found = aliveEntry("share", teamFolderId)(tables, principal);
    if (!found.ok && found.error.kind === "denied")
      return refuse("denied", phrase("Only managers can open or empty the trash of a team folder."));
    if (!found.ok) return found;
    return found.value.entry.parentId === 0 ? ok(found.value.ownerId) : invalid("The folder is not a team folder");
  };
}

/** Resolves a file or folder like `anyEntry`, but reports entries in the trash as `notFound`. */
export function aliveEntry(action: Action, ref: EntryRef): Resource<LocatedEntry> {
  return (tables, principal) => withoutTrash(anyEntry(action, ref)(tables, principal));
}

/** The folder in which a new entry is created. Pass it to `decideIn`, which creates the missing folders. */
export interface Destination {
  readonly folder: LocatedEntry;
  /** The folders that must first be created below `folder`, outermost first. */
  readonly missingNames: readonly string[];
  /**
   * Set if the principal may write only the file with this name. In that case, the principal may be unable to see the
   * folder.
   */
  readonly fileName?: string;
}

/**
 * Resolves a folder that the principal may add to. With `createParents`, the last folders in the path need not exist
 * yet. It fails with the same errors as `anyEntry`.
 */
export function destination(ref: EntryRef, createParents = false): Resource<Destination> {
  return (tables, principal) => {
    const found = follow(tables, principal, ref);
    if (!found.ok) return found;
    const { entryId, missingNames } = found.value;
    const folder = withoutTrash(judge(tables, principal, "add", entryId));
    if (!folder.ok) return folder.error.kind === "notFound" ? notFound("folder", "NoParentFolder") : folder;
    if (missingNames.length > 0 && !createParents) return notFound("folder", "NoParentFolder");
    if (folder.value.entry.kind !== entryKind.folder)
      return refuse("invalidArgument", phrase("The destination is a file. Choose a folder instead."), "NoParentFolder");
    return ok({ folder: folder.value, missingNames });
  };
}

/** The fields of a request that say where to store a file. */
export interface FilePlace {
  readonly parentId: number;
  readonly parentPath?: string | undefined;
  readonly createParents?: boolean | undefined;
  readonly name: string;
  readonly conflict: ConflictPolicy;
  readonly ifVersionId?: number | undefined;
}

/** Returns whether a request may replace the content of an existing file. */
export function mayReplace({ conflict, ifVersionId }: Pick<FilePlace, "conflict" | "ifVersionId">): boolean {
  return conflict === ConflictPolicy.REPLACE || ifVersionId !== undefined;
}

/**
 * Resolves the destination folder for a file, like `destination`. To replace a file, the principal needs edit access
 * only to the file itself, so the folder does not have to be shared.
 */
export function fileDestination(file: FilePlace): Resource<Destination> {
  return (tables, principal) => {
    const ref = idOrPath(file.parentId, file.parentPath);
    const ordinary = destination(ref, file.createParents)(tables, principal);
    if (ordinary.ok || !mayReplace(file)) return ordinary;
    const parent = follow(tables, principal, ref);
    if (!parent.ok || parent.value.missingNames.length > 0 || checkName(file.name) !== undefined) return ordinary;
    const fileId =
      childIdOf(tables, principal, parent.value.entryId, file.name) ?? hiddenFileId(tables, parent.value.entryId, file);
    const entry = fileId === undefined ? undefined : findAllowed(tables, principal, "edit", fileId)?.entry;
    if (entry?.kind !== entryKind.file) return ordinary;
    return ok({ folder: locateFolder(tables, entry.parentId), missingNames: [], fileName: entry.name });
  };
}

/** A hidden share is not listed in "Shared with me". An editor that has it open identifies it by its version. */
function hiddenFileId(tables: TableReader, folderId: number, { name, ifVersionId }: FilePlace): number | undefined {
  if (folderId !== sharedWithMeId || ifVersionId === undefined) return undefined;
  // A file's first version has the id of the file, and may have no row of its own.
  const entryId = tables.get(versionTable, [ifVersionId])?.entryId ?? ifVersionId;
  return locate(tables, entryId)?.entry.name === name ? entryId : undefined;
}

/** The entries that a principal can see. `shown.ts` converts them to messages. */
export interface View {
  readonly principal: Principal;
  /**
   * Returns an entry if the principal may read it and the entry is not in the trash. Use this function when a query
   * comes across entries other than those named in the request.
   */
  readonly find: (entryId: number) => LocatedEntry | undefined;
}

/** Returns the view of a principal. */
export function viewOf(tables: TableReader, principal: Principal): View {
  return { principal, find: (entryId) => findAllowed(tables, principal, "read", entryId) };
}

/** Resolves the view of the requesting principal. It never refuses. */
export const ownView: Resource<View> = (tables, principal) => ok(viewOf(tables, principal));

/**
 * Returns an entry if the account may perform the given action on it. Use this function for entries other than those
 * named in the request, and for background work that continues on the account's behalf after the request has ended.
 */
export function findFor(
  tables: TableReader,
  { userId, folderId }: { readonly userId: number; readonly folderId: number },
  action: Action,
  entryId: number,
): LocatedEntry | undefined {
  const found = judge(tables, asAccount(userId, folderId), action, entryId);
  return found.ok ? found.value : undefined;
}

/**
 * Returns whether an entry is a restricted folder that the principal cannot open. Code that goes from a readable folder
 * to its children must skip such a folder. It can read all other children.
 */
export function isClosed(
  tables: TableReader,
  principal: Principal,
  entryId: number,
  entry = isVirtualFolder(entryId) ? undefined : tables.get(entryTable, [entryId]),
): boolean {
  return entry?.isRestricted === true && !judge(tables, principal, "read", entryId).ok;
}

function findAllowed(
  tables: TableReader,
  principal: Principal,
  action: Action,
  entryId: number,
): LocatedEntry | undefined {
  const found = withoutTrash(judge(tables, principal, action, entryId));
  return found.ok ? found.value : undefined;
}

function judge(
  tables: TableReader,
  principal: Principal,
  action: Action,
  entryId: number,
): Result<LocatedEntry, Refusal> {
  if (virtualFolder(tables, principal, entryId) !== undefined)
    return refuse(
      "denied",
      entryId === teamFoldersId
        ? phrase('You cannot change, copy or add to "Team folders" itself. Choose a team folder inside it.')
        : phrase('You cannot change, copy or add to "Shared with me" itself. Choose an item inside it.'),
    );
  const located = locate(tables, entryId);
  if (located === undefined) return notFound("item");
  const isCollaborator = principal.kind === "account" && principal.userId !== located.ownerId;
  // A guest's root folder exists only so that paths can lead to "Shared with me". It always stays empty.
  if (!isCollaborator && action !== "read" && located.entry.parentId === 0 && isGuestId(tables, located.ownerId))
    return principal.kind === "link"
      ? notFound("item")
      : refuse("denied", phrase("Guests have no storage of their own. Choose a folder that is shared with you."));
  const found = isCollaborator
    ? { ...located, shares: sharesReaching(tables, holderOf(tables, principal.userId), located) }
    : located;
  const facts = isCollaborator
    ? collaboratorFacts(tables, principal.userId, action, located)
    : publicFacts(tables, principal, located);
  const target = facts === undefined ? found : { ...found, ...facts };
  const verdict = judgeAccess(throughItemLink(tables, principal, located), action, target);
  if (verdict === "absent") return notFound("item");
  if (verdict === "allowed") return ok(found);
  const { name } = located.entry;
  const message = isCollaborator
    ? explainToCollaborator(action, name, facts?.containsRestricted === true)
    : phrase('You are not allowed to do this with "{name}".', { name });
  return refuse("denied", message);
}

/** The fields of an `AccessTarget` that only some requests need. */
type Facts = Partial<AccessTarget> | undefined;

function collaboratorFacts(tables: TableReader, userId: number, action: Action, found: LocatedEntry): Facts {
  if (action === "link") return linkFacts(tables, userId, found.ownerId);
  return action === "change" && containsRestricted(tables, found) ? { containsRestricted: true } : undefined;
}

function publicFacts(tables: TableReader, principal: Principal, found: LocatedEntry): Facts {
  const isAnonymous = principal.kind === "link" && principal.role === "anonymous";
  return isAnonymous ? { isPublic: isPublicThrough(tables, principal.linkId, found) } : undefined;
}

function withoutTrash(found: Result<LocatedEntry, Refusal>): Result<LocatedEntry, Refusal> {
  return found.ok && found.value.isInTrash ? notFound("item") : found;
}

/**
 * Follows a reference as far as it exists. Returns the last existing entry and the remaining names of the path. Empty
 * names in a path are ignored.
 */
function follow(
  tables: TableReader,
  principal: Principal,
  ref: EntryRef,
): Result<{ readonly entryId: number; readonly missingNames: readonly string[] }, Refusal> {
  if (typeof ref === "number") return ok({ entryId: ref, missingNames: [] });
  if ("parentOf" in ref) {
    const child = anyEntry("read", ref.parentOf)(tables, principal);
    return child.ok ? ok({ entryId: child.value.entry.parentId || child.value.entryId, missingNames: [] }) : child;
  }
  const { path } = ref;
  const malformed = checkPath(path);
  if (malformed !== undefined) return invalid(malformed);
  const rootId = principal.kind === "account" ? tables.get(usersTable, [principal.userId])?.rootEntryId : undefined;
  let entryId = topIdOf(principal) ?? rootId ?? 0;
  const names = path
    .split("/")
    .filter((name) => name !== "")
    .map(normaliseName);
  for (const [depth, name] of names.entries()) {
    const childId: number | undefined =
      childIdOf(tables, principal, entryId, name) ??
      (entryId === rootId ? virtualFolderNamed(tables, principal, name) : undefined);
    // The path ends at a closed folder, because different errors would otherwise reveal which names exist inside it.
    if (childId === undefined || isClosed(tables, principal, childId))
      return ok({ entryId, missingNames: names.slice(depth) });
    entryId = childId;
  }
  return ok({ entryId, missingNames: [] });
}

function childIdOf(tables: TableReader, principal: Principal, folderId: number, name: string): number | undefined {
  const virtual = virtualFolder(tables, principal, folderId);
  return virtual === undefined ? childNamed(tables, folderId, name)?.entryId : receivedNamed(tables, virtual, name);
}

/** Returns the principal's virtual folder with this id, if it has one. */
export function virtualFolder(tables: TableReader, principal: Principal, folderId: number): VirtualFolder | undefined {
  const account = isVirtualFolder(folderId) ? receiverOf(principal) : undefined;
  if (account === undefined || (folderId === teamFoldersId && !hasTeamFolders(tables, account))) return undefined;
  return { account, folderId };
}

/** Returns the id of the virtual folder that has this name in the principal's root folder. */
export function virtualFolderNamed(tables: TableReader, principal: Principal, name: string): number | undefined {
  if (name === sharedWithMeName) return virtualFolder(tables, principal, sharedWithMeId)?.folderId;
  const teams = name.startsWith(teamFoldersName) ? virtualFolder(tables, principal, teamFoldersId) : undefined;
  return teams !== undefined && name === teamFoldersNameOf(tables, teams.account.userId) ? teamFoldersId : undefined;
}

/**
 * Returns the principal if it has a "Shared with me" folder. That folder exists only for accounts whose access is not
 * limited to a single folder.
 */
function receiverOf(principal: Principal): AccountPrincipal | undefined {
  return principal.kind === "account" && principal.folderId === 0 ? principal : undefined;
}

/**
 * Returns the id of the entry that a principal is confined to: an app password's folder or a link's entry. Returns
 * undefined if the principal is not confined.
 */
export function topIdOf(principal: Principal): number | undefined {
  if (principal.kind === "cluster") return undefined;
  return principal.kind === "account" ? principal.folderId || undefined : principal.entryId;
}

/** Returns the `access` declaration for a command that stores a file. */
export function accessToStore(file: FilePlace) {
  return { writer: ownWriter, target: fileDestination(file) };
}

/**
 * Returns the `access` declaration for a move or a copy. The target defaults to the folder that contains the source.
 */
export function accessToMoveOrCopy(action: Action, command: CommandOf<"moveEntry" | "copyEntry">) {
  const source = idOrPath(command.entryId, command.path);
  const target = idOrPath(command.targetParentId, command.targetParentPath);
  return {
    writer: ownAccount,
    source: aliveEntry(action, source),
    target: destination(target === 0 ? { parentOf: source } : target, command.createParents),
  };
}

/** Returns whether the principal may see the older versions and delete markers of an entry. */
export function mayReadHistory(principal: Principal, found: LocatedEntry): boolean {
  return judgeAccess(principal, "readHistory", found) === "allowed";
}
