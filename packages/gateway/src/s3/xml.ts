/**
 * Parses and writes S3's XML documents. Elements are matched by name only, because clients use different namespaces.
 */
import { escapeXml, isHoldfastError } from "@holdfast/base";
import type { ServerResponse } from "../http/exchange.ts";
import { isoDateTimeOf } from "../http/headers/date-text.ts";
import { parseXml, type XmlElement } from "../http/xml-parser.ts";
import { readWholeBody, type BodyOptions } from "./body.ts";
import { notImplemented, S3Error } from "./errors.ts";
import type { S3Request } from "./request.ts";

export interface DocumentLimits {
  readonly bytesMax: number;
  readonly elementsMax: number;
}

const defaultLimits: DocumentLimits = { bytesMax: 64 * 1024, elementsMax: 4096 };

/**
 * Reads and verifies a request's body, and parses it as a document with the given root element. Throws `MalformedXML`
 * or any error of `readWholeBody`.
 */
export async function readDocument(
  request: S3Request,
  rootName: string,
  options: DocumentLimits & BodyOptions = defaultLimits,
): Promise<XmlElement> {
  return parseDocument(await readWholeBody(request, options.bytesMax, options), rootName, options);
}

/** Parses a document and checks that its root element is `rootName`. Errors: MalformedXML. */
export function parseDocument(bytes: Uint8Array, rootName: string, { elementsMax } = defaultLimits): XmlElement {
  let root: XmlElement | undefined;
  try {
    root = parseXml(bytes, elementsMax);
  } catch (thrown) {
    throw isHoldfastError(thrown) ? new S3Error("MalformedXML", thrown.message) : thrown;
  }
  if (root?.name !== rootName) throw malformedXml(`its root must be ${rootName}.`);
  return root;
}

/** Returns the error for a document that cannot be used. `reason` ends with a full stop. */
export function malformedXml(reason: string): S3Error {
  return new S3Error("MalformedXML", `The request's XML can't be used: ${reason} Nothing was changed.`);
}

/**
 * Throws `NotImplemented` if an element has a child that is neither empty nor listed in `names`. Such a child could be a
 * setting that the client relies on.
 */
export function requireOnly(parent: XmlElement, names: readonly string[]): void {
  for (const child of parent.content)
    if (typeof child !== "string" && child.content.length > 0 && !names.includes(child.name))
      throw notImplemented(`${child.name} in ${parent.name}`);
}

/** Returns the children with this name. */
export function childrenNamed(parent: XmlElement | undefined, name: string): XmlElement[] {
  return parent?.content.filter((item): item is XmlElement => typeof item !== "string" && item.name === name) ?? [];
}

/**
 * Returns the text of each child with this name. The text is not trimmed, because a key can begin or end with spaces.
 */
export function textsOf(parent: XmlElement | undefined, name: string): string[] {
  return childrenNamed(parent, name).map(({ content }) => content.filter((item) => typeof item === "string").join(""));
}

/** Returns the text of the only child with this name, if there is one. Errors: MalformedXML (there are several). */
export function textOf(parent: XmlElement | undefined, name: string): string | undefined {
  const texts = textsOf(parent, name);
  if (texts.length > 1) throw malformedXml(`${name} appears twice.`);
  return texts[0];
}

/** Formats an element with an escaped value. An undefined value gives the empty string. */
export function field(name: string, value: string | number | bigint | boolean | undefined): string {
  return value === undefined ? "" : `<${name}>${typeof value === "string" ? escapeXml(value) : value}</${name}>`;
}

/** Formats an element such as `ChecksumCRC32`, or returns the empty string if there is no checksum. */
export function checksumField(checksum: Readonly<Record<"algorithm" | "value", string>> | undefined): string {
  return checksum === undefined ? "" : field(`Checksum${checksum.algorithm}`, checksum.value);
}

/** Formats an element that contains other elements. */
export function element(name: string, ...children: readonly string[]): string {
  return `<${name}>${children.join("")}</${name}>`;
}

/**
 * Formats a time, given in milliseconds since 1970, as an XML element. The time is truncated to whole seconds so that
 * it matches the `Last-Modified` header.
 */
export function timeField(name: string, atMs: number | bigint): string {
  return `<${name}>${isoDateTimeOf(atMs)}.000Z</${name}>`;
}

/** Like `timeField`, but keeps the milliseconds. */
export function exactTimeField(name: string, atMs: number | bigint): string {
  return `<${name}>${isoDateTimeOf(atMs)}.${String(Number(atMs) % 1000).padStart(3, "0")}Z</${name}>`;
}

/** Sends a document in S3's namespace. The status is 200 unless the caller has set another. */
export function sendDocument(response: ServerResponse, rootName: string, ...children: readonly string[]): void {
  sendXml(response, `<${rootName} xmlns="http://s3.amazonaws.com/doc/2006-03-01/">${children.join("")}</${rootName}>`);
}

/** Sends a response without a body. */
export function sendEmpty(response: ServerResponse, status: 200 | 204): void {
  response.statusCode = status;
  response.end();
}

/** Sends a document with this root element. */
export function sendXml(response: ServerResponse, root: string): void {
  const bytes = Buffer.from(`<?xml version="1.0" encoding="UTF-8"?>\n${root}`);
  response.setHeader("Content-Type", "application/xml");
  response.setHeader("Content-Length", bytes.length);
  response.end(bytes);
}
