import { createConnectMount } from "./api/connect-mount.ts";
import { connectPrefixes } from "./api/connect-routes.ts";
import { createLinkMount } from "./api/link-mount.ts";
import { createPageMount } from "./api/page-mount.ts";
import { createRoutesMount } from "./api/routes/mount.ts";
import type { Gateway } from "./gateway.ts";
import type { HttpConfig } from "./http/http-config.ts";
import { createServing, serveMounts, servePort, type HttpDeps, type Mounts } from "./http/http-handler.ts";
import type { HttpHandler } from "./http/http-server.ts";
import { createS3Mount } from "./s3/mount.ts";
import { createSyncMount, syncPrefixes } from "./sync/mount.ts";
import { createWebDavMount, withWebDavParent } from "./webdav/mount.ts";

/** Creates the request handlers of the main port and the S3 port. Errors: invalidArgument (wrong configuration). */
export function createHttpHandlers(
  gateway: Gateway,
  config: HttpConfig,
  deps: HttpDeps,
): Readonly<Record<"drive" | "s3", HttpHandler>> {
  const connect = createConnectMount(gateway, config, deps.logger);
  const sync = createSyncMount(gateway, deps.logger);
  const mounts: Mounts = [
    ["/api/", createRoutesMount(gateway)],
    ["/s/", createLinkMount(gateway, config, deps)],
    ...connectPrefixes.map((prefix) => [prefix, connect] as const),
    ["/dav/", createWebDavMount(gateway)],
    ...syncPrefixes.map((prefix) => [prefix, sync] as const),
    ["/", withWebDavParent(gateway, createPageMount(gateway, config, deps))],
  ];
  const serving = createServing(config, { ...deps, onFailure: () => gateway.failures.noteFailure() });
  const hostNames = [config.publicAddress?.origin ?? "", config.s3PublicUrl].flatMap(
    (url) => URL.parse(url)?.hostname ?? [],
  );
  return { drive: serveMounts(mounts, serving), s3: servePort(createS3Mount(gateway, hostNames), serving) };
}
