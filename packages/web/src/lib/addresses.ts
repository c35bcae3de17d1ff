import { gatewayUrl } from "./base-path.ts";

export interface FileVersion {
  readonly id: number;
  readonly versionId: number;
}

/** URL for downloading a file, or with `isInline` for showing it. */
export function contentUrl(entry: FileVersion, isInline = false): string {
  return gatewayUrl(`api/v1/files/${entry.id}/content${isInline ? `?inline=1&version=${entry.versionId}` : ""}`);
}

/** URL for downloading one version of a file. */
export function versionUrl(version: FileVersion): string {
  return `${contentUrl(version)}?version=${version.versionId}`;
}

/** URL of a thumbnail of at most 512 or 2048 px. Its content never changes. */
export function thumbnailUrl(entry: FileVersion, size: "small" | "large" = "small"): string {
  return gatewayUrl(`api/v1/files/${entry.id}/thumbnail?version=${entry.versionId}&size=${size}`);
}

/** URL of a file's metadata, such as title and size in pixels. */
export function tagsUrl(entry: FileVersion): string {
  return gatewayUrl(`api/v1/files/${entry.id}/tags?version=${entry.versionId}`);
}

/** URL of what the gateway reads from a document: its text, its pages as a PDF, or the contents of a zip. */
export function readingUrl(entry: FileVersion, wanted: "text" | "pages" | "contents"): string {
  return gatewayUrl(`api/v1/files/${entry.id}/${wanted}?version=${entry.versionId}`);
}
