import {
  asAccount,
  checkPath,
  judgeAccess,
  normaliseName,
  ok,
  type Action,
  type Principal,
  type Result,
} from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { Refusal } from "../../kernel/decision.ts";
import type { Resource } from "../../kernel/feature.ts";
import { invalid, notFound, refuse } from "../../kernel/refusals.ts";
import { requestInteger } from "../../kernel/request.ts";
import { ownAccount } from "../../kernel/resources.ts";
import { usersTable } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import { childNamed } from "./children.ts";
import { entryKind } from "./entry-record.ts";
import { locate, type LocatedEntry } from "./locate.ts";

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
    if (found.value.missingNames.length > 0) return notFound("The path");
    return judge(locate(tables, found.value.entryId), principal, action);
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
}

/** A folder to add to. With `createParents`, the end of its path may be missing. Errors: as for `anyEntry`. */
export function destination(ref: EntryRef, createParents = false): Resource<Destination> {
  return (tables, principal) => {
    const found = follow(tables, principal, ref);
    if (!found.ok) return found;
    const { entryId, missingNames } = found.value;
    const folder = withoutTrash(judge(locate(tables, entryId), principal, "add"));
    if (!folder.ok) return folder.error.kind === "notFound" ? notFound("The folder") : folder;
    if (missingNames.length > 0 && !createParents) return notFound("The folder");
    if (folder.value.entry.kind !== entryKind.folder) return invalid("The target is a file, not a folder");
    return ok({ folder: folder.value, missingNames });
  };
}

/** What the principal sees. */
export interface View {
  /** The entry that is their top, so that nothing above it may be shown; 0 = they see all of their files. */
  readonly topId: number;
  /** For an answer that finds its entries itself: the entry if they may read it, and it is not in the trash. */
  readonly find: (entryId: number) => LocatedEntry | undefined;
}

/** See `View`. Never refuses. */
export const ownView: Resource<View> = (tables, principal) =>
  ok({ topId: topIdOf(principal), find: (entryId) => allowed(tables, principal, "read", entryId) });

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
  const found = judge(locate(tables, entryId), asAccount(userId, folderId), action);
  return found.ok ? found.value : undefined;
}

function allowed(tables: TableReader, principal: Principal, action: Action, entryId: number): LocatedEntry | undefined {
  const found = withoutTrash(judge(locate(tables, entryId), principal, action));
  return found.ok ? found.value : undefined;
}

function judge(located: LocatedEntry | undefined, principal: Principal, action: Action): Result<LocatedEntry, Refusal> {
  const verdict = located === undefined ? "absent" : judgeAccess(principal, action, located);
  if (located === undefined || verdict === "absent") return notFound("The file or folder");
  return verdict === "allowed" ? ok(located) : refuse("denied", `You may not do this to "${located.entry.name}".`);
}

function withoutTrash(found: Result<LocatedEntry, Refusal>): Result<LocatedEntry, Refusal> {
  return found.ok && found.value.isInTrash ? notFound("The file or folder") : found;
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
    const child = childNamed(tables, entryId, name);
    if (child === undefined) return ok({ entryId, missingNames: names.slice(depth) });
    entryId = child.entryId;
  }
  return ok({ entryId, missingNames: [] });
}

function topIdOf(principal: Principal): number {
  if (principal.kind === "cluster") return 0;
  return principal.kind === "account" ? principal.folderId : principal.entryId;
}

/** The `access` of a command that puts something new into a folder. */
export function accessToAdd(command: {
  readonly parentId: number;
  readonly parentPath?: string | undefined;
  readonly createParents?: boolean | undefined;
}) {
  return {
    writer: ownAccount,
    target: destination(idOrPath(command.parentId, command.parentPath), command.createParents),
  };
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
