import { chunkAvailability } from "../../cluster/chunks/availability.ts";
import { chunkTable } from "../../cluster/chunks/tables.ts";
import { refuse, type Refused } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { entryKind, type EntryRecord } from "../tree/entry-record.ts";
import { readVersion } from "../tree/versions.ts";

/** Whether no node has an intact replica of one of these chunks. */
export function isLost(tables: TableReader, chunkIds: readonly number[]): boolean {
  return chunkIds.some((chunkId) => {
    const row = tables.get(chunkTable, [chunkId]);
    return row !== undefined && chunkAvailability(tables, chunkId, row) === "lost";
  });
}

/** The refusal to give a lost file's content to another file. Undefined for a folder. */
export function checkNotLost(tables: TableReader, entry: EntryRecord): Refused | undefined {
  if (entry.kind !== entryKind.file || !isLost(tables, readVersion(tables, entry.versionId)?.chunkIds ?? []))
    return undefined;
  return refuse(
    "precondition",
    `The content of "${entry.name}" is lost. Nothing was changed; upload it again, or restore an older version.`,
  );
}
