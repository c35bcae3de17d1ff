import { escapeXml, HoldfastError, phrase, type ErrorKind, type Phrase } from "@holdfast/base";
import { outsideError, removeContentHeaders, statusByKind } from "../http/error-response.ts";
import type { ServerResponse } from "../http/exchange.ts";
import { languageOf, messageIn } from "../http/language.ts";
import { xmlContentType, xmlDeclaration } from "../http/xml-text.ts";
import type { Dialect, ErrorAnswer } from "./dialect.ts";

/** An error with the specific HTTP status that WebDAV prescribes for it. */
export class DavError extends HoldfastError {
  readonly answer: ErrorAnswer;

  /** See `ErrorAnswer` for `detail`. */
  constructor(status: number, message: Phrase | string, detail = "") {
    super("invalidArgument", message);
    this.answer = { status, detail };
  }
}

/**
 * The HTTP status for each error kind. Temporary failures always get 503, because after any other status a phone app
 * may never retry the upload.
 */
const statuses: Readonly<Record<ErrorKind, number>> = {
  ...statusByKind,
  versionConflict: 412,
  wouldCycle: 403,
  checksumMismatch: 400,
  tooBusy: 503,
  deadline: 503,
};

/** Returns an error with the message of `error`, which can still be translated, and a different status. */
export function withStatus(status: number, error: HoldfastError, detail = ""): DavError {
  return new DavError(status, error.phrase ?? error.message, detail);
}

/** Chooses the status for an error, and sets the headers that go with it. */
export function prepareErrorAnswer(response: ServerResponse, thrown: unknown, dialect?: Dialect): ErrorAnswer {
  const error = outsideError(thrown);
  const standard = error instanceof DavError ? error.answer : { status: statuses[error.kind], detail: "" };
  const { status, detail } = dialect?.adjustError?.(standard, response) ?? standard;
  removeContentHeaders(response, status);
  if (status === 401) response.setHeader("WWW-Authenticate", 'Basic realm="Holdfast", charset="UTF-8"');
  if (status === 503) response.setHeader("Retry-After", "1");
  return { status, detail };
}

/**
 * Sends an error as XML (RFC 4918 section 16). The message goes into sabre/dav's `s:message` element, because clients
 * look for it there.
 */
export function sendDavError(response: ServerResponse, thrown: unknown, dialect?: Dialect): void {
  const { status, detail } = prepareErrorAnswer(response, thrown, dialect);
  const text = messageIn(languageOf(response.req), outsideError(thrown));
  const message = `<s:message>${escapeXml(text)}</s:message>`;
  sendXml(response, status, `<d:error xmlns:d="DAV:" xmlns:s="http://sabredav.org/ns">${detail}${message}</d:error>`);
}

/** Sends a short XML document. */
export function sendXml(response: ServerResponse, status: number, rootElement: string): void {
  const text = `${xmlDeclaration}${rootElement}\n`;
  response.writeHead(status, {
    "Content-Type": xmlContentType,
    "Content-Length": Buffer.byteLength(text),
    "Cache-Control": "no-store",
  });
  response.end(text);
}

/** Returns the error for a request condition that is not met. */
export function conditionFailed(): HoldfastError {
  const message = phrase("The file or folder does not match the request's conditions. Nothing was changed.");
  return new HoldfastError("versionConflict", message);
}
