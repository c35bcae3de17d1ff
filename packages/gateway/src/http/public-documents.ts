import type { IncomingMessage, ServerResponse } from "node:http";
import type { Language } from "@holdfast/i18n";
import { languageOf } from "./language.ts";
import type { PublicAddress } from "./public-address.ts";
import { setPageHeaders } from "./security-headers.ts";

/** A short public document that is derived from the settings. */
export interface PublicDocument {
  readonly type: string;
  /** The content, or a function that renders it in the reader's language. */
  readonly text: string | ((language: Language) => string);
}

/** Sends a document in response to a `GET` or `HEAD` request. */
export function sendDocument(request: IncomingMessage, response: ServerResponse, { type, text }: PublicDocument): void {
  const body = typeof text === "string" ? text : text(languageOf(request));
  setPageHeaders(request, response);
  response.writeHead(200, {
    "Content-Type": type,
    "Content-Length": Buffer.byteLength(body),
    "Cache-Control": "no-store",
  });
  response.end(body);
}

/**
 * Returns the WebAuthn "related origins" document, keyed by its URL path. The document lets the current origin use
 * passkeys that were created for an earlier domain (WebAuthn Level 3, 5.11).
 */
export function passkeyDocuments(address: PublicAddress | undefined): ReadonlyMap<string, PublicDocument> {
  if (address === undefined) return new Map();
  return new Map([
    ["/.well-known/webauthn", { type: "application/json", text: JSON.stringify({ origins: [address.origin] }) }],
  ]);
}
