/** Reads the headers of a request, and decides which headers a write may have. */
import type { IncomingMessage } from "../http/exchange.ts";
import { notImplemented, S3Error } from "./errors.ts";

/** Headers by their lower-case names. Each character of a value is one byte. */
export type S3Headers = Readonly<Record<string, string | undefined>>;

/** The header with which a write asks for server-side encryption, and with which a response reports it. */
export const encryptionHeader = "x-amz-server-side-encryption";

/** Whether a presigned URL may carry this header in its query. `name` is in lower case. */
export function isHeaderInQuery(name: string): boolean {
  return name.startsWith("x-amz-") || name === "content-type" || name === "content-md5";
}

/**
 * Merges the request's headers with the headers in its query. The query takes precedence, because it is signed. Errors:
 * InvalidArgument.
 */
export function headersOf(request: IncomingMessage, query: ReadonlyMap<string, string>): S3Headers {
  // The cast is safe because Node represents only Set-Cookie as a list.
  const sent = request.headers as S3Headers;
  let merged: Record<string, string | undefined> | undefined;
  for (const [parameter, value] of query) {
    const name = parameter.toLowerCase();
    if (!isHeaderInQuery(name)) continue;
    merged ??= { ...sent };
    merged[name] = headerValueOf(name, value);
  }
  return merged ?? sent;
}

/**
 * Converts text from a query or a form to a header value. Throws `InvalidArgument` if the name or the text contains a
 * character that HTTP does not allow in a header.
 */
export function headerValueOf(name: string, text: string): string {
  const value = Buffer.from(text).toString("latin1");
  if (/^[\w!#$%&'*+.^`|~-]+$/.test(name) && /^[\t -~\u0080-\u00ff]*$/.test(value)) return value;
  throw new S3Error(
    "InvalidArgument",
    `"${name}" contains characters that are not allowed in a header. Nothing was changed.`,
  );
}

/**
 * These headers are always allowed. Some of them only describe the client, and the others are supported by every
 * operation that they apply to.
 */
const alwaysAllowed = new RegExp(
  `^x-amz-(?:${[
    "date|content-sha256|algorithm|credential|expires|signedheaders|signature|security-token",
    "decoded-content-length|trailer|sdk-checksum-algorithm|checksum-.+|mp-object-size",
    "meta-.+|tagging|metadata-directive|tagging-directive|bypass-governance-retention",
    "user-agent|api-version|te|cf-id|request-payer|object-annotation-directive",
  ].join("|")})$`,
);

/** These header values are accepted, because they request behaviour that Holdfast provides by default. */
const allowedValues = new Map([
  ["x-amz-acl", ["", "private", "bucket-owner-read", "bucket-owner-full-control"]],
  ["x-amz-storage-class", ["", "STANDARD"]],
  ["x-amz-object-ownership", ["BucketOwnerEnforced", "BucketOwnerPreferred"]],
  ["x-amz-bucket-namespace", ["global"]],
  ["x-amz-object-lock-legal-hold", ["OFF"]],
  ["x-amz-server-side-encryption-bucket-key-enabled", ["false"]],
]);

/** The standard HTTP headers that change the meaning of a write. */
const meaningfulInHttp = new Set(["if-match", "if-none-match", "if-unmodified-since", "content-range"]);

/**
 * Throws NotImplemented if a write request contains a header that the operation does not support and that could change
 * the request's meaning. This includes unknown `x-amz-` headers, because Amazon keeps adding new ones and ignoring them
 * can destroy data. For example, a server that ignored Amazon's append header would overwrite the object instead of
 * appending to it.
 */
export function requireSupportedHeaders(headers: S3Headers, extraHeaders: readonly string[] = []): void {
  for (const name in headers) {
    if (name.startsWith("x-amz-") ? alwaysAllowed.test(name) : !meaningfulInHttp.has(name)) continue;
    if (extraHeaders.includes(name)) continue;
    const values = allowedValues.get(name);
    if (values === undefined) throw unsupportedHeader(name);
    if (!values.includes(headers[name] ?? "")) throw notImplemented(`${name}: ${headers[name]}`);
  }
}

function unsupportedHeader(name: string): S3Error {
  if (name.includes("-encryption-customer-")) return unsupportedKeys("customer-provided keys (SSE-C)");
  if (name.startsWith(`${encryptionHeader}-`)) return unsupportedKeys("KMS keys (SSE-KMS)");
  return notImplemented(`The header ${name}`);
}

/** Returns the error for a kind of server-side encryption that Holdfast does not support. */
export function unsupportedKeys(keys: "KMS keys (SSE-KMS)" | "customer-provided keys (SSE-C)"): S3Error {
  return new S3Error(
    "NotImplemented",
    `Encryption with ${keys} is not implemented. Encrypt the data in your client, or ask for AES256 (SSE-S3), which works if all machines are encrypted. Nothing was changed.`,
  );
}

/**
 * Refuses a read that supplies a customer encryption key, because Holdfast never encrypts objects with such a key.
 * Errors: NotImplemented.
 */
export function requireNoCustomerKey(headers: S3Headers): void {
  const name = "x-amz-server-side-encryption-customer-algorithm";
  if (headers[name] !== undefined) throw unsupportedHeader(name);
}
