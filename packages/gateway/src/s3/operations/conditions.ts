/** Parses conditional requests. The masters check the conditions of a write when they commit it. */
import { secondMs } from "@holdfast/base";
import type { ObjectConditions, ObjectInfo } from "../../fs/bucket-types.ts";
import { S3Error } from "../errors.ts";
import type { S3Headers } from "../headers.ts";

/** The conditional headers that writes support. */
export const writeConditionHeaders = ["if-match", "if-none-match"];

/** Parses the ETags in a header, with or without quotes. Errors: InvalidArgument (the header contains no ETag). */
export function etagsOf(text: string | undefined): string[] {
  if (text === undefined) return [];
  const etags = text.replaceAll("W/", "").match(/[^", ]+/g);
  if (etags !== null) return etags;
  throw new S3Error("InvalidArgument", "A conditional header must contain an ETag. Nothing was changed.");
}

/** Returns the conditions of a write, or undefined if it has none. */
export function writeConditionsOf(headers: S3Headers): ObjectConditions | undefined {
  const { "if-match": ifMatch, "if-none-match": ifNoneMatch } = headers;
  if (ifMatch === undefined && ifNoneMatch === undefined) return undefined;
  return { ifMatch: etagsOf(ifMatch), ifNoneMatch: etagsOf(ifNoneMatch) };
}

/**
 * Parses the four conditional headers of a read. To parse the conditions on the source of a copy instead, pass the
 * prefix "x-amz-copy-source-".
 */
export function readConditionsOf(headers: S3Headers, prefix = "") {
  return {
    ifMatch: etagsOf(headers[`${prefix}if-match`]),
    ifNoneMatch: etagsOf(headers[`${prefix}if-none-match`]),
    ifModifiedSinceMs: timeOf(headers[`${prefix}if-modified-since`]),
    ifUnmodifiedSinceMs: timeOf(headers[`${prefix}if-unmodified-since`]),
  } satisfies ObjectConditions;
}

/** Parses a date to milliseconds since 1970. Returns undefined if the text is not a date. */
export function timeOf(text: string | undefined): number | undefined {
  const atMs = text === undefined ? Number.NaN : Date.parse(text);
  return Number.isNaN(atMs) ? undefined : Math.max(atMs, 0);
}

/**
 * Whether the conditions say that the client already has this object. Errors: PreconditionFailed. Source: RFC 9110
 * section 13.2.2.
 */
export function isNotModified(headers: S3Headers, { etag, storedAtMs }: ObjectInfo, prefix = ""): boolean {
  const { ifMatch, ifNoneMatch, ifModifiedSinceMs, ifUnmodifiedSinceMs } = readConditionsOf(headers, prefix);
  const isAmong = (etags: readonly string[]): boolean => etags.includes(etag) || etags.includes("*");
  // Round down to whole seconds, because HTTP dates have no milliseconds.
  const shownMs = storedAtMs - (storedAtMs % secondMs);
  if (ifMatch.length > 0 ? !isAmong(ifMatch) : shownMs > (ifUnmodifiedSinceMs ?? Infinity))
    throw new S3Error("PreconditionFailed", "The object does not meet a condition of the request.", {
      Condition: prefix + (ifMatch.length > 0 ? "If-Match" : "If-Unmodified-Since"),
    });
  return ifNoneMatch.length > 0 ? isAmong(ifNoneMatch) : shownMs <= (ifModifiedSinceMs ?? -Infinity);
}

/** Checks the `x-amz-copy-source-if-*` conditions against the source of a copy. Errors: PreconditionFailed. */
export function requireSourceConditions(headers: S3Headers, source: ObjectInfo): void {
  if (isNotModified(headers, source, "x-amz-copy-source-"))
    throw new S3Error("PreconditionFailed", "The source does not meet a condition of the request.");
}
