/**
 * Serves SEARCH requests, and the REPORT request that lists favourites. A response must never be incomplete, because
 * apps delete their local copy of any item that is missing from it.
 */
import { decodeFileTime, HoldfastError, ignoringKinds, isVirtualFolder, phrase } from "@holdfast/base";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { folderPathOf, pathOf, type ListedEntry } from "../fs/listed-entry.ts";
import { malformed, type XmlElement } from "../http/xml-parser.ts";
import { placeNamed, placeOf } from "../webdav/addresses.ts";
import type { DavRequest, Place } from "../webdav/dialect.ts";
import { DavError } from "../webdav/errors.ts";
import { askedIn, sendMultistatus, type Asked } from "../webdav/multistatus.ts";
import { isFolder, resourceResponderFor } from "../webdav/properties.ts";
import { childOf, childrenOf, isNamed, readXml, textOf } from "../webdav/xml.ts";
import { fieldIn, modified, parseWhere, type Candidate, type Narrowing } from "./search-condition.ts";

const ownCloud = "http://owncloud.org/ns";
const resultsDefault = 1000;
const resultsMax = 5000;
/** The maximum number of candidates that the gateway examines for one search. */
const candidatesMax = 20_000;

type Match = ListedEntry & Candidate;

/**
 * Serves a SEARCH request in the `basicsearch` grammar (RFC 5323). Errors: invalidArgument, notFound (the folder to
 * search), tooLarge.
 */
export async function search(request: DavRequest): Promise<void> {
  const query = childOf(await readXml(request.exchange), "basicsearch");
  const select = childOf(query, "select");
  if (select === undefined) throw malformed("a search needs basicsearch with select.");
  const asked = askedIn(select);
  const { accepts, narrowing } = parseWhere(childOf(query, "where"));
  const scope = childOf(childOf(query, "from"), "scope");
  const place = scopeAt(request, textOf(childOf(scope, "href")).trim());
  const isFlat = textOf(childOf(scope, "depth")).trim() === "1";
  const orders = ordersIn(childOf(query, "orderby"));
  const limit = childOf(query, "limit");
  const firstCount = countIn(limit, "firstresult");
  const endCount = firstCount + (Math.min(countIn(limit, "nresults"), resultsMax) || resultsDefault);
  // The leader returns the newest entries first. For any other order, all matches must be read before sorting.
  const isInOrder = orders[0] === undefined || (orders[0].field === modified && orders[0].sign < 0);
  const starredIds = await request.files.stars.ids();
  const matches: Match[] = [];
  let candidateCount = 0;
  for await (const found of await candidatesOf(request, place, { narrowing, pageEntries: endCount })) {
    candidateCount += 1;
    if (candidateCount > candidatesMax)
      throw new HoldfastError(
        "tooLarge",
        phrase("This search covers too many items. Narrow it by name, type, date or folder."),
      );
    const match = { ...found, isStarred: starredIds.has(found.entry.entryId) };
    const isInScope = isFlat ? found.folderPath === place.path : isBelow(found, place);
    if (isInScope && accepts(match)) matches.push(match);
    const last = isInOrder ? matches[endCount - 1] : undefined;
    // A second sort key can put any entry from the same second before the last match, so all of those must be read.
    if (last !== undefined && (orders.length < 2 || modified.of(match) < modified.of(last))) break;
  }
  const entries = matches.sort(comparatorOf(orders)).slice(firstCount, endCount);
  await sendEntries(request, place, { asked, entries });
}

/** Parses the sort keys in an `orderby` element, most significant first. */
function ordersIn(orderBy: XmlElement | undefined) {
  return childrenOf(orderBy).map((order) => ({
    field: fieldIn(order),
    sign: childOf(order, "descending") === undefined ? 1 : -1,
  }));
}

function comparatorOf(orders: ReturnType<typeof ordersIn>): (a: Match, b: Match) => number {
  return (a, b) => {
    const order = orders.find(({ field }) => field.of(a) !== field.of(b));
    return order === undefined ? 0 : order.sign * (order.field.of(a) < order.field.of(b) ? -1 : 1);
  };
}

/**
 * Resolves the folder to search in. Apps send its path relative to `/remote.php/dav`, and most apps do not
 * percent-encode the path.
 */
function scopeAt(request: DavRequest, href: string): Place {
  const names = href
    .replace(/^.*?\/remote\.php\/dav\//, "")
    .split("/")
    .map((name) => encodeURIComponent(decodedIfValid(name)));
  const place = placeNamed(request, `/remote.php/dav/${names.join("/")}`);
  if (place === undefined) throw new DavError(400, "The search scope must be /files/USER or a folder below it.");
  return place;
}

function decodedIfValid(name: string): string {
  try {
    return decodeURIComponent(name);
  } catch {
    // The name has a "%" that does not begin an escape, as in "100%.txt".
    return name;
  }
}

/** Reads a count from the `limit` element. Returns 0 if it is missing. */
function countIn(limit: XmlElement | undefined, name: string): number {
  const element = childrenOf(limit).find((child) => child.name === name);
  if (element === undefined) return 0;
  if (/^\s*\d{1,9}\s*$/.test(textOf(element))) return Number(textOf(element));
  throw malformed(`${name} must be a whole number.`);
}

/** Returns the entries that may match a search, most recently modified first. */
async function candidatesOf(
  { files }: DavRequest,
  place: Place,
  { narrowing, pageEntries }: { readonly narrowing: Narrowing; readonly pageEntries: number },
): Promise<AsyncIterable<ListedEntry> | readonly ListedEntry[]> {
  const scopeId = place.target === undefined ? 0n : (await files.stat({ path: place.path })).entry.entryId;
  if (narrowing.entryId !== undefined) {
    const found = await files.stat({ id: narrowing.entryId }).catch(ignoringKinds("notFound"));
    if (found === undefined || found.ancestors.length === 0) return [];
    const isTrashed = [found.entry, ...found.ancestors].some(({ trashedAtMs }) => trashedAtMs !== 0n);
    return isTrashed ? [] : [{ entry: found.entry, folderPath: folderPathOf(found.ancestors) }];
  }
  if (narrowing.isStarred === true)
    return (await files.stars.list()).toSorted(
      (one, other) => decodeFileTime(other.entry.modifiedAtMs) - decodeFileTime(one.entry.modifiedAtMs),
    );
  // The masters cannot limit a search to a virtual folder. They search all files instead.
  const belowFolderId = isVirtualFolder(scopeId) ? 0n : scopeId;
  return files.searchNewest({ ...narrowing, belowFolderId }, pageEntries);
}

/**
 * Serves the `oc:filter-files` report, which lists the favourites below a folder. Errors: invalidArgument, 415 (the
 * client asked for a different report).
 */
export async function reportFavourites(request: DavRequest): Promise<void> {
  const place = placeOf(request);
  const body = await readXml(request.exchange);
  if (body === undefined || !isNamed(body, "filter-files", ownCloud))
    throw new DavError(415, "The only supported report is filter-files.", "<d:supported-report/>");
  const rules = childrenOf(childOf(body, "filter-rules", ownCloud));
  if (rules.length === 0) throw malformed("the report needs filter-rules.");
  // The other filter rules refer to Nextcloud's tags or circles. Holdfast has neither, so those rules match nothing.
  const starred = rules.every(({ name }) => name === "favorite") ? await request.files.stars.list() : [];
  const asked: Asked = childOf(body, "prop") === undefined ? { kind: "default", names: [] } : askedIn(body);
  await sendEntries(request, place, { asked, entries: starred.filter((found) => isBelow(found, place)) });
}

function isBelow(found: ListedEntry, { path }: Place): boolean {
  return path === "/" || pathOf(found).startsWith(`${path}/`);
}

async function sendEntries(
  request: DavRequest,
  { rootHref }: Place,
  { asked, entries }: { readonly asked: Asked; readonly entries: readonly ListedEntry[] },
): Promise<void> {
  const respond = await resourceResponderFor(request, asked);
  // The ancestors of each result are needed, because its permissions and locks depend on them.
  const ancestorsByParent = new Map<bigint, readonly Entry[]>();
  async function* responses(): AsyncGenerator<readonly string[]> {
    for (const found of entries) {
      const { entryId, parentId } = found.entry;
      const ancestors =
        ancestorsByParent.get(parentId) ??
        (await request.files.stat({ id: entryId }).catch(ignoringKinds("notFound")))?.ancestors;
      if (ancestors === undefined) continue;
      ancestorsByParent.set(parentId, ancestors);
      const path = pathOf(found).split("/").map(encodeURIComponent).join("/");
      const href = rootHref + path + (isFolder(found.entry) ? "/" : "");
      yield [respond(href, { ...found, href, ancestors })];
    }
  }
  await sendMultistatus(request, responses());
}
