import type { ServerResponse } from "node:http";
import { HoldfastError, phrase, stackOf, webReasonOf, type ErrorKind } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { languageOf, messageIn } from "./language.ts";

/**
 * The HTTP status for each error kind, as listed in docs/reference/http-api.md. Omitting a kind from this table is a
 * type error.
 */
export const statusByKind = {
  invalidArgument: 400,
  notFound: 404,
  nameTaken: 409,
  wouldCycle: 409,
  versionConflict: 409,
  notEmpty: 409,
  unauthenticated: 401,
  denied: 403,
  quotaExceeded: 507,
  noSpace: 507,
  tooBusy: 429,
  notLeader: 503,
  unavailable: 503,
  deadline: 504,
  cancelled: 499,
  checksumMismatch: 422,
  dataLoss: 500,
  wrongCluster: 500,
  precondition: 412,
  tooLarge: 413,
  diskFailed: 503,
  internal: 500,
  passwordNeeded: 403,
  locked: 423,
} as const satisfies Record<ErrorKind, number>;

/** Converts any error to a form that can be sent to clients. Unexpected errors become `internal` without details. */
export function outsideError(thrown: unknown): HoldfastError {
  if (thrown instanceof HoldfastError) return thrown;
  const message = phrase(
    "Something went wrong on the server. Your stored files are safe. Try again, and if the problem continues, give the request ID to your administrator.",
  );
  return new HoldfastError("internal", message, { cause: thrown });
}

/** Returns the error for a URL that no route serves. */
export function unknownUrl(cause?: unknown): HoldfastError {
  return new HoldfastError("notFound", phrase("There is nothing at this address."), { cause });
}

/** Logs an error unless it is an expected refusal. */
export function logUnexpected(logger: Logger, thrown: unknown, requestId: string): void {
  if (thrown instanceof HoldfastError && thrown.kind !== "internal") return;
  logger.error("gateway.request_failed", { requestId, reason: stackOf(thrown) });
}

/** Sends an error as `{kind, message, requestId}`. Does nothing if a response was already started. */
export function sendError(response: ServerResponse, thrown: unknown, requestId: string): void {
  if (response.headersSent || response.destroyed) return;
  const error = outsideError(thrown);
  const status = statusByKind[error.kind];
  if (status === 429 || status === 503) response.setHeader("Retry-After", "1");
  sendJson(response, status, {
    kind: error.kind,
    message: messageIn(languageOf(response.req), error),
    reason: webReasonOf(error.reason),
    requestId,
  });
}

const headersOfFiles = [
  "Content-Disposition",
  "Last-Modified",
  "Accept-Ranges",
  "Content-Encoding",
  "X-Modified-At-Ms",
  "OC-Checksum",
];

/**
 * Removes the headers that describe a file, so that a different response can be sent in its place. The ETag and
 * `Content-Range` are kept if the status is 412, 416 or below 400.
 */
export function removeContentHeaders(response: ServerResponse, status: number): void {
  for (const name of headersOfFiles) response.removeHeader(name);
  if (status < 400 || status === 412 || status === 416) return;
  for (const name of ["ETag", "OC-ETag", "Content-Range"]) response.removeHeader(name);
}

/** Sends a JSON document. It is not cached unless `cacheControl` allows it. */
export function sendJson(
  response: ServerResponse,
  status: number,
  body: Readonly<Record<string, unknown>>,
  cacheControl = "no-store",
): void {
  removeContentHeaders(response, status);
  const bytes = Buffer.from(`${JSON.stringify(body)}\n`);
  response.writeHead(status, {
    "Content-Type": "application/json; charset=utf-8",
    "Content-Length": bytes.length,
    "Cache-Control": cacheControl,
    "X-Content-Type-Options": "nosniff",
  });
  response.end(bytes);
}
