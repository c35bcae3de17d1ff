import type { Entry } from "@holdfast/proto/model/v1/model";
import { permissionsIn } from "../fs/permissions.ts";
import type { DavRequest, Resource, ValueOf } from "../webdav/dialect.ts";
import { isFolder } from "../webdav/properties.ts";
import { deletesWhatItMayNotUpload } from "./clients.ts";

/**
 * Returns what gives `oc:permissions`, which is never empty. S: it is somebody else's. R: share. G: read. D, N, V: delete,
 * rename, move. W: change a file. C, K: add files, add folders.
 */
export async function preparePermissionLetters({ caller, exchange }: DavRequest): Promise<ValueOf<Resource>> {
  // Such a client then tries the upload, gets 403, and keeps the file.
  const isAlwaysAddable = deletesWhatItMayNotUpload(exchange.request);
  let parent: Entry | undefined;
  let permissionsOf = permissionsIn(caller, parent);
  return ({ entry, ancestors }) => {
    if (ancestors.at(-1) !== parent) permissionsOf = permissionsIn(caller, (parent = ancestors.at(-1)));
    const { mayAdd, mayEdit, mayMove, mayShare } = permissionsOf(entry);
    const whose = entry.ownerId === caller.userId ? "" : "S";
    // The shares of an app password for one folder are refused by the gateway.
    const share = mayShare && caller.access.folderId === 0n ? "R" : "";
    // No D for what can only be hidden: clients take a rename that they may not make for a deletion.
    const common = `${whose}${share}G${mayMove ? "DNV" : ""}`;
    if (isFolder(entry)) return mayAdd || isAlwaysAddable ? `${common}CK` : common;
    return mayEdit ? `${common}W` : common;
  };
}
