import { createContextKey, createContextValues, type Interceptor } from "@connectrpc/connect";
import { connectNodeAdapter } from "@connectrpc/connect-node";
import { HoldfastError, must } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import type { Gateway } from "../build-gateway.ts";
import { sendError } from "../http/error-response.ts";
import { header, type Exchange } from "../http/exchange.ts";
import type { HttpConfig } from "../http/http-config.ts";
import type { Mount } from "../http/http-handler.ts";
import { callerKey, requestInfoKey } from "./call.ts";
import { errorInterceptor } from "./connect-errors.ts";
import { connectRoutes, methodPaths, permissionOfMethod } from "./connect-routes.ts";

/** Serves the Connect services. */
export function createConnectMount(gateway: Gateway, config: HttpConfig, logger: Logger): Mount {
  return {
    nameOf: (path) => (methodPaths.has(path) ? path.slice(path.lastIndexOf(".") + 1) : "unknown"),
    // The permission can depend on the message, so `accessInterceptor` checks it when that has been read.
    authenticate: async () => undefined,
    serve: connectServer(gateway, config, { logger, access: accessInterceptor(gateway) }),
    sendError,
  };
}

/** Passes a call's exchange to the interceptor that finds its caller. */
export const exchangeKey = createContextKey<Exchange | undefined>(undefined);

/** Answers Connect requests. `access` refuses them, or sets `callerKey`. */
export function connectServer(
  gateway: Gateway,
  config: HttpConfig,
  { logger, access }: { readonly logger: Logger; readonly access: Interceptor },
): Mount["serve"] {
  const exchanges = new WeakMap<object, Exchange>();
  const handler = connectNodeAdapter({
    routes: connectRoutes(gateway),
    interceptors: [errorInterceptor(logger), access],
    readMaxBytes: config.messageBytesMax,
    contextValues(request) {
      const exchange = exchanges.get(request);
      return createContextValues().set(exchangeKey, exchange).set(requestInfoKey, exchange?.info);
    },
  });
  return async (exchange) => {
    const { request, response } = exchange;
    if (header(request, "expect") !== undefined) response.writeContinue();
    exchanges.set(request, exchange);
    response.setHeader("Cache-Control", "no-store");
    await new Promise<void>((resolve) => {
      response.once("close", resolve);
      handler(request, response);
    });
  };
}

/**
 * Lets only those calls through whose caller has the method's permission, and passes the caller to the handler. Streams
 * end when that is over: it is checked again before every message, mostly in the cache, and heartbeats guarantee a
 * regular check.
 */
function accessInterceptor(gateway: Gateway): Interceptor {
  return (next) => async (request) => {
    const path = `/${request.service.typeName}/${request.method.name}`;
    const permission = permissionOfMethod(path, request.stream ? undefined : request.message);
    if (permission === undefined) throw new HoldfastError("denied", `Nobody may call ${path}. Nothing was changed.`);
    if (permission === "nobody") return next(request);
    const info = must(request.contextValues.get(requestInfoKey), "the HTTP layer sets the info of every call");
    const { token, ip, requestId } = info;
    const authorise = () =>
      gateway.sessions.authorise({ token, ip, permission }, { requestId, signal: request.signal });
    const caller = await authorise();
    info.onSignedIn(caller);
    request.contextValues.set(callerKey, caller);
    const response = await next(request);
    const { gateways } = gateway.addresses();
    // Clients move on to one of these when this gateway is away.
    if (gateways.length > 0) response.header.set("Holdfast-Gateways", gateways.join(" "));
    return response.stream ? { ...response, message: whileAllowed(response.message, authorise) } : response;
  };
}

async function* whileAllowed<T>(messages: AsyncIterable<T>, authorise: () => Promise<unknown>): AsyncGenerator<T> {
  for await (const message of messages) {
    await authorise();
    yield message;
  }
}
