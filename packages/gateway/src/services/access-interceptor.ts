import type { Interceptor } from "@connectrpc/connect";
import { HoldfastError, must } from "@holdfast/base";
import type { Gateway } from "../build-gateway.ts";
import { needOfMethod } from "./needs.ts";
import { callerKey, requestFactsKey } from "./request-facts.ts";

/**
 * Lets only those calls through whose caller has what the method needs, and passes the caller to the handler. Streams end
 * when that is over: it is checked again before every message, mostly in the cache, and heartbeats guarantee a regular
 * check.
 */
export function accessInterceptor(gateway: Gateway): Interceptor {
  return (next) => async (request) => {
    const path = `/${request.service.typeName}/${request.method.name}`;
    const need = needOfMethod(path, request.stream ? undefined : request.message);
    if (need === undefined) throw new HoldfastError("denied", `Nobody may call ${path}. Nothing was changed.`);
    if (need === "nobody") return next(request);
    const facts = must(request.contextValues.get(requestFactsKey), "the HTTP layer sets the facts of every call");
    const { token, ip, requestId } = facts;
    const authorise = () => gateway.sessions.authorise({ token, ip, need }, { requestId, signal: request.signal });
    const caller = await authorise();
    facts.onSignedIn(caller);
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
