import { must } from "@holdfast/base";
import type { TableReader } from "../tables.ts";
import { versionTable, type EntryRecord, type VersionRecord } from "./state.ts";

/** A version with its id. */
export interface Version extends VersionRecord {
  readonly versionId: number;
}

/** A file's versions, oldest first. */
export function* versionsOf(tables: TableReader, entry: EntryRecord): Generator<Version, void, undefined> {
  let versionId = entry.oldestVersionId;
  for (let count = 0; count < entry.versionCount; count++) {
    const version = must(tables.get(versionTable, [versionId]), "a file's versions form a chain");
    yield { ...version, versionId };
    versionId = version.newerVersionId;
  }
}

/** The modification time that was given with a version, or else when it was stored. */
export function modificationTimeOf(version: VersionRecord): number {
  return version.modifiedAtMs === 0 ? version.createdAtMs : version.modifiedAtMs;
}
