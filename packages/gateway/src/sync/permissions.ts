import type { Entry } from "@holdfast/proto/model/v1/model";
import { permissionsIn } from "../fs/permissions.ts";
import type { IncomingMessage } from "../http/exchange.ts";
import type { DavRequest, Resource, ValueOf } from "../webdav/dialect.ts";
import { isFolder } from "../webdav/properties.ts";
import { deletesWhatItMayNotUpload, emptiesWhatItMayNotDelete, isDesktopClient } from "./clients.ts";

/**
 * Returns a function that computes a resource's `oc:permissions` value, which is never empty. The letters are S (shared
 * with the caller), R (share), G (read), D (delete), N (rename), V (move), W (change a file), C (add files) and K (add
 * folders).
 */
export async function preparePermissionLetters({ caller, exchange }: DavRequest): Promise<ValueOf<Resource>> {
  // Some clients delete new local files in a read-only folder. These clients are told that adding files is allowed, so
  // that they attempt the upload, receive 403, and keep the local file.
  const isAlwaysAddable = deletesWhatItMayNotUpload(exchange.request);
  const lettersOfShare = lettersOfEditableShare(exchange.request);
  // The entries of a listing share their parent, so its permissions are computed once.
  let cached = { parent: undefined as Entry | undefined, permissionsOf: permissionsIn(caller, undefined) };
  return ({ entry, ancestors }) => {
    const parent = ancestors.at(-1);
    if (parent !== cached.parent) cached = { parent, permissionsOf: permissionsIn(caller, parent) };
    const { mayAdd, mayEdit, mayMove, mayShare } = cached.permissionsOf(entry);
    const received = entry.ownerId === caller.userId ? "" : "S";
    // An app password that is limited to one folder may not share.
    const share = mayShare && caller.access.folderId === 0n ? "R" : "";
    const editableShare = mayAdd && parent !== undefined ? lettersOfShare : "";
    const common = `${received}${share}G${mayMove ? "DNV" : editableShare}`;
    if (isFolder(entry)) return mayAdd || isAlwaysAddable ? `${common}CK` : common;
    return mayEdit ? `${common}W` : common;
  };
}

/**
 * Returns the extra permission letters for a shared folder whose items the caller may move and delete. The caller may
 * not move or delete the folder itself, but without these letters, ownCloud's client would move or delete the items one
 * by one. With the letters, the client sends a single request for the whole folder. The server then refuses a MOVE, and
 * handles a DELETE by hiding the share.
 */
function lettersOfEditableShare(request: IncomingMessage): string {
  if (emptiesWhatItMayNotDelete(request)) return "DV";
  return isDesktopClient(request) ? "V" : "";
}
