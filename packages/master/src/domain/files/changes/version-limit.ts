import { refuse, type Refused } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { isVersioningEnabled } from "../tree/bucket-versioning.ts";
import type { EntryRecord } from "../tree/entry-record.ts";

/** One event moves or deletes a file with all its versions, so their number bounds its work. */
export const fileVersionsMax = 10_000;

/** Returns a refusal if a file cannot get another version. Without versioning, a new version replaces an old one instead. */
export function checkVersionLimit(
  tables: TableReader,
  { name, parentId, versionCount }: EntryRecord,
): Refused | undefined {
  if (versionCount < fileVersionsMax || !isVersioningEnabled(tables, parentId)) return undefined;
  return refuse(
    "quotaExceeded",
    `"${name}" has reached the limit of ${fileVersionsMax} versions for one file. Delete some of its older versions.`,
  );
}
