import { isUtf8 } from "node:buffer";
import { HoldfastError, normaliseName } from "@holdfast/base";

/**
 * The escape character. Unix file names are arbitrary bytes, whereas Holdfast names are NFC text without control
 * characters. Bytes that are not allowed are escaped as "‛" and two hex digits, as in rclone: "a\xff" becomes "a‛FF".
 * Downloads restore the original bytes.
 */
const mark = "\u201b";
const markPattern = /\u201b([0-9A-F]{2})/g;
const strictUtf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Whether a name has only printable ASCII characters, and so is the same locally and on the server. */
export function isPlainName(name: string): boolean {
  return /^[ -~]*$/.test(name);
}

/**
 * Converts a local file name to a name that the server accepts. Two different local names have the same result only if
 * they differ in nothing but Unicode normalisation.
 */
export function escapeName(local: Uint8Array): string {
  const plain = Buffer.from(local).toString("latin1");
  if (isPlainName(plain)) return plain;
  let name = "";
  for (let at = 0; at < local.length;) {
    const character = characterAt(local, at);
    const next = at + (character === undefined ? 1 : Buffer.byteLength(character));
    const isKept = character !== undefined && !isRefused(character) && !isLikeEscape(local, at, character);
    name += isKept ? character : escapeBytes(local.subarray(at, next));
    at = next;
  }
  return normaliseName(name);
}

/**
 * Like `escapeName`, but escapes all non-ASCII bytes. This keeps two names apart if they differ only in Unicode
 * normalisation.
 */
export function escapeNameWhole(local: Uint8Array): string {
  let name = "";
  for (const byte of local) name += byte < 0x20 || byte >= 0x7f ? escapeBytes([byte]) : String.fromCharCode(byte);
  return name;
}

/**
 * Converts a name from the server to a local file name. A name is only unescaped if `escapeName` or `escapeNameWhole`
 * could have produced it.
 */
export function unescapeName(name: string): Buffer {
  const plain = Buffer.from(name);
  if (!name.includes(mark)) return plain;
  const pieces: Buffer[] = [];
  let end = 0;
  for (const match of name.matchAll(markPattern)) {
    pieces.push(Buffer.from(name.slice(end, match.index)), Buffer.from(match[1] ?? "", "hex"));
    end = match.index + match[0].length;
  }
  const local = Buffer.concat([...pieces, Buffer.from(name.slice(end))]);
  // Never unescape to "/" or NUL, because a local name cannot contain these bytes.
  const isOurs =
    !local.includes(0x2f) && !local.includes(0) && [escapeName(local), escapeNameWhole(local)].includes(name);
  return isOurs ? local : plain;
}

/**
 * Like `unescapeName`, but for a name that is about to be written to a local folder. Throws `invalidArgument` for a
 * name such as "../x", so that a malicious server cannot write outside that folder.
 */
export function safeLocalName(name: string): Buffer {
  if (!/[/\0]/.test(name) && name !== "" && name !== "." && name !== "..") return unescapeName(name);
  throw new HoldfastError(
    "invalidArgument",
    `The name "${name}" points outside the target folder, so the item was skipped.`,
  );
}

/** Formats a local path for people and for JSON, with invalid bytes escaped. */
export function displayPath(local: Uint8Array): string {
  const names: string[] = [];
  let start = 0;
  for (let at = 0; at <= local.length; at++) {
    if (at < local.length && local[at] !== 0x2f) continue;
    names.push(escapeName(local.subarray(start, at)));
    start = at + 1;
  }
  return names.join("/");
}

function escapeBytes(bytes: Iterable<number>): string {
  let text = "";
  for (const byte of bytes) text += mark + byte.toString(16).toUpperCase().padStart(2, "0");
  return text;
}

/** Decodes the character at a byte position. Returns undefined if the bytes there are not valid UTF-8. */
function characterAt(bytes: Uint8Array, at: number): string | undefined {
  const first = bytes[at] ?? 0;
  if (first < 0x80) return String.fromCharCode(first);
  const length = first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : 2;
  const encoded = bytes.subarray(at, at + length);
  return isUtf8(encoded) ? strictUtf8.decode(encoded) : undefined;
}

/** Whether the server refuses a character in names. It refuses control characters, U+2028 and U+2029. */
function isRefused(character: string): boolean {
  return /[\p{Cc}\u2028\u2029]/u.test(character);
}

/**
 * Whether the character is a literal "‛" followed by two hex digits. Such a character must itself be escaped, because
 * it would otherwise be read as the start of an escape.
 */
function isLikeEscape(bytes: Uint8Array, at: number, character: string): boolean {
  return character === mark && /^[0-9A-F]{2}$/.test(Buffer.from(bytes.subarray(at + 3, at + 5)).toString("latin1"));
}
