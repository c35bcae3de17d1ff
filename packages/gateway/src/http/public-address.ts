import { HoldfastError } from "@holdfast/base";

/** The URL at which users reach the web app (`--public-url`). */
export interface PublicAddress {
  /** For example "https://drive.example.org". */
  readonly origin: string;
  /** The path of the web app, with slashes at both ends, such as "/" or "/drive/". */
  readonly basePath: string;
  readonly isSecure: boolean;
}

/** The gateway's own routes. None of them can be the base path, because `pathInside` could not tell the two apart. */
const ownPaths =
  /^\/(api|approve|assets|admin|dav|wopi|mcp|f|help|s|trash|signin|setup|invite|reset|forgotten|healthz|readyz|metrics|ocs|[^/]*\.php|holdfast\.[^/]*)\//;

/** Parses a public URL; undefined if the text is empty. Errors: invalidArgument. */
export function parsePublicUrl(text: string): PublicAddress | undefined {
  if (text === "") return undefined;
  const url = URL.parse(text);
  const isWeb = url?.protocol === "https:" || url?.protocol === "http:";
  if (url === null || !isWeb || url.search !== "" || url.hash !== "" || url.username !== "") {
    throw new HoldfastError(
      "invalidArgument",
      `"${text}" is not a valid public URL. Nothing was started. Set --public-url to a URL such as https://drive.example.org.`,
    );
  }
  const basePath = `${url.pathname.replace(/\/+$/, "")}/`;
  if (ownPaths.test(basePath)) {
    throw new HoldfastError(
      "invalidArgument",
      `Holdfast uses the path ${basePath} for its own pages. Nothing was started. Choose another path for --public-url.`,
    );
  }
  return { origin: url.origin, basePath, isSecure: url.protocol === "https:" };
}

/** Formats the URL without a trailing slash. */
export function linkTo({ origin, basePath }: PublicAddress): string {
  return `${origin}${basePath.slice(0, -1)}`;
}

/** Removes the base path from a request's path, unless the proxy has removed it already. */
export function pathInside(pathname: string, basePath: string): string {
  return basePath !== "/" && pathname.startsWith(basePath) ? pathname.slice(basePath.length - 1) : pathname;
}
