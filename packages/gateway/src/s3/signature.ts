/** The types and checks that Signature Versions 2 and 4 share. */
import { timingSafeEqual } from "node:crypto";
import { minuteMs, s3ClockSkewMsMax } from "@holdfast/base";
import type { S3Key } from "../auth/s3-keys.ts";
import type { IncomingMessage } from "../http/exchange.ts";
import type { Address } from "./address.ts";
import { S3Error, type ErrorFields } from "./errors.ts";
import type { S3Headers } from "./headers.ts";

/** The parts of a request that are signed. */
export interface SignedParts {
  readonly request: Pick<IncomingMessage, "method" | "headers" | "headersDistinct">;
  readonly address: Address;
  readonly headers: S3Headers;
}

/** A signature that is well-formed and has not expired. */
export interface Claim {
  readonly accessKeyId: string;
  /** Verifies the signature with the key's secret. Errors: SignatureDoesNotMatch. */
  verify(key: S3Key): Payload;
}

/** What a valid signature states about the request's body. */
export interface Payload {
  /** The body's SHA-256 in hex, or a keyword such as `UNSIGNED-PAYLOAD`. */
  readonly contentSha256: string;
  /** Verifies the signatures of the body's chunks. Only Signature Version 4 can sign chunks. */
  readonly chain?: SignatureChain;
}

/**
 * Verifies the next signature within a body. Each signature also covers the previous signature. Errors:
 * SignatureDoesNotMatch.
 */
export type SignatureChain = (of: "chunk" | "trailer", sha256Hex: string, signature: string) => void;

/** The value that replaces the hash of an unsigned body. */
export const unsignedPayload = "UNSIGNED-PAYLOAD";

/** Compares two signatures in constant time. */
export function isSameSignature(expected: string, stated: string): boolean {
  const [a, b] = [Buffer.from(expected), Buffer.from(stated)];
  return a.length === b.length && timingSafeEqual(a, b);
}

/**
 * Returns the error for a signature that does not match. Unlike Amazon's, it must not contain the canonical request,
 * with which a web page could read the web app's cookies, or headers that a proxy adds.
 */
export function wrongSignature(fields?: ErrorFields): S3Error {
  const message =
    "The signature does not match. Nothing was changed. Check the secret access key. If you use a proxy, it must forward the Host header and the path unchanged.";
  return new S3Error("SignatureDoesNotMatch", message, fields);
}

/**
 * Checks the timestamp of a request whose signature is in a header. Throws AccessDenied if the timestamp is NaN, and
 * RequestTimeTooSkewed if it is too far from the current time.
 */
export function requireRecent(signedAtMs: number, nowMs: number): void {
  if (Number.isNaN(signedAtMs)) throw new S3Error("AccessDenied", "A signed request needs a valid x-amz-date or Date.");
  if (Math.abs(nowMs - signedAtMs) <= s3ClockSkewMsMax) return;
  const message = `The request time differs by more than ${s3ClockSkewMsMax / minuteMs} minutes from the server time, ${new Date(nowMs).toISOString()}. Correct your clock.`;
  throw new S3Error("RequestTimeTooSkewed", message, {
    RequestTime: timeText(signedAtMs),
    ServerTime: timeText(nowMs),
    MaxAllowedSkewMilliseconds: s3ClockSkewMsMax,
  });
}

/** Checks the expiry time of a presigned URL. Throws AccessDenied if the URL has expired or the time is NaN. */
export function requireUnexpired(expiresAtMs: number, nowMs: number): void {
  if (nowMs < expiresAtMs) return;
  throw new S3Error("AccessDenied", "Request has expired.", {
    Expires: timeText(expiresAtMs),
    ServerTime: timeText(nowMs),
  });
}

function timeText(atMs: number): string | undefined {
  const date = new Date(atMs);
  return Number.isNaN(date.getTime()) ? undefined : date.toISOString().replace(/\.\d+/, "");
}

/**
 * Returns a header's value as it is signed. Node joins repeated headers with ", ", but signatures join them with ",".
 */
export function joinedValueOf({ request }: SignedParts, name: string): string | undefined {
  const value = Object.hasOwn(request.headers, name) ? String(request.headers[name]) : undefined;
  return value?.includes(", ") === true ? request.headersDistinct[name]?.join(",") : value;
}
