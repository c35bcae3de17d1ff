import { inlinePolicyOf, kindOf } from "@holdfast/base";
import { endSpanAfter } from "@holdfast/observability";
import type { Outcome, Thumbnails, ThumbnailSource, Wanted } from "@holdfast/previews";
import type { OpenFile } from "../fs/read-file.ts";
import { header, type Exchange } from "./exchange.ts";
import { clusterPartOf, isNotModified } from "./headers/conditional.ts";

/**
 * A request for a preview. The file must already be open, which ensures that the caller's permissions have been checked
 * even if the preview is cached.
 */
interface ThumbnailAnswer {
  readonly file: OpenFile;
  readonly wanted: Wanted;
  /** The value of the `Cache-Control` header. */
  readonly caching: string;
  /** Turns the job's result into the body of the response. By default, the result is sent unchanged. */
  readonly render?: ((result: Uint8Array) => Uint8Array) | undefined;
}

/** Every other job is a segment of a video. */
const contentTypes: Readonly<Record<Wanted, string>> = {
  small: "image/webp",
  large: "image/webp",
  logo: "image/png",
  tags: "application/json",
  text: "application/json",
  ocr: "application/json",
  contents: "application/json",
  pages: "application/pdf",
  video: "application/vnd.apple.mpegurl",
};

/**
 * Sends a file's preview, or the status 304 if the client already has it. If the file has no such preview, this
 * function sends nothing and returns the reason. Throws the same errors as `Thumbnails.get`.
 */
export async function answerThumbnail(
  thumbnails: Thumbnails,
  { request, response, scope }: Exchange,
  { file, wanted, caching, render }: ThumbnailAnswer,
): Promise<Exclude<Outcome, { kind: "made" }> | undefined> {
  if (file.entry.isAppData === true) return { kind: "none" };
  const headers = { ETag: `"v${file.versionId}${clusterPartOf(file.entry.tag)}-${wanted}"`, "Cache-Control": caching };
  if (isNotModified(header(request, "if-none-match"), headers.ETag)) return void response.writeHead(304, headers).end();
  const source = thumbnailSourceOf(file, scope.requestId);
  const outcome = await endSpanAfter(scope.span?.child("get preview"), thumbnails.get(source, wanted, scope.signal));
  if (outcome.kind !== "made") return outcome;
  const contentType = contentTypes[wanted] ?? "video/mp2t";
  const body = render?.(outcome.bytes) ?? outcome.bytes;
  if (wanted !== "small" && request.method !== "HEAD") file.record("preview");
  if (wanted === "pages") response.setHeader("Content-Security-Policy", inlinePolicyOf(contentType));
  response.writeHead(200, { ...headers, "Content-Type": contentType, "Content-Length": body.length });
  return void response.end(request.method === "HEAD" ? undefined : body);
}

/** Adapts an open file to the interface through which `Thumbnails` reads it. */
export function thumbnailSourceOf(file: OpenFile, requestId: string): ThumbnailSource {
  const { ownerId, entryId, versionId } = file.entry;
  const origin = { ownerId: Number(ownerId), entryId: Number(entryId), versionId: Number(versionId) };
  return {
    contentKey: file.contentKey(),
    // Older file versions get no `origin`, which keeps their previews out of the disk cache. Those previews must not be
    // cached, because the change feed does not report when an older version is deleted.
    origin: file.versionId === versionId ? origin : undefined,
    owner: String(file.entry.ownerId),
    client: file.client,
    name: file.entry.name,
    sizeBytes: file.sizeBytes,
    read: (range, signal) => file.readForWorker(range, { requestId, signal }),
  };
}

/** Whether a file with this name is likely to have a thumbnail. */
export function mayHaveThumbnail(name: string): boolean {
  const kind = kindOf({ kind: "file", name });
  return (
    ["picture", "video", "pdf", "document", "sheet", "slides", "drawing"].includes(kind) && !/\.[ct]sv$/i.test(name)
  );
}
