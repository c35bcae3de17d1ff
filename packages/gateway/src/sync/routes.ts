/** Every address that the apps of Nextcloud and ownCloud are served at. docs/reference/sync-api.md describes them. */
import type { Permission } from "../auth/policy.ts";
import type { Gateway } from "../build-gateway.ts";
import { sendJson } from "../http/error-response.ts";
import type { Exchange } from "../http/exchange.ts";
import type { DavRequest } from "../webdav/dialect.ts";
import { serveFiles } from "../webdav/serve.ts";
import { collectionMethods, recalculateHash, serveParent, syncRequestOf } from "./files.ts";
import { sendOcs, type OcsValue } from "./ocs.ts";
import { capabilities, describeUser, serverStatus } from "./server-info.ts";
import { serveUploads } from "./uploads.ts";

/** `groups`: those of the route's pattern, decoded. One that took no part is undefined. */
type Handler<Result> = (gateway: Gateway, exchange: Exchange, groups: readonly string[]) => Promise<Result>;

export interface SyncRoute {
  /** For logs and metrics. */
  readonly name: string;
  /** `byMethod`: "read" for the methods that only read, otherwise "write". Only an app password counts. */
  readonly requires: Permission | "byMethod";
  /** Undefined = any. */
  readonly methods?: readonly string[];
  /** For the path as it was sent, without slashes at its end. */
  readonly pattern: RegExp;
  readonly serve: Handler<void>;
}

/** The pattern of an address below `/ocs/v1.php` and `/ocs/v2.php`. */
function ocsPath(below: RegExp): RegExp {
  return new RegExp(`^/ocs/v[12]\\.php/${below.source}$`);
}

/** Serves the `data` of an OCS answer. */
function ocs(answer: Handler<OcsValue>): Handler<void> {
  return async (gateway, exchange, groups) => sendOcs(exchange.response, await answer(gateway, exchange, groups));
}

/** Serves a request in the apps' dialect of WebDAV. */
function dav(serve: (request: DavRequest, groups: readonly string[]) => Promise<void>): Handler<void> {
  return async (gateway, exchange, groups) => serve(await syncRequestOf(gateway, exchange), groups);
}

const reading = ["GET", "HEAD"];
const filesPattern = /^\/remote\.php\/+(?:webdav(?:\/|$)|dav\/+files\/+[^/])/;

/** The first route with a request's path and method counts. */
export const syncRoutes: readonly SyncRoute[] = [
  { name: "SyncHash", requires: "read", methods: ["PATCH"], pattern: filesPattern, serve: dav(recalculateHash) },
  { name: "SyncFiles", requires: "byMethod", pattern: filesPattern, serve: dav(serveFiles) },
  {
    name: "SyncUploads",
    requires: "byMethod",
    pattern: /^\/remote\.php\/+dav\/+uploads\/+[^/]/,
    serve: dav(serveUploads),
  },
  {
    name: "SyncParent",
    requires: "read",
    methods: collectionMethods,
    pattern: /^\/remote\.php\/+dav(?:\/+(files|uploads))?$/,
    serve: dav(serveParent),
  },
  {
    name: "SyncStatus",
    requires: "nobody",
    methods: reading,
    pattern: /^\/status\.php$/,
    serve: async (_gateway, { response }) => sendJson(response, 200, serverStatus),
  },
  // Android uploads no photo on Wi-Fi unless it gets exactly this.
  {
    name: "SyncConnectivity",
    requires: "nobody",
    methods: reading,
    pattern: /^\/index\.php\/204$/,
    serve: async (_gateway, { response }) => void response.writeHead(204, { "Cache-Control": "no-store" }).end(),
  },
  {
    name: "SyncCapabilities",
    requires: "nobody",
    methods: reading,
    pattern: ocsPath(/cloud\/capabilities/),
    serve: ocs(async () => capabilities),
  },
  {
    name: "SyncUser",
    requires: "read",
    methods: reading,
    pattern: ocsPath(/cloud\/(?:user|users\/([^/]+))/),
    serve: ocs(describeUser),
  },
];
