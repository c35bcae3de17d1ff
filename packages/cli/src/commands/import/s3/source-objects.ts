/** Reads the content and the attributes of versions on the source. */
import type { IncomingHttpHeaders } from "node:http";
import { errorCodeOf, isStoredS3Header, must } from "@holdfast/base";
import { parseXmlTexts, type S3Response } from "@holdfast/offsite/node";
import { forEachConcurrently } from "@holdfast/runtime";
import { FinalError } from "../../../transfer/retry.ts";
import type { Lock, SourceItem } from "./plan.ts";
import { unquoted } from "./source-listing.ts";
import { notS3Error, refusalError, type Read, type Source } from "./source.ts";

/** A header or a tag. */
export interface NamedValue {
  readonly name: string;
  readonly value: string;
}

/** Thrown if a version was replaced or deleted on the source after it had been listed. */
export class SourceChangedError extends FinalError {
  constructor() {
    super("versionConflict", "The object was changed on the source while it was imported.");
  }
}

const withChecksum = { "x-amz-checksum-mode": "ENABLED" };
/** A download fails when its connection has broken this many times in a row without delivering anything. */
const stallsMax = 5;
const partLookupsMax = 8;

/** Returns the request for a version, or for one of its subresources. */
export function readOf({ key, versionId }: SourceItem, query: Read["query"] = {}): Read {
  return { key, query: versionId === undefined ? query : { ...query, versionId } };
}

/**
 * Requests a version with its checksum. Pass `{ method: "HEAD" }` to get only its headers. Throws `SourceChangedError`,
 * and the errors of `Source.read`.
 */
export async function readVersion(source: Source, item: SourceItem, more: Read = {}): Promise<S3Response> {
  const response = await source.ask({ ...readOf(item), headers: withChecksum, ...more });
  if (response.status === 404 && response.refusal?.code !== "NoSuchBucket") throw new SourceChangedError();
  if (response.refusal !== undefined) throw refusalError(response.refusal);
  if (unquoted(response.headers.etag) === item.etag || item.key.endsWith("/")) return response;
  response.stream?.destroy();
  throw new SourceChangedError();
}

/** Yields the content of a large version, and resumes it if the connection breaks. Errors: those of `readVersion`. */
export async function* streamVersion(source: Source, item: SourceItem): AsyncGenerator<Uint8Array> {
  for (let offsetBytes = 0, stallCount = 0; offsetBytes < item.sizeBytes; stallCount++) {
    if (stallCount === stallsMax) throw new FinalError("unavailable", "The source keeps interrupting the download.");
    const headers = offsetBytes === 0 ? {} : { range: `bytes=${offsetBytes}-` };
    const response = await readVersion(source, item, { headers, isStreamed: true });
    const stream = must(response.stream, "a streamed response has a stream");
    try {
      if (offsetBytes > 0 && response.headers["content-range"]?.startsWith(`bytes ${offsetBytes}-`) !== true)
        throw notS3Error();
      for await (const piece of stream as AsyncIterable<Uint8Array>) {
        offsetBytes += piece.length;
        // An endless response would otherwise fill the quota with parts.
        if (offsetBytes > item.sizeBytes)
          throw new FinalError("checksumMismatch", "The source sent more bytes than it lists for this object.");
        stallCount = 0;
        yield piece;
      }
    } catch (error) {
      if (error instanceof FinalError || errorCodeOf(error) === undefined) throw error;
    } finally {
      if (!stream.complete) stream.destroy();
    }
  }
}

/** Returns the headers that are stored with an object. */
export function storedHeadersOf(headers: IncomingHttpHeaders): NamedValue[] {
  const stored: NamedValue[] = [];
  for (const name in headers) if (isStoredS3Header(name)) stored.push({ name, value: String(headers[name]) });
  return stored;
}

/** Returns the retention and legal hold that a response states, or undefined if there is neither. */
export function lockOf(headers: IncomingHttpHeaders): Lock | undefined {
  const { "x-amz-object-lock-mode": mode, "x-amz-object-lock-retain-until-date": date } = headers;
  const hold = headers["x-amz-object-lock-legal-hold"] === "ON" ? { hasLegalHold: true } : undefined;
  if (typeof mode !== "string" || mode === "") return hold;
  const retainUntilMs = Math.max(0, Date.parse(String(date)));
  if (Number.isNaN(retainUntilMs)) throw notS3Error();
  return { retentionMode: mode.toUpperCase(), retainUntilMs, ...hold };
}

/** Whether a response says that its version has tags. */
export function hasTags(headers: IncomingHttpHeaders): boolean {
  return Number(headers["x-amz-tagging-count"]) > 0;
}

/** Returns the tags of a version. Errors: those of `Source.read`. */
export async function readTags(source: Source, item: SourceItem): Promise<NamedValue[]> {
  const texts = parseXmlTexts((await source.read(readOf(item, { tagging: "" }))).body);
  if (!texts.has("Tagging")) throw notS3Error();
  const values = texts.get("Tagging/TagSet/Tag/Value") ?? [];
  return (texts.get("Tagging/TagSet/Tag/Key") ?? []).map((name, at) => ({ name, value: values[at] ?? "" }));
}

/** Matches an ACL that gives access to a group, such as all users, or to a second account. */
export const sharedAclPattern = /<URI>|<Grant>[^]*<Grant>/;

/**
 * Returns whether a version's ACL gives access to anyone besides its owner. Returns false if the source does not show
 * the ACL, which `checkPermissions` reports. Errors: unavailable, and those of `Source.ask`.
 */
export async function hasSharedAcl(source: Source, item: SourceItem): Promise<boolean> {
  const { body, refusal } = await source.ask(readOf(item, { acl: "" }));
  if (refusal?.isTemporary === true) throw refusalError(refusal);
  return refusal === undefined && sharedAclPattern.test(Buffer.from(body).toString());
}

/**
 * Returns the part sizes of a multipart object, which are needed to verify its ETag. Returns undefined for other
 * objects, and if the source does not reveal them.
 */
export async function readPartSizes(
  source: Source,
  item: SourceItem,
  signal: AbortSignal,
): Promise<readonly number[] | undefined> {
  const partCount = Number(/-(\d{1,5})$/.exec(item.etag)?.[1] ?? 0);
  if (partCount === 0) return undefined;
  const sizeOf = async (number: number): Promise<number> => {
    const { headers } = await source.ask({ ...readOf(item, { partNumber: String(number) }), method: "HEAD" });
    return Number(headers["x-amz-mp-parts-count"]) === partCount ? Number(headers["content-length"]) : Number.NaN;
  };
  const sizes = [await sizeOf(1)];
  if (Number.isNaN(sizes[0])) return undefined;
  const positions = Array.from({ length: partCount - 1 }, (_, position) => position + 1);
  await forEachConcurrently(positions, { concurrencyMax: partLookupsMax, signal }, async (position) => {
    sizes[position] = await sizeOf(position + 1);
  });
  return sizes.reduce((sum, size) => sum + size) === item.sizeBytes ? sizes : undefined;
}
