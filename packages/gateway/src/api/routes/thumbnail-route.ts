import { HoldfastError } from "@holdfast/base";
import type { FailureReason, Wanted } from "@holdfast/previews";
import type { Gateway } from "../../gateway.ts";
import { answerThumbnail } from "../../http/answer-thumbnail.ts";
import { sendJson } from "../../http/error-response.ts";
import { idOf, queryText, type Exchange } from "../../http/exchange.ts";

const hourS = 3600;
const yearS = 365 * 24 * hourS;

/** Messages for the user who looks at the file. */
const messageByReason: Readonly<Record<FailureReason, string>> = {
  locked: "The file is locked with a password or a key. Download it, and open it in its own program.",
  unknown: "The file is in a format that can’t be read here. Download it, and open it in its own program.",
  damaged: "The file is damaged: it is incomplete, or breaks the rules of its format.",
  tooLarge: "The file is too large to be shown here.",
  tookTooLong: "Reading this file takes too long.",
  tooMuchMemory: "Reading this file takes too much memory.",
  crashed: "The program that reads such files failed at this one.",
};

/** `GET|HEAD /api/v1/files/<entryId>/thumbnail?version=<id>&size=small|large`: a WebP of at most 512 or 2048 px. */
export async function getThumbnail(
  gateway: Gateway,
  exchange: Exchange,
  [entryId = ""]: readonly string[],
): Promise<void> {
  const size = queryText(exchange.url, "size") ?? "small";
  if (size !== "small" && size !== "large") throw new HoldfastError("invalidArgument", "size is small or large.");
  await answer(gateway, exchange, { entryId, wanted: size });
}

/** Returns the handler of `GET|HEAD /api/v1/files/<entryId>/<wanted>?version=<id>`; see docs/reference/http-api.md. */
export function documentRoute(wanted: "tags" | "text" | "pages" | "contents") {
  return (gateway: Gateway, exchange: Exchange, [entryId = ""]: readonly string[]): Promise<void> =>
    answer(gateway, exchange, { entryId, wanted });
}

/** `GET /api/v1/capabilities`: which optional document converters this gateway has. */
export async function getCapabilities(gateway: Gateway, { response }: Exchange): Promise<void> {
  sendJson(response, 200, await gateway.thumbnails.capabilities());
}

async function answer(
  gateway: Gateway,
  exchange: Exchange,
  { entryId, wanted }: { readonly entryId: string; readonly wanted: Wanted },
): Promise<void> {
  const { response, url, scope, info, caller } = exchange;
  const versionId = idOf(queryText(url, "version") ?? "0");
  const file = await gateway.files(await caller(), scope).open({ id: idOf(entryId) }, versionId);
  // The content of a URL with a version never changes, but access to another user's file can be revoked.
  const isImmutable = versionId !== 0n && file.isOwn;
  const caching = isImmutable ? `private, max-age=${yearS}, immutable` : "private, no-cache";
  const missing = await answerThumbnail(gateway.thumbnails, exchange, { file, wanted, caching });
  if (missing === undefined) return;
  const { requestId } = info;
  const isNone = missing.kind === "none";
  const body = isNone
    ? { kind: "notFound", message: "Files of this kind have none.", requestId }
    : { kind: "invalidArgument", reason: missing.reason, message: messageByReason[missing.reason], requestId };
  // Failures are cached briefly, because a new release may support more files.
  sendJson(response, isNone ? 404 : 422, body, versionId === 0n ? "no-store" : `private, max-age=${hourS}`);
}
