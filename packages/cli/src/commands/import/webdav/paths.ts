/**
 * Converts between the paths of a WebDAV server and Holdfast's names. A *segment* is one name of a URL path. It stays
 * percent-encoded in one canonical form, because a server's names are arbitrary bytes.
 */
import { hash } from "node:crypto";
import { nameBytesMax, utf8Length } from "@holdfast/base";
import { displayPath, escapeName, escapeNameWhole } from "../../../local/escaped-name.ts";

const extensionPattern = /\.[a-z0-9]{1,10}$/i;

function bytesOf(encoded: string): Buffer {
  const text = Buffer.from(encoded).toString("latin1");
  const decoded = text.replaceAll(/%([0-9a-f]{2})/gi, (_, digits: string) => String.fromCharCode(parseInt(digits, 16)));
  return Buffer.from(decoded, "latin1");
}

/** Returns the segment for a name. */
export function segmentOf(name: string | Buffer): string {
  const text = Buffer.from(name).toString("latin1");
  return text.replaceAll(/[^\w.~-]/g, (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, "0")}`);
}

/** Rewrites a URL path with canonical segments, without a trailing slash. The root becomes the empty string. */
export function canonicalPath(path: string): string {
  const segments = path.split("/").filter((segment) => segment !== "");
  return segments.map((segment) => `/${segmentOf(bytesOf(segment))}`).join("");
}

/** Formats a path of segments for the report. */
export function readablePath(path: string): string {
  return displayPath(bytesOf(path)) || "/";
}

/** The position of an `href` in the listing of a folder. */
export type Position = { readonly kind: "self" | "outside" } | { readonly kind: "child"; readonly segment: string };

/**
 * Finds out what an `href` in the listing of `folderPath` refers to. The import takes only the last segment from an
 * `href` and builds every URL itself, so a server cannot lead it to another host or out of the folder.
 */
export function positionOf(href: string, folderPath: string): Position {
  // Behind a reverse proxy, an absolute `href` often names an internal host.
  const absolute = href.replace(/^https?:\/\/[^/]*/i, "") || "/";
  const path = canonicalPath(absolute.startsWith("/") ? absolute : `${folderPath}/${absolute}`);
  // Some servers ignore case, and answer with the spelling on their disk.
  const isFolder = (other: string): boolean => other.toLowerCase() === folderPath.toLowerCase();
  if (isFolder(path)) return { kind: "self" };
  const slash = path.lastIndexOf("/");
  const segment = path.slice(slash + 1);
  const isName = !["", ".", ".."].includes(segment) && !/%2F|%00|(^|%5C)\.\.(%5C|$)/.test(segment);
  return isName && isFolder(path.slice(0, slash)) ? { kind: "child", segment } : { kind: "outside" };
}

/**
 * Returns the name that an item gets in Holdfast. Characters that Holdfast does not allow are escaped as `put` escapes
 * them, and a name that is too long is shortened. Set `hasTwin` if another name in the folder has the same result,
 * which happens if two names differ only in their Unicode form.
 */
export function storedNameOf(segment: string, hasTwin = false): string {
  const bytes = bytesOf(segment);
  const usual = escapeName(bytes);
  const name = hasTwin && !bytes.equals(Buffer.from(usual)) ? escapeNameWhole(bytes) : usual;
  if (utf8Length(name) <= nameBytesMax) return name;
  const ending = `~${hash("sha256", bytes).slice(0, 8)}${extensionPattern.exec(name)?.[0] ?? ""}`;
  // In streaming mode, the decoder drops a character that was cut in half.
  const start = Buffer.from(name).subarray(0, nameBytesMax - ending.length);
  return new TextDecoder("utf-8", { ignoreBOM: true }).decode(start, { stream: true }) + ending;
}

/** Whether a stored name differs from the original by more than its Unicode form. */
export function isRenamed(segment: string, storedName: string): boolean {
  return bytesOf(segment).toString().normalize("NFC") !== storedName;
}
