/** Defines how the caller's files are served at `/remote.php/dav/files/ID` and `/remote.php/webdav`. */
import type { Gateway } from "../gateway.ts";
import type { Exchange } from "../http/exchange.ts";
import type { DavRequest, Dialect } from "../webdav/dialect.ts";
import { davRequestOf } from "../webdav/serve.ts";
import { appProperties, writableFavourite } from "./app-properties.ts";
import { prepareEntries } from "./checksums.ts";
import { deletesUnsentFiles, isDesktopClient, sendsOnlyResults, statusForClient } from "./clients.ts";
import { listDeleted, noteFailure } from "./deletions/deleted-folders.ts";
import { recordTransfer, removeSynced } from "./deletions/synced-deletion.ts";
import { createsParents, prepareTransfer, prepareWrite, setHeaders } from "./headers.ts";
import { checkJournal } from "./journal-check.ts";
import { lockProperties } from "./manual-locks.ts";
import { fileProperties } from "./properties.ts";
import { requireOwnId } from "./user-id.ts";

/** The WebDAV extensions that the Nextcloud and ownCloud apps use. */
export const syncDialect: Dialect = {
  rootDepthOf([script, service, kind, user], caller) {
    if (script !== "remote.php") return undefined;
    if (service === "webdav") return 2;
    if (service !== "dav" || kind !== "files" || user === undefined) return undefined;
    requireOwnId(user, caller);
    return 4;
  },
  // The iOS app recognises properties only if they use exactly these namespace prefixes.
  namespaces: {
    oc: "http://owncloud.org/ns",
    nc: "http://nextcloud.org/ns",
    x1: "http://open-collaboration-services.org/ns",
  },
  properties: [...fileProperties, ...appProperties, ...lockProperties],
  writableProperties: [writableFavourite],
  prepareEntries,
  preparePropfind: checkJournal,
  listDeleted,
  remove: removeSynced,
  createsParents,
  sendsOnlyResults,
  // If "Shared with me" disappeared from the listing, ownCloud's client would delete the local folder, including any
  // files that have not been uploaded yet.
  keepsSharedFolder: isDesktopClient,
  keepsAbsentShares: deletesUnsentFiles,
  prepareWrite,
  prepareTransfer,
  setHeaders(request, subject) {
    setHeaders(request, subject);
    recordTransfer(request, subject);
  },
  adjustError(answer, response) {
    noteFailure(response, answer.status);
    return { ...answer, status: statusForClient(answer.status, response.req) };
  },
};

/** Binds an authenticated request to the caller's files. */
export function syncRequestOf(gateway: Gateway, exchange: Exchange): Promise<DavRequest> {
  // Nextcloud's desktop client sends an `If` header when it deletes a locked file, with a URL that is not encoded and can
  // be wrong. It holds only manual locks, which need no token.
  const { request } = exchange;
  if (request.method === "DELETE" && isDesktopClient(request)) delete request.headers["if"];
  return davRequestOf(gateway, exchange, syncDialect);
}
