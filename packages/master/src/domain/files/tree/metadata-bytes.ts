/**
 * What counts as metadata: everything that the masters store for a file or folder beyond its own row and its current
 * version, which the limit of files and folders covers. The sizes are estimates of the rows and their index keys.
 * Totals on disk depend on them, so a change needs a recount (`application/fill-sums.ts`).
 */
import { inlineContentBytesMax, utf8Length } from "@holdfast/base";
import type { TableReader } from "../../store/tables.ts";
import { hiddenAfter, hiddenKind } from "./bucket-versioning.ts";
import { bucketSettingsTable } from "./buckets.ts";
import { propertiesOf, propertyBytes } from "./dead-properties.ts";
import { entryKind, type EntryRecord, type VersionRecord } from "./entry-record.ts";

/** An older version, a delete marker, a share, or a chunk after the first of its version. */
export const rowBytes = 250;
/** A link also stores its recent visits. */
const linkBytes = 4000;

/** The metadata of one version, in bytes. */
export function versionMetadataBytes(version: VersionRecord): number {
  const { objectMetadata, chunkIds, newerVersionId } = version;
  const olderBytes = newerVersionId === 0 ? 0 : olderVersionSurcharge(version);
  return (objectMetadata?.length ?? 0) + chunkListBytes(chunkIds.length) + olderBytes;
}

/** The bytes that a version adds when it stops being the current one: its row, and content that is stored in the row. */
export function olderVersionSurcharge({ inlineContent }: VersionRecord): number {
  // Larger content is only staged, and leaves the masters within seconds.
  return rowBytes + (inlineContent.length > inlineContentBytesMax ? 0 : inlineContent.length);
}

/** The metadata of a version with this many chunks, in bytes. */
export function chunkListBytes(chunkCount: number): number {
  return Math.max(0, chunkCount - 1) * rowBytes;
}

/** The metadata of a delete marker for an S3 key, in bytes. */
export function markerBytes(key: string): number {
  return rowBytes + utf8Length(key);
}

/** The additional metadata of a file below a delete marker, in bytes. Such a file is not in the count of files. */
export function hiddenFileBytes({ hiddenKey, sizeBytes }: Pick<EntryRecord, "hiddenKey" | "sizeBytes">): number {
  if (hiddenKey === undefined) return 0;
  return rowBytes + hiddenKey.length + (sizeBytes > inlineContentBytesMax ? 0 : sizeBytes);
}

/** The metadata of an entry's shares and links, in bytes. */
export function sharingBytes({ shareCount = 0, linkCount = 0 }: EntryRecord): number {
  return shareCount * rowBytes + linkCount * linkBytes;
}

/** The metadata of an entry without its versions, delete markers and children, in bytes. */
export function entryMetadataBytes(tables: TableReader, entryId: number, entry: EntryRecord): number {
  const common = propertyBytes(propertiesOf(tables, entryId, entry)) + sharingBytes(entry);
  if (entry.kind === entryKind.file) return common + hiddenFileBytes(entry);
  const settings = entry.hasBucketSettings === true ? tables.get(bucketSettingsTable, [entryId])?.settings : undefined;
  return common + (entry.objectMetadata?.length ?? 0) + (settings?.length ?? 0);
}

/** The metadata of a folder with its delete markers, in bytes. It reads every marker, so it is only for recounts. */
export function folderMetadataBytes(tables: TableReader, folderId: number, folder: EntryRecord): number {
  let bytes = entryMetadataBytes(tables, folderId, folder);
  if (folder.hiddenCount === undefined) return bytes;
  for (const { kind, key } of hiddenAfter(tables, folderId, new Uint8Array(0)))
    if (kind !== hiddenKind.file) bytes += markerBytes(key);
  return bytes;
}
