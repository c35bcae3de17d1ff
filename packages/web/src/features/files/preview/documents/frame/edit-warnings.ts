import { equalBytes } from "@holdfast/base";
import { strFromU8, unzipSync } from "fflate";
import type { EditWarning } from "../messages.ts";

/**
 * Returns the warnings about editing a Word document. `saved` is what the editor writes before the user has changed
 * anything, so the comparison also finds losses that nobody has foreseen.
 */
export function findEditWarnings(original: ArrayBuffer, saved: ArrayBuffer): EditWarning[] {
  const before = unzipSync(new Uint8Array(original));
  const after = unzipSync(new Uint8Array(saved));
  const settings = parseXml(before["word/settings.xml"] ?? new Uint8Array());
  const isOn = (name: string, attribute: string, fallback: string) =>
    [...settings.getElementsByTagNameNS("*", name)].some((element) =>
      /^(1|true|on)$/.test(element.getAttributeNS(element.namespaceURI, attribute) ?? fallback),
    );
  const warnings: EditWarning[] = [];
  if (isOn("trackRevisions", "val", "on")) warnings.push("tracked");
  if (isOn("documentProtection", "enforcement", "off")) warnings.push("protected");
  if (Object.keys(before).some((path) => path.startsWith("_xmlsignatures/"))) warnings.push("signed");
  if (Object.entries(before).some(([path, part]) => isAltered(path, part, after[path]))) warnings.push("altered");
  return warnings;
}

function isAltered(path: string, before: Uint8Array, after: Uint8Array = new Uint8Array()): boolean {
  if (equalBytes(before, after)) return false;
  if (!/\.(xml|rels)$/i.test(path)) return true;
  const [original, saved] = [parseXml(before), parseXml(after)];
  const textOf = (xml: Document) => xml.documentElement.textContent.replaceAll(/\s/g, "");
  const countOf = (xml: Document) => xml.getElementsByTagName("*").length;
  return countOf(saved) < countOf(original) || textOf(saved) !== textOf(original);
}

function parseXml(part: Uint8Array): Document {
  return new DOMParser().parseFromString(strFromU8(part), "application/xml");
}
