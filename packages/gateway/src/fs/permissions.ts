import { asAccount, judgeAccess, sharedWithMeId, type Action } from "@holdfast/base";
import { EntryKind, type Entry } from "@holdfast/proto/model/v1/model";
import type { Caller } from "./caller.ts";

/** What a caller may do with an entry that they can read. */
export interface Permissions {
  /** Of a folder: make files and folders in it. */
  readonly mayAdd: boolean;
  /** Store new content of a file, and set attributes. */
  readonly mayEdit: boolean;
  /** Rename it, or move it. */
  readonly mayMove: boolean;
  /** For an entry of "Shared with me" this only hides it. */
  readonly mayRemove: boolean;
  /** Change its shares and links, as far as the role goes. */
  readonly mayShare: boolean;
}

const none: Permissions = { mayAdd: false, mayEdit: false, mayMove: false, mayRemove: false, mayShare: false };
const sharedFolderId = BigInt(sharedWithMeId);

/**
 * Tells what the masters would let a caller do with the entries of one folder, by their own rule and without a request.
 * `parent` is the last of an entry's ancestors, or the folder of a listing; undefined for the caller's top folder.
 */
export function permissionsIn(caller: Caller, parent: Entry | undefined): (entry: Entry) => Permissions {
  if (caller.access.isReadOnly || caller.visitor !== undefined) return () => none;
  // In one folder they depend only on the kind and the role.
  const known: (Permissions | undefined)[] = [];
  return (entry) =>
    entry.entryId === sharedFolderId
      ? none
      : (known[2 * (entry.role ?? 0) + (entry.kind === EntryKind.FOLDER ? 1 : 0)] ??= judge(caller, parent, entry));
}

function judge({ userId, access }: Caller, parent: Entry | undefined, entry: Entry): Permissions {
  const folderId = Number(access.folderId);
  const target = {
    entryId: Number(entry.entryId),
    // The caller was shown the entry, so it is within their folder.
    ancestorIds: [folderId],
    ownerId: Number(entry.ownerId),
    isInTrash: false,
    shares: [entry, parent].flatMap((one) => (one?.role ? { entryId: Number(one.entryId), role: one.role } : [])),
  };
  const may = (action: Action) => judgeAccess(asAccount(Number(userId), folderId), action, target) === "allowed";
  const mayMove = parent !== undefined && may("change");
  return {
    mayAdd: entry.kind === EntryKind.FOLDER && may("add"),
    mayEdit: may("edit"),
    mayMove,
    mayRemove: mayMove || parent?.entryId === sharedFolderId,
    mayShare: may("share") && (parent !== undefined || folderId !== 0),
  };
}
