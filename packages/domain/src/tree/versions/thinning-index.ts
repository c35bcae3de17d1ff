import { concatBytes } from "@holdfast/base";
import { needsUpgrade } from "../../kernel/feature-level.ts";
import {
  orderedFamily,
  orderedInsert,
  orderedPageAfter,
  orderedRemove,
  type OrderedSet,
} from "../../store/ordered-index.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { idAtEnd, idKey } from "../../store/time-key.ts";
import { isDispensable, thinningDateMs, type DatedVersion } from "./version-retention.ts";
import type { Version } from "./versions.ts";

/** The older versions that will be deleted because of their age, by `thinningDateMs`, version id and entry id. */
export const thinningSet: OrderedSet = { family: orderedFamily.thinning, group: 0 };

function keyOf(dateMs: number, { versionId, entryId }: Version): Uint8Array {
  return concatBytes([idKey(dateMs), idKey(versionId), idKey(entryId)]);
}

/** Returns the keys of `thinningSet` after `page.key` whose versions are due at a date. */
export function dueThinningKeys(
  tables: TableReader,
  dateMs: number,
  page: { readonly key: Uint8Array; readonly limit: number },
): readonly Uint8Array[] {
  return orderedPageAfter(tables, thinningSet, page).filter((key) => idAtEnd(key.subarray(0, 8)) <= dateMs);
}

/** Adds a version to `thinningSet` if it will ever be thinned out. `next` is the version that replaced it. */
export function scheduleThinning(tables: Tables, version: Version, next: DatedVersion): void {
  const dateMs = thinningDateMs(version, next);
  if (dateMs === Infinity || !isDispensable(version) || version.authorId === undefined || needsUpgrade(tables)) return;
  orderedInsert(tables, thinningSet, keyOf(dateMs, version));
}

/** Removes a version from `thinningSet`, if it is there. */
export function cancelThinning(tables: Tables, version: Version, next: DatedVersion): void {
  const dateMs = thinningDateMs(version, next);
  if (dateMs < Infinity && !needsUpgrade(tables)) orderedRemove(tables, thinningSet, keyOf(dateMs, version));
}
