/**
 * The Drive's path in this browser, with slashes at both ends: "/" or, behind a proxy, for example "/drive/". It is
 * derived from the script's own URL (`<base>/assets/...`), so it needs no configuration.
 */
const drivePath = import.meta.env.DEV ? "/" : new URL("../", import.meta.url).pathname;

const linkPath = /^s\/[^/]+/.exec(location.pathname.slice(drivePath.length))?.[0];

/** Whether this is the public page of a link. Its visitor has no account, and can only read or only upload. */
export const isLinkPage = linkPath !== undefined;

/** The prefix of all URLs of this page. Gateways serve the part of the API that a link allows below the link's URL. */
export const basePath = isLinkPage ? `${drivePath}${linkPath}/` : drivePath;

/**
 * The header that identifies the web app if the browser sends no `Sec-Fetch-Site`, as over plain HTTP. Every request
 * that changes something must carry it.
 */
export const pageMark = ["X-Holdfast-Page", "1"] as const;

/** Returns the URL for a path of the gateway such as "api/v1/files". */
export function gatewayUrl(path: string): string {
  return `${basePath}${path}`;
}
