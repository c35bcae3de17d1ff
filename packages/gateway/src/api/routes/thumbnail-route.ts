import { HoldfastError, mebibyte, phrase, type Phrase } from "@holdfast/base";
import { translatePhrase } from "@holdfast/i18n";
import { isVideoJob, parseVideoPlan, playlistOf, type FailureReason, type Wanted } from "@holdfast/previews";
import { currentVersionId } from "../../fs/refs.ts";
import type { Gateway } from "../../gateway.ts";
import { answerThumbnail } from "../../http/answer-thumbnail.ts";
import { sendJson } from "../../http/error-response.ts";
import { idOf, queryText, type Exchange } from "../../http/exchange.ts";
import { languageOf } from "../../http/language.ts";
import { callerAtRequestedTime, requestedVersionId } from "./download-route.ts";

const hourS = 3600;
const yearS = 365 * 24 * hourS;

/** The failures that an administrator can end at any time, which browsers must not cache. */
const passingReasons: ReadonlySet<FailureReason> = new Set([
  "memoryInUse",
  "needsConverter",
  "notEnoughMemory",
  "tookTooLong",
]);

/** Tells the user why a file has no preview. `limit` is the server's memory in MiB. */
const messagesByReason = (limit: number, wanted: Wanted): Readonly<Record<FailureReason, Phrase>> => ({
  locked: phrase("This file is protected by a password or a key. Download it and open it in another app."),
  unknown: phrase("This file format cannot be previewed. Download the file and open it in another app."),
  damaged: phrase("This file cannot be previewed because it is damaged or incomplete."),
  tooLarge: phrase("This file is too large to preview."),
  tookTooLong: phrase("This file takes too long to preview."),
  tooMuchMemory: phrase("This file needs too much memory to preview."),
  notEnoughMemory: phrase(
    "The server has {limit} MiB of memory, which is too little to preview this file. Download the file, or ask your administrator to add memory.",
    { limit },
  ),
  memoryInUse: phrase(
    "The server could not free enough of its {limit} MiB of memory to preview this file. Download the file, or ask your administrator to add memory.",
    { limit },
  ),
  needsConverter: isVideoJob(wanted)
    ? phrase("To play it here, ask your administrator to install ffmpeg with libx264.")
    : phrase(
        "The server needs an additional program to preview this file. Download the file, or ask your administrator to install LibreOffice and Ghostscript.",
      ),
  crashed: phrase("An error occurred while the preview was being created."),
});

/**
 * `GET|HEAD /api/v1/files/<entryId>/thumbnail?version=<id>&size=small|large`: returns a WebP image of at most 512
 * pixels (small) or 2048 pixels (large).
 */
export async function getThumbnail(
  gateway: Gateway,
  exchange: Exchange,
  [entryId = ""]: readonly string[],
): Promise<void> {
  const size = queryText(exchange.url, "size") ?? "small";
  if (size !== "small" && size !== "large")
    throw new HoldfastError("invalidArgument", 'The query parameter "size" must be "small" or "large".');
  await answer(gateway, exchange, { entryId, wanted: size });
}

/** Returns the handler of `GET|HEAD /api/v1/files/<entryId>/<wanted>?version=<id>`; see docs/reference/http-api.md. */
export function documentRoute(wanted: "tags" | "text" | "pages" | "contents") {
  return (gateway: Gateway, exchange: Exchange, [entryId = ""]: readonly string[]): Promise<void> =>
    answer(gateway, exchange, { entryId, wanted });
}

/**
 * `GET|HEAD /api/v1/files/<entryId>/video?version=<id>[&segment=<number>]`: returns the HLS playlist of a video, or
 * one of its segments.
 */
export async function getVideo(gateway: Gateway, exchange: Exchange, [entryId = ""]: readonly string[]): Promise<void> {
  const segment = queryText(exchange.url, "segment");
  if (segment !== undefined && !/^[0-9]{1,6}$/.test(segment))
    throw new HoldfastError("invalidArgument", 'The query parameter "segment" must be a number from the playlist.');
  await answer(gateway, exchange, { entryId, wanted: segment === undefined ? "video" : `segment-${Number(segment)}` });
}

/** The segments' URLs name the version, so that a video is not mixed with another that replaces it during playback. */
function renderPlaylist(plan: Uint8Array, versionId: bigint, url: URL): Uint8Array {
  const at = queryText(url, "at");
  const prefix = `video?${at === undefined ? "" : `at=${at}&`}version=${versionId}&segment=`;
  return Buffer.from(playlistOf(parseVideoPlan(plan), prefix));
}

/** `GET /api/v1/capabilities`: lists the optional document converters that are installed on this gateway. */
export async function getCapabilities(gateway: Gateway, { response }: Exchange): Promise<void> {
  sendJson(response, 200, await gateway.thumbnails.capabilities());
}

async function answer(
  gateway: Gateway,
  exchange: Exchange,
  { entryId, wanted }: { readonly entryId: string; readonly wanted: Wanted },
): Promise<void> {
  const { request, response, url, scope, info } = exchange;
  const versionId = requestedVersionId(url);
  const isVersionNamed = versionId !== currentVersionId;
  const file = await gateway.files(await callerAtRequestedTime(exchange), scope).open({ id: idOf(entryId) }, versionId);
  // If the URL includes a version id, its content never changes. However, only the owner's browser may cache the
  // response permanently, because other users can lose access to the file. The URLs in a playlist lack the parameter
  // with which the web app separates the caches of sessions, so videos are always revalidated.
  const isImmutable = isVersionNamed && file.isOwn && !isVideoJob(wanted);
  const caching = isImmutable ? `private, max-age=${yearS}, immutable` : "private, no-cache";
  const render = wanted === "video" ? (plan: Uint8Array) => renderPlaylist(plan, file.versionId, url) : undefined;
  const missing = await answerThumbnail(gateway.thumbnails, exchange, { file, wanted, caching, render });
  if (missing === undefined) return;
  if (file.entry.isAppData === true)
    throw new HoldfastError(
      "notFound",
      phrase("This file has no preview, because its folder is marked as application data."),
    );
  const messages = messagesByReason(Math.round(gateway.config.memoryLimitBytes / mebibyte), wanted);
  const [status, { message, ...error }] =
    missing.kind === "none"
      ? [404, { kind: "notFound", message: phrase("No preview is available for this file type.") }]
      : [422, { kind: "invalidArgument", reason: missing.reason, message: messages[missing.reason] }];
  const body = { ...error, message: translatePhrase(message, languageOf(request)), requestId: info.requestId };
  // Browsers may cache a failure for only an hour, because a new release may be able to preview the file.
  const isCacheable = isVersionNamed && !(missing.kind === "failed" && passingReasons.has(missing.reason));
  sendJson(response, status, body, isCacheable ? `private, max-age=${hourS}` : "no-store");
}
