/**
 * Parses the URL of an S3 request. Apart from a leading slash, keys are never normalised: `a//b` and `a/../b` are not
 * the same as `a/b` and `b`.
 */
import { invalidArgument, S3Error } from "./errors.ts";

export interface Address {
  /** The host with its port, as the client wrote it. */
  readonly host: string;
  /** The path as it was sent, without the query. */
  readonly sentPath: string;
  /** Whether the host names the bucket, so that the whole path is the key. */
  readonly isHostStyle: boolean;
  /** Empty if the request addresses the service itself. */
  readonly bucket: string;
  /** Empty if the request addresses a bucket or the service. */
  readonly key: string;
  /** The decoded query. A parameter without a value maps to the empty string. */
  readonly query: ReadonlyMap<string, string>;
  /** A parameter that appears more than once. Such a request must be refused. */
  readonly repeatedParameter?: string | undefined;
}

type Query = Pick<Address, "query" | "repeatedParameter">;

const noQuery: Query = { query: new Map() };

/**
 * Returns the domains whose subdomains are treated as bucket names, longest first. `s3.NAME` is included because
 * proxies commonly use that host name. There is no ambiguity, because "s3" is too short to be a bucket name.
 */
export function serviceNamesOf(ownNames: readonly string[]): readonly string[] {
  return [...ownNames, "localhost"].flatMap((name) => [`s3.${name}`, name]).sort((a, b) => b.length - a.length);
}

/** Parses a request's target in path style or host style. Errors: InvalidURI. */
export function parseAddress(host: string, target: string, serviceNames: readonly string[]): Address {
  const mark = target.indexOf("?");
  const sentPath = mark < 0 ? target : target.slice(0, mark);
  if (!sentPath.startsWith("/")) throw invalidUri();
  const query = mark < 0 ? noQuery : readQuery(target.slice(mark + 1));
  const path = percentDecoded(sentPath.slice(1));
  const hostBucket = bucketOfHost(host, serviceNames);
  if (hostBucket !== undefined)
    return { host, sentPath, isHostStyle: true, bucket: hostBucket, key: keyOf(path), ...query };
  if (path.startsWith("/")) throw invalidUri();
  return { host, sentPath, isHostStyle: false, ...splitPath(path), ...query };
}

/** Splits "bucket/key" at its first slash. */
export function splitPath(path: string): Pick<Address, "bucket" | "key"> {
  const slash = path.indexOf("/");
  return slash < 0 ? { bucket: path, key: "" } : { bucket: path.slice(0, slash), key: keyOf(path.slice(slash + 1)) };
}

/**
 * Returns the key, prefix or marker that a client means. Some apps begin their keys with a slash, and rely on servers
 * such as MinIO to drop it. A lone "/" is left as it is, because an empty key or prefix stands for the whole bucket.
 */
export function keyOf(sent: string): string {
  return sent.length > 1 && sent.startsWith("/") ? sent.slice(1) : sent;
}

/** Returns a host without its port. */
export function hostNameOf(host: string): string {
  return host.replace(/:\d*$/, "");
}

function bucketOfHost(host: string, serviceNames: readonly string[]): string | undefined {
  const name = hostNameOf(host).toLowerCase();
  for (const service of serviceNames) {
    if (name === service) return undefined;
    if (name.endsWith(service) && name.at(-service.length - 1) === ".") return name.slice(0, -service.length - 1);
  }
  return undefined;
}

/** Parses a query such as `a=1&b`. Errors: InvalidURI, InvalidArgument (a parameter appears twice). */
export function parseQuery(text: string): ReadonlyMap<string, string> {
  const { query, repeatedParameter } = readQuery(text);
  if (repeatedParameter !== undefined) throw repeatedParameterError(repeatedParameter);
  return query;
}

/** Returns the error for a query parameter that appears more than once. */
export function repeatedParameterError(name: string): S3Error {
  return invalidArgument(name, undefined, `The parameter "${name}" appears twice. Nothing was changed.`);
}

function readQuery(text: string): Query {
  const query = new Map<string, string>();
  let repeatedParameter: string | undefined;
  for (const pair of text.replaceAll("+", " ").split("&")) {
    if (pair === "") continue;
    const equals = pair.indexOf("=");
    const name = percentDecoded(equals < 0 ? pair : pair.slice(0, equals));
    if (query.has(name)) repeatedParameter = name;
    query.set(name, equals < 0 ? "" : percentDecoded(pair.slice(equals + 1)));
  }
  return { query, repeatedParameter };
}

/**
 * Percent-decodes request text in which each character represents one byte. Throws `InvalidURI` if the result is not
 * valid UTF-8.
 */
export function percentDecoded(text: string): string {
  if (!/[%\u0080-\u00ff]/.test(text)) return text;
  try {
    return decodeURIComponent(text.replace(/[\u0080-\u00ff]/g, escaped));
  } catch {
    throw invalidUri();
  }
}

/** Encodes everything but letters, digits and `-._~`, as Signature V4 does. */
export function percentEncoded(text: string): string {
  return /^[\w.~-]*$/.test(text) ? text : encodeURIComponent(text).replace(/[!'()*]/g, escaped);
}

/** Like `percentEncoded`, but keeps slashes. */
export function percentEncodedPath(path: string): string {
  return /^[\w.~/-]*$/.test(path) ? path : percentEncoded(path).replaceAll("%2F", "/");
}

function escaped(character: string): string {
  return `%${character.charCodeAt(0).toString(16).toUpperCase()}`;
}

function invalidUri(): S3Error {
  return new S3Error("InvalidURI", "The URL path must be /bucket/key in percent-encoded UTF-8. Nothing was changed.");
}
