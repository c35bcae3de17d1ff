import type { Gateway } from "../gateway.ts";
import { header, type Exchange } from "../http/exchange.ts";
import type { Mount } from "../http/http-handler.ts";
import { xmlSafePath } from "./addresses.ts";
import type { Dialect } from "./dialect.ts";
import { sendDavError } from "./errors.ts";
import { collectionProperties, readPropfind, responderFor, sendMultistatus } from "./multistatus.ts";
import { depthOf } from "./propfind.ts";
import { davRequestOf, sendOptions, serveFiles } from "./serve.ts";
import { authenticateApp } from "./sign-in.ts";

const plainDialect: Dialect = { rootDepthOf: ([first]) => (first === "dav" ? 1 : undefined) };

/** Serves WebDAV below `/dav/`. */
export function createWebDavMount(gateway: Gateway): Mount {
  return {
    protocol: "webdav",
    isForPrograms: true,
    nameOf: () => "WebDAV",
    authenticate: (exchange) => authenticateApp(gateway, exchange),
    serve: async (exchange) => serveFiles(await davRequestOf(gateway, exchange, plainDialect)),
    sendError: (response, thrown) => sendDavError(response, thrown),
  };
}

function withTrailingSlash(path: string): string {
  return path.endsWith("/") ? path : `${path}/`;
}

/** Whether a request is OPTIONS or PROPFIND for one of the folders above `/dav/`. */
function isParentRequest({ request, sentPath, basePath }: Exchange): boolean {
  const isDavMethod = request.method === "OPTIONS" || request.method === "PROPFIND";
  if (!isDavMethod) return false;
  const isAboveDav = sentPath === "/" || basePath.startsWith(withTrailingSlash(sentPath));
  // GVfs is excluded, because it would mount the topmost folder that answers WebDAV requests instead of `/dav/`.
  return isAboveDav && header(request, "user-agent")?.startsWith("gvfs/") !== true;
}

/**
 * Returns the paths in the listing of a folder above `/dav/`. They are the folder itself and the child that leads to
 * `/dav/`.
 */
function listedPathsOf(exchange: Exchange): readonly string[] {
  const { sentPath, basePath } = exchange;
  const folderPath = sentPath === "/" ? basePath : withTrailingSlash(sentPath);
  if (depthOf(exchange) === 0) return [folderPath];
  const davPath = `${basePath}dav/`;
  const childPathEnd = davPath.indexOf("/", folderPath.length) + 1;
  return [folderPath, davPath.slice(0, childPathEnd)];
}

/**
 * Wraps the web app's mount so that it also serves OPTIONS and PROPFIND for the folders above `/dav/`. Windows Explorer
 * sends these requests when it connects.
 */
export function withWebDavParent(gateway: Gateway, page: Mount): Mount {
  return {
    protocol: "webdav",
    nameOf: (path) => page.nameOf(path),

    authenticate: (exchange) =>
      isParentRequest(exchange) && exchange.request.method === "PROPFIND"
        ? authenticateApp(gateway, exchange)
        : page.authenticate(exchange),

    async serve(exchange) {
      if (!isParentRequest(exchange)) return page.serve(exchange);
      if (exchange.request.method === "OPTIONS")
        return sendOptions(exchange.response, ["OPTIONS", "GET", "HEAD", "PROPFIND"]);
      const request = await davRequestOf(gateway, exchange, plainDialect);
      const respond = await responderFor(request, await readPropfind(request), collectionProperties);
      await sendMultistatus(request, [listedPathsOf(exchange).map((path) => respond(xmlSafePath(path), undefined))]);
    },

    // Only WebDAV clients send PROPFIND, so they get an XML error for any path.
    sendError: (response, thrown, requestId) =>
      response.req.method === "PROPFIND" ? sendDavError(response, thrown) : page.sendError(response, thrown, requestId),
  };
}
