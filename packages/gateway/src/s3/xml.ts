/** S3's documents, in and out. Elements are found by their names alone: clients differ in the namespace. */
import { isHoldfastError } from "@holdfast/base";
import { isoDateTimeOf } from "../http/date-text.ts";
import type { ServerResponse } from "../http/exchange.ts";
import { parseXml, type XmlElement } from "../http/xml-parser.ts";
import { escapeXml } from "../http/xml-text.ts";
import { readWholeBody, type BodyOptions } from "./body.ts";
import { S3Error, s3ErrorOf } from "./errors.ts";
import type { S3Request } from "./request.ts";

export interface DocumentLimits {
  readonly bytesMax: number;
  readonly elementsMax: number;
}

const ofSettings: DocumentLimits = { bytesMax: 64 * 1024, elementsMax: 4096 };

/** Reads a request's verified body as a document with this root. Errors: MalformedXML, those of `readWholeBody`. */
export async function readDocument(
  request: S3Request,
  rootName: string,
  options: DocumentLimits & BodyOptions = ofSettings,
): Promise<XmlElement> {
  return parseDocument(await readWholeBody(request, options.bytesMax, options), rootName, options);
}

/** Errors: MalformedXML. */
export function parseDocument(bytes: Uint8Array, rootName: string, { elementsMax } = ofSettings): XmlElement {
  let root: XmlElement | undefined;
  try {
    root = parseXml(bytes, elementsMax);
  } catch (thrown) {
    throw isHoldfastError(thrown) ? new S3Error("MalformedXML", thrown.message) : thrown;
  }
  if (root?.name !== rootName) throw malformedXml(`its root must be ${rootName}.`);
  return root;
}

/** `reason` ends with a full stop. */
export function malformedXml(reason: string): S3Error {
  return new S3Error("MalformedXML", `The request's XML can't be used: ${reason} Nothing was changed.`);
}

/** The children of a name. */
export function childrenNamed(parent: XmlElement | undefined, name: string): XmlElement[] {
  return parent?.content.filter((item): item is XmlElement => typeof item !== "string" && item.name === name) ?? [];
}

/** The text of each child of a name. It is never trimmed: blanks belong to a key. */
export function textsOf(parent: XmlElement | undefined, name: string): string[] {
  return childrenNamed(parent, name).map(({ content }) => content.filter((item) => typeof item === "string").join(""));
}

/** The text of the only child of a name; undefined if there is none. Errors: MalformedXML (there are several). */
export function textOf(parent: XmlElement | undefined, name: string): string | undefined {
  const texts = textsOf(parent, name);
  if (texts.length > 1) throw malformedXml(`${name} comes twice.`);
  return texts[0];
}

/** An element with a value, which is escaped; nothing if it is undefined. */
export function field(name: string, value: string | number | bigint | boolean | undefined): string {
  return value === undefined ? "" : `<${name}>${typeof value === "string" ? escapeXml(value) : value}</${name}>`;
}

/** An element with other elements. */
export function element(name: string, ...children: readonly string[]): string {
  return `<${name}>${children.join("")}</${name}>`;
}

/** An element with a time, given in ms since 1970. Whole seconds, so that it equals the header `Last-Modified`. */
export function timeField(name: string, atMs: number | bigint): string {
  return `<${name}>${isoDateTimeOf(atMs)}.000Z</${name}>`;
}

/** Answers with a document in S3's namespace, by default with 200. */
export function sendDocument(response: ServerResponse, rootName: string, ...children: readonly string[]): void {
  send(response, `<${rootName} xmlns="http://s3.amazonaws.com/doc/2006-03-01/">${children.join("")}</${rootName}>`);
}

/** Answers without a body. */
export function sendEmpty(response: ServerResponse, status: 200 | 204): void {
  response.statusCode = status;
  response.end();
}

/** Set for an object that is not sent after all. */
const ofObjects = /^(content-(?!security)|x-amz-(meta|checksum|tagging|mp)-|etag|expires|last-modified|cache-control)/;

/** Answers with an error. No header has been sent yet. */
export function sendS3Error(response: ServerResponse, thrown: unknown, requestId: string): void {
  const { status, code, message, headers } = s3ErrorOf(thrown);
  for (const name of response.getHeaderNames()) if (ofObjects.test(name)) response.removeHeader(name);
  for (const [name, value] of Object.entries(headers)) response.setHeader(name, value);
  response.statusCode = status;
  send(response, element("Error", field("Code", code), field("Message", message), field("RequestId", requestId)));
}

function send(response: ServerResponse, root: string): void {
  const bytes = Buffer.from(`<?xml version="1.0" encoding="UTF-8"?>\n${root}`);
  response.setHeader("Content-Type", "application/xml");
  response.setHeader("Content-Length", bytes.length);
  response.end(bytes);
}
