import { gatewayUrl } from "./base-path.ts";
import { tryStorage } from "./browser-storage.ts";

/** Identifies one version of a file. */
export interface FileVersion {
  readonly id: number;
  readonly versionId: number;
}

const storageKey = "holdfast.cacheKey";
let cacheKey: string | undefined;
let clusterKey = "";

/** Adds the cluster's id to the URLs of files, so that the browser never shows what it cached from another cluster. */
export function setClusterId(clusterId: string): void {
  clusterKey = clusterId.slice(0, 12);
}

/**
 * Makes the browser fetch all files again; call it when the session changes. The browser caches files by URLs that
 * contain ids, and a new cluster at the same address gives the same ids to other files.
 */
export function renewCacheKey(): string {
  const key = crypto.getRandomValues(new Uint32Array(1)).join("");
  cacheKey = key;
  // Without storage, each load of the web app has its own key.
  tryStorage(() => localStorage.setItem(storageKey, key));
  return key;
}

function storedCacheKey(): string | undefined {
  return tryStorage(() => localStorage.getItem(storageKey)) ?? undefined;
}

/** Builds the URL of a file's route. The `cache` parameter only separates browser caches; the gateway ignores it. */
function fileUrl(id: number, route: string, query = ""): string {
  cacheKey ??= storedCacheKey() ?? renewCacheKey();
  return gatewayUrl(`api/v1/files/${id}/${route}?${query}${query === "" ? "" : "&"}cache=${clusterKey}${cacheKey}`);
}

/** URL for downloading a file, or with `isInline` for showing it. */
export function contentUrl(entry: FileVersion, isInline = false): string {
  return fileUrl(entry.id, "content", isInline ? `inline=1&version=${entry.versionId}` : "");
}

/** URL for downloading one version of a file. */
export function versionUrl(version: FileVersion): string {
  return fileUrl(version.id, "content", `version=${version.versionId}`);
}

/** URL of a thumbnail of at most 512 or 2048 px. Its content never changes. */
export function thumbnailUrl(entry: FileVersion, size: "small" | "large" = "small"): string {
  return fileUrl(entry.id, "thumbnail", `version=${entry.versionId}&size=${size}`);
}

/** URL of a file's metadata, such as title and size in pixels. */
export function tagsUrl(entry: FileVersion): string {
  return fileUrl(entry.id, "tags", `version=${entry.versionId}`);
}

/** URL of what the gateway reads from a document: its text, its pages as a PDF, or the contents of a zip. */
export function readingUrl(entry: FileVersion, wanted: "text" | "pages" | "contents"): string {
  return fileUrl(entry.id, wanted, `version=${entry.versionId}`);
}
