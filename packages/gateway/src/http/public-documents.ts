import type { IncomingMessage, ServerResponse } from "node:http";
import type { PublicAddress } from "./public-address.ts";
import { setPageHeaders } from "./security-headers.ts";

/** A short public document that is derived from the settings. */
export interface PublicDocument {
  readonly type: string;
  readonly text: string;
}

/** Answers a GET or HEAD. */
export function sendDocument(request: IncomingMessage, response: ServerResponse, { type, text }: PublicDocument): void {
  setPageHeaders(request, response);
  response.writeHead(200, {
    "Content-Type": type,
    "Content-Length": Buffer.byteLength(text),
    "Cache-Control": "no-store",
  });
  response.end(text);
}

/**
 * Returns, by path, the document that lets the current origin use passkeys which are bound to an earlier domain
 * (WebAuthn Level 3, 5.11).
 */
export function passkeyDocuments(address: PublicAddress | undefined): ReadonlyMap<string, PublicDocument> {
  if (address === undefined) return new Map();
  return new Map([
    ["/.well-known/webauthn", { type: "application/json", text: JSON.stringify({ origins: [address.origin] }) }],
  ]);
}
