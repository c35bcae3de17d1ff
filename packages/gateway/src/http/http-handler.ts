import type { IncomingMessage, ServerResponse } from "node:http";
import { anonymousClient, HoldfastError, must, toHex } from "@holdfast/base";
import type { Logger, Metrics } from "@holdfast/observability";
import type { Clock, Random } from "@holdfast/runtime";
import { clientOf, type Caller } from "../fs/caller.ts";
import { withLongRetries } from "../fs/ports.ts";
import type { Connection } from "./connections.ts";
import { endOfTurn } from "./end-of-turn.ts";
import { logUnexpected, outsideError, sendError, statusByKind } from "./error-response.ts";
import { header, type BareExchange, type Exchange } from "./exchange.ts";
import type { HttpConfig } from "./http-config.ts";
import type { HttpHandler } from "./http-server.ts";
import { pathInside } from "./public-address.ts";
import { RequestLog, type RequestLogDeps } from "./request-log.ts";
import { HttpMemory, RequestUsage } from "./request-usage.ts";
import { setCommonHeaders } from "./security-headers.ts";
import { Site } from "./site.ts";
import { endUnreadBody } from "./unread-body.ts";

export interface HttpDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** A protocol that is served below a prefix of the path. */
export interface Mount {
  /**
   * It never reads a cookie, so the page that a request comes from does not matter: it may be that of an app. Its requests
   * wait out short trouble in the cluster, because programs take errors badly.
   */
  readonly isForPrograms?: boolean;
  /** What logs and metrics call a request. There must be few such names, whatever the path is. */
  nameOf(path: string): string;
  /**
   * Who makes the request; undefined if it is open to everybody. Called before `serve`, and by `Exchange.checkCallerAgain`.
   * Errors: unauthenticated, denied, passwordNeeded, unavailable.
   */
  authenticate(exchange: Exchange): Promise<Caller | undefined>;
  serve(exchange: Exchange): Promise<void>;
  /** Answers with what one of the two has thrown, in the protocol's own form. No header has been sent yet. */
  readonly sendError: (response: ServerResponse, thrown: unknown, requestId: string) => void;
}

/** The first prefix that a path begins with counts, also without its last slash. One of them is "/". */
export type Mounts = readonly (readonly [prefix: string, mount: Mount])[];

/** A protocol for programs that has a port to itself, and reads the addresses as they were sent. */
export interface PortMount extends Pick<Mount, "sendError"> {
  /** Looks at the head of a request; never throws. `name`: see `Mount.nameOf`. */
  route(request: IncomingMessage): {
    readonly name: string;
    /** `ip`: see `RequestInfo`. */
    serve(exchange: BareExchange, ip: string | undefined): Promise<void>;
  };
}

/** What all ports of a gateway share. */
export interface Serving extends HttpDeps {
  readonly site: Site;
  readonly memory: HttpMemory;
  readonly log: RequestLog;
}

/** Errors: invalidArgument (wrong configuration). */
export function createServing(config: HttpConfig, deps: HttpDeps & RequestLogDeps): Serving {
  const memory = new HttpMemory(config.memory, deps);
  return { ...deps, site: new Site(config, deps.logger), memory, log: new RequestLog(deps) };
}

/** Does what all requests have in common, and hands each to its mount. */
export function serveMounts(mounts: Mounts, serving: Serving): HttpHandler {
  const { site, memory, log } = serving;
  return handlerOf(serving, async (request, response, connection, requestId) => {
    setCommonHeaders(response, { isSecure: site.isAlwaysSecure, requestId });
    const { basePath } = site;
    const sentPath = pathInside(request.url?.split("?", 1)[0] ?? "", basePath);
    const url = addressOf(request, basePath);
    const path = url?.pathname ?? "";
    // By the path as it was sent, so that ".." does not lead from one protocol into another.
    const folderPath = `${sentPath}/`;
    const mount = url === undefined ? undefined : mounts.find(([prefix]) => folderPath.startsWith(prefix))?.[1];
    log.follow(response, { method: request.method ?? "", route: mount?.nameOf(path) ?? "bad", requestId });
    try {
      if (url === undefined || mount === undefined) throw badAddress();
      if (mount.isForPrograms !== true) site.requireOwnPage(request);
      const scope = { requestId, signal: signalOf(response) };
      const info = site.infoOf(request, response, requestId);
      const usage = new RequestUsage(memory, response, connection, anonymousClient(info.ip));
      const exchange: Exchange = {
        request,
        response,
        url,
        sentPath,
        basePath,
        usage,
        info,
        scope: mount.isForPrograms === true ? withLongRetries(scope) : scope,
        caller: async () => must(caller, "what is open to everybody has no caller"),
        checkCallerAgain: () => mount.authenticate(exchange),
      };
      await endOfTurn();
      const caller: Caller | undefined = await mount.authenticate(exchange);
      if (caller !== undefined) usage.chargeTo(clientOf(caller));
      await mount.serve(exchange);
    } catch (thrown) {
      answerFailure(serving, response, { thrown, requestId, send: mount?.sendError ?? sendError });
    } finally {
      endUnreadBody(request, response);
    }
  });
}

/** The same for a port with one protocol. Its requests wait out short trouble, and no cookie is read. */
export function servePort(mount: PortMount, serving: Serving): HttpHandler {
  const { site, memory, log } = serving;
  return handlerOf(serving, async (request, response, connection, requestId) => {
    const route = mount.route(request);
    log.follow(response, { method: request.method ?? "", route: route.name, requestId });
    try {
      const scope = withLongRetries({ requestId, signal: signalOf(response) });
      const ip = site.clientAddressOf(request);
      const usage = new RequestUsage(memory, response, connection, anonymousClient(ip));
      await endOfTurn();
      await route.serve({ request, response, usage, scope }, ip);
    } catch (thrown) {
      answerFailure(serving, response, { thrown, requestId, send: mount.sendError });
    } finally {
      endUnreadBody(request, response);
    }
  });
}

function handlerOf(
  { random, logger }: Serving,
  serve: (
    request: IncomingMessage,
    response: ServerResponse,
    connection: Connection,
    requestId: string,
  ) => Promise<void>,
): HttpHandler {
  return (request, response, connection) => {
    const requestId = toHex(random.bytes(16));
    serve(request, response, connection, requestId).catch((thrown: unknown) => {
      logUnexpected(logger, thrown, requestId);
      response.destroy();
    });
  };
}

function answerFailure(
  { logger }: Serving,
  response: ServerResponse,
  failure: { readonly thrown: unknown; readonly requestId: string; readonly send: Mount["sendError"] },
): void {
  const { thrown, requestId, send } = failure;
  // The client has disconnected, which can cause errors that are not bugs.
  if (response.destroyed) return;
  logUnexpected(logger, thrown, requestId);
  if (!response.headersSent) return send(response, thrown, requestId);
  // Too late for the client, but not for the log.
  response.statusCode = statusByKind[outsideError(thrown).kind];
  response.destroy();
}

/** Aborts if the client disconnects before it has its answer. */
function signalOf(response: ServerResponse): AbortSignal {
  const gone = new AbortController();
  response.on("close", () => {
    if (!response.writableFinished) gone.abort();
  });
  return gone.signal;
}

/** Returns the URL within the Drive, without its base path. Undefined if the request has no valid path or no host. */
function addressOf(request: IncomingMessage, basePath: string): URL | undefined {
  const target = request.url ?? "";
  if (!target.startsWith("/") || header(request, "host") === undefined) return undefined;
  const url = target.startsWith("//") ? null : URL.parse(target, "http://gateway");
  if (url === null) return undefined;
  // Setting it parses the whole address again.
  const inside = pathInside(url.pathname, basePath);
  if (inside !== url.pathname) url.pathname = inside;
  request.url = url.pathname + url.search;
  return url;
}

function badAddress(): HoldfastError {
  return new HoldfastError("invalidArgument", "The address of this request cannot be read. Nothing was changed.");
}
