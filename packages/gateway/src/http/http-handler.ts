import type { IncomingMessage, ServerResponse } from "node:http";
import { anonymousClient, HoldfastError, must } from "@holdfast/base";
import type { Logger, Metrics, Tracer } from "@holdfast/observability";
import type { Clock, Random, Rest } from "@holdfast/runtime";
import { clientOf, type Caller } from "../fs/caller.ts";
import { withLongRetries, type RequestOrigin } from "../fs/ports.ts";
import { newRequestId } from "../fs/request-id.ts";
import { endOfTurn } from "./end-of-turn.ts";
import { logUnexpected, outsideError, sendError, statusByKind } from "./error-response.ts";
import { actionIdOf, header, type BareExchange, type Exchange } from "./exchange.ts";
import type { HttpConfig } from "./http-config.ts";
import type { HttpHandler } from "./http-server.ts";
import { pathInside } from "./public-address.ts";
import { RequestLog, type RequestLogDeps, isHealthCheck } from "./request-log.ts";
import { HttpMemory, RequestUsage } from "./request-usage.ts";
import { setCommonHeaders } from "./security-headers.ts";
import { Site } from "./site.ts";
import { endUnreadBody } from "./unread-body.ts";

export interface HttpDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly rest?: Rest | undefined;
  /** Undefined if tracing is off. */
  readonly tracer?: Tracer | undefined;
}

/** A protocol that is served below a prefix of the path. */
export interface Mount {
  /** The protocol's name in the audit log and in `gateway.sign_in_failed`. The default is "api". */
  readonly protocol?: RequestOrigin["protocol"];
  /**
   * True for protocols that are used by apps rather than browsers. These protocols never read cookies, so they need no
   * protection against cross-site requests. The gateway retries their requests during short cluster outages, because
   * apps handle errors badly.
   */
  readonly isForPrograms?: boolean;
  /**
   * Returns the name under which a request appears in logs, metrics and traces. The set of names must stay small, regardless of
   * the paths that clients send.
   */
  nameOf(path: string): string;
  /**
   * Returns the caller, or undefined if the route needs no sign-in. It is called before `serve`, and again by
   * `Exchange.checkCallerAgain`. Errors: unauthenticated, denied, passwordNeeded, unavailable.
   */
  authenticate(exchange: Exchange): Promise<Caller | undefined>;
  serve(exchange: Exchange): Promise<void>;
  /**
   * Sends an error that `authenticate` or `serve` has thrown, in the protocol's own format. It is called only if no
   * headers have been sent yet.
   */
  readonly sendError: (response: ServerResponse, thrown: unknown, requestId: string) => void;
}

/**
 * The mounts by path prefix. The first match wins, and a path also matches without the prefix's trailing slash. One
 * prefix must be "/".
 */
export type Mounts = readonly (readonly [prefix: string, mount: MountSource<Mount>])[];

/** Returns the mount for a request. The result is a promise only while the mount's code is being loaded. */
export type MountSource<M> = (request: IncomingMessage) => M | Promise<M>;

/** A protocol that is served to apps on a separate port. Its handler receives URLs exactly as the client sent them. */
export interface PortMount extends Required<Pick<Mount, "protocol" | "sendError">> {
  /** Chooses the route from the request's URL and headers, and never throws. For `name`, see `Mount.nameOf`. */
  route(request: IncomingMessage): {
    readonly name: string;
    /** Health checks are frequent, so they are neither traced nor logged by default. */
    readonly isHealthCheck?: boolean;
    /** Replaces the mount's function, so that an error can describe its request. */
    readonly sendError?: Mount["sendError"];
    /** For `ip`, see `RequestInfo.ip`. */
    serve(exchange: BareExchange, ip: string | undefined): Promise<void>;
  };
}

/** The state that all ports of a gateway share. */
export interface Serving extends HttpDeps {
  readonly site: Site;
  readonly memory: HttpMemory;
  readonly log: RequestLog;
}

/** Creates the state that all ports share. Errors: invalidArgument (wrong configuration). */
export function createServing(config: HttpConfig, deps: HttpDeps & RequestLogDeps): Serving {
  const memory = new HttpMemory(config.memory, deps);
  return { ...deps, site: new Site(config, deps.logger), memory, log: new RequestLog(deps) };
}

/** Returns a handler that does the work common to all requests, and passes each to its mount. */
export function serveMounts(mounts: Mounts, serving: Serving): HttpHandler {
  const { site, memory, log } = serving;
  return handlerOf(serving, async (request, response, connection, requestId) => {
    setCommonHeaders(response, { isSecure: site.isAlwaysSecure, requestId });
    const { basePath } = site;
    const sentPath = pathInside(request.url?.split("?", 1)[0] ?? "", basePath);
    const url = normaliseUrl(request, basePath);
    const path = url?.pathname ?? "";
    // The mount is chosen from the raw path, before normalisation, so that ".." cannot lead from one protocol into
    // another.
    const folderPath = `${sentPath}/`;
    const found = url && mounts.find(([prefix]) => folderPath.startsWith(prefix))?.[1](request);
    const mount = found instanceof Promise ? await found : found;
    // If the client left while the mount was loading, the events that release a request's resources have already fired.
    if (response.destroyed) return;
    const route = mount?.nameOf(path) ?? "bad";
    const span = log.follow(response, {
      method: request.method ?? "",
      route,
      requestId,
      isHealthCheck: isHealthCheck(path),
    });
    try {
      if (url === undefined || mount === undefined) throw badAddress();
      if (mount.isForPrograms !== true) site.requireOwnPage(request);
      const info = site.infoOf(request, response, requestId);
      const origin = originOf(mount, info.ip);
      const scope = { requestId, signal: signalOf(response), span, actionId: actionIdOf(request), origin };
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
        caller: async () => must(caller, "only routes that require sign-in ask for the caller"),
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

/**
 * Like `serveMounts`, for a port with one protocol. Requests are retried through short outages, and no cookie is read.
 */
export function servePort(mountFor: MountSource<PortMount>, serving: Serving): HttpHandler {
  const { site, memory, log } = serving;
  return handlerOf(serving, async (request, response, connection, requestId) => {
    const found = mountFor(request);
    const mount = found instanceof Promise ? await found : found;
    if (response.destroyed) return;
    const route = mount.route(request);
    const span = log.follow(response, {
      method: request.method ?? "",
      route: route.name,
      requestId,
      isHealthCheck: route.isHealthCheck === true,
    });
    try {
      const ip = site.clientAddressOf(request);
      const origin = originOf(mount, ip);
      const scope = withLongRetries({ requestId, signal: signalOf(response), span, origin });
      const usage = new RequestUsage(memory, response, connection, anonymousClient(ip));
      await endOfTurn();
      await route.serve({ request, response, usage, scope }, ip);
    } catch (thrown) {
      answerFailure(serving, response, { thrown, requestId, send: route.sendError ?? mount.sendError });
    } finally {
      endUnreadBody(request, response);
    }
  });
}

function originOf({ protocol = "api" }: Pick<Mount, "protocol">, address: string | undefined): RequestOrigin {
  return { protocol, address };
}

function handlerOf(
  { random, logger }: Serving,
  serve: (...parameters: [...Parameters<HttpHandler>, requestId: string]) => Promise<void>,
): HttpHandler {
  return (request, response, connection) => {
    const requestId = newRequestId(random);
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
  // The status line has already been sent, so the new status code appears only in the request log.
  response.statusCode = statusByKind[outsideError(thrown).kind];
  response.destroy();
}

/** Returns a signal that aborts if the client disconnects before the response is complete. */
function signalOf(response: ServerResponse): AbortSignal {
  const gone = new AbortController();
  response.on("close", () => {
    if (!response.writableFinished) gone.abort();
  });
  return gone.signal;
}

/**
 * Normalises `request.url` and removes the base path from it. Returns the parsed URL, or undefined if the request has
 * no valid path or no host.
 */
function normaliseUrl(request: IncomingMessage, basePath: string): URL | undefined {
  const target = request.url ?? "";
  if (!target.startsWith("/") || header(request, "host") === undefined) return undefined;
  const url = target.startsWith("//") ? null : URL.parse(target, "http://gateway");
  if (url === null) return undefined;
  // Setting `pathname` parses the whole URL again, so it is avoided where possible.
  const inside = pathInside(url.pathname, basePath);
  if (inside !== url.pathname) url.pathname = inside;
  request.url = url.pathname + url.search;
  return url;
}

function badAddress(): HoldfastError {
  return new HoldfastError("invalidArgument", "The URL of this request is malformed. Nothing was changed.");
}
