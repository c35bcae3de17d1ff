import { needsUpgrade } from "../../kernel/feature-level.ts";
import { idPart } from "../../store/key-codec.ts";
import { defineTable, type Tables } from "../../store/tables.ts";
import { record, uint } from "../../store/value-codec.ts";
import { isDispensable, thinningDateMs, type DatedVersion } from "./version-retention.ts";
import type { Version } from "./versions.ts";

/** The older versions that will be deleted because of their age, by `thinningDateMs` and version id. */
export const thinningTable = defineTable({
  name: "thinning",
  tag: 0xd1,
  keyParts: [idPart, idPart],
  value: record<{ readonly entryId: number }>({ entryId: uint }),
});

/** Adds a version to `thinningTable` if it will ever be thinned out. `next` is the version that replaced it. */
export function scheduleThinning(tables: Tables, version: Version, next: DatedVersion): void {
  const dateMs = thinningDateMs(version, next);
  if (dateMs === Infinity || !isDispensable(version) || version.authorId === undefined || needsUpgrade(tables)) return;
  tables.set(thinningTable, [dateMs, version.versionId], { entryId: version.entryId });
}

/** Removes a version from `thinningTable`, if it is there. */
export function cancelThinning(tables: Tables, version: Version, next: DatedVersion): void {
  const dateMs = thinningDateMs(version, next);
  if (dateMs < Infinity && !needsUpgrade(tables)) tables.delete(thinningTable, [dateMs, version.versionId]);
}
