import { isPagePath } from "@holdfast/base";
import type { Gateway } from "../gateway.ts";
import { sendError } from "../http/error-response.ts";
import { redirectWithinSite, refuseMethod } from "../http/exchange.ts";
import type { HttpConfig } from "../http/http-config.ts";
import type { HttpDeps, Mount } from "../http/http-handler.ts";
import { passkeyDocuments, sendDocument } from "../http/public-documents.ts";
import { isHealthCheck } from "../http/request-log.ts";
import { StaticRoute, type PageAdditions } from "../http/static-route.ts";
import { trustDocuments } from "../http/tls/trust-page.ts";
import { brandingOfPage } from "./routes/branding-routes.ts";
import { serveHealth } from "./routes/health-routes.ts";

const clientPaths = ["/install.sh", "/install.ps1", "/holdfast-client.tgz"];

/**
 * Serves everything that needs no sign-in: the files of the web app and the client, health checks, and documents derived
 * from the settings.
 */
export function createPageMount(gateway: Gateway, config: HttpConfig, { clock, metrics }: HttpDeps): Mount {
  const { publicAddress, tls } = config;
  const page = new StaticRoute(config.webDirectory, clock);
  const documents = new Map([...passkeyDocuments(publicAddress), ...trustDocuments(tls?.authority, publicAddress)]);
  return {
    nameOf: (path) => (isHealthCheck(path) ? path : "page"),
    authenticate: async () => undefined,

    async serve(exchange) {
      const { request, response, url } = exchange;
      const path = url.pathname;
      if (request.method !== "GET" && request.method !== "HEAD") return refuseMethod(exchange, ["GET", "HEAD"]);
      // Relative URLs in the web app's HTML only work if its URL ends with a slash.
      if (`${path}/` === publicAddress?.basePath)
        return void response.writeHead(308, { Location: `${path}/`, "Content-Length": 0 }).end();
      if (isHealthCheck(path)) return serveHealth(gateway, metrics, { path, response });
      if (isStatusBelowPage(path)) return redirectWithinSite(exchange, 301, "status.php");
      if (clientPaths.includes(path)) return (await import("../http/client-files.ts")).sendClientFile(exchange);
      const document = documents.get(path);
      if (document !== undefined) return sendDocument(request, response, document);
      return page.serve(exchange, () => additionsOf(gateway));
    },

    sendError,
  };
}

/**
 * Whether a sync app looks for the server at a URL that its user has copied from the browser, such as "/f/12". After a
 * permanent redirect of this request, the app corrects the URL.
 */
function isStatusBelowPage(path: string): boolean {
  const page = /^(.+)\/status\.php$/.exec(path)?.[1];
  return page !== undefined && (isPagePath(page) || path.startsWith("/help/"));
}

/** Tells the web app about the organisation's name and logo, and whether there is an office server. */
async function additionsOf(gateway: Gateway): Promise<PageAdditions> {
  const branding = await brandingOfPage(gateway);
  const { office } = gateway.config;
  if (office === undefined) return branding;
  return {
    ...branding,
    head: `${branding.head}<meta name="office-server" />`,
    officeOrigin: new URL(office.url).origin,
  };
}
