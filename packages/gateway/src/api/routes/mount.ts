import type { Permission } from "../../auth/policy.ts";
import type { Gateway } from "../../gateway.ts";
import { sendError, unknownUrl } from "../../http/error-response.ts";
import { refuseMethod, type Exchange } from "../../http/exchange.ts";
import type { Mount } from "../../http/http-handler.ts";
import { getArchive, postArchive } from "./archive-routes.ts";
import { postBackup } from "./backup-route.ts";
import { getLogo } from "./branding-routes.ts";
import { getContent, getContentByPath, getRanges } from "./download-route.ts";
import { getClusterMetrics, getMetricsToken } from "./health-routes.ts";
import { beginSingleSignOn, endProviderSessions, finishSingleSignOn } from "./single-sign-on-routes.ts";
import { documentRoute, getCapabilities, getThumbnail, getVideo } from "./thumbnail-route.ts";
import { putDelta, putFile, putImportedPart, putPart } from "./upload-routes.ts";

interface Route {
  readonly name: string;
  readonly requires: Permission;
  /** Whether guests may use the route. The default is false. */
  readonly isOpenToGuests?: boolean;
  readonly methods: readonly string[];
  readonly pattern: RegExp;
  /** `groups` are the capture groups of the pattern. */
  readonly serve: (gateway: Gateway, exchange: Exchange, groups: readonly string[]) => Promise<void>;
}

/** Returns the route that reads `/api/v1/files/<entryId>/<resource>`. */
function fileRoute(name: string, resource: string, serve: Route["serve"]): Route {
  const pattern = new RegExp(`^/api/v1/files/([^/]+)/${resource}$`);
  return { name, requires: "read", isOpenToGuests: true, methods: ["GET", "HEAD"], pattern, serve };
}

/** All plain HTTP routes. */
export const apiRoutes: readonly Route[] = [
  {
    name: "PutFile",
    requires: "write",
    isOpenToGuests: true,
    methods: ["PUT"],
    pattern: /^\/api\/v1\/files$/,
    serve: putFile,
  },
  {
    name: "PutPart",
    requires: "write",
    isOpenToGuests: true,
    methods: ["PUT"],
    pattern: /^\/api\/v1\/uploads\/([^/]+)\/parts\/([^/]+)$/,
    serve: putPart,
  },
  {
    name: "PutDelta",
    requires: "write",
    isOpenToGuests: true,
    methods: ["PUT"],
    pattern: /^\/api\/v1\/uploads\/([^/]+)\/deltas\/([^/]+)$/,
    serve: putDelta,
  },
  {
    name: "PutImportedPart",
    requires: "purge",
    methods: ["PUT"],
    pattern: /^\/api\/v1\/imported-parts$/,
    serve: putImportedPart,
  },
  {
    name: "PostArchive",
    requires: "read",
    isOpenToGuests: true,
    methods: ["POST"],
    pattern: /^\/api\/v1\/archives$/,
    serve: postArchive,
  },
  {
    name: "GetArchive",
    requires: "read",
    isOpenToGuests: true,
    methods: ["GET", "HEAD"],
    pattern: /^\/api\/v1\/archives\/([0-9a-f]{32})(?:\/[^/]*)?$/,
    serve: getArchive,
  },
  fileRoute("GetContent", "content", getContent),
  fileRoute("GetRanges", "ranges", getRanges),
  {
    name: "GetContentByPath",
    requires: "read",
    isOpenToGuests: true,
    methods: ["GET", "HEAD"],
    pattern: /^\/api\/v1\/content$/,
    serve: getContentByPath,
  },
  fileRoute("GetThumbnail", "thumbnail", getThumbnail),
  fileRoute("GetTags", "tags", documentRoute("tags")),
  fileRoute("GetText", "text", documentRoute("text")),
  fileRoute("GetPages", "pages", documentRoute("pages")),
  fileRoute("GetVideo", "video", getVideo),
  fileRoute("GetZipContents", "contents", documentRoute("contents")),
  { name: "GetLogo", requires: "nobody", methods: ["GET", "HEAD"], pattern: /^\/api\/v1\/logo$/, serve: getLogo },
  {
    name: "BeginSingleSignOn",
    requires: "nobody",
    methods: ["GET"],
    pattern: /^\/api\/v1\/sign-in$/,
    serve: beginSingleSignOn,
  },
  {
    name: "FinishSingleSignOn",
    requires: "nobody",
    methods: ["GET"],
    pattern: /^\/api\/v1\/sign-in\/callback$/,
    serve: finishSingleSignOn,
  },
  {
    name: "EndProviderSessions",
    requires: "nobody",
    methods: ["POST"],
    pattern: /^\/api\/v1\/sign-in\/ended$/,
    serve: endProviderSessions,
  },
  {
    name: "GetCapabilities",
    requires: "read",
    isOpenToGuests: true,
    methods: ["GET"],
    pattern: /^\/api\/v1\/capabilities$/,
    serve: getCapabilities,
  },
  {
    name: "PostBackup",
    requires: "confirmedAdministrator",
    methods: ["POST"],
    pattern: /^\/api\/v1\/backups$/,
    serve: postBackup,
  },
  // This route checks the metrics token instead of a session.
  {
    name: "GetClusterMetrics",
    requires: "nobody",
    methods: ["GET"],
    pattern: /^\/api\/v1\/metrics$/,
    serve: getClusterMetrics,
  },
  {
    name: "GetMetricsToken",
    requires: "administrator",
    methods: ["GET"],
    pattern: /^\/api\/v1\/metrics\/token$/,
    serve: getMetricsToken,
  },
];

/** Serves the plain HTTP routes. */
export function createRoutesMount(gateway: Gateway): Mount {
  const routeAt = (path: string) => apiRoutes.find(({ pattern }) => pattern.test(path));
  return {
    nameOf: (path) => routeAt(path)?.name ?? "unknown",

    async authenticate({ request, url, info, scope }) {
      const route = routeAt(url.pathname);
      if (route === undefined || route.requires === "nobody" || !route.methods.includes(request.method ?? ""))
        return undefined;
      const { token, ip } = info;
      const { requires: permission, isOpenToGuests = false } = route;
      const caller = await gateway.sessions.authorise({ token, ip, permission, isOpenToGuests }, scope);
      info.onSignedIn(caller);
      return caller;
    },

    async serve(exchange) {
      const { request, url } = exchange;
      const route = routeAt(url.pathname);
      if (route === undefined) throw unknownUrl();
      if (!route.methods.includes(request.method ?? "")) return refuseMethod(exchange, route.methods);
      return route.serve(gateway, exchange, route.pattern.exec(url.pathname)?.slice(1) ?? []);
    },

    sendError,
  };
}
