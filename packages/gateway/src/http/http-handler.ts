import type { IncomingMessage, ServerResponse } from "node:http";
import { createContextValues } from "@connectrpc/connect";
import { connectNodeAdapter } from "@connectrpc/connect-node";
import { assert, HoldfastError, toHex } from "@holdfast/base";
import type { Logger, Metrics } from "@holdfast/observability";
import type { Clock, Random } from "@holdfast/runtime";
import type { Gateway } from "../build-gateway.ts";
import { accessInterceptor } from "../services/access-interceptor.ts";
import { errorInterceptor, logUnexpected } from "../services/connect-errors.ts";
import { connectRoutes } from "../services/connect-routes.ts";
import { methodPaths, needOfRoute, type RouteName } from "../services/needs.ts";
import { requestFactsKey, type RequestFacts } from "../services/request-facts.ts";
import { getArchive, postArchive } from "./archive-routes.ts";
import { postBackup } from "./backup-route.ts";
import { getContent } from "./download-route.ts";
import { sendError } from "./error-response.ts";
import { header, type Exchange } from "./exchange.ts";
import { getClusterMetrics, getMetricsToken, serveHealth } from "./health-routes.ts";
import type { HttpConfig } from "./http-config.ts";
import type { HttpHandler } from "./http-server.ts";
import { RequestLog } from "./request-log.ts";
import { PausedReaders } from "./paused-readers.ts";
import { pathInside } from "./public-address.ts";
import { passkeyDocuments, sendDocument } from "./public-documents.ts";
import { setCommonHeaders } from "./security-headers.ts";
import { beginSingleSignOn, endProviderSessions, finishSingleSignOn } from "./single-sign-on-routes.ts";
import { Site } from "./site.ts";
import { StaticRoute } from "./static-route.ts";
import { getTags, getThumbnail } from "./thumbnail-route.ts";
import { trustDocuments } from "./tls/trust-page.ts";
import { endUnreadBody } from "./unread-body.ts";
import { putFile, putPart } from "./upload-routes.ts";

export interface HttpParts {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

interface Route {
  readonly name: RouteName;
  readonly methods: readonly string[];
  readonly pattern: RegExp;
  readonly serve: (gateway: Gateway, exchange: Exchange, parts: readonly string[]) => Promise<void>;
}

/** All plain HTTP routes. */
export const apiRoutes: readonly Route[] = [
  { name: "PutFile", methods: ["PUT"], pattern: /^\/api\/v1\/files$/, serve: putFile },
  { name: "PutPart", methods: ["PUT"], pattern: /^\/api\/v1\/uploads\/([^/]+)\/parts\/([^/]+)$/, serve: putPart },
  { name: "PostArchive", methods: ["POST"], pattern: /^\/api\/v1\/archives$/, serve: postArchive },
  {
    name: "GetArchive",
    methods: ["GET", "HEAD"],
    pattern: /^\/api\/v1\/archives\/([0-9a-f]{32})(?:\/[^/]*)?$/,
    serve: getArchive,
  },
  { name: "GetContent", methods: ["GET", "HEAD"], pattern: /^\/api\/v1\/files\/([^/]+)\/content$/, serve: getContent },
  {
    name: "GetThumbnail",
    methods: ["GET", "HEAD"],
    pattern: /^\/api\/v1\/files\/([^/]+)\/thumbnail$/,
    serve: getThumbnail,
  },
  { name: "BeginSingleSignOn", methods: ["GET"], pattern: /^\/api\/v1\/sign-in$/, serve: beginSingleSignOn },
  {
    name: "FinishSingleSignOn",
    methods: ["GET"],
    pattern: /^\/api\/v1\/sign-in\/callback$/,
    serve: finishSingleSignOn,
  },
  {
    name: "EndProviderSessions",
    methods: ["POST"],
    pattern: /^\/api\/v1\/sign-in\/ended$/,
    serve: endProviderSessions,
  },
  { name: "GetTags", methods: ["GET", "HEAD"], pattern: /^\/api\/v1\/files\/([^/]+)\/tags$/, serve: getTags },
  { name: "PostBackup", methods: ["POST"], pattern: /^\/api\/v1\/backups$/, serve: postBackup },
  { name: "GetClusterMetrics", methods: ["GET"], pattern: /^\/api\/v1\/metrics$/, serve: getClusterMetrics },
  { name: "GetMetricsToken", methods: ["GET"], pattern: /^\/api\/v1\/metrics\/token$/, serve: getMetricsToken },
];

const healthPaths: readonly string[] = ["/healthz", "/readyz", "/metrics"];
const rpcPath = /^\/holdfast\.(drive|fleet|fsck|machines)\.v1\./;

/**
 * Creates the handler for all requests: health, Connect services, file content and the page. Errors: invalidArgument
 * (wrong configuration).
 */
export function createHttpHandler(gateway: Gateway, config: HttpConfig, parts: HttpParts): HttpHandler {
  const site = new Site(config, parts.logger);
  const readers = new PausedReaders(config.pausedReaders, parts.metrics);
  const log = new RequestLog(parts.logger, parts.metrics, parts.clock);
  const page = new StaticRoute(config.webDirectory, parts.clock);
  const rpc = createRpcHandler(gateway, config, parts.logger);
  const { publicAddress, tls } = config;
  const documents = new Map([...passkeyDocuments(publicAddress), ...trustDocuments(tls?.authority, publicAddress)]);
  const dispatch = async (exchange: Exchange, route: Route | undefined): Promise<void> => {
    const { request, response, url } = exchange;
    const method = request.method ?? "";
    site.requireOwnPage(request);
    if (rpcPath.test(url.pathname)) return rpc(request, response, exchange.facts);
    if (route !== undefined && route.methods.includes(method)) {
      if (needOfRoute(route.name) !== "nobody") await exchange.caller();
      return route.serve(gateway, exchange, route.pattern.exec(url.pathname)?.slice(1) ?? []);
    }
    if (route !== undefined) return refuseMethod(exchange, route.methods);
    if (url.pathname.startsWith("/api/")) throw new HoldfastError("notFound", "There is nothing at this address.");
    if (method !== "GET" && method !== "HEAD") return refuseMethod(exchange, ["GET", "HEAD"]);
    if (`${url.pathname}/` === site.basePath) return redirect(exchange, site.basePath);
    if (healthPaths.includes(url.pathname))
      return serveHealth(gateway, parts.metrics, { path: url.pathname, response });
    const document = documents.get(url.pathname);
    return document === undefined ? page.serve(exchange) : sendDocument(request, response, document);
  };

  return (request, response) => {
    const requestId = toHex(parts.random.bytes(16));
    setCommonHeaders(response, { isSecure: site.isAlwaysSecure, requestId });
    const url = addressOf(request, site.basePath);
    const route = apiRoutes.find(({ pattern }) => pattern.test(url?.pathname ?? ""));
    log.follow(response, { method: request.method ?? "", route: routeName(url, route), requestId });
    const work =
      url === undefined
        ? Promise.reject(badAddress())
        : dispatch(
            exchangeOf(
              { request, response, url, readers, facts: site.factsOf(request, response, requestId) },
              gateway,
              route,
            ),
            route,
          );
    work
      .catch((thrown: unknown) => {
        // The client has disconnected, which can cause errors that are not bugs.
        if (response.destroyed) return;
        logUnexpected(parts.logger, thrown, requestId);
        if (response.headersSent) response.destroy();
        else sendError(response, thrown, requestId);
      })
      .finally(() => endUnreadBody(request, response))
      .catch((thrown: unknown) => logUnexpected(parts.logger, thrown, requestId));
  };
}

function exchangeOf(raw: Omit<Exchange, "scope" | "caller">, gateway: Gateway, route: Route | undefined): Exchange {
  const { response, facts } = raw;
  const gone = new AbortController();
  response.once("close", () => {
    if (!response.writableFinished) gone.abort();
  });
  const scope = { requestId: facts.requestId, signal: gone.signal };
  return {
    ...raw,
    scope,
    caller: async () => {
      const need = route === undefined ? "nobody" : needOfRoute(route.name);
      assert(need !== "nobody", "a route that asks who makes the request needs somebody");
      const caller = await gateway.sessions.authorise({ token: facts.token, ip: facts.ip, need }, scope);
      facts.onSignedIn(caller);
      return caller;
    },
  };
}

function createRpcHandler(
  gateway: Gateway,
  config: HttpConfig,
  logger: Logger,
): (request: IncomingMessage, response: ServerResponse, facts: RequestFacts) => Promise<void> {
  const factsByRequest = new WeakMap<object, RequestFacts>();
  const handler = connectNodeAdapter({
    routes: connectRoutes(gateway),
    interceptors: [errorInterceptor(logger), accessInterceptor(gateway)],
    readMaxBytes: config.messageBytesMax,
    contextValues: (request) => createContextValues().set(requestFactsKey, factsByRequest.get(request)),
  });
  return async (request, response, facts) => {
    if (header(request, "expect") !== undefined) response.writeContinue();
    factsByRequest.set(request, facts);
    response.setHeader("Cache-Control", "no-store");
    await new Promise<void>((resolve) => {
      response.once("close", resolve);
      handler(request, response);
    });
  };
}

/** Redirects to the path with a trailing slash, because relative URLs in the page depend on it. */
function redirect({ response }: Exchange, location: string): void {
  response.writeHead(308, { Location: location, "Content-Length": 0 }).end();
}

function refuseMethod({ response, facts }: Exchange, methods: readonly string[]): void {
  response.setHeader("Allow", methods.join(", "));
  response.statusCode = 405;
  response.setHeader("Content-Length", 0);
  response.setHeader("X-Request-Id", facts.requestId);
  response.end();
}

/** Returns the URL within the Drive, without its base path. Undefined if the request has no valid path or no host. */
function addressOf(request: IncomingMessage, basePath: string): URL | undefined {
  const target = request.url ?? "";
  if (!target.startsWith("/") || header(request, "host") === undefined) return undefined;
  if (target.startsWith("//") || !URL.canParse(target, "http://gateway")) return undefined;
  const url = new URL(target, "http://gateway");
  url.pathname = pathInside(url.pathname, basePath);
  request.url = url.pathname + url.search;
  return url;
}

function routeName(url: URL | undefined, route: Route | undefined): string {
  if (url === undefined) return "bad";
  if (route !== undefined) return route.name;
  if (methodPaths.has(url.pathname)) return url.pathname.replace(rpcPath, "");
  if (healthPaths.includes(url.pathname)) return url.pathname;
  return url.pathname.startsWith("/api/") || rpcPath.test(url.pathname) ? "unknown" : "page";
}

function badAddress(): HoldfastError {
  return new HoldfastError("invalidArgument", "The address of this request cannot be read. Nothing was changed.");
}
