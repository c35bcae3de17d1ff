/** Reads the XML of requests. */
import { HoldfastError } from "@holdfast/base";
import { SaxesParser } from "saxes";
import { header, readBody, type Exchange } from "../http/exchange.ts";
import { escapeXml } from "./xml-text.ts";

/** The name of an element or a property. */
export interface XmlName {
  /** Empty = none. */
  readonly namespace: string;
  /** Without a prefix. */
  readonly name: string;
}

interface PrefixedName extends XmlName {
  readonly prefix: string;
}

export interface XmlElement extends PrefixedName {
  /** Without the declarations of namespaces. */
  readonly attributes: readonly (PrefixedName & { readonly value: string })[];
  /** Its own `xml:lang`, or the nearest above it. */
  readonly language: string | undefined;
  readonly content: readonly (XmlElement | string)[];
}

const bodyBytesMax = 256 * 1024;
const depthMax = 32;
const elementsMax = 4096;
/** Of a name with its namespace. Answers repeat both for every entry. */
const nameLengthMax = 512;

/** Reads a request's body as XML, whatever its Content-Type is; undefined if it is empty. Errors: invalidArgument, tooLarge. */
export async function readXml(exchange: Exchange): Promise<XmlElement | undefined> {
  if (!hasBody(exchange)) return undefined;
  const body = await readBody(exchange, bodyBytesMax);
  if (body === undefined) throw tooLarge(`more than ${bodyBytesMax} bytes`);
  return parseXml(body);
}

/** Whether the headers announce a body. A chunked one can still be empty. */
export function hasBody({ request }: Exchange): boolean {
  return Number(header(request, "content-length") ?? 0) > 0 || header(request, "transfer-encoding") !== undefined;
}

/** Returns the root element; undefined if there is only white space. A DOCTYPE is refused. Errors: as `readXml`. */
export function parseXml(bytes: Uint8Array): XmlElement | undefined {
  const text = decode(bytes).trimStart();
  if (text === "") return undefined;
  const parser = new SaxesParser({ xmlns: true, defaultXMLVersion: "1.0", forceXMLVersion: true });
  const open: (XmlElement & { readonly content: (XmlElement | string)[] })[] = [];
  let root: XmlElement | undefined;
  let elementCount = 0;
  parser.on("error", ({ message }) => {
    throw malformed(message.slice(0, 200));
  });
  parser.on("doctype", () => {
    throw malformed("a DOCTYPE is not allowed.");
  });
  parser.on("opentag", (tag) => {
    if (open.length === depthMax) throw malformed(`elements are nested more than ${depthMax} deep.`);
    if (++elementCount > elementsMax) throw tooLarge(`more than ${elementsMax} elements`);
    const attributes = Object.values(tag.attributes)
      .filter(({ name, prefix }) => name !== "xmlns" && prefix !== "xmlns")
      .map((attribute) => ({ ...nameOf(attribute), value: attribute.value }));
    const language = tag.attributes["xml:lang"]?.value ?? open.at(-1)?.language;
    const element = { ...nameOf(tag), attributes, language, content: [] };
    open.at(-1)?.content.push(element);
    open.push(element);
    root ??= element;
  });
  parser.on("closetag", () => void open.pop());
  parser.on("text", (piece) => void open.at(-1)?.content.push(piece));
  parser.on("cdata", (piece) => void open.at(-1)?.content.push(piece));
  parser.write(text).close();
  return root;
}

function nameOf({ uri, local, prefix }: Readonly<Record<"uri" | "local" | "prefix", string>>): PrefixedName {
  if (uri.length + local.length + prefix.length > nameLengthMax)
    throw tooLarge(`a name of more than ${nameLengthMax} characters`);
  return { namespace: uri, name: local, prefix };
}

/** Source: XML 1.0, appendix F. */
function decode(bytes: Uint8Array): string {
  const [first, second] = bytes;
  const start = Buffer.from(bytes.subarray(0, 100)).toString("latin1");
  // Some programs declare UTF-16 and send UTF-8.
  let encoding = /^<\?xml[^>]*\sencoding=["'](?!utf-16)([\w-]+)/i.exec(start)?.[1] ?? "utf-8";
  if (first === 0xfe || first === 0) encoding = "utf-16be";
  else if (first === 0xff || second === 0) encoding = "utf-16le";
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    throw malformed(`it is not valid ${encoding}.`);
  }
}

/** The error for a body that the method can't use. `reason` ends with a full stop. */
export function malformed(reason: string): HoldfastError {
  return new HoldfastError("invalidArgument", `The request's XML can't be used: ${reason} Nothing was changed.`);
}

function tooLarge(what: string): HoldfastError {
  return new HoldfastError("tooLarge", `The request's XML has ${what}. Nothing was changed.`);
}

/** Whether it has this name, by default in the namespace of WebDAV. */
export function isNamed(element: XmlName, name: string, namespace = "DAV:"): boolean {
  return element.name === name && element.namespace === namespace;
}

/** The elements directly within an element. */
export function childrenOf(element: XmlElement | undefined): XmlElement[] {
  return element?.content.filter((item) => typeof item !== "string") ?? [];
}

/** The first child of a name, by default in the namespace of WebDAV. */
export function childOf(element: XmlElement | undefined, name: string, namespace = "DAV:"): XmlElement | undefined {
  return childrenOf(element).find((child) => isNamed(child, name, namespace));
}

/** All text within an element. */
export function textOf(element: XmlElement | undefined): string {
  return element?.content.map((item) => (typeof item === "string" ? item : textOf(item))).join("") ?? "";
}

/**
 * What is within an element, as XML that declares the namespaces that it uses. It must be put where there is no default
 * namespace. Source: RFC 4918 section 4.3.
 */
export function contentXmlOf(element: XmlElement, declared: ReadonlyMap<string, string> = predeclared): string {
  return element.content.map((item) => (typeof item === "string" ? escapeXml(item) : xmlOf(item, declared))).join("");
}

const predeclared = new Map([
  ["", ""],
  ["xml", "http://www.w3.org/XML/1998/namespace"],
]);

function xmlOf(element: XmlElement, outer: ReadonlyMap<string, string>): string {
  const declared = new Map(outer);
  let head = qualified(element);
  for (const { prefix, namespace } of [element, ...element.attributes.filter((one) => one.prefix !== "")]) {
    if (declared.get(prefix) === namespace) continue;
    declared.set(prefix, namespace);
    head += ` xmlns${prefix === "" ? "" : ":"}${prefix}="${escapeXml(namespace)}"`;
  }
  for (const attribute of element.attributes) head += ` ${qualified(attribute)}="${escapeXml(attribute.value)}"`;
  return `<${head}>${contentXmlOf(element, declared)}</${qualified(element)}>`;
}

function qualified({ prefix, name }: PrefixedName): string {
  return prefix === "" ? name : `${prefix}:${name}`;
}
