import { ignoringInstancesOf } from "@holdfast/base";
import type { XmlItem } from "@holdfast/offsite/node";
import { compareKeys, historiesIn, originIdOf, type History } from "./histories.ts";
import type { SourceItem } from "./plan.ts";
import { notS3Error, type Source } from "./source.ts";

type Query = Readonly<Record<string, string>>;

/** Which objects to list. */
export interface ListingScope {
  readonly prefix: string;
  /** Whether to list all versions and delete markers. Servers without versioning do not support such a listing. */
  readonly hasVersions: boolean;
  /** Called if the listing needs more than one page. */
  readonly onTruncated?: () => void;
}

/** Yields the pages of a bucket's listing, by key and then newest first. Errors: those of `Source.readItems`. */
export async function* listSource(source: Source, scope: ListingScope): AsyncGenerator<readonly SourceItem[]> {
  const { prefix, hasVersions } = scope;
  // Keys can contain characters that XML does not allow, so they are requested in URL encoding.
  const common = { ...(hasVersions ? { versions: "" } : { "list-type": "2" }), prefix, "encoding-type": "url" };
  const rootName = hasVersions ? "ListVersionsResult" : "ListBucketResult";
  // Comparing each position with those at pages 1, 2, 4, 8 and so on finds a cycle of any length.
  let [pageCount, checkpoint] = [0, "{}"];
  for (let position: Query | undefined = {}; position !== undefined;) {
    const elements = await source.readItems({ query: { ...common, ...position } }, rootName);
    const { items, next } = parsePage(elements);
    if (JSON.stringify(next) === checkpoint) throw notS3Error();
    if (Number.isInteger(Math.log2(++pageCount))) checkpoint = JSON.stringify(next);
    if (next !== undefined) scope.onTruncated?.();
    yield items;
    position = next;
  }
}

/** Returns the history of the key `scope.prefix`, or undefined if it is not listed. Errors: those of `listSource`. */
export async function sourceHistoryOf(source: Source, scope: ListingScope): Promise<History<SourceItem> | undefined> {
  for await (const history of historiesIn(listSource(source, scope)))
    return history.key === scope.prefix ? history : undefined;
  return undefined;
}

/** Returns whether the source still lists an item, which it has failed to deliver. Errors: those of `listSource`. */
export async function isStillListed(source: Source, { key, versionId, originId }: SourceItem): Promise<boolean> {
  const history = await sourceHistoryOf(source, { prefix: key, hasVersions: versionId !== undefined });
  return history?.items.some((item) => item.originId === originId) === true;
}

/** Returns the items of a page, and the query parameters for the next page if there is one. */
export function parsePage(elements: readonly XmlItem[]): { items: readonly SourceItem[]; next: Query | undefined } {
  const textOf = (wanted: string) => elements.find(({ name }) => name === wanted)?.text || undefined;
  const decode = textOf("EncodingType") === "url" ? decodeKey : (text: string) => text;
  const listed = elements.filter(({ name }) => name === "Contents" || name === "Version" || name === "DeleteMarker");
  const items = inHistoryOrder(listed.map((element) => itemOf(element, decode)));
  if (textOf("IsTruncated") !== "true") return { items, next: undefined };
  const [token, key, versionId] = ["NextContinuationToken", "NextKeyMarker", "NextVersionIdMarker"].map(textOf);
  if (token !== undefined) return { items, next: { "continuation-token": token } };
  if (key !== undefined)
    return { items, next: { "key-marker": decode(key), ...(versionId && { "version-id-marker": versionId }) } };
  // A server without ListObjectsV2 answers as it would for ListObjects, which continues after the last key.
  const last = items.at(-1);
  if (last === undefined) throw notS3Error();
  return { items, next: { marker: last.key } };
}

type ListedItem = SourceItem & { readonly isLatest: boolean };

function itemOf({ name, fields }: XmlItem, decode: (text: string) => string): ListedItem {
  const item = {
    key: decode(fields["Key"] ?? ""),
    versionId: name === "Contents" ? undefined : fields["VersionId"] || "null",
    isDeleteMarker: name === "DeleteMarker",
    isLatest: fields["IsLatest"] === "true",
    etag: unquoted(fields["ETag"]),
    sizeBytes: Number(fields["Size"] ?? 0),
    modifiedAtMs: Math.max(0, Date.parse(fields["LastModified"] ?? "")),
  };
  if (!Number.isSafeInteger(item.sizeBytes) || item.sizeBytes < 0 || Number.isNaN(item.modifiedAtMs))
    throw notS3Error();
  return { ...item, originId: originIdOf(item) };
}

/** Some servers list all versions of a page first, and then all delete markers. Only the times then show their order. */
function inHistoryOrder(items: readonly ListedItem[]): readonly ListedItem[] {
  const changes = items.filter((item, at) => at > 0 && item.isDeleteMarker !== items[at - 1]?.isDeleteMarker);
  if (changes.length !== 1) return items;
  return items.toSorted(
    (one, other) =>
      compareKeys(one.key, other.key) ||
      Number(other.isLatest) - Number(one.isLatest) ||
      (one.isDeleteMarker === other.isDeleteMarker ? 0 : other.modifiedAtMs - one.modifiedAtMs),
  );
}

/** Decodes a key. A key that is not UTF-8 stays encoded, and gets an unpaired surrogate that makes it invalid. */
function decodeKey(text: string): string {
  try {
    return decodeURIComponent(text.replaceAll("+", " "));
  } catch (error) {
    return ignoringInstancesOf(URIError)(error) ?? `${text}\udc00`;
  }
}

/** Removes the quotes from an ETag. */
export function unquoted(etag = ""): string {
  return etag.replaceAll('"', "");
}
