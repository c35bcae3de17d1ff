/** Reads the headers of a request, and decides which headers a write may have. */
import type { IncomingMessage } from "../http/exchange.ts";
import { invalidArgument, notImplemented, S3Error } from "./errors.ts";

/** Headers by their lower-case names. Each character of a value is one byte. */
export type S3Headers = Readonly<Record<string, string | undefined>>;

/** The header with which a write asks for server-side encryption, and with which a response reports it. */
export const encryptionHeader = "x-amz-server-side-encryption";
const customerAlgorithmHeader = `${encryptionHeader}-customer-algorithm`;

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
  throw invalidArgument(
    name,
    text,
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
    "website-redirect-location|expected-bucket-owner|source-expected-bucket-owner",
    "user-agent|api-version|te|cf-id|request-payer|(?:object-)?annotation-directive",
  ].join("|")})$`,
);

/**
 * Amazon's storage classes. Holdfast stores every object as `STANDARD`, which is what the other classes offer without
 * their reduced redundancy, delays or minimum durations.
 */
const storageClasses = `STANDARD REDUCED_REDUNDANCY STANDARD_IA ONEZONE_IA INTELLIGENT_TIERING GLACIER GLACIER_IR
  DEEP_ARCHIVE EXPRESS_ONEZONE OUTPOSTS SNOW`.split(/\s+/);

/** These header values are accepted, because they ask for no more than Holdfast provides by default. */
const allowedValues = new Map([
  // Some clients repeat the ACL in every request of an upload. Operations that set an ACL list this header themselves.
  ["x-amz-acl", ["", "private", "public-read", "bucket-owner-read", "bucket-owner-full-control"]],
  ["x-amz-storage-class", ["", ...storageClasses]],
  ["x-amz-bucket-namespace", ["global"]],
  ["x-amz-object-lock-legal-hold", ["OFF"]],
  ["x-amz-server-side-encryption-bucket-key-enabled", ["false", "true"]],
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
    if (values === undefined) throw contradictionIn(headers) ?? unsupportedHeader(name);
    if (!values.includes(headers[name] ?? "")) throw unsupportedValue(name, headers[name] ?? "");
  }
}

function unsupportedValue(name: string, value: string): S3Error {
  if (name !== "x-amz-storage-class") return notImplemented(`${name}: ${value}`, { Header: name });
  return new S3Error("InvalidStorageClass", `"${value}" is not a storage class. Use STANDARD. Nothing was changed.`);
}

/** Returns the error for encryption headers that no server could obey, as opposed to those that Holdfast lacks. */
function contradictionIn(headers: S3Headers): S3Error | undefined {
  const invalid = (problem: string) =>
    invalidArgument(encryptionHeader, headers[encryptionHeader], `${problem}. Nothing was changed.`);
  const algorithm = headers[encryptionHeader];
  const customerAlgorithm = headers[customerAlgorithmHeader];
  if (algorithm !== undefined && customerAlgorithm !== undefined)
    return invalid(`${encryptionHeader} can't be combined with customer-provided keys`);
  if (headers[`${encryptionHeader}-customer-key`] !== undefined && customerAlgorithm === undefined)
    return invalid(`A customer-provided key needs ${customerAlgorithmHeader}`);
  if (headers[`${encryptionHeader}-aws-kms-key-id`] !== undefined && algorithm?.startsWith("aws:kms") !== true)
    return invalid(`KMS keys need ${encryptionHeader}: aws:kms, which Holdfast does not support`);
  return undefined;
}

function unsupportedHeader(name: string): S3Error {
  if (name.includes("-encryption-customer-")) return unsupportedKeys("customer-provided keys (SSE-C)");
  if (name.startsWith(`${encryptionHeader}-`)) return unsupportedKeys("KMS keys (SSE-KMS)");
  return notImplemented(`The header ${name}`, { Header: name });
}

/** Returns the error for a kind of server-side encryption that Holdfast does not support. */
export function unsupportedKeys(keys: "KMS keys (SSE-KMS)" | "customer-provided keys (SSE-C)"): S3Error {
  return new S3Error(
    "NotImplemented",
    `Encryption with ${keys} is not implemented. Encrypt the data in your client, or ask for AES256 (SSE-S3), which works if all machines are encrypted. Nothing was changed.`,
  );
}

/**
 * Refuses a read that names an encryption key, because Holdfast never encrypts objects with a customer's key or a KMS
 * key. Errors: NotImplemented, InvalidArgument.
 */
export function requireNoEncryptionKey(headers: S3Headers): void {
  if (headers[customerAlgorithmHeader] !== undefined) throw unsupportedHeader(customerAlgorithmHeader);
  if (headers[encryptionHeader]?.startsWith("aws:kms") === true)
    throw new S3Error("InvalidArgument", `A read can't ask for a KMS key. Remove the header ${encryptionHeader}.`);
}

/**
 * The request headers that decide whose bucket a URL refers to. Bucket names are unique only within an account, so a
 * cache that ignored them would let anyone with a key put their own content behind a public URL.
 */
export const bucketSelectingHeaders = "Authorization, X-Forwarded-Host";
