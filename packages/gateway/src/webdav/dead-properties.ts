/**
 * A dead property is a property that a client sets and the server only stores. The stored value is the XML inside the
 * property's element. If the element has an `xml:lang`, the value starts with a marker such as `<?lang de?>`.
 */
import { escapeXml } from "@holdfast/base";
import type { XmlElement } from "../http/xml-parser.ts";
import { contentXmlOf } from "./xml.ts";

/** Returns the value to store for a property's XML element. */
export function storedValueOf(element: XmlElement): string {
  return (element.language === undefined ? "" : `<?lang ${escapeXml(element.language)}?>`) + contentXmlOf(element);
}

/** Rebuilds a property's XML element from its stored value. `head` and `name` come from `tagsOf`. */
export function deadPropertyXml(
  { head, name }: { readonly head: string; readonly name: string },
  value: string,
): string {
  const [mark = "", language] = /^<\?lang ([^>]*)\?>/.exec(value) ?? [];
  return `<${head}${language === undefined ? "" : ` xml:lang="${language}"`}>${value.slice(mark.length)}</${name}>`;
}
