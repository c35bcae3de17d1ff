/**
 * Serves the search field of the phone apps ("unified search"). Holdfast has one search provider, which searches file
 * names.
 */
import { pathOf, type ListedEntry } from "../fs/listed-entry.ts";
import type { Gateway } from "../gateway.ts";
import type { Exchange } from "../http/exchange.ts";
import { isFolder } from "../webdav/properties.ts";
import type { OcsValue } from "./ocs.ts";
import { hasPreview } from "./pictures.ts";
import { pageAddressOf } from "./properties.ts";

const limitDefault = 5;
const limitMax = 200;
/**
 * The highest cursor value, which limits how far apps can page through results. The apps require a numeric cursor, so
 * the cursor is the offset of a page.
 */
const cursorMax = 5000;

/** Serves `search/providers`, which lists the available search providers. */
export async function listSearchProviders(): Promise<OcsValue> {
  return [{ id: "files", appId: "files", name: "Files", icon: "", order: 0 }];
}

/** Returns one page of the entries with a name that matches `term`, newest first. */
export async function searchNames(gateway: Gateway, exchange: Exchange): Promise<OcsValue> {
  const { url, scope, info } = exchange;
  const countOf = (name: string, max: number) =>
    Math.min(Math.max(Math.floor(Number(url.searchParams.get(name))) || 0, 0), max);
  const start = countOf("cursor", cursorMax);
  const end = start + (countOf("limit", limitMax) || limitDefault);
  const text = url.searchParams.get("term")?.trim() ?? "";
  const found: ListedEntry[] = [];
  const files = gateway.files(await exchange.caller(), scope);
  // Read one more result than the page needs, to find out whether there is another page.
  for await (const listed of text === "" ? [] : files.searchNewest({ text }, end + 1)) {
    found.push(listed);
    if (found.length > end) break;
  }
  const hasMore = found.length > end && end <= cursorMax;
  const entries = found.slice(start, end).map((listed) => resultOf(listed, info.webAppUrl));
  return { name: "Files", isPaginated: hasMore, cursor: hasMore ? end : null, entries };
}

/**
 * Describes one search result. All fields are required, because the iOS app ignores a result that lacks any of them.
 */
function resultOf(found: ListedEntry, address: string): OcsValue {
  const { entry, folderPath } = found;
  return {
    title: entry.name,
    subline: folderPath === "/" ? "" : `in ${folderPath.slice(1)}`,
    thumbnailUrl: hasPreview(entry) ? `${address}index.php/core/preview?fileId=${entry.entryId}` : "",
    resourceUrl: pageAddressOf(entry, address),
    icon: isFolder(entry) ? "icon-folder" : "",
    rounded: false,
    attributes: { fileId: String(entry.entryId), path: pathOf(found) },
  };
}
