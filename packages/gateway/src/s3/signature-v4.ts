/**
 * AWS Signature Version 4. Source: Amazon S3 API Reference, "Authenticating Requests (AWS Signature Version 4)". Every
 * region is accepted.
 */
import { createHmac, hash } from "node:crypto";
import { s3ClockSkewMsMax, secondMs } from "@holdfast/base";
import type { S3Key } from "../auth/s3-keys.ts";
import { hostNameOf, percentDecoded, percentEncoded, percentEncodedPath } from "./address.ts";
import { S3Error, type S3ErrorCode } from "./errors.ts";
import {
  isSameSignature,
  joinedValueOf,
  requireRecent,
  requireUnexpired,
  unsignedPayload,
  wrongSignature,
  type Claim,
  type SignatureChain,
  type SignedParts,
} from "./signature.ts";

/** The name of this signature version in requests. */
export const algorithmV4 = "AWS4-HMAC-SHA256";

const emptySha256 = hash("sha256", "");
const expiresSecondsMax = 7 * 24 * 3600;

interface Credential {
  readonly accessKeyId: string;
  /** For example "20130524/us-east-1/s3/aws4_request". */
  readonly scope: string;
}

interface StatedSignature {
  readonly credential: Credential;
  /** For example "20130524T000000Z". */
  readonly time: string;
  readonly signedHeaders: string;
  readonly signature: string;
  readonly contentSha256: string;
}

/**
 * Reads the signature in an `Authorization` header. Throws `AuthorizationHeaderMalformed`, `InvalidRequest` or any
 * error of `requireRecent`.
 */
export function headerClaimV4(parts: SignedParts, authorization: string, nowMs: number): Claim {
  const { headers } = parts;
  const credential = /[ ,]Credential=([^, ]+)/.exec(authorization)?.[1];
  const signedHeaders = /[ ,]SignedHeaders=([^, ]+)/.exec(authorization)?.[1];
  const signature = /[ ,]Signature=([^, ]+)/.exec(authorization)?.[1];
  if (credential === undefined || signedHeaders === undefined || signature === undefined)
    throw new S3Error("AuthorizationHeaderMalformed", "Authorization needs Credential, SignedHeaders and Signature.");
  const time = basicTimeOf(headers["x-amz-date"] ?? headers["date"] ?? "");
  requireRecent(parseBasicTime(time), nowMs);
  const hasBody = Number(headers["content-length"] ?? 0) > 0 || headers["transfer-encoding"] !== undefined;
  const contentSha256 = headers["x-amz-content-sha256"] ?? (hasBody ? undefined : emptySha256);
  if (contentSha256 === undefined)
    throw new S3Error("InvalidRequest", "A request with a body needs the header x-amz-content-sha256.");
  const parsed = parseCredential(credential, time, "AuthorizationHeaderMalformed");
  return claimOf(parts, { credential: parsed, time, signedHeaders, signature, contentSha256 });
}

/**
 * Reads the signature of a presigned URL. Errors: AuthorizationQueryParametersError, AccessDenied (the URL has expired
 * or is not valid yet).
 */
export function queryClaimV4(parts: SignedParts, nowMs: number): Claim {
  const code = "AuthorizationQueryParametersError";
  const { query } = parts.address;
  const required = (name: string): string => {
    const value = query.get(name);
    if (value === undefined) throw new S3Error(code, `A presigned URL requires ${name}.`);
    return value;
  };
  if (required("X-Amz-Algorithm") !== algorithmV4) throw new S3Error(code, `X-Amz-Algorithm must be ${algorithmV4}.`);
  const time = required("X-Amz-Date");
  const signedAtMs = parseBasicTime(time);
  const expires = required("X-Amz-Expires");
  if (Number.isNaN(signedAtMs)) throw new S3Error(code, "X-Amz-Date must look like 20130524T000000Z.");
  if (!/^-?\d+$/.test(expires) || Number(expires) > expiresSecondsMax)
    throw new S3Error(code, `X-Amz-Expires must be a number of at most ${expiresSecondsMax} seconds.`);
  if (signedAtMs > nowMs + s3ClockSkewMsMax) throw new S3Error("AccessDenied", "Request is not valid yet.");
  requireUnexpired(signedAtMs + Number(expires) * secondMs, nowMs);
  const signedHeaders = required("X-Amz-SignedHeaders");
  const isHashSigned = query.has("X-Amz-Content-Sha256") || signedHeaders.includes("x-amz-content-sha256");
  return claimOf(parts, {
    credential: parseCredential(required("X-Amz-Credential"), time, code),
    time,
    signedHeaders,
    signature: required("X-Amz-Signature"),
    contentSha256: (isHashSigned ? parts.headers["x-amz-content-sha256"] : undefined) ?? unsignedPayload,
  });
}

/** Reads the signature of a form's policy. Errors: InvalidArgument. */
export function policyClaimV4(stated: Readonly<Record<"credential" | "time" | "policy" | "signature", string>>): Claim {
  const { accessKeyId, scope } = parseCredential(stated.credential, stated.time, "InvalidArgument");
  return {
    accessKeyId,
    verify(key) {
      if (!isSameSignature(sign(signingKeyOf(key, scope), stated.policy), stated.signature)) throw wrongSignature();
      return { contentSha256: unsignedPayload };
    },
  };
}

function parseCredential(text: string, time: string, code: S3ErrorCode): Credential {
  const [, accessKeyId, scope] = /^(.+)\/(\d{8}\/[^/]*\/s3\/aws4_request)$/.exec(text) ?? [];
  if (accessKeyId !== undefined && scope?.slice(0, 8) === time.slice(0, 8)) return { accessKeyId, scope };
  throw new S3Error(code, "The credential must be KEY/DAY/REGION/s3/aws4_request, with the day of the request.");
}

const basicTime = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/;

/**
 * Converts a time to the ISO 8601 basic format, which signatures use. The conversion is needed for the `Date` header,
 * which contains an HTTP date. Returns an empty string if the text is not a time.
 */
function basicTimeOf(text: string): string {
  if (basicTime.test(text)) return text;
  const ms = Date.parse(text);
  return Number.isNaN(ms) ? "" : new Date(ms).toISOString().replace(/[-:]|\.\d+/g, "");
}

/**
 * The most recently parsed time. Requests that are signed in the same second have the same time, so it is parsed once.
 */
let lastParsed = { time: "", atMs: Number.NaN };

function parseBasicTime(time: string): number {
  if (time !== lastParsed.time) {
    const atMs = basicTime.test(time) ? Date.parse(time.replace(basicTime, "$1-$2-$3T$4:$5:$6Z")) : Number.NaN;
    lastParsed = { time, atMs };
  }
  return lastParsed.atMs;
}

function claimOf(parts: SignedParts, stated: StatedSignature): Claim {
  const { credential, time, signature, contentSha256 } = stated;
  const names = stated.signedHeaders.split(";");
  requireSigned(parts, names);
  return {
    accessKeyId: credential.accessKeyId,
    verify(key) {
      const signingKey = signingKeyOf(key, credential.scope);
      const context = `${time}\n${credential.scope}`;
      const { host, sentPath, query } = parts.address;
      const canonicalQuery = canonicalQueryOf(query);
      const stringToSign = (path: string, signedHost: string): string => {
        let canonical = `${parts.request.method}\n${path}\n${canonicalQuery}\n`;
        for (const name of names) canonical += `${name}:${name === "host" ? signedHost : valueOf(parts, name)}\n`;
        canonical += `\n${stated.signedHeaders}\n${contentSha256}`;
        const digest = hash("sha256", Buffer.from(canonical, "latin1"));
        return `${algorithmV4}\n${context}\n${digest}`;
      };
      const matches = (path: string, signedHost: string): boolean =>
        isSameSignature(sign(signingKey, stringToSign(path, signedHost)), signature);
      const path = percentEncodedPath(percentDecoded(sentPath));
      const isValid =
        matches(path, host) ||
        // Also try the path exactly as it was sent, because some clients sign that form instead of the canonical
        // encoding.
        (path !== sentPath && matches(sentPath, host)) ||
        otherSpellingsOfHost(parts).some((other) => matches(path, other));
      if (!isValid) throw wrongSignature({ StringToSign: stringToSign(path, host), SignatureProvided: signature });
      return { contentSha256, chain: chainOf(signingKey, context, signature) };
    },
  };
}

/**
 * Requires all `x-amz-*` headers to be signed. Otherwise anyone with a presigned upload URL could turn it into a copy
 * of any object.
 */
function requireSigned({ request }: SignedParts, names: readonly string[]): void {
  if (!names.includes("host")) throw new S3Error("AccessDenied", "The header Host must be signed.");
  for (const name in request.headers) {
    // The content hash has its own line in the canonical request, and CloudFront adds `x-amz-cf-id` after signing.
    if (!name.startsWith("x-amz-") || name === "x-amz-content-sha256" || name === "x-amz-cf-id") continue;
    if (!names.includes(name))
      throw new S3Error("AccessDenied", `The header ${name} is not signed. Nothing was changed.`, {
        HeadersNotSigned: name,
      });
  }
}

/**
 * Proxies remove these headers. If such a header is signed but missing, it is assumed to have had the value given here.
 */
const hopByHopValues = new Map([
  ["expect", "100-continue"],
  ["transfer-encoding", "chunked"],
]);

function valueOf(parts: SignedParts, name: string): string {
  return joinedValueOf(parts, name)?.replace(/[ \t]+/g, " ") ?? hopByHopValues.get(name) ?? "";
}

/**
 * Returns the other forms of the host that the client may have signed. Proxies drop the port, and clients differ on
 * whether they include the ports 80 and 443 in the signature. Only the port is varied, because the host name can
 * identify the bucket.
 */
function otherSpellingsOfHost({ address: { host }, headers }: SignedParts): string[] {
  const name = hostNameOf(host);
  if (name !== host) return /:(80|443)$/.test(host) ? [name] : [];
  const ports = [headers["x-forwarded-port"] ?? "", "443", "80"];
  return ports.filter((port) => /^\d+$/.test(port)).map((port) => `${name}:${port}`);
}

function canonicalQueryOf(query: ReadonlyMap<string, string>): string {
  if (query.size === 0) return "";
  return [...query]
    .filter(([name]) => name !== "X-Amz-Signature")
    .map(([name, value]) => [percentEncoded(name), percentEncoded(value)] as const)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => `${name}=${value}`)
    .join("&");
}

function chainOf(signingKey: Uint8Array, context: string, seed: string): SignatureChain {
  let previous = seed;
  return (of, sha256Hex, signature) => {
    const text =
      of === "chunk"
        ? `${algorithmV4}-PAYLOAD\n${context}\n${previous}\n${emptySha256}\n${sha256Hex}`
        : `${algorithmV4}-TRAILER\n${context}\n${previous}\n${sha256Hex}`;
    if (!isSameSignature(sign(signingKey, text), signature)) throw wrongSignature();
    previous = signature;
  };
}

/**
 * The most recent signing key for each cached S3 key. Signing keys are cached because deriving one takes four HMACs.
 */
const signingKeys = new WeakMap<S3Key, { readonly scope: string; readonly bytes: Uint8Array }>();

function signingKeyOf(key: S3Key, scope: string): Uint8Array {
  const known = signingKeys.get(key);
  if (known?.scope === scope) return known.bytes;
  let bytes: Uint8Array = Buffer.from(`AWS4${key.secretAccessKey}`);
  for (const step of scope.split("/")) bytes = createHmac("sha256", bytes).update(step).digest();
  signingKeys.set(key, { scope, bytes });
  return bytes;
}

function sign(signingKey: Uint8Array, text: string): string {
  return createHmac("sha256", signingKey).update(text).digest("hex");
}
