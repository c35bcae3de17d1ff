import { phrase } from "@holdfast/base";
import { chunkAvailability, type Availability } from "../../cluster/chunks/availability.ts";
import { chunkTable } from "../../cluster/chunks/tables.ts";
import { refuse, type Refused } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { entryTable } from "../../tree/entries/entries.ts";
import { entryKind, type EntryRecord } from "../../tree/entries/entry-record.ts";
import { readVersion } from "../../tree/versions/versions.ts";

/** Returns whether any of these chunks is lost, which means that no node has an intact replica of it. */
export function isLost(tables: TableReader, chunkIds: readonly number[]): boolean {
  return hasChunkThatIs(tables, chunkIds, ["lost"]);
}

/**
 * Returns whether the current version of a file can be read now. If it can't, the older versions may be all that is left
 * of the file, so they must not be deleted to save space.
 */
export function isFileReadable(tables: TableReader, entryId: number): boolean {
  return !hasChunkThatIs(tables, currentChunkIds(tables, entryId), ["away", "restoring", "lost"]);
}

/** Returns the chunks of a file's current version. `isFileReadable` reads a row for each of them. */
export function currentChunkIds(tables: TableReader, entryId: number): readonly number[] {
  return readVersion(tables, tables.get(entryTable, [entryId])?.versionId ?? 0)?.chunkIds ?? [];
}

function hasChunkThatIs(tables: TableReader, chunkIds: readonly number[], states: readonly Availability[]): boolean {
  tables.meter.allowForFile(chunkIds.length);
  return chunkIds.some((chunkId) => {
    const row = tables.get(chunkTable, [chunkId]);
    return row !== undefined && states.includes(chunkAvailability(tables, chunkId, row));
  });
}

/**
 * Returns a refusal if a file's content is lost, because such a file cannot be copied or moved onto another file.
 * Folders are never refused.
 */
export function checkNotLost(tables: TableReader, entry: EntryRecord): Refused | undefined {
  if (entry.kind !== entryKind.file || !isLost(tables, readVersion(tables, entry.versionId)?.chunkIds ?? []))
    return undefined;
  return refuse(
    "precondition",
    phrase('The content of "{name}" is lost. Upload the file again, or restore an older version.', {
      name: entry.name,
    }),
  );
}

/** Returns a refusal if a part of an upload has been lost since it was stored. The file could replace a readable one. */
export function checkPartsNotLost(tables: TableReader, chunkIds: readonly number[]): Refused | undefined {
  if (!isLost(tables, chunkIds)) return undefined;
  return refuse("notFound", "A part of the upload is lost, so no file was stored. Start a new upload.", "NoSuchUpload");
}
