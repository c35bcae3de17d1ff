/** Writes `207 Multi-Status` for any kind of subject: files, uploads, the trash. Source: RFC 4918 sections 9.1 and 13. */
import { HoldfastError } from "@holdfast/base";
import type { DeadProperty } from "@holdfast/proto/master/v1/entries";
import { header, statusLineOf } from "../http/exchange.ts";
import type { Reservation } from "../http/request-usage.ts";
import { endBody, writeText } from "../http/send-body.ts";
import { malformed, type XmlElement, type XmlName } from "../http/xml-parser.ts";
import { escapeXml, xmlContentType, xmlDeclaration } from "../http/xml-text.ts";
import { deadPropertyXml } from "./dead-properties.ts";
import type { DavRequest, LiveProperty, Namespaces, ValueOf } from "./dialect.ts";
import { childOf, childrenOf, isNamed, readXml } from "./xml.ts";

/** The properties that a request asks for. */
export interface Asked {
  /** `default`: the request has no body. */
  readonly kind: "prop" | "allprop" | "propname" | "default";
  /** For `allprop`: those of `include`. */
  readonly names: readonly XmlName[];
}

/** Of the properties that Explorer and Office set. */
export const windowsNamespace = "urn:schemas-microsoft-com:";
const ownNamespaces = { d: "DAV:", w: windowsNamespace };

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
  readonly head: string;
  readonly open: string;
  readonly close: string;
  readonly empty: string;
  /** What goes into the part with status 404 if there is no value. */
  readonly missing: string;
  /** Undefined if it is no live property. */
  readonly read: ValueOf<Subject> | undefined;
}

/**
 * Does once what is the same for all subjects of an answer. Of two properties with one name the later counts. Obeys
 * `Prefer: return=minimal` (RFC 8144).
 */
export async function responderFor<Subject>(
  request: DavRequest,
  asked: Asked,
  properties: readonly LiveProperty<Subject>[],
  deadPropertiesOf?: (subject: Subject) => readonly DeadProperty[] | undefined,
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
    const read = property && ("read" in property ? property.read : await property.prepare(request));
    const empty = inOnePiece("<", head, "/>");
    const missing = named.has(head) && !isMinimal ? empty : "";
    columns.push({ head, open: inOnePiece("<", head, ">"), close: inOnePiece("</", name, ">"), empty, missing, read });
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
    // Nextcloud's iOS app needs the part with status 200 first.
    const first = found === "" && missing !== "" ? "" : `<d:propstat><d:prop>${found}${endOfFound}`;
    const second = missing === "" ? "" : `<d:propstat><d:prop>${missing}${endOfMissing}`;
    return `<d:response><d:href>${href}</d:href>${first}${second}</d:response>\n`;
  };
}

const endOfFound = inOnePiece("</d:prop>", statusXml(200), "</d:propstat>");
const endOfMissing = inOnePiece("</d:prop>", statusXml(404), "</d:propstat>");

/** For what every response repeats. V8 keeps the text of a template as a tree of its pieces, and walks it at each use. */
function inOnePiece(...pieces: readonly string[]): string {
  return pieces.join("");
}

function takeMinimalPreference({ exchange: { request, response } }: DavRequest): boolean {
  const isPreferred = /\breturn\s*=\s*"?minimal\b/i.test(header(request, "prefer") ?? "");
  if (isPreferred) response.setHeader("Preference-Applied", "return=minimal");
  return isPreferred || header(request, "brief") === "t";
}

/** The `status` element. */
export function statusXml(status: number): string {
  return `<d:status>${statusLineOf(status)}</d:status>`;
}

/** What stands in the start tag and the end tag of an element within a multistatus answer. */
export function tagsOf(
  { namespace, name }: XmlName,
  namespaces: Namespaces = {},
): { readonly head: string; readonly name: string } {
  if (namespace === "") return { head: name, name };
  const known = { ...ownNamespaces, ...namespaces, xml: "http://www.w3.org/XML/1998/namespace" };
  const prefix = Object.entries(known).find(([, one]) => one === namespace)?.[0];
  if (prefix !== undefined) return { head: `${prefix}:${name}`, name: `${prefix}:${name}` };
  return { head: `x:${name} xmlns:x="${escapeXml(namespace)}"`, name: `x:${name}` };
}

/**
 * Sends `response` elements, page by page and as fast as the client reads. If `pages` throws, the document is never
 * closed: sync clients delete what a listing lacks. The caller then cuts the connection, unless nothing was sent yet.
 */
export function sendMultistatus(
  request: DavRequest,
  pages: AsyncIterable<Iterable<string>> | Iterable<Iterable<string>>,
): Promise<void> {
  const { usage, scope } = request.exchange;
  return usage.withMemory(listing, scope.signal, () => sendPages(request, pages));
}

/** The memory for one page of the masters, and for the XML that the client has not read yet. */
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
