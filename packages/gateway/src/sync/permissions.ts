import type { Entry } from "@holdfast/proto/model/v1/model";
import { permissionsIn } from "../fs/permissions.ts";
import type { IncomingMessage } from "../http/exchange.ts";
import type { DavRequest, Resource, ValueOf } from "../webdav/dialect.ts";
import { isFolder } from "../webdav/properties.ts";
import { deletesWhatItMayNotUpload, emptiesWhatItMayNotDelete, isDesktopClient } from "./clients.ts";

/**
 * Returns what gives `oc:permissions`, which is never empty. S: it is somebody else's. R: share. G: read. D, N, V: delete,
 * rename, move. W: change a file. C, K: add files, add folders.
 */
export async function preparePermissionLetters({ caller, exchange }: DavRequest): Promise<ValueOf<Resource>> {
  // Such a client then tries the upload, gets 403, and keeps the file.
  const isAlwaysAddable = deletesWhatItMayNotUpload(exchange.request);
  const lettersOfShare = lettersOfEditableShare(exchange.request);
  let parent: Entry | undefined;
  let permissionsOf = permissionsIn(caller, parent);
  return ({ entry, ancestors }) => {
    if (ancestors.at(-1) !== parent) permissionsOf = permissionsIn(caller, (parent = ancestors.at(-1)));
    const { mayAdd, mayEdit, mayMove, mayShare } = permissionsOf(entry);
    const whose = entry.ownerId === caller.userId ? "" : "S";
    // The shares of an app password for one folder are refused by the gateway.
    const share = mayShare && caller.access.folderId === 0n ? "R" : "";
    const unmovable = mayAdd && parent !== undefined ? lettersOfShare : "";
    const common = `${whose}${share}G${mayMove ? "DNV" : unmovable}`;
    if (isFolder(entry)) return mayAdd || isAlwaysAddable ? `${common}CK` : common;
    return mayEdit ? `${common}W` : common;
  };
}

/**
 * Returns the extra letters of a shared folder whose contents the caller may move and delete, but not the folder itself.
 * Without them, ownCloud's client would move or delete the contents one by one. With them a client sends one request for
 * the folder: a MOVE is refused, and a DELETE only hides the share.
 */
function lettersOfEditableShare(request: IncomingMessage): string {
  if (emptiesWhatItMayNotDelete(request)) return "DV";
  return isDesktopClient(request) ? "V" : "";
}
