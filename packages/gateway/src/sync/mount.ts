import { HoldfastError, phrase } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import type { Caller } from "../fs/caller.ts";
import type { Gateway } from "../gateway.ts";
import { header, refuseMethod, type Exchange, type ServerResponse } from "../http/exchange.ts";
import { userNameOf } from "../http/headers/authorization.ts";
import type { Mount } from "../http/http-handler.ts";
import { namesOf } from "../webdav/addresses.ts";
import { prepareErrorAnswer, sendDavError } from "../webdav/errors.ts";
import { authenticateApp } from "../webdav/sign-in.ts";
import { isSyncApp } from "./clients.ts";
import { syncDialect } from "./files.ts";
import { sendOcsError } from "./ocs.ts";
import { RestoreGuard } from "./restore-guard.ts";
import { syncRoutes, type SyncRoute } from "./routes.ts";
import { callerAtPath, requireOwnUserName } from "./user-id.ts";

function withoutTrailingSlashes(path: string): string {
  let end = path.length;
  while (path[end - 1] === "/") end--;
  return path.slice(0, end);
}

function routesAt(path: string): readonly SyncRoute[] {
  const bare = withoutTrailingSlashes(path);
  return syncRoutes.filter(({ pattern }) => pattern.test(bare));
}

function routeOf({ sentPath, request: { method = "" } }: Exchange): SyncRoute | undefined {
  return routesAt(sentPath).find(({ methods }) => methods?.includes(method) ?? true);
}

/**
 * Prevents cross-site request forgery. A browser remembers a password that was typed into its sign-in prompt, and sends
 * that password even when another site submits a form. Only POST requests without a custom header are refused, because
 * browsers do not let another site send any other modifying request without CORS permission.
 */
function refuseForms({ request }: Exchange): void {
  const isFromPage = request.method === "POST" && header(request, "origin") !== undefined;
  if (isFromPage && header(request, "ocs-apirequest") === undefined)
    throw new HoldfastError(
      "denied",
      "A request from a web page requires the OCS-APIRequest header. Nothing was changed.",
    );
}

/**
 * A sync app would treat the past as the current state, and would replace or delete its newer files. The message is
 * also sent in the status line, because these apps do not show the body of a failed listing.
 */
function refuseSyncOfPast({ request, response }: Exchange, { access }: Caller): void {
  if (access.isPinned !== true || !isSyncApp(request)) return;
  response.statusMessage =
    "This app password shows a point-in-time view, so it cannot be used to sync. Use another app password.";
  throw new HoldfastError("denied", response.statusMessage);
}

/** Serves the Nextcloud and ownCloud apps at the same URL as the web app. */
export function createSyncMount(gateway: Gateway, logger: Logger): Mount {
  const restoreGuard = new RestoreGuard({
    masters: gateway.masters,
    clock: gateway.clock,
    random: gateway.random,
    logger,
  });
  return {
    protocol: "nextcloud",
    isForPrograms: true,
    nameOf(path) {
      const routes = routesAt(path);
      return (routes.find(({ methods }) => methods === undefined) ?? routes[0])?.name ?? "SyncUnknown";
    },

    async authenticate(exchange) {
      const { requires = "nobody" } = routeOf(exchange) ?? {};
      if (requires === "nobody") return undefined;
      refuseForms(exchange);
      const caller = await authenticateApp(gateway, exchange, requires === "byMethod" ? undefined : requires);
      refuseSyncOfPast(exchange, caller);
      requireOwnUserName(userNameOf(header(exchange.request, "authorization")), caller);
      return callerAtPath(caller, exchange.sentPath);
    },

    async serve(exchange) {
      const route = routeOf(exchange);
      if (route !== undefined) {
        if (exchange.sentPath.startsWith("/remote.php/")) restoreGuard.admit(exchange, await exchange.caller());
        const match = route.pattern.exec(withoutTrailingSlashes(exchange.sentPath));
        const groups: readonly (string | undefined)[] = match?.slice(1) ?? [];
        const decoded = groups.filter((group) => group !== undefined).map((group) => namesOf(group).join("/"));
        return route.serve(gateway, exchange, decoded);
      }
      const methods = routesAt(exchange.sentPath).flatMap((other) => other.methods ?? []);
      if (methods.length === 0) throw new HoldfastError("notFound", phrase("There is nothing at this address."));
      refuseMethod(exchange, methods);
    },

    sendError,
  };
}

function sendError(response: ServerResponse, thrown: unknown): void {
  if (response.req.url?.startsWith("/ocs/") !== true) sendDavError(response, thrown, syncDialect);
  else sendOcsError(response, prepareErrorAnswer(response, thrown).status, thrown);
}
