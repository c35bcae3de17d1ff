const scriptPath = new URL(import.meta.url).pathname;

/**
 * The path of the web app in this browser, with slashes at both ends. It is "/" unless a proxy adds a prefix such as
 * "/drive/". It needs no configuration, because it is derived from the URL of this script (`<path>assets/...`).
 */
export const appPath = import.meta.env.DEV ? "/" : scriptPath.slice(0, scriptPath.lastIndexOf("assets/"));

const linkPath = /^s\/[^/]+/.exec(location.pathname.slice(appPath.length))?.[0];

/** Whether this is the page of a public link. Its visitors have no account, and can either read or upload. */
export const isLinkPage = linkPath !== undefined;

/** The prefix of all URLs on this page. For a public link, the gateway serves the permitted API calls below its URL. */
export const basePath = isLinkPage ? `${appPath}${linkPath}/` : appPath;

/**
 * The header that identifies the web app when the browser sends no `Sec-Fetch-Site`, for example over plain HTTP. Every
 * request that changes data must include it.
 */
export const pageMark = ["X-Holdfast-Page", "1"] as const;

/** Returns the URL for a path of the gateway such as "api/v1/files". */
export function gatewayUrl(path: string): string {
  return `${basePath}${path}`;
}
