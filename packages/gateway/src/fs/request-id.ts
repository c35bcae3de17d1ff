import { HoldfastError } from "@holdfast/base";

/**
 * Parses the request id that a client uses for all its retries: 32 hex digits or a UUID. Undefined if the text is
 * empty. Errors: invalidArgument.
 */
export function parseRequestId(text: string): string | undefined {
  if (text === "") return undefined;
  const digits = text.replaceAll("-", "").toLowerCase();
  if (/^[0-9a-f]{32}$/.test(digits)) return digits;
  throw new HoldfastError("invalidArgument", "A request id is 32 random hex digits or a UUID. Nothing was changed.");
}
