/**
 * Writes `207 Multi-Status` responses. Each `response` element describes one subject, such as a file, an upload or an
 * item in the trash. Source: RFC 4918 sections 9.1 and 13.
 */
import { escapeXml, HoldfastError } from "@holdfast/base";
import type { DeadProperty } from "@holdfast/proto/master/v1/entries";
import { header, statusLineOf } from "../http/exchange.ts";
import type { Reservation } from "../http/request-usage.ts";
import { endBody, writeText } from "../http/send-body.ts";
import { malformed, type XmlElement, type XmlName } from "../http/xml-parser.ts";
import { xmlContentType, xmlDeclaration } from "../http/xml-text.ts";
import { deadPropertyXml } from "./dead-properties.ts";
import type { DavRequest, LiveProperty, Namespaces, ValueOf } from "./dialect.ts";
import { childOf, childrenOf, isNamed, readXml } from "./xml.ts";

/** The properties that a request asks for. */
export interface Asked {
  /** "default" means that the request has no body. */
  readonly kind: "prop" | "allprop" | "propname" | "default";
  /** The requested names. For `allprop`, these are the names in `include`. */
  readonly names: readonly XmlName[];
}

/** The namespace of the properties that Explorer and Office set. */
export const windowsNamespace = "urn:schemas-microsoft-com:";
const ownNamespaces = { d: "DAV:", w: windowsNamespace };

/** The properties of a virtual collection, which is part of a URL but is not a folder. */
export const collectionProperties: readonly LiveProperty<undefined>[] = [
  { name: "d:resourcetype", isInAllprop: true, read: () => "<d:collection/>" },
];

const askedNamesMax = 256;
/**
 * A response is written in batches of this many characters. If the whole response fits into one batch, the gateway can
 * send a Content-Length header, and can report a failure with a proper error status.
 */
const batchLengthMin = 128 * 1024;

/** Reads the body of a PROPFIND. Errors: invalidArgument, tooLarge. */
export async function readPropfind({ exchange }: DavRequest): Promise<Asked> {
  const body = await readXml(exchange);
  if (body === undefined) return { kind: "default", names: [] };
  if (!isNamed(body, "propfind")) throw malformed("its root is not DAV:propfind.");
  return askedIn(body);
}

/** Parses the `prop`, `allprop` or `propname` child of an element. Errors: invalidArgument, tooLarge. */
export function askedIn(element: XmlElement): Asked {
  const [kind, other] = (["prop", "allprop", "propname"] as const).filter((name) => childOf(element, name));
  if (kind === undefined || other !== undefined)
    throw malformed("it must contain exactly one of prop, allprop and propname.");
  const names = childrenOf(childOf(element, kind === "allprop" ? "include" : kind));
  if (names.length <= askedNamesMax) return { kind, names };
  throw new HoldfastError("tooLarge", `A request can ask for at most ${askedNamesMax} properties.`);
}

/** Returns the `response` element for a subject. `href` must already be safe to include in XML. */
export type Responder<Subject> = (href: string, subject: Subject) => string;

/** A property that is reported for every subject, together with its preformatted XML tags. */
interface Column<Subject> {
  readonly head: string;
  readonly open: string;
  readonly close: string;
  readonly empty: string;
  /** The element to list under status 404 if a subject has no value. It is empty if a missing value is not reported. */
  readonly missing: string;
  /** Reads a subject's value. It is undefined for a dead property. */
  readonly read: ValueOf<Subject> | undefined;
}

/**
 * Creates a responder. Work that is the same for every subject is done here, so that long listings are fast. If two
 * properties have the same name, the later property is used. The responder supports `Prefer: return=minimal` (RFC
 * 8144).
 */
export async function responderFor<Subject>(
  request: DavRequest,
  asked: Asked,
  properties: readonly LiveProperty<Subject>[],
  deadPropertiesOf?: (subject: Subject) => readonly DeadProperty[] | undefined,
): Promise<Responder<Subject>> {
  const { namespaces } = request.dialect;
  const isMinimal = acknowledgeMinimalPreference(request);
  const live = new Map(properties.map((property) => [property.name, property]));
  const named = new Map(asked.names.map((name) => tagsOf(name, namespaces)).map((tags) => [tags.head, tags]));
  const implied = [...live.values()]
    .filter(({ isInAllprop }) => asked.kind === "propname" || (asked.kind !== "prop" && isInAllprop === true))
    .filter(({ name }) => !named.has(name))
    .map(({ name }) => ({ head: name, name }));
  const columns: Column<Subject>[] = [];
  for (const { head, name } of [...implied, ...named.values()]) {
    const property = live.get(head);
    const read = property && ("read" in property ? property.read : await property.prepare(request));
    const empty = flatString("<", head, "/>");
    const missing = named.has(head) && !isMinimal ? empty : "";
    columns.push({ head, open: flatString("<", head, ">"), close: flatString("</", name, ">"), empty, missing, read });
  }
  const hasValues = asked.kind !== "propname";
  const wantedAmong = (dead: readonly DeadProperty[]): ReadonlyMap<string, string> => {
    const elements = new Map<string, string>();
    for (const property of dead) {
      const tags = tagsOf(property, namespaces);
      if (live.has(tags.head) || (asked.kind === "prop" && !named.has(tags.head))) continue;
      elements.set(tags.head, deadPropertyXml(tags, hasValues ? property.value : ""));
    }
    return elements;
  };
  return (href, subject) => {
    const stored = deadPropertiesOf?.(subject);
    const dead = stored && wantedAmong(stored);
    let found = "";
    let missing = "";
    for (const column of columns) {
      const value = column.read?.(subject);
      if (value !== undefined) found += value === "" || !hasValues ? column.empty : column.open + value + column.close;
      else if (dead?.has(column.head) !== true) missing += column.missing;
    }
    if (dead !== undefined) found += [...dead.values()].join("");
    // Put the `propstat` with status 200 first, because Nextcloud's iOS app expects that order.
    const first = found === "" && missing !== "" ? "" : `<d:propstat><d:prop>${found}${endOfFound}`;
    const second = missing === "" ? "" : `<d:propstat><d:prop>${missing}${endOfMissing}`;
    return `<d:response><d:href>${href}</d:href>${first}${second}</d:response>\n`;
  };
}

const endOfFound = flatString("</d:prop>", statusXml(200), "</d:propstat>");
const endOfMissing = flatString("</d:prop>", statusXml(404), "</d:propstat>");

/**
 * Joins pieces of text that are repeated in every `response` element. `join` is used because V8 stores the result of a
 * template literal as a tree of pieces, and would traverse that tree each time the string is used.
 */
function flatString(...pieces: readonly string[]): string {
  return pieces.join("");
}

function acknowledgeMinimalPreference({ exchange: { request, response } }: DavRequest): boolean {
  const isPreferred = /\breturn\s*=\s*"?minimal\b/i.test(header(request, "prefer") ?? "");
  if (isPreferred) response.setHeader("Preference-Applied", "return=minimal");
  return isPreferred || header(request, "brief") === "t";
}

/** Formats the `status` element. */
export function statusXml(status: number): string {
  return `<d:status>${statusLineOf(status)}</d:status>`;
}

/** Returns the text of an element's start tag (`head`) and end tag (`name`) within a multistatus answer. */
export function tagsOf(
  { namespace, name }: XmlName,
  namespaces: Namespaces = {},
): { readonly head: string; readonly name: string } {
  if (namespace === "") return { head: name, name };
  const known = { ...ownNamespaces, ...namespaces, xml: "http://www.w3.org/XML/1998/namespace" };
  const prefix = Object.entries(known).find(([, uri]) => uri === namespace)?.[0];
  if (prefix !== undefined) return { head: `${prefix}:${name}`, name: `${prefix}:${name}` };
  return { head: `x:${name} xmlns:x="${escapeXml(namespace)}"`, name: `x:${name}` };
}

/**
 * Sends `response` elements page by page, as fast as the client reads them. If `pages` throws, the XML document is left
 * unclosed, because a sync client would otherwise treat the listing as complete and delete the omitted files. The
 * caller then closes the connection, unless nothing has been sent yet.
 */
export function sendMultistatus(
  request: DavRequest,
  pages: AsyncIterable<Iterable<string>> | Iterable<Iterable<string>>,
): Promise<void> {
  const { usage, scope } = request.exchange;
  return usage.withMemory(listing, scope.signal, () => sendPages(request, pages));
}

/**
 * The memory that a listing reserves. It covers one page from the masters, and the XML that the client has not read
 * yet.
 */
const listing: Reservation = { resource: "listing_memory", bytes: 4 * 2 ** 20 };

async function sendPages(
  { exchange, dialect }: DavRequest,
  pages: AsyncIterable<Iterable<string>> | Iterable<Iterable<string>>,
): Promise<void> {
  const { response, usage, scope } = exchange;
  const download = { usage, signal: scope.signal };
  const headers = { "Content-Type": xmlContentType, "Cache-Control": "no-store" };
  const declarations = Object.entries({ ...ownNamespaces, ...dialect.namespaces }).map(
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
