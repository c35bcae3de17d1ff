import { HoldfastError, phrase, parseRange } from "@holdfast/base";
import { smallExtentBytesMax } from "@holdfast/client";
import type { ByteRange } from "../fs/ports.ts";
import type { OpenFile } from "../fs/read-file.ts";
import { recheckIntervalMs, refusalBy, type Refusal } from "../fs/while-allowed.ts";
import { endOfTurn } from "./end-of-turn.ts";
import { sendJson } from "./error-response.ts";
import { header, type BareExchange, type Exchange } from "./exchange.ts";
import { evaluateConditions, isRangeWanted } from "./headers/conditional.ts";
import { endBody, sendBody } from "./send-body.ts";

/** The content of a download: a file or a zip. */
export type Content = Pick<OpenFile, "sizeBytes" | "read"> & Partial<Pick<OpenFile, "readAtOnce">>;

/**
 * Answers a `GET` or `HEAD` request, including conditional and range requests (RFC 9110). `tag` is a strong `ETag`. The
 * caller must have set the content type.
 */
export async function answerContent(exchange: Exchange, content: Content, tag: string): Promise<void> {
  const { request, response, info } = exchange;
  const { sizeBytes } = content;
  response.setHeader("ETag", tag);
  response.setHeader("Accept-Ranges", "bytes");
  response.setHeader("Cache-Control", "private, no-cache");
  const conditions = {
    ifMatch: header(request, "if-match"),
    ifNoneMatch: header(request, "if-none-match"),
    ifRange: header(request, "if-range"),
  };
  const verdict = evaluateConditions(conditions, tag);
  if (verdict === "failed")
    throw new HoldfastError(
      "precondition",
      phrase("The file has changed since the version that you requested. Start the download again."),
    );
  if (verdict === "notModified") return void response.writeHead(304).end();
  const requested = isRangeWanted(conditions, tag)
    ? parseRange(header(request, "range"), sizeBytes)
    : ({ kind: "whole" } as const);
  if (requested.kind === "unsatisfiable") {
    response.setHeader("Content-Range", `bytes */${sizeBytes}`);
    const message = "The requested range is outside the file.";
    return sendJson(response, 416, { kind: "invalidArgument", message, requestId: info.requestId });
  }
  const range = requested.kind === "part" ? requested.range : { offsetBytes: 0, lengthBytes: sizeBytes };
  response.setHeader("Content-Length", range.lengthBytes);
  if (requested.kind === "part") {
    const lastByte = range.offsetBytes + range.lengthBytes - 1;
    response.setHeader("Content-Range", `bytes ${range.offsetBytes}-${lastByte}/${sizeBytes}`);
  }
  response.statusCode = requested.kind === "part" ? 206 : 200;
  if (request.method === "HEAD") response.end();
  else await sendRange(exchange, content, range);
}

/** Sends a range of the content as the body. The caller has already set the status and the headers. */
export async function sendRange(
  { response, scope, usage, checkCallerAgain }: BareExchange & Pick<Exchange, "checkCallerAgain">,
  content: Content,
  range: ByteRange,
): Promise<void> {
  const download = { usage, signal: scope.signal };
  if (content.readAtOnce !== undefined && range.lengthBytes <= smallExtentBytesMax) {
    const piece = await content.readAtOnce(range, scope);
    await endOfTurn();
    return endBody(response, download, piece);
  }
  const read = async function* (rest: ByteRange): AsyncGenerator<Uint8Array> {
    // The session may have ended while the download was paused.
    if (response.headersSent) await checkCallerAgain();
    yield* whileSignedIn(content.read(rest, scope), checkCallerAgain);
  };
  return sendBody(response, { ...download, range, read });
}

/**
 * Yields the content until `check` refuses the caller. The check runs in the background, so a download continues while the
 * masters elect a leader.
 */
async function* whileSignedIn(
  source: AsyncIterable<Uint8Array>,
  check: Exchange["checkCallerAgain"],
): AsyncGenerator<Uint8Array> {
  let refusal: Refusal | undefined;
  let hasEnded = false;
  const ask = async (): Promise<void> => {
    refusal = await refusalBy(check);
    if (!hasEnded && refusal === undefined) timer.refresh();
  };
  const timer = setTimeout(() => void ask(), recheckIntervalMs);
  try {
    for await (const piece of source) {
      if (refusal !== undefined) throw refusal.thrown;
      yield piece;
    }
  } finally {
    hasEnded = true;
    clearTimeout(timer);
  }
}
