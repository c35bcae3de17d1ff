import type { ErrorReason } from "./errors.ts";
import { checkName, nameBytesMax, normaliseName } from "./name.ts";
import { utf8Length } from "./utf8.ts";

const keyBytesMax = 1024;
const shallowNamesMax = 8;

/** Splits an S3 key into names without normalising them. The trailing "/" of a folder's key is ignored. */
export function keyNames(key: string): string[] {
  return (key.endsWith("/") ? key.slice(0, -1) : key).split("/");
}

/** Describes why a key is invalid, or returns undefined if it is valid. Spaces and backslashes are allowed. */
export function checkKey(key: string): { readonly message: string; readonly reason?: ErrorReason } | undefined {
  if (utf8Length(key) > keyBytesMax)
    return { message: `A key can have at most ${keyBytesMax} bytes of UTF-8`, reason: "KeyTooLongError" };
  for (const name of keyNames(key).map(normaliseName)) {
    const problem = checkName(name);
    if (problem === undefined) continue;
    const message = `Each part of a key must be a valid file name, and ${problem}`;
    return utf8Length(name) > nameBytesMax ? { message, reason: "KeyTooLongError" } : { message };
  }
  return undefined;
}

/**
 * Returns whether an S3 key is deeply nested. Writing such a key may create many folders, so the write needs its own
 * log entry.
 */
export function isDeepKey(key: string | undefined): boolean {
  return key !== undefined && keyNames(key).length > shallowNamesMax;
}
