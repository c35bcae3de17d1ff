import { kindOf } from "@holdfast/base";
import type { Outcome, Thumbnails, ThumbnailSource, Wanted } from "@holdfast/previews";
import type { OpenFile } from "../fs/read-file.ts";
import { clusterPartOf, evaluateConditions } from "./conditional.ts";
import { inlinePolicyOf } from "./content-type.ts";
import { header, type Exchange } from "./exchange.ts";

/** What is wanted of a file that the caller has opened, so that their permission was checked even if it is cached. */
interface ThumbnailAnswer {
  readonly file: OpenFile;
  readonly wanted: Wanted;
  /** `Cache-Control`. */
  readonly caching: string;
}

const contentTypes: Readonly<Record<Wanted, string>> = {
  small: "image/webp",
  large: "image/webp",
  tags: "application/json",
  text: "application/json",
  ocr: "application/json",
  contents: "application/json",
  pages: "application/pdf",
};

/** Answers with what a worker made of a file, or with 304. If there is none, it sends nothing and returns why. Errors: as `Thumbnails.get`. */
export async function answerThumbnail(
  thumbnails: Thumbnails,
  { request, response, scope }: Exchange,
  { file, wanted, caching }: ThumbnailAnswer,
): Promise<Exclude<Outcome, { kind: "made" }> | undefined> {
  const headers = { ETag: `"v${file.versionId}${clusterPartOf(file.entry.tag)}-${wanted}"`, "Cache-Control": caching };
  const conditions = { ifMatch: undefined, ifNoneMatch: header(request, "if-none-match"), ifRange: undefined };
  if (evaluateConditions(conditions, headers.ETag) === "notModified")
    return void response.writeHead(304, headers).end();
  const outcome = await thumbnails.get(thumbnailSourceOf(file, scope.requestId), wanted, scope.signal);
  if (outcome.kind !== "made") return outcome;
  const contentType = contentTypes[wanted];
  if (wanted === "pages") response.setHeader("Content-Security-Policy", inlinePolicyOf(contentType));
  response.writeHead(200, { ...headers, "Content-Type": contentType, "Content-Length": outcome.bytes.length });
  return void response.end(request.method === "HEAD" ? undefined : outcome.bytes);
}

/** A file as `Thumbnails` reads it. */
export function thumbnailSourceOf(file: OpenFile, requestId: string): ThumbnailSource {
  const { ownerId, entryId, versionId } = file.entry;
  const origin = { ownerId: Number(ownerId), entryId: Number(entryId), versionId: Number(versionId) };
  return {
    contentKey: file.contentKey(),
    // The change feed does not tell when an older version is deleted.
    origin: file.versionId === versionId ? origin : undefined,
    owner: String(file.entry.ownerId),
    client: file.client,
    name: file.entry.name,
    sizeBytes: file.sizeBytes,
    read: (range, signal) => file.readForWorker(range, { requestId, signal }),
  };
}

/** Whether a thumbnail is likely, by the name. */
export function mayHaveThumbnail(name: string): boolean {
  const kind = kindOf({ kind: "file", name });
  return kind === "picture" || kind === "video" || kind === "pdf" || /\.(docx|xlsx|pptx|od[tsp])$/i.test(name);
}
