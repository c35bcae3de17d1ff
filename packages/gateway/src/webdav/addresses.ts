/** Converts the URLs in requests to file paths, and builds the URLs in responses from file names. */
import { HoldfastError, normaliseName, phrase } from "@holdfast/base";
import { header, type Exchange } from "../http/exchange.ts";
import { pathInside } from "../http/public-address.ts";
import type { DavRequest, Place } from "./dialect.ts";
import { DavError } from "./errors.ts";
import { fromExplorerName, isExplorer, toExplorerName } from "./explorer.ts";

/**
 * Splits a raw URL path, such as `Exchange.sentPath`, into decoded names and skips empty names. Throws
 * `invalidArgument` for ".", "..", an encoded slash, NUL, a fragment, or invalid UTF-8.
 */
export function namesOf(sentPath: string): string[] {
  if (/[#?]/.test(sentPath)) throw badAddress('"#" and "?" in a name must be percent-encoded');
  return sentPath
    .split("/")
    .filter((segment) => segment !== "")
    .map(decodeName);
}

function decodeName(segment: string): string {
  let name: string;
  try {
    // Node reads headers as Latin-1, and some clients send UTF-8 without percent-encoding it.
    name = decodeURIComponent(segment.replace(/[\u0080-\u00ff]/g, (byte) => `%${byte.charCodeAt(0).toString(16)}`));
  } catch {
    throw badAddress("it is not percent-encoded UTF-8");
  }
  if (name === "." || name === "..") throw badAddress(`"${name}" is not allowed as a name`);
  if (name.includes("/") || name.includes("\0")) throw badAddress("a name cannot contain a slash or NUL");
  return name;
}

function badAddress(reason: string): HoldfastError {
  return new HoldfastError("invalidArgument", `The URL is not valid: ${reason}. Nothing was changed.`);
}

/** Resolves the request's own URL. Throws `notFound` or any error of `namesOf`. */
export function placeOf(request: DavRequest): Place {
  const place = placeAt(request, request.exchange.sentPath);
  if (place === undefined) throw new HoldfastError("notFound", phrase("There is nothing at this address."));
  return place;
}

function placeAt({ exchange, dialect, caller }: DavRequest, sentPath: string): Place | undefined {
  const sent = namesOf(sentPath);
  const rootDepth = dialect.rootDepthOf(sent, caller);
  if (rootDepth === undefined) return undefined;
  const below = sent.slice(rootDepth);
  const names = (isExplorer(exchange) ? below.map(fromExplorerName) : below).map(normaliseName);
  const path = `/${names.join("/")}`;
  const name = names.pop();
  const rootHref = hrefOf(exchange, sent.slice(0, rootDepth));
  return {
    path,
    target: name === undefined ? undefined : { parent: { path: `/${names.join("/")}` }, name },
    // Keep the client's spelling of the names in the href, because the client compares hrefs to find the requested
    // folder in a listing.
    href: [rootHref, ...below.map(encodeURIComponent)].join("/"),
    rootHref,
  };
}

/** Returns the path of the folder that contains a path. The top folder is its own parent. */
export function parentPathOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/")) || "/";
}

/** Returns the href of a path below the gateway's base path, in the form of `Place.href`. */
export function hrefOf({ basePath }: Exchange, names: readonly string[]): string {
  // Nextcloud's Android app does not recognise its user name if "@" is encoded as "%40".
  return xmlSafePath(basePath) + names.map(encodeURIComponent).join("/").replaceAll("%40", "@");
}

/** Percent-encodes "&", so that a URL path can be written into XML without escaping. */
export function xmlSafePath(path: string): string {
  return path.replaceAll("&", "%26");
}

/** Returns the function that encodes a file or folder name in a URL for this client. */
export function nameEncoderFor(exchange: Exchange): (name: string) => string {
  return isExplorer(exchange) ? (name) => encodeURIComponent(toExplorerName(name)) : encodeURIComponent;
}

/**
 * Converts a URL or an absolute path from a header to the form of `Exchange.sentPath`. Returns undefined if it is on
 * another server. Errors: invalidArgument.
 */
export function sentPathOf(exchange: Exchange, reference: string): string | undefined {
  const [, scheme, authority = "", path] = /^(?:([a-z][a-z0-9+.-]*):\/\/([^/]*))?(\/.*)?$/is.exec(reference) ?? [];
  if (scheme === undefined && (path === undefined || path.startsWith("//")))
    throw badAddress("it must be a full URL or an absolute path");
  if (scheme !== undefined && !isThisServer(exchange, URL.parse(`${scheme}://${authority}`))) return undefined;
  return pathInside(path ?? "/", exchange.basePath);
}

/**
 * Whether a URL points to this server. The comparison is lenient, because a proxy may terminate TLS, drop the port from
 * `Host`, or replace `Host` with its own name.
 */
function isThisServer({ request, info }: Exchange, url: URL | null): boolean {
  if (url === null || !/^https?:$/.test(url.protocol)) return false;
  const hosts = [header(request, "host"), header(request, "x-forwarded-host"), URL.parse(info.webAppUrl)?.host];
  return hosts.some((host) => {
    const own = host === undefined ? null : URL.parse(`${url.protocol}//${host}`);
    return own?.hostname === url.hostname && (own.port === "" || own.port === url.port);
  });
}

/**
 * Resolves a URL or an absolute path. Returns undefined if it is outside the caller's files. Errors: invalidArgument.
 */
export function placeNamed(request: DavRequest, reference: string): Place | undefined {
  const sentPath = sentPathOf(request.exchange, reference);
  return sentPath === undefined ? undefined : placeAt(request, sentPath);
}

/**
 * Resolves the `Destination` header. Errors: invalidArgument, denied, 502 (another server). Source: RFC 4918 section
 * 10.3.
 */
export function destinationOf(request: DavRequest): Place {
  const reference = header(request.exchange.request, "destination");
  if (reference === undefined)
    throw new DavError(400, "The request requires a Destination header. Nothing was changed.");
  const sentPath = sentPathOf(request.exchange, reference);
  if (sentPath === undefined) {
    const advice = "If this server is behind a proxy, its administrator must set --public-url.";
    throw new DavError(502, `The destination is on another server. Nothing was changed. ${advice}`);
  }
  const place = placeAt(request, sentPath);
  if (place !== undefined) return place;
  throw new HoldfastError("denied", phrase("The destination is outside your files. Nothing was changed."));
}
