/** Prepares a Word document for the editor's library, and explains why the library has refused one. */
import { strToU8, unzipSync, zipSync } from "fflate";
import type { Problem } from "../messages.ts";
import { readXmlParts } from "./xml-parts.ts";
import { withoutTrailingBytes } from "./zip-end.ts";

/**
 * Word for Mac writes `PreserveAttributes="mv:*"`, and version 2.35 of the library refuses the wildcard. These
 * attributes only ask an editor to keep unknown markup, which the library does anyway. Source: ECMA-376 part 3.
 */
const preserveHint = /\s\w+:Preserve(Attributes|Elements)="[^"]*"(?=[^<>]*>)/g;
/** An encrypted document is not a zip but a compound file, as the documents of Word 97 are. */
const compoundFileSignature = [0xd0, 0xcf, 0x11, 0xe0];

/** Returns the document without the things that Word accepts and the library does not. */
export function toEditableFile(original: ArrayBuffer): ArrayBuffer {
  const file = withoutTrailingBytes(original);
  const changed = [...readXmlParts(file, /^word\//)]
    .filter(([, xml]) => /:Preserve(Attributes|Elements)=/.test(xml))
    .map(([path, xml]) => [path, strToU8(xml.replaceAll(preserveHint, ""))] as const);
  if (changed.length === 0) return file;
  return zipSync({ ...unzipSync(new Uint8Array(file)), ...Object.fromEntries(changed) }).buffer as ArrayBuffer;
}

/** Classifies the code with which the library has refused a file. */
export function editorProblemOf(file: ArrayBuffer, code = ""): Problem {
  if (compoundFileSignature.every((byte, at) => new Uint8Array(file)[at] === byte)) return "locked";
  if (code === "open.zip-corrupt" || code === "open.missing-main-document") return "damaged";
  return code.endsWith("-limit") ? "tooLarge" : "unknown";
}
