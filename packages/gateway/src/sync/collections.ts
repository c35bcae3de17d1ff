/** Serves the virtual collections that lie above the caller's files and uploads. */
import { hrefOf, namesOf } from "../webdav/addresses.ts";
import type { DavRequest } from "../webdav/dialect.ts";
import { collectionProperties, readPropfind, responderFor, sendMultistatus } from "../webdav/multistatus.ts";
import { depthOf } from "../webdav/propfind.ts";
import { sendOptions } from "../webdav/serve.ts";
import { appUserIdOf } from "./user-id.ts";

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
