import { HoldfastError } from "@holdfast/base";
import type { ByteRange, RequestScope } from "../fs/ports.ts";
import { evaluateConditions, isRangeWanted } from "./conditional.ts";
import { sendJson } from "./error-response.ts";
import { header, type Exchange } from "./exchange.ts";
import { parseRange } from "./range.ts";
import { sendBody } from "./send-body.ts";

/** Content that never changes as long as its tag is the same. */
export interface TaggedContent {
  /** A strong `ETag`. */
  readonly tag: string;
  readonly sizeBytes: number;
  /** The user who downloads it. */
  readonly userId: bigint;
  read(range: ByteRange, scope: RequestScope): AsyncIterable<Uint8Array>;
}

/** Answers `GET` and `HEAD` with conditions and ranges. The caller sets the content type before. Source: RFC 9110. */
export async function answerContent(exchange: Exchange, content: TaggedContent): Promise<void> {
  const { request, response, scope, info, readers } = exchange;
  const { tag, sizeBytes, userId } = content;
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
      "The file has another version than the one you asked for. Nothing was read.",
    );
  if (verdict === "notModified") {
    response.writeHead(304).end();
    return;
  }
  const requested = isRangeWanted(conditions, tag)
    ? parseRange(header(request, "range"), sizeBytes)
    : ({ kind: "whole" } as const);
  if (requested.kind === "unsatisfiable") {
    response.setHeader("Content-Range", `bytes */${sizeBytes}`);
    sendJson(response, 416, {
      kind: "invalidArgument",
      message: "The range lies outside the file.",
      requestId: info.requestId,
    });
    return;
  }
  const range = requested.kind === "part" ? requested.range : { offsetBytes: 0, lengthBytes: sizeBytes };
  response.setHeader("Content-Length", range.lengthBytes);
  if (requested.kind === "part") {
    const lastByte = range.offsetBytes + range.lengthBytes - 1;
    response.setHeader("Content-Range", `bytes ${range.offsetBytes}-${lastByte}/${sizeBytes}`);
  }
  response.statusCode = requested.kind === "part" ? 206 : 200;
  if (request.method === "HEAD") {
    response.end();
    return;
  }
  const read = async function* (rest: ByteRange): AsyncGenerator<Uint8Array> {
    // The session may have ended while the download was paused.
    if (response.headersSent) await exchange.caller();
    yield* content.read(rest, scope);
  };
  await sendBody(response, { range, read, userId, readers, signal: scope.signal });
}
