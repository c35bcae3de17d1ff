import { phrase } from "@holdfast/base";
import { chunkAvailability } from "../../cluster/chunks/availability.ts";
import { chunkTable } from "../../cluster/chunks/tables.ts";
import { refuse, type Refused } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { entryKind, type EntryRecord } from "../../tree/entries/entry-record.ts";
import { readVersion } from "../../tree/versions/versions.ts";

/** Returns whether any of these chunks is lost, which means that no node has an intact replica of it. */
export function isLost(tables: TableReader, chunkIds: readonly number[]): boolean {
  tables.meter.allowForFile(chunkIds.length);
  return chunkIds.some((chunkId) => {
    const row = tables.get(chunkTable, [chunkId]);
    return row !== undefined && chunkAvailability(tables, chunkId, row) === "lost";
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
