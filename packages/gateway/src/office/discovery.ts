/** Reads an office server's discovery document, which lists the URL of the editor for each type of file. */
import { parseXml, type XmlElement } from "../http/xml-parser.ts";

const elementsMax = 50_000;

/** Returns the URL templates of the "edit" actions by file extension. Errors: invalidArgument, tooLarge. */
export function parseDiscovery(xml: Uint8Array): ReadonlyMap<string, string> {
  const templates = new Map<string, string>();
  const visit = (element: XmlElement | string | undefined): void => {
    if (typeof element !== "object") return;
    const { name, ext, urlsrc } = Object.fromEntries(element.attributes.map((one) => [one.name, one.value]));
    if (element.name === "action" && name === "edit" && ext && urlsrc) templates.set(ext.toLowerCase(), urlsrc);
    for (const child of element.content) visit(child);
  };
  visit(parseXml(xml, elementsMax));
  return templates;
}
