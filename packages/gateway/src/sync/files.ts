/**
 * Serves the caller's files at `/remote.php/dav/files/ID` and `/remote.php/webdav`, and the parent collections of these
 * paths.
 */
import { createHash } from "node:crypto";
import { checksumAlgorithms } from "../fs/uploads/client-checksums.ts";
import type { Gateway } from "../gateway.ts";
import { header, type Exchange } from "../http/exchange.ts";
import { hrefOf, namesOf, placeOf, sentPathOf } from "../webdav/addresses.ts";
import type { DavRequest, Dialect } from "../webdav/dialect.ts";
import { DavError } from "../webdav/errors.ts";
import { collectionProperties, readPropfind, responderFor, sendMultistatus } from "../webdav/multistatus.ts";
import { depthOf } from "../webdav/propfind.ts";
import { davRequestOf, sendOptions } from "../webdav/serve.ts";
import { appProperties, writableFavourite } from "./app-properties.ts";
import { prepareEntries } from "./checksums.ts";
import { deletesUnsentFiles, isDesktopClient, sendsOnlyResults, statusForClient } from "./clients.ts";
import { prepareTransfer, prepareWrite, setHeaders } from "./headers.ts";
import { fileProperties } from "./properties.ts";
import { appUserIdOf, requireOwnId } from "./user-id.ts";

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
  properties: [...fileProperties, ...appProperties],
  writableProperties: [writableFavourite],
  prepareEntries,
  sendsOnlyResults,
  // If "Shared with me" disappeared from the listing, ownCloud's client would delete the local folder, including any
  // files that have not been uploaded yet.
  keepsSharedFolder: isDesktopClient,
  keepsAbsentShares: deletesUnsentFiles,
  prepareWrite,
  prepareTransfer,
  setHeaders,
  adjustError: (answer, _error, request) => ({ ...answer, status: statusForClient(answer.status, request) }),
};

/** Binds an authenticated request to the caller's files. */
export function syncRequestOf(gateway: Gateway, exchange: Exchange): Promise<DavRequest> {
  return davRequestOf(gateway, exchange, syncDialect);
}

/**
 * Serves PATCH with `X-Recalculate-Hash`, which reads a file and returns its checksum. rclone sends this request if a
 * listing has no checksum for the file.
 */
export async function recalculateHash(request: DavRequest): Promise<void> {
  const { request: incoming, response, scope } = request.exchange;
  const name = header(incoming, "x-recalculate-hash")?.toUpperCase() ?? "";
  const algorithm = checksumAlgorithms.get(name);
  if (algorithm === undefined) {
    const known = [...checksumAlgorithms.keys()].join(", ");
    throw new DavError(
      400,
      `PATCH cannot change files. It requires the X-Recalculate-Hash header with one of these values: ${known}.`,
    );
  }
  const file = await request.files.open({ path: placeOf(request).path });
  const hash = createHash(algorithm);
  for await (const bytes of file.read({ offsetBytes: 0, lengthBytes: file.sizeBytes }, scope)) {
    hash.update(bytes);
    file.recycle(bytes);
  }
  response.writeHead(204, { "OC-Checksum": `${name}:${hash.digest("hex")}` }).end();
}

/** The HTTP methods that `serveCollection` supports. */
export const collectionMethods: readonly string[] = ["OPTIONS", "GET", "HEAD", "PROPFIND"];

/** Serves a virtual collection, which is not a folder and contains only other virtual collections. */
export async function serveCollection(request: DavRequest, childNames: readonly string[]): Promise<void> {
  const { exchange } = request;
  const { request: incoming, response } = exchange;
  if (incoming.method === "OPTIONS") return sendOptions(response, collectionMethods);
  if (incoming.method !== "PROPFIND") return void response.writeHead(200, { "Content-Length": 0 }).end();
  const respond = await responderFor(request, await readPropfind(request), collectionProperties);
  const names = namesOf(exchange.sentPath);
  const listed = [names, ...(depthOf(exchange) === 0 ? [] : childNames.map((child) => [...names, child]))];
  await sendMultistatus(request, [listed.map((path) => respond(`${hrefOf(exchange, path)}/`, undefined))]);
}

/** Serves `/remote.php/dav` and its children `files` and `uploads`. Apps probe them to learn how to sign in. */
export async function serveParent(request: DavRequest, [kind]: readonly string[]): Promise<void> {
  const { request: incoming, response } = request.exchange;
  if (kind !== undefined) return serveCollection(request, [appUserIdOf(request.caller)]);
  if (incoming.method !== "OPTIONS") return serveCollection(request, ["files", "uploads"]);
  // The Android app uses search only if the response to OPTIONS lists the SEARCH method.
  response.setHeader("DASL", "<DAV:basicsearch>");
  sendOptions(response, [...collectionMethods, "SEARCH"]);
}

/**
 * Checks that the `Destination` header points into `KIND/USER/restore`, where USER is the caller. Errors: 400, denied.
 */
export function requireRestoreDestination({ exchange, caller }: DavRequest, kind: "trashbin" | "versions"): void {
  const sentPath = sentPathOf(exchange, header(exchange.request, "destination") ?? "");
  // Some apps do not encode the name at the end, so only the start of the path is parsed.
  const [, user] = new RegExp(`^/remote\\.php/+dav/+${kind}/+([^/]+)/+restore(?:/|$)`).exec(sentPath ?? "") ?? [];
  if (user === undefined) throw new DavError(400, `The destination must be ${kind}/USER/restore. Nothing was changed.`);
  requireOwnId(namesOf(user).join("/"), caller);
}
