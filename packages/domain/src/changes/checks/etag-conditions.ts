import { phrase } from "@holdfast/base";
import { refuse, type Refused } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { isEtagOf } from "../../tree/entries/etags.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";

/** Returns the refusal for a request whose ETag, version or revision is out of date. */
export function changedMeanwhile(): Refused {
  return refuse(
    "versionConflict",
    phrase("Somebody else has changed this file or folder in the meantime. Check its current state and try again."),
  );
}

/** Returns a refusal if a request expects an ETag that the entry does not have. */
export function checkEtag(tables: TableReader, { entryId, entry }: LocatedEntry, etag?: string): Refused | undefined {
  return etag === undefined || isEtagOf(tables, entryId, entry, etag) ? undefined : changedMeanwhile();
}
