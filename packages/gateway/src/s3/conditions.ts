/** The conditions of requests. Those of writes are judged by the masters, at the commit. */
import type { ObjectConditions, ObjectInfo } from "../fs/bucket.ts";
import { S3Error } from "./errors.ts";
import type { S3Headers } from "./headers.ts";

/** For `Operation.obeys`. */
export const writeConditionHeaders = ["if-match", "if-none-match"];

/** The ETags in a header, which may lack their quotes. Errors: InvalidArgument (there is none). */
export function etagsOf(text: string | undefined): string[] {
  if (text === undefined) return [];
  const etags = text.replaceAll("W/", "").match(/[^", ]+/g);
  if (etags !== null) return etags;
  throw new S3Error("InvalidArgument", "A condition names no ETag. Nothing was changed.");
}

/** Undefined if a write has none. */
export function writeConditionsOf(headers: S3Headers): ObjectConditions | undefined {
  const { "if-match": ifMatch, "if-none-match": ifNoneMatch } = headers;
  if (ifMatch === undefined && ifNoneMatch === undefined) return undefined;
  return { ifMatch: etagsOf(ifMatch), ifNoneMatch: etagsOf(ifNoneMatch) };
}

/** The four conditions of a read, or with the prefix "x-amz-copy-source-" those of a copy's source. */
export function readConditionsOf(headers: S3Headers, prefix = "") {
  return {
    ifMatch: etagsOf(headers[`${prefix}if-match`]),
    ifNoneMatch: etagsOf(headers[`${prefix}if-none-match`]),
    ifModifiedSinceMs: timeOf(headers[`${prefix}if-modified-since`]),
    ifUnmodifiedSinceMs: timeOf(headers[`${prefix}if-unmodified-since`]),
  } satisfies ObjectConditions;
}

/** In ms since 1970; undefined if the text is no time. */
export function timeOf(text: string | undefined): number | undefined {
  const atMs = text === undefined ? Number.NaN : Date.parse(text);
  return Number.isNaN(atMs) ? undefined : Math.max(atMs, 0);
}

/** Whether the reader has this object already. Errors: PreconditionFailed. Source: RFC 9110 section 13.2.2. */
export function isNotModified(headers: S3Headers, { etag, storedAtMs }: ObjectInfo, prefix = ""): boolean {
  const {
    ifMatch,
    ifNoneMatch,
    ifModifiedSinceMs = -1,
    ifUnmodifiedSinceMs = Infinity,
  } = readConditionsOf(headers, prefix);
  const isAmong = (etags: readonly string[]): boolean => etags.includes(etag) || etags.includes("*");
  const shownMs = storedAtMs - (storedAtMs % 1000);
  if (ifMatch.length > 0 ? !isAmong(ifMatch) : shownMs > ifUnmodifiedSinceMs)
    throw new S3Error("PreconditionFailed", "The object does not meet a condition of the request.");
  return ifNoneMatch.length > 0 ? isAmong(ifNoneMatch) : shownMs <= ifModifiedSinceMs;
}
