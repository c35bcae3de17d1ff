/** Writes `207 Multi-Status` for any kind of subject: files, uploads, the trash. Source: RFC 4918 sections 9.1 and 13. */
import { STATUS_CODES } from "node:http";
import { HoldfastError } from "@holdfast/base";
import { header } from "../http/exchange.ts";
import { endBody, writeText } from "../http/send-body.ts";
import type { DavRequest, LiveProperty, Namespaces, ValueOf } from "./dialect.ts";
import { escapeXml, xmlContentType, xmlDeclaration } from "./xml-text.ts";
import { childOf, childrenOf, isNamed, malformed, readXml, type XmlElement, type XmlName } from "./xml.ts";

/** The properties that a request asks for. */
export interface Asked {
  /** `default`: the request has no body. */
  readonly kind: "prop" | "allprop" | "propname" | "default";
  /** For `allprop`: those of `include`. */
  readonly names: readonly XmlName[];
}

const askedNamesMax = 256;
/** Characters in one write. A shorter answer gets a Content-Length, and a proper status if it fails. */
const batchLengthMin = 128 * 1024;

/** Reads the body of a PROPFIND. Errors: invalidArgument, tooLarge. */
export async function readPropfind({ exchange }: DavRequest): Promise<Asked> {
  const body = await readXml(exchange);
  if (body === undefined) return { kind: "default", names: [] };
  if (!isNamed(body, "propfind")) throw malformed("its root is not DAV:propfind.");
  return askedIn(body);
}

/** What the `prop`, `allprop` or `propname` within an element asks for. Errors: invalidArgument, tooLarge. */
export function askedIn(element: XmlElement): Asked {
  const [kind, other] = (["prop", "allprop", "propname"] as const).filter((name) => childOf(element, name));
  if (kind === undefined || other !== undefined) throw malformed("it needs one of prop, allprop and propname.");
  const names = childrenOf(childOf(element, kind === "allprop" ? "include" : kind));
  if (names.length <= askedNamesMax) return { kind, names };
  throw new HoldfastError("tooLarge", `A request can ask for at most ${askedNamesMax} properties.`);
}

/** Writes the `response` element of a subject. `href` needs no escaping. */
export type Responder<Subject> = (href: string, subject: Subject) => string;

interface Column<Subject> {
  readonly open: string;
  readonly close: string;
  readonly empty: string;
  /** What goes into the part with status 404 if there is no value. */
  readonly missing: string;
  readonly read: ValueOf<Subject>;
}

/**
 * Does once what is the same for all subjects of an answer. Of two properties with one name the later counts. Obeys
 * `Prefer: return=minimal` (RFC 8144).
 */
export async function responderFor<Subject>(
  request: DavRequest,
  asked: Asked,
  properties: readonly LiveProperty<Subject>[],
): Promise<Responder<Subject>> {
  const { namespaces } = request.dialect;
  const isMinimal = takeMinimalPreference(request);
  const live = new Map(properties.map((property) => [property.name, property]));
  const named = new Map(asked.names.map((name) => tagsOf(name, namespaces)).map((tags) => [tags.head, tags]));
  const implied = [...live.values()]
    .filter(({ isInAllprop }) => asked.kind === "propname" || (asked.kind !== "prop" && isInAllprop === true))
    .filter(({ name }) => !named.has(name))
    .map(({ name }) => ({ head: name, name }));
  const columns: Column<Subject>[] = [];
  for (const { head, name } of [...implied, ...named.values()]) {
    const property = live.get(head);
    const read =
      property === undefined ? noValue : "read" in property ? property.read : await property.prepare(request);
    const empty = `<${head}/>`;
    const missing = named.has(head) && !isMinimal ? empty : "";
    columns.push({ open: `<${head}>`, close: `</${name}>`, empty, missing, read });
  }
  const hasValues = asked.kind !== "propname";
  return (href, subject) => {
    let [found, missing] = ["", ""];
    for (const column of columns) {
      const value = column.read(subject);
      if (value === undefined) missing += column.missing;
      else found += value === "" || !hasValues ? column.empty : column.open + value + column.close;
    }
    // Nextcloud's iOS app needs the part with status 200 first.
    const first = found === "" && missing !== "" ? "" : `<d:propstat><d:prop>${found}${endOfFound}`;
    const second = missing === "" ? "" : `<d:propstat><d:prop>${missing}${endOfMissing}`;
    return `<d:response><d:href>${href}</d:href>${first}${second}</d:response>\n`;
  };
}

const noValue = (): undefined => undefined;
const endOfFound = `</d:prop>${statusXml(200)}</d:propstat>`;
const endOfMissing = `</d:prop>${statusXml(404)}</d:propstat>`;

function takeMinimalPreference({ exchange: { request, response } }: DavRequest): boolean {
  const isPreferred = /\breturn\s*=\s*"?minimal\b/i.test(header(request, "prefer") ?? "");
  if (isPreferred) response.setHeader("Preference-Applied", "return=minimal");
  return isPreferred || header(request, "brief") === "t";
}

/** The `status` element. */
export function statusXml(status: number): string {
  return `<d:status>HTTP/1.1 ${status} ${STATUS_CODES[status]}</d:status>`;
}

/** What stands in the start tag and the end tag of an element within a multistatus answer. */
export function tagsOf(
  { namespace, name }: XmlName,
  namespaces: Namespaces = {},
): { readonly head: string; readonly name: string } {
  if (namespace === "") return { head: name, name };
  const known = { ...namespaces, d: "DAV:", xml: "http://www.w3.org/XML/1998/namespace" };
  const prefix = Object.entries(known).find(([, one]) => one === namespace)?.[0];
  if (prefix !== undefined) return { head: `${prefix}:${name}`, name: `${prefix}:${name}` };
  return { head: `x:${name} xmlns:x="${escapeXml(namespace)}"`, name: `x:${name}` };
}

/**
 * Sends `response` elements, page by page and as fast as the client reads. If `pages` throws, the document is never
 * closed: sync clients delete what a listing lacks. The caller then cuts the connection, unless nothing was sent yet.
 */
export async function sendMultistatus(
  { exchange, caller, dialect }: DavRequest,
  pages: AsyncIterable<Iterable<string>> | Iterable<Iterable<string>>,
): Promise<void> {
  const { response, readers, scope } = exchange;
  const download = { userId: caller.userId, readers, signal: scope.signal };
  const headers = { "Content-Type": xmlContentType, "Cache-Control": "no-store" };
  const declarations = Object.entries({ d: "DAV:", ...dialect.namespaces }).map(
    ([prefix, namespace]) => ` xmlns:${prefix}="${namespace}"`,
  );
  let batch = `${xmlDeclaration}<d:multistatus${declarations.join("")}>\n`;
  for await (const page of pages)
    for (const element of page) {
      batch += element;
      if (batch.length < batchLengthMin) continue;
      if (!response.headersSent) response.writeHead(207, headers);
      await writeText(response, download, batch);
      batch = "";
    }
  const last = Buffer.from(`${batch}</d:multistatus>\n`);
  if (!response.headersSent) response.writeHead(207, { ...headers, "Content-Length": last.length });
  await endBody(response, download, last);
}
