import {
  contentDisposition,
  decodeFileTime,
  deltaLimits,
  HoldfastError,
  inlinePolicyOf,
  isStoredRange,
  parseSegments,
  sliceRanges,
  sumOf,
  type Segment,
} from "@holdfast/base";
import { callerAt, type Caller } from "../../fs/caller.ts";
import type { OpenFile } from "../../fs/read-file.ts";
import { currentVersionId, type Ref } from "../../fs/refs.ts";
import { readSegments, requireWithinFile } from "../../fs/transfers/deltas.ts";
import type { Gateway } from "../../gateway.ts";
import { answerContent, type Content } from "../../http/answer-content.ts";
import { idOf, queryText, type Exchange } from "../../http/exchange.ts";
import { versionEtag } from "../../http/headers/conditional.ts";
import { contentTypeOf } from "../../http/headers/content-type.ts";
import { httpDateOf } from "../../http/headers/date-text.ts";

/** `GET|HEAD /api/v1/files/<entryId>/content`: downloads a file or a range of it. Source: RFC 9110. */
export async function getContent(
  gateway: Gateway,
  exchange: Exchange,
  [entryId = ""]: readonly string[],
): Promise<void> {
  return download(gateway, exchange, { id: idOf(entryId) });
}

/** `GET|HEAD /api/v1/content?path=<path>`: downloads the file at a path, like `getContent`. */
export async function getContentByPath(gateway: Gateway, exchange: Exchange): Promise<void> {
  const path = queryText(exchange.url, "path");
  if (path === undefined)
    throw new HoldfastError("invalidArgument", 'The query parameter "path" is required, for example path=/notes.txt.');
  return download(gateway, exchange, { path });
}

/** `GET|HEAD /api/v1/files/<entryId>/ranges?segments=`: downloads several ranges of a file as one body. */
export async function getRanges(
  gateway: Gateway,
  exchange: Exchange,
  [entryId = ""]: readonly string[],
): Promise<void> {
  const { url, scope, response } = exchange;
  const caller = await callerAtRequestedTime(exchange);
  const ranges = requestedSegments(url);
  if (!ranges.every(isStoredRange))
    throw new HoldfastError("invalidArgument", "Each segment of a download must be a range, such as 0-99.");
  const file = await gateway.files(caller, scope).open({ id: idOf(entryId) }, requestedVersionId(url));
  requireWithinFile(file, ranges);
  const joined: Content = {
    sizeBytes: sumOf(ranges, ({ lengthBytes }) => lengthBytes),
    read: (range, readScope) => readSegments(file, { segments: sliceRanges(ranges, range) }, readScope),
  };
  response.setHeader("Content-Type", "application/octet-stream");
  await answerContent(exchange, joined, versionEtag(file.entry, file.versionId));
}

/** Returns the segments in the URL's query. Errors: invalidArgument. */
export function requestedSegments(url: URL): readonly Segment[] {
  const segments = parseSegments(queryText(url, "segments") ?? "");
  if (segments !== undefined) return segments;
  throw new HoldfastError(
    "invalidArgument",
    `The query parameter "segments" must list 1 to ${deltaLimits.segmentsMax} segments, such as 0-99,200-299.`,
  );
}

/** Returns the version id in the URL's query, or `currentVersionId` if there is none. Errors: invalidArgument. */
export function requestedVersionId(url: URL): bigint {
  const text = queryText(url, "version");
  return text === undefined ? currentVersionId : idOf(text);
}

/** Returns the caller, who reads the past if the URL's query has the parameter `at`. Errors: invalidArgument, denied. */
export async function callerAtRequestedTime(exchange: Exchange): Promise<Caller> {
  const caller = await exchange.caller();
  const text = queryText(exchange.url, "at");
  if (text !== undefined && !/^[0-9]{1,15}$/.test(text))
    throw new HoldfastError("invalidArgument", 'The query parameter "at" must be a time in milliseconds since 1970.');
  return callerAt(caller, text === undefined ? undefined : Number(text));
}

async function download(gateway: Gateway, exchange: Exchange, at: Ref): Promise<void> {
  const { url, scope } = exchange;
  const caller = await callerAtRequestedTime(exchange);
  const versionId = requestedVersionId(url);
  const file = await gateway.files(caller, scope).open(at, versionId);
  setFileHeaders(exchange, file, queryText(url, "inline") === "1");
  await answerContent(exchange, file, versionEtag(file.entry, file.versionId));
}

function setFileHeaders({ response }: Exchange, file: OpenFile, isInline: boolean): void {
  const contentType = contentTypeOf(file.entry.name);
  response.setHeader("Content-Type", contentType);
  response.setHeader("Content-Disposition", contentDisposition(isInline ? "inline" : "attachment", file.entry.name));
  response.setHeader("Content-Security-Policy", inlinePolicyOf(contentType));
  response.setHeader("Last-Modified", httpDateOf(file.modifiedAtMs));
  // `Last-Modified` is accurate only to the second, so the exact time is sent in a separate header.
  response.setHeader("X-Modified-At-Ms", decodeFileTime(file.modifiedAtMs));
}
