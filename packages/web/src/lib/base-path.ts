/**
 * The Drive's path in this browser, with slashes at both ends: "/" or, behind a proxy, for example "/drive/". It is
 * derived from the script's own URL (`<base>/assets/...`), so it needs no configuration.
 */
const drivePath = import.meta.env.DEV ? "/" : new URL("../", import.meta.url).pathname;

const linkPath = /^s\/[^/]+/.exec(location.pathname.slice(drivePath.length))?.[0];

/** This is the public page of a link. Its visitor has no account, and can only read or only upload. */
export const isLinkPage = linkPath !== undefined;

/** What all addresses of this page begin with. Below a link's address, gateways repeat the part of the API that it allows. */
export const basePath = isLinkPage ? `${drivePath}${linkPath}/` : drivePath;

/**
 * Identifies our page to the gateway if the browser sends no `Sec-Fetch-Site` (plain HTTP). Send it with every change.
 */
export const pageMark = ["X-Holdfast-Page", "1"] as const;

/** Returns the URL for a path of the gateway such as "api/v1/files". */
export function gatewayUrl(path: string): string {
  return `${basePath}${path}`;
}
