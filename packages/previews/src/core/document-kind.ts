import { kindOf, toHex } from "@holdfast/base";
import { isNamedText, recognise } from "./file-kind.ts";

/** What the first bytes tell. A zip or a compound file has to be opened to know more. */
export type Container = "zip" | "compound" | "pdf" | "rtf" | "picture";

/** Undefined for texts, and for files without text. The name only decides where the bytes could be a text. */
export function recogniseContainer(head: Uint8Array, name: string): Container | undefined {
  const hex = toHex(head.subarray(0, 8));
  // Every zip has zeros in its first header. Without them it is a damaged one only if its name says so.
  const mayBeZip = head.includes(0) || (kindOf({ kind: "file", name }) !== "other" && !isNamedText(head, name));
  if (/^504b(0304|0506|0708|3030)/.test(hex) && mayBeZip) return "zip";
  if (hex === "d0cf11e0a1b11ae1") return "compound";
  const start = String.fromCharCode(...head.subarray(0, 1024));
  if (/^(\xef\xbb\xbf)?\s*\{\\rtf/.test(start)) return "rtf";
  const kind = recognise(head, name);
  // With other bytes before the signature, zeros must be near it: a large text may have one somewhere.
  if (kind === "pdf")
    return /^\s*%PDF-/.test(start) || /\.pdf$/i.test(name) || start.includes("\0") ? "pdf" : undefined;
  return kind === "jpeg" || kind === "picture" || kind === "tiff" || kind === "heif" ? "picture" : undefined;
}

/** What a text is, by its start. The name only decides for pieces of HTML, and for mail with few headers. */
export function recogniseText(text: string, name: string): "mail" | "html" | "flatOpenDocument" | "plain" {
  const start = text.slice(0, 16 * 1024);
  const [headers = ""] = start.split(/\r?\n\r?\n/, 1);
  const hasHeaders = /^(From |[\w-]+:)/.test(headers);
  const isSent = /^(MIME-Version|Message-ID|Received):/im.test(headers) && /^(From|Content-Type):/im.test(headers);
  if (hasHeaders && (isSent || /\.(eml|mbox|mht|mhtml)$/i.test(name))) return "mail";
  const root = start.replaceAll(/<\?[^>]*>|<!--[^]*?-->/g, "").trimStart();
  if (/^<office:document\s/.test(root)) return "flatOpenDocument";
  return /^<(!doctype html|html[\s>])/i.test(root) || /\.x?html?$/i.test(name) ? "html" : "plain";
}
