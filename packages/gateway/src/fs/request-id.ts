import { hash } from "node:crypto";
import { HoldfastError, toHex } from "@holdfast/base";
import type { Random } from "@holdfast/runtime";
import type { RequestScope } from "./ports.ts";

/**
 * Parses the request id that a client uses for all its retries: 32 hex digits or a UUID. Returns undefined if the
 * string is empty. Errors: invalidArgument.
 */
export function parseRequestId(text: string): string | undefined {
  if (text === "") return undefined;
  const digits = text.replaceAll("-", "").toLowerCase();
  if (/^[0-9a-f]{32}$/.test(digits)) return digits;
  throw new HoldfastError(
    "invalidArgument",
    "A request id must be 32 random hex digits or a UUID. Nothing was changed.",
  );
}

/** Derives a request id from a string, so that every attempt with the same string has the same id on every gateway. */
export function derivedRequestId(text: string): string {
  return hash("sha256", text).slice(0, 32);
}

/** Returns a random request id. */
export function newRequestId(random: Random): string {
  return toHex(random.bytes(16));
}

/** Returns the scope for a request whose client may have chosen the request id, so that it can send retries. */
export function withClientRequestId(scope: RequestScope, requestId: string | undefined): RequestScope {
  return requestId === undefined ? scope : { ...scope, requestId, hasClientId: true };
}
