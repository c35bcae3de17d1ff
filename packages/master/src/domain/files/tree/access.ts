import {
  asAccount,
  checkName,
  checkPath,
  judgeAccess,
  normaliseName,
  ok,
  sharedWithMeId,
  sharedWithMeName,
  type AccountPrincipal,
  type Action,
  type Principal,
  type Result,
} from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { CommandOf } from "../../kernel/commands.ts";
import type { Refusal } from "../../kernel/decision.ts";
import type { Resource } from "../../kernel/feature.ts";
import { invalid, notFound, refuse } from "../../kernel/refusals.ts";
import { requestInteger } from "../../kernel/request.ts";
import { ownAccount, ownWriter, wholeAccount } from "../../kernel/resources.ts";
import { usersTable } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import { childNamed } from "./children.ts";
import { entryKind } from "./entry-record.ts";
import { hiddenFor, holderOf, sharesReaching, topOf } from "./held-shares.ts";
import { locate, locateFolder, type LocatedEntry } from "./locate.ts";
import { receivedNamed } from "./received-shares.ts";

/** An entry by id, by its path from the principal's top folder, or as the folder of another. That of a root is the root. */
export type EntryRef = number | { readonly path: string } | { readonly parentOf: EntryRef };

/** The reference of a request that has a field for each. Errors: `invalidArgument` for an id out of range. */
export function idOrPath(entryId: number | bigint, path?: string): EntryRef {
  if (path !== undefined) return { path };
  return typeof entryId === "number" ? entryId : requestInteger(entryId, "entry_id");
}

/** A file or folder, also in the trash. Errors: `notFound`, `denied`, `invalidArgument` (a malformed path). */
export function anyEntry(action: Action, ref: EntryRef): Resource<LocatedEntry> {
  return (tables, principal) => {
    const found = follow(tables, principal, ref);
    if (!found.ok) return found;
    if (found.value.missingNames.length > 0) return notFound("path");
    return judge(tables, principal, action, found.value.entryId);
  };
}

/** As `anyEntry` for reading; or the account whose folder "Shared with me" is meant, which is no entry. */
export function listedEntry(ref: EntryRef): Resource<LocatedEntry | AccountPrincipal> {
  return (tables, principal) => {
    const found = follow(tables, principal, ref);
    if (!found.ok) return found;
    const { entryId, missingNames } = found.value;
    if (missingNames.length > 0) return notFound("path");
    const receiver = entryId === sharedWithMeId ? receiverOf(principal) : undefined;
    return receiver !== undefined ? ok(receiver) : judge(tables, principal, "read", entryId);
  };
}

/**
 * An entry outside the trash that is to go there. With `isReceived` it is an entry of the account's "Shared with me",
 * which is only hidden. Errors: as for `anyEntry`.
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

/** The owner of a trash: the account itself for 0, or else a team folder that it manages. Errors: `notFound`, `denied`. */
export function trashOwner(teamFolderId: number): Resource<number> {
  return (tables, principal) => {
    const account = wholeAccount(tables, principal);
    if (!account.ok || teamFolderId === 0) return account.ok ? ok(account.value.userId) : account;
    const found = aliveEntry("share", teamFolderId)(tables, principal);
    if (!found.ok) return found;
    return found.value.entry.parentId === 0 ? ok(found.value.ownerId) : invalid("This is not a team folder");
  };
}

/** As `anyEntry`, but what is in the trash does not exist. */
export function aliveEntry(action: Action, ref: EntryRef): Resource<LocatedEntry> {
  return (tables, principal) => withoutTrash(anyEntry(action, ref)(tables, principal));
}

/** Where something new goes. Use it through `decideIn`. */
export interface Destination {
  readonly folder: LocatedEntry;
  /** Folders that have to be made below it first, outermost first. */
  readonly missingNames: readonly string[];
  /** Set if only the file of this name may be written. The principal may not be able to see the folder then. */
  readonly fileName?: string;
}

/** A folder to add to. With `createParents`, the end of its path may be missing. Errors: as for `anyEntry`. */
export function destination(ref: EntryRef, createParents = false): Resource<Destination> {
  return (tables, principal) => {
    const found = follow(tables, principal, ref);
    if (!found.ok) return found;
    const { entryId, missingNames } = found.value;
    const folder = withoutTrash(judge(tables, principal, "add", entryId));
    if (!folder.ok) return folder.error.kind === "notFound" ? notFound("folder") : folder;
    if (missingNames.length > 0 && !createParents) return notFound("folder");
    if (folder.value.entry.kind !== entryKind.folder) return invalid("The target is a file, not a folder");
    return ok({ folder: folder.value, missingNames });
  };
}

/** Where a request wants to store a file. */
export interface FilePlace {
  readonly parentId: number;
  readonly parentPath?: string | undefined;
  readonly createParents?: boolean | undefined;
  readonly name: string;
  readonly conflict: number;
  readonly ifVersionId?: number | undefined;
}

/** As `destination`; or, for a request that replaces a file, the folder of a file that is itself shared for editing. */
export function fileDestination(file: FilePlace): Resource<Destination> {
  return (tables, principal) => {
    const ref = idOrPath(file.parentId, file.parentPath);
    const whole = destination(ref, file.createParents)(tables, principal);
    if (whole.ok || (file.conflict !== ConflictPolicy.REPLACE && file.ifVersionId === undefined)) return whole;
    const parent = follow(tables, principal, ref);
    if (!parent.ok || parent.value.missingNames.length > 0 || checkName(file.name) !== undefined) return whole;
    const fileId = childIdOf(tables, principal, parent.value.entryId, file.name);
    const { entry } = allowed(tables, principal, "edit", fileId ?? 0) ?? {};
    if (entry?.kind !== entryKind.file) return whole;
    return ok({ folder: locateFolder(tables, entry.parentId), missingNames: [], fileName: entry.name });
  };
}

/** What the principal sees. `shown.ts` says how. */
export interface View {
  readonly principal: Principal;
  /** For an answer that finds its entries itself: the entry if they may read it, and it is not in the trash. */
  readonly find: (entryId: number) => LocatedEntry | undefined;
}

/** See `View`. */
export function viewOf(tables: TableReader, principal: Principal): View {
  return { principal, find: (entryId) => allowed(tables, principal, "read", entryId) };
}

/** The same as a resource. Never refuses. */
export const ownView: Resource<View> = (tables, principal) => ok(viewOf(tables, principal));

/**
 * For work that reaches entries which no request names, and goes on after the request has ended: the entry, if the account
 * that began the work may still do this to it.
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

function allowed(tables: TableReader, principal: Principal, action: Action, entryId: number): LocatedEntry | undefined {
  const found = withoutTrash(judge(tables, principal, action, entryId));
  return found.ok ? found.value : undefined;
}

function judge(
  tables: TableReader,
  principal: Principal,
  action: Action,
  entryId: number,
): Result<LocatedEntry, Refusal> {
  if (entryId === sharedWithMeId && receiverOf(principal) !== undefined)
    return refuse(
      "denied",
      `"${sharedWithMeName}" itself can't be changed, copied or added to. Choose something in it.`,
    );
  const located = locate(tables, entryId);
  if (located === undefined) return notFound("item");
  const isGuest = principal.kind === "account" && principal.userId !== located.ownerId;
  const found = isGuest
    ? { ...located, shares: sharesReaching(tables, holderOf(tables, principal.userId), located) }
    : located;
  const verdict = judgeAccess(principal, action, found);
  if (verdict === "absent") return notFound("item");
  if (verdict === "allowed") return ok(found);
  return refuse("denied", `You may not do this to "${located.entry.name}".${isGuest ? whoMay[action] : ""}`);
}

/** What a guest is told with a refusal. */
const whoMay: Readonly<Record<Action, string>> = {
  read: "",
  readHistory: " Only its editors can see its version history.",
  add: " Only its editors can add to it.",
  edit: " Only its editors can change it.",
  change: " Only editors of the folder that it is in can rename, move or delete it.",
  share: " Only its owner and its managers can share it.",
  purge: " Only its owner can delete permanently.",
};

function withoutTrash(found: Result<LocatedEntry, Refusal>): Result<LocatedEntry, Refusal> {
  return found.ok && found.value.isInTrash ? notFound("item") : found;
}

/** The last entry that a reference leads to, and the names of a path from there on. Empty names are ignored. */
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
  let entryId = topIdOf(principal) || (rootId ?? 0);
  const names = path
    .split("/")
    .filter((name) => name !== "")
    .map(normaliseName);
  for (const [depth, name] of names.entries()) {
    const childId = childIdOf(tables, principal, entryId, name);
    const isSharedFolder = entryId === rootId && name === sharedWithMeName && receiverOf(principal) !== undefined;
    if (childId === undefined && !isSharedFolder) return ok({ entryId, missingNames: names.slice(depth) });
    entryId = childId ?? sharedWithMeId;
  }
  return ok({ entryId, missingNames: [] });
}

function childIdOf(tables: TableReader, principal: Principal, folderId: number, name: string): number | undefined {
  const receiver = folderId === sharedWithMeId ? receiverOf(principal) : undefined;
  if (receiver !== undefined) return receivedNamed(tables, receiver.userId, name);
  return childNamed(tables, folderId, name)?.entryId;
}

/** The principal, if it has a folder "Shared with me". */
function receiverOf(principal: Principal): AccountPrincipal | undefined {
  return principal.kind === "account" && principal.folderId === 0 ? principal : undefined;
}

/** The entry above which a principal sees nothing: an app password's folder, or a link's entry; otherwise 0. */
export function topIdOf(principal: Principal): number {
  if (principal.kind === "cluster") return 0;
  return principal.kind === "account" ? principal.folderId : principal.entryId;
}

/** The `access` of a command that stores a file. */
export function accessToStore(file: FilePlace) {
  return { writer: ownWriter, target: fileDestination(file) };
}

/** The `access` of a move or a copy. Without a target it stays in its folder. */
export function accessToTransfer(action: Action, command: CommandOf<"moveEntry" | "copyEntry">) {
  const source = idOrPath(command.entryId, command.path);
  const target = idOrPath(command.targetParentId, command.targetParentPath);
  return {
    writer: ownAccount,
    source: aliveEntry(action, source),
    target: destination(target === 0 ? { parentOf: source } : target, command.createParents),
  };
}

/** Whether the principal may see the earlier versions and delete markers of an entry that they have found. */
export function mayReadHistory(principal: Principal, found: LocatedEntry): boolean {
  return judgeAccess(principal, "readHistory", found) === "allowed";
}
