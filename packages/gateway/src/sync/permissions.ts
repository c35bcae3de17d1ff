import { roles, sharedWithMeId } from "@holdfast/base";
import type { Entry } from "@holdfast/proto/model/v1/model";
import type { Caller } from "../fs/ports.ts";
import { isFolder } from "../webdav/properties.ts";

/** Who is told the letters. */
export interface Reader {
  readonly caller: Caller;
  /** See `deletesWhatItMayNotUpload`. */
  readonly isRash: boolean;
}

/**
 * The value of `oc:permissions`, which is never empty. G: read. S: it is somebody else's. R: share. D, N, V: delete,
 * rename, move. W: change a file. C, K: add files, add folders.
 */
export function permissionLetters(entry: Entry, { caller, isRash }: Reader): string {
  const role: number = entry.role ?? roles.owner;
  const mayEdit = role >= roles.editor && !caller.access.isReadOnly;
  const isTop = entry.entryId === caller.rootEntryId || entry.parentId === BigInt(sharedWithMeId);
  const common = `${entry.ownerId === caller.userId ? "" : "S"}G${mayEdit && !isTop ? "DNV" : ""}`;
  if (!isFolder(entry)) return mayEdit ? `${common}W` : common;
  // It tries, gets 403, and keeps the file. The W changes with the role, and makes it read all letters below again.
  if (isRash) return `${common}CK${mayEdit ? "W" : ""}`;
  return mayEdit ? `${common}CK` : common;
}
