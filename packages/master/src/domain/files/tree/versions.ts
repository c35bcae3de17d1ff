import { must } from "@holdfast/base";
import { findFirst } from "../../kernel/sequences.ts";
import { nextIds } from "../../kernel/state.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { entryTable, versionTable } from "./entries.ts";
import {
  objectFieldsOf,
  type EntryRecord,
  type ObjectFields,
  type OnlyVersion,
  type VersionRecord,
} from "./entry-record.ts";

/** A version with its id. */
export interface Version extends VersionRecord {
  readonly versionId: number;
}

const noBytes = new Uint8Array(0);
/** With more object metadata a version has a row of its own. */
const metadataInEntryBytesMax = 512;

/** The ids for a new file. They are equal, so that the version can be found in the file's row. */
export function nextFileIds(tables: TableReader): { readonly entryId: number; readonly versionId: number } {
  const [entryId = 0] = nextIds(tables, "entry");
  const [versionId = 0] = nextIds(tables, "version");
  const id = Math.max(entryId, versionId);
  return { entryId: id, versionId: id };
}

/** A version, whether it has a row of its own or is within its file's entry. */
export function readVersion(tables: TableReader, versionId: number): VersionRecord | undefined {
  const entry = tables.get(entryTable, [versionId]);
  return (entry && versionWithin(entry)) ?? tables.get(versionTable, [versionId]);
}

/** Stores a change of a version. This may change its file's entry, which the caller has to read again. */
export function writeVersion(tables: Tables, versionId: number, version: VersionRecord): void {
  const entry = tables.get(entryTable, [versionId]);
  if (entry?.onlyVersion === undefined) return tables.set(versionTable, [versionId], version);
  const onlyVersion = onlyVersionOf(version);
  tables.set(entryTable, [versionId], { ...entry, ...objectFieldsInEntry(version, onlyVersion), onlyVersion });
  if (onlyVersion === undefined) tables.set(versionTable, [versionId], version);
}

/** As `writeVersion`, but a version with a row of its own moves into its file's entry if it reads the same from there. */
export function writeVersionCompactly(tables: Tables, versionId: number, version: VersionRecord): void {
  const entry = version.entryId === versionId ? tables.get(entryTable, [versionId]) : undefined;
  const onlyVersion = onlyVersionOf(version);
  const isSameAsFile =
    entry?.versionCount === 1 &&
    entry.versionId === versionId &&
    entry.createdAtMs === version.createdAtMs &&
    entry.modifiedAtMs === version.modifiedAtMs &&
    entry.clientChecksums === version.clientChecksums;
  if (!isSameAsFile || onlyVersion === undefined || version.contentId !== undefined)
    return writeVersion(tables, versionId, version);
  tables.set(entryTable, [versionId], { ...entry, ...objectFieldsInEntry(version, onlyVersion), onlyVersion });
  tables.delete(versionTable, [versionId]);
}

/** What an entry keeps of its version; undefined if the version needs a row of its own. */
export function onlyVersionOf(version: VersionRecord): OnlyVersion | undefined {
  const { chunkIds, crc32, offsetBytes, authorId, appPasswordId } = version;
  // Listing a folder reads entries, so they stay small.
  const isSmall =
    chunkIds.length <= 1 &&
    version.inlineContent.length === 0 &&
    (version.objectMetadata?.length ?? 0) <= metadataInEntryBytesMax;
  const isPlain =
    version.newerVersionId === 0 && !version.isKept && version.name === "" && version.listedAs === undefined;
  return isSmall && isPlain ? { chunkId: chunkIds[0] ?? 0, crc32, offsetBytes, authorId, appPasswordId } : undefined;
}

/** What an entry keeps of its current version as an object: enough for a listing, or all if the version is within it. */
export function objectFieldsInEntry(version: VersionRecord, onlyVersion: OnlyVersion | undefined): ObjectFields {
  return { ...objectFieldsOf(version), objectMetadata: onlyVersion && version.objectMetadata };
}

/** The version that an entry keeps, if any. */
export function versionWithin(entry: EntryRecord): VersionRecord | undefined {
  if (entry.onlyVersion === undefined) return undefined;
  const { chunkId, crc32, offsetBytes, authorId, appPasswordId } = entry.onlyVersion;
  return {
    entryId: entry.versionId,
    sizeBytes: entry.sizeBytes,
    sha256: entry.sha256,
    chunkIds: chunkId === 0 ? [] : [chunkId],
    inlineContent: noBytes,
    createdAtMs: entry.createdAtMs,
    newerVersionId: 0,
    modifiedAtMs: entry.modifiedAtMs,
    crc32,
    offsetBytes,
    authorId,
    appPasswordId,
    isKept: false,
    name: "",
    clientChecksums: entry.clientChecksums,
    objectEtag: entry.objectEtag,
    objectMetadata: entry.objectMetadata,
    storedAtMs: entry.storedAtMs,
    isFromS3: entry.isFromS3,
  };
}

/** A file's versions, oldest first. */
export function* versionsOf(tables: TableReader, entry: EntryRecord): Generator<Version, void, undefined> {
  let versionId = entry.oldestVersionId;
  for (let count = 0; count < entry.versionCount; count++) {
    const version = must(readVersion(tables, versionId), "a file's versions form a chain");
    yield { ...version, versionId };
    versionId = version.newerVersionId;
  }
}

/** A version that is known to be there. */
export function versionWithId(tables: TableReader, versionId: number): Version {
  return { ...must(readVersion(tables, versionId), "a file's versions form a chain"), versionId };
}

/** The version before this one, if any. In the long chains that versioning makes, that is one read. */
export function versionBefore(tables: TableReader, entry: EntryRecord, version: Version): Version | undefined {
  if (version.versionId === entry.oldestVersionId) return undefined;
  if (version.olderVersionId !== undefined) return versionWithId(tables, version.olderVersionId);
  return findFirst(versionsOf(tables, entry), ({ newerVersionId }) => newerVersionId === version.versionId);
}

/**
 * The older versions that count towards the quota, given all of a file, oldest first. Of versions that were restored from
 * each other only the newest counts.
 */
export function countedOlder<V extends Pick<VersionRecord, "contentId">>(versions: readonly V[]): V[] {
  const newestOfContent = new Map(versions.map((version) => [version.contentId, version]));
  return versions
    .slice(0, -1)
    .filter((one) => one.contentId === undefined || newestOfContent.get(one.contentId) === one);
}

/** The size of `countedOlder`. */
export function olderBytesOf(versions: readonly Pick<VersionRecord, "contentId" | "sizeBytes">[]): number {
  return countedOlder(versions).reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
}

/** The modification time that was given with a version, or else when it was stored. */
export function modificationTimeOf(version: VersionRecord): number {
  return version.modifiedAtMs === 0 ? version.createdAtMs : version.modifiedAtMs;
}
