import { phrase } from "@holdfast/base";
import { refuse, type Refused } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { isVersioningEnabled } from "../../tree/buckets/bucket-versioning.ts";
import type { EntryRecord } from "../../tree/entries/entry-record.ts";

/**
 * The maximum number of versions per file. A single event moves or deletes a file together with all its versions, so
 * this limit bounds the work needed to apply that event.
 */
export const fileVersionsMax = 10_000;

/** Returns a refusal if a file cannot get another version. The limit applies only in versioned buckets. */
export function checkVersionLimit(
  tables: TableReader,
  { name, parentId, versionCount }: EntryRecord,
): Refused | undefined {
  if (versionCount < fileVersionsMax || !isVersioningEnabled(tables, parentId)) return undefined;
  return refuse(
    "quotaExceeded",
    phrase('"{name}" has reached the limit of {limit} versions for one file. Delete some of its older versions.', {
      name,
      limit: fileVersionsMax,
    }),
  );
}
