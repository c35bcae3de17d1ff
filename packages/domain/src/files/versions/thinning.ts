import { isFileReadable } from "../../changes/content/lost-content.ts";
import { purgeBatchCostMax, purgesOfOneBatch } from "../../changes/deletion/purge.ts";
import type { Decision } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { featureLevels, hasLevel } from "../../kernel/feature-level.ts";
import { recordedTime, startBeforeGaps } from "../../kernel/time-record.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { entryTable } from "../../tree/entries/entries.ts";
import { locate } from "../../tree/places/locate.ts";
import { cancelThinning, scheduleThinning } from "../../tree/versions/thinning-index.ts";
import {
  isDispensable,
  keptForeverMs,
  ownThinningDateMs,
  protectedMs,
  thinnedOut,
  thinningDateMs,
} from "../../tree/versions/version-retention.ts";
import { versionsOf, versionWithId, writeVersion, type Version } from "../../tree/versions/versions.ts";

/**
 * Deletes the older versions of a file that are no longer kept because of their age, up to the size of one batch. Files
 * that are unreadable or in the trash are skipped. `nowMs` is the present date.
 */
export function decideThinVersions(tables: TableReader, entryId: number, nowMs: number): Decision {
  const entry = tables.get(entryTable, [entryId]);
  if (entry === undefined || locate(tables, entryId)?.isInTrash !== false || !isFileReadable(tables, entryId))
    return { events: [], outcome: {} };
  const dateMs = thinningCutoffMs(tables, nowMs);
  // Versions without an author were stored before Holdfast had a version history. They are kept, because nobody has had
  // a chance to pin them.
  const versions = [...versionsOf(tables, entry)];
  const dispensable = thinnedOut(versions, dateMs).filter(({ authorId }) => authorId !== undefined);
  const events = dispensable.length > 0 ? purgesOfOneBatch(dispensable) : postponements(tables, versions, dateMs);
  return { events, outcome: {} };
}

/**
 * Moves the due versions that their own dates still keep to a later place in the index. The index cannot use these
 * dates from the start, because the modification time of the current version can change.
 */
function postponements(tables: TableReader, versions: readonly Version[], dateMs: number): readonly DomainEvent[] {
  if (!hasLevel(tables, featureLevels.third)) return [];
  const events = versions.flatMap((version, position) => {
    const next = versions[position + 1];
    if (next === undefined || !isDispensable(version) || version.authorId === undefined) return [];
    if (thinningDateMs(version, next) > dateMs) return [];
    const untilMs = Math.min(keptForeverMs, ownThinningDateMs(version, next));
    return { kind: "thinningPostponed", entryId: version.entryId, versionId: version.versionId, untilMs } as const;
  });
  return events.slice(0, purgeBatchCostMax);
}

/** Stores the date until which an older version is kept, and updates the index. */
export function evolveThinningPostponed(tables: Tables, { versionId, untilMs }: EventOf<"thinningPostponed">): void {
  const version = versionWithId(tables, versionId);
  const next = versionWithId(tables, version.newerVersionId);
  const postponed = { ...version, keptUntilMs: untilMs };
  cancelThinning(tables, version, next);
  writeVersion(tables, versionId, postponed);
  scheduleThinning(tables, postponed, next);
}

/** Returns the date up to which versions are due. It lags behind `nowMs` after a gap in the recorded time. */
export function thinningCutoffMs(tables: TableReader, nowMs: number): number {
  return startBeforeGaps(recordedTime(tables, "versions", { nowMs }), protectedMs) + protectedMs;
}
