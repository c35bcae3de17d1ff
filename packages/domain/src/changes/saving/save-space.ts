/**
 * Checks that a new file or version fits within the owner's limits, and chooses which older versions to delete to make
 * room.
 */
import { must, ok, recentVersionsMax, type AccountPrincipal, type Result } from "@holdfast/base";
import type { Refusal } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { dateOf, type BatchTime } from "../../kernel/evolve-context.ts";
import type { Refused } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { isVersioningEnabled } from "../../tree/buckets/bucket-versioning.ts";
import type { EntryRecord } from "../../tree/entries/entry-record.ts";
import { snapshotTest } from "../../tree/past/snapshots.ts";
import { holdsAppData } from "../../tree/places/app-data.ts";
import { checkEntryLimit } from "../../tree/usage/account-limits.ts";
import { isDispensable, pushedOut } from "../../tree/versions/version-retention.ts";
import { olderBytesOf, versionsOf, type Version } from "../../tree/versions/versions.ts";
import { checkQuota, fitsQuota } from "../checks/quota.ts";
import { decideRoom } from "../deletion/eviction.ts";
import { purgesOfOneBatch } from "../deletion/purge.ts";
import { becomesKeptObject, prunedVersions } from "../objects/replaced-objects.ts";

/** The time of a save, and the principal who makes it. */
export interface SaveContext extends BatchTime {
  /** The restrictions of the writer's app password determine which older versions may be deleted to free up space. */
  readonly writer: AccountPrincipal;
}

/** A version that is about to be added to a file. */
interface NewVersion {
  readonly ownerId: number;
  /** The file before the save. */
  readonly entry: EntryRecord;
  readonly sizeBytes: number;
  /** False if the quota already counts the content, as it does for a restored version. */
  readonly needsSpace: boolean;
  readonly isFromS3?: boolean | undefined;
  /** Set if the content comes from an older version of the same file. */
  readonly isRestored?: boolean;
  readonly editSession?: number | undefined;
}

/** Returns a refusal unless a new file fits without deleting older versions. */
export function checkSpaceForFile(tables: TableReader, ownerId: number, sizeBytes: number): Refused | undefined {
  return checkEntryLimit(tables, ownerId, 1) ?? checkQuota(tables, ownerId, sizeBytes);
}

/** Returns the events that free up space for a new file. Errors: `quotaExceeded`. */
export function decideSpaceForFile(
  tables: TableReader,
  ownerId: number,
  sizeBytes: number,
  context: SaveContext,
): Result<readonly DomainEvent[], Refusal> {
  const request = { ownerId, writer: context.writer, atMs: context.atMs, dateMs: dateOf(context) };
  return checkEntryLimit(tables, ownerId, 1) ?? decideRoom(tables, request, sizeBytes);
}

/**
 * Returns the events that delete older versions to make way for a new version. Replaced application data
 * and the versions beyond the file's limit of recent versions are deleted first, followed by as many others as the
 * quota requires. Refuses with `quotaExceeded` if the new version still does not fit.
 */
export function decideSpaceForVersion(
  tables: TableReader,
  added: NewVersion,
  context: SaveContext,
): Result<readonly DomainEvent[], Refusal> {
  const { ownerId, entry, sizeBytes, needsSpace, isFromS3 = false } = added;
  const fits = !needsSpace || fitsQuota(tables, ownerId, sizeBytes);
  const mayDeleteReplaced = added.isRestored !== true && holdsAppData(tables, entry.parentId);
  if (fits && !mayDeleteReplaced && entry.versionCount < recentVersionsMax) return ok([]);
  const request = { ownerId, writer: context.writer, atMs: context.atMs, dateMs: dateOf(context) };
  if (isVersioningEnabled(tables, entry.parentId)) return needsSpace ? decideRoom(tables, request, sizeBytes) : ok([]);
  const all = versionsAfterSave(tables, added, context);
  const { entryId } = must(all[0], "a file has a version");
  const isInSnapshot = snapshotTest(tables, entryId, context.atMs);
  const replaced = mayDeleteReplaced ? prunedVersions(tables, all, context.writer, isInSnapshot) : [];
  const surplus = [...new Set([...replaced, ...pushedOut(all, isInSnapshot)])];
  const purges = purgesOfOneBatch(surplus);
  if (!needsSpace) return ok(purges);
  const purged = new Set(surplus.slice(0, purges.length));
  const remaining = all.filter((version) => !purged.has(version));
  const freedBytes = olderBytesOf(all) - olderBytesOf(remaining);
  const former = must(all.at(-2), "a file has a version");
  const isKept = isFromS3 && !purged.has(former) && becomesKeptObject(tables, former, context.writer);
  const givesWay = isKept && isDispensable(former) && !isInSnapshot(former, all.at(-1));
  const save = { entryId, versions: remaining, keptObject: givesWay ? former : undefined };
  const evictions = decideRoom(tables, { ...request, save }, sizeBytes - freedBytes);
  return evictions.ok ? ok([...purges, ...evictions.value]) : evictions;
}

/** Returns a file's versions followed by a stand-in for the new version, which has no id yet. */
function versionsAfterSave(
  tables: TableReader,
  { entry, sizeBytes, isFromS3, editSession }: NewVersion,
  context: SaveContext,
): readonly Version[] {
  const [createdAtMs, { restrictedWriterId }] = [dateOf(context), context.writer];
  const stored = [...versionsOf(tables, entry)];
  const current = must(stored.at(-1), "a file has a version");
  const unset = { versionId: 0, modifiedAtMs: 0, contentId: undefined, listedAs: undefined };
  return [...stored, { ...current, ...unset, sizeBytes, createdAtMs, restrictedWriterId, isFromS3, editSession }];
}
