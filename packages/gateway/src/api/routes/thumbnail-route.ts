import { HoldfastError } from "@holdfast/base";
import type { FailureReason, Wanted } from "@holdfast/thumbnails";
import type { Gateway } from "../../build-gateway.ts";
import { evaluateConditions } from "../../http/conditional.ts";
import { sendJson } from "../../http/error-response.ts";
import { header, idOf, queryText, type Exchange } from "../../http/exchange.ts";

const hourS = 3600;
const yearS = 365 * 24 * hourS;

/** Messages for the user who looks at the file. */
const wordsByReason: Readonly<Record<FailureReason, string>> = {
  damaged: "The file is damaged, or of a form that cannot be shown.",
  tooLarge: "The picture is too large to be shown small.",
  tookTooLong: "Making a small picture of this file takes too long.",
  tooMuchMemory: "Making a small picture of this file takes too much memory.",
  crashed: "The program that makes small pictures failed at this file.",
};

/** `GET|HEAD /api/v1/files/<entryId>/thumbnail?version=<id>&size=small|large`: a WebP of at most 512 or 2048 px. */
export async function getThumbnail(
  gateway: Gateway,
  exchange: Exchange,
  [entryId = ""]: readonly string[],
): Promise<void> {
  const size = queryText(exchange.url, "size") ?? "small";
  if (size !== "small" && size !== "large") throw new HoldfastError("invalidArgument", "size is small or large.");
  await answer(gateway, exchange, { entryId, wanted: size, contentType: "image/webp" });
}

/** `GET|HEAD /api/v1/files/<entryId>/tags?version=<id>`: metadata of music, pictures and videos as JSON. */
export async function getTags(gateway: Gateway, exchange: Exchange, [entryId = ""]: readonly string[]): Promise<void> {
  await answer(gateway, exchange, { entryId, wanted: "tags", contentType: "application/json" });
}

async function answer(
  gateway: Gateway,
  { request, response, url, scope, info, caller }: Exchange,
  options: { readonly entryId: string; readonly wanted: Wanted; readonly contentType: string },
): Promise<void> {
  const versionId = idOf(queryText(url, "version") ?? "0");
  // Check the caller's permission even if the thumbnail is cached.
  const file = await gateway.files(await caller(), scope).open({ id: idOf(options.entryId) }, versionId);
  const tag = `"v${file.versionId}-${options.wanted}"`;
  // The content of a URL with a version never changes. Without one it is the newest version.
  const isLasting = versionId !== 0n && file.isOwn;
  const caching = isLasting ? `private, max-age=${yearS}, immutable` : "private, no-cache";
  const conditions = { ifMatch: undefined, ifNoneMatch: header(request, "if-none-match"), ifRange: undefined };
  if (evaluateConditions(conditions, tag) === "notModified") {
    response.writeHead(304, { ETag: tag, "Cache-Control": caching }).end();
    return;
  }
  const source = {
    contentKey: file.contentKey(),
    owner: String(file.entry.ownerId),
    name: file.entry.name,
    sizeBytes: file.sizeBytes,
    read: (range: Parameters<typeof file.read>[0], signal: AbortSignal) =>
      file.read(range, { requestId: scope.requestId, signal }),
  };
  const outcome = await gateway.thumbnails.get(source, options.wanted, scope.signal);
  if (outcome.kind !== "made") {
    const { requestId } = info;
    const isNone = outcome.kind === "none";
    const body = isNone
      ? { kind: "notFound", message: "Files of this kind have none.", requestId }
      : { kind: "invalidArgument", reason: outcome.reason, message: wordsByReason[outcome.reason], requestId };
    // Failures are cached briefly, because a new release may support more files.
    sendJson(response, isNone ? 404 : 422, body, versionId === 0n ? "no-store" : `private, max-age=${hourS}`);
    return;
  }
  response.writeHead(200, {
    "Content-Type": options.contentType,
    "Content-Length": outcome.bytes.length,
    "Cache-Control": caching,
    ETag: tag,
  });
  response.end(request.method === "HEAD" ? undefined : outcome.bytes);
}
