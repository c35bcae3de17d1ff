import type { Gateway } from "../gateway.ts";
import { header, type Exchange } from "../http/exchange.ts";
import type { Mount } from "../http/http-handler.ts";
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
    isForPrograms: true,
    nameOf: () => "WebDAV",
    authenticate: (exchange) => authenticateApp(gateway.sessions, exchange),
    serve: async (exchange) => serveFiles(await davRequestOf(gateway, exchange, plainDialect)),
    sendError: (response, thrown) => sendDavError(response, thrown),
  };
}

/**
 * Wraps the web app's mount so that it also answers OPTIONS and PROPFIND for the folders above `/dav/`, which Explorer
 * requests.
 */
export function withWebDavParent(gateway: Gateway, page: Mount): Mount {
  const isParentRequest = ({ request, sentPath, basePath }: Exchange): boolean =>
    (request.method === "OPTIONS" || request.method === "PROPFIND") &&
    (sentPath === "/" || basePath.startsWith(sentPath.replace(/\/?$/, "/"))) &&
    // GVfs is excluded, because it mounts the topmost folder that answers.
    header(request, "user-agent")?.startsWith("gvfs/") !== true;
  return {
    nameOf: (path) => page.nameOf(path),

    authenticate: (exchange) =>
      isParentRequest(exchange) && exchange.request.method === "PROPFIND"
        ? authenticateApp(gateway.sessions, exchange)
        : page.authenticate(exchange),

    async serve(exchange) {
      if (!isParentRequest(exchange)) return page.serve(exchange);
      if (exchange.request.method === "OPTIONS")
        return sendOptions(exchange.response, ["OPTIONS", "GET", "HEAD", "PROPFIND"]);
      const request = await davRequestOf(gateway, exchange, plainDialect);
      const respond = await responderFor(request, await readPropfind(request), collectionProperties);
      const { sentPath, basePath } = exchange;
      const own = sentPath === "/" ? basePath : sentPath.replace(/\/?$/, "/");
      const davPath = `${basePath}dav/`;
      // The only child is the next folder on the way to `/dav/`.
      const below = davPath.slice(0, davPath.indexOf("/", own.length) + 1);
      const hrefs = depthOf(exchange) === 0 ? [own] : [own, below];
      await sendMultistatus(request, [hrefs.map((href) => respond(href.replaceAll("&", "%26"), undefined))]);
    },

    sendError: (response, thrown, requestId) =>
      response.req.method === "PROPFIND" ? sendDavError(response, thrown) : page.sendError(response, thrown, requestId),
  };
}
