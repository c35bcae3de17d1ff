import { utf8Length } from "../bytes/utf8.ts";
import { nameBytesMax } from "./name.ts";

/** If the text after the last dot is longer than this, it is treated as part of the name and not as an extension. */
const extensionBytesMax = 32;

/**
 * Whether a name is that of a file or folder in a Cryptomator vault, or of a copy of one. Cryptomator shows a copy only
 * if its name has the whole encrypted text at the beginning, and `.c9r` at the end.
 */
export function isEncryptedName(name: string): boolean {
  return /^[\w=-]{24}.*\.c9r$/s.test(name);
}

/** Returns "name (label).ext", shortened if necessary. Folders have no extension, so "v1.2" becomes "v1.2 (label)". */
export function labelledName(name: string, label: number | string, kind: { readonly isFolder: boolean }): string {
  return shortenedName(name, kind, ` (${label})`);
}

/** Shortens a name to the longest that can be stored. It keeps a file's extension, and inserts `suffix` before it. */
export function shortenedName(name: string, { isFolder }: { readonly isFolder: boolean }, suffix = ""): string {
  const dot = name.lastIndexOf(".");
  const hasExtension =
    (!isFolder || isEncryptedName(name)) && dot > 0 && utf8Length(name.slice(dot)) <= extensionBytesMax;
  const end = suffix + (hasExtension ? name.slice(dot) : "");
  let [stem, leftBytes] = ["", nameBytesMax - utf8Length(end)];
  for (const symbol of hasExtension ? name.slice(0, dot) : name) {
    leftBytes -= utf8Length(symbol);
    if (leftBytes < 0) break;
    stem += symbol;
  }
  return (stem + end).normalize("NFC");
}
