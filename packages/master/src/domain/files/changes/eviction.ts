import { concatBytes, must, ok, type Result } from "@holdfast/base";
import type { Decision, Refusal } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { orderedFamily, orderedPage, type OrderedSet } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd, idKey } from "../../store/time-key.ts";
import { findFor } from "../tree/access.ts";
import { entryTable, versionTable } from "../tree/entries.ts";
import { evictableByAppSet, evictableSet, indexedVersionIds } from "../tree/eviction-index.ts";
import { ownersOf } from "../tree/new-owners.ts";
import type { Writer } from "../tree/usage.ts";
import { isDispensable, protectedMs, rankOf, versionRank } from "../tree/version-retention.ts";
import { versionsOf, type Version } from "../tree/versions.ts";
import { purgeBatchCostMax, purgesOfOneBatch } from "./purge.ts";
import { bytesOverQuota, fitsQuota, olderVersionBytes, quotaRefusal } from "./quota.ts";

/** Somebody wants to store more in an account, whose older versions may have to give way. */
export interface RoomRequest {
  readonly ownerId: number;
  readonly writer: Writer;
  readonly atMs: number;
  /** Set if a file gets a new version. */
  readonly save?: Save | undefined;
}

/** A file as it will be after a save. */
export interface Save {
  readonly entryId: number;
  /** Oldest first, with the new one, and without those that the save pushes out. */
  readonly versions: readonly Version[];
}

/** Versions that free their bytes only together, because they were restored from each other. Mostly it is one. */
interface Candidate {
  readonly versions: readonly Version[];
  readonly sizeBytes: number;
}

/** Versions that one decision looks at. An upload that needs more of them to go is refused. */
const examinedMax = 20_000;

/** Accounts that are over their quota until further versions are deleted; keys by `evictingKey`. */
export const evictingSet: OrderedSet = { family: orderedFamily.evicting, group: 0 };

/**
 * The events that make room for `moreBytes` in the quota; they belong after those that store the bytes. If the versions
 * are too many for one batch, the rest follows in steps of `decideContinueEviction`. Errors: quotaExceeded, if all that
 * may give way is not enough.
 */
export function decideRoom(
  tables: TableReader,
  request: RoomRequest,
  moreBytes: number,
): Result<readonly DomainEvent[], Refusal> {
  const { ownerId, writer } = request;
  if (fitsQuota(tables, ownerId, moreBytes)) return ok([]);
  const neededBytes = bytesOverQuota(tables, ownerId) + moreBytes;
  const heldBytes = olderVersionBytes(tables, ownerId) + (request.save?.versions.at(-2)?.sizeBytes ?? 0);
  const chosen = neededBytes > heldBytes ? [] : choose(candidates(tables, request), neededBytes, Infinity);
  if (bytesOf(chosen) < neededBytes) return quotaRefusal(tables, { ownerId, moreBytes, writer });
  const versions = chosen.flatMap((candidate) => candidate.versions);
  const purges = purgesOfOneBatch(versions);
  const started = {
    kind: "evictionStarted",
    ownerId,
    folderId: writer.folderId,
    appPasswordId: writer.appPasswordId,
  } as const;
  return ok(purges.length === versions.length ? purges : [...purges, started]);
}

/** The next step of deleting the versions that gave way to an upload. No events: nothing is left. For a controller. */
export function decideContinueEviction(tables: TableReader, atMs: number): Decision {
  const [key] = orderedPage(tables, evictingSet, { offset: 0, limit: 1 });
  if (key === undefined) return { events: [], outcome: {} };
  const [ownerId = 0, folderId = 0, appPasswordId] = [8, 16, 24].map((end) => idAtEnd(key.subarray(0, end)));
  const writer = { folderId, appPasswordId: appPasswordId === 0 ? undefined : appPasswordId };
  const neededBytes = bytesOverQuota(tables, ownerId);
  const chosen = choose(candidates(tables, { ownerId, writer, atMs }), neededBytes, purgeBatchCostMax);
  const purges = purgesOfOneBatch(chosen.flatMap((candidate) => candidate.versions));
  return { events: purges.length > 0 ? purges : [{ kind: "evictionEnded", ownerId, ...writer }], outcome: {} };
}

/** The first candidates that free enough, without those that a later, larger one has made unnecessary. */
function choose(inOrder: Iterable<Candidate>, neededBytes: number, countMax: number): readonly Candidate[] {
  if (neededBytes <= 0) return [];
  const taken: Candidate[] = [];
  let spareBytes = -neededBytes;
  for (const candidate of inOrder) {
    taken.push(candidate);
    spareBytes += candidate.sizeBytes;
    if (spareBytes >= 0 || taken.length >= countMax) break;
  }
  const chosen: Candidate[] = [];
  for (const candidate of taken.toReversed()) {
    if (candidate.sizeBytes > Math.max(0, spareBytes)) chosen.push(candidate);
    else spareBytes -= candidate.sizeBytes;
  }
  return chosen.reverse();
}

function bytesOf(chosen: readonly Candidate[]): number {
  return chosen.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
}

/** What may give way and is in the writer's reach, what is missed least first. */
function* candidates(tables: TableReader, request: RoomRequest): Generator<Candidate, void, undefined> {
  const { save } = request;
  const writer = { userId: request.ownerId, folderId: request.writer.folderId };
  const isInReach = memoised((entryId) => findFor(tables, writer, "change", entryId)?.ownerId === request.ownerId);
  const versionsOfFile = memoised((entryId) =>
    entryId === save?.entryId
      ? save.versions
      : [...versionsOf(tables, must(tables.get(entryTable, [entryId]), "a version's file is there"))],
  );
  const remainingIds = new Set(save?.versions.map(({ versionId }) => versionId));
  const evictableIds = new Set<number>();
  let examinedCount = 0;
  for (const version of evictable(tables, request)) {
    if (++examinedCount > examinedMax) return;
    const { entryId, versionId, contentId, sizeBytes } = version;
    if (entryId === save?.entryId ? !remainingIds.has(versionId) : !isInReach(entryId)) continue;
    evictableIds.add(versionId);
    const versions =
      contentId === undefined ? [version] : versionsOfFile(entryId).filter((one) => one.contentId === contentId);
    if (sizeBytes > 0 && versions.every((one) => evictableIds.has(one.versionId))) yield { versions, sizeBytes };
  }
}

/** The last of each hour goes last, after the versions that are not protected any more. */
function* evictable(tables: TableReader, request: RoomRequest): Generator<Version, void, undefined> {
  const { appPasswordId } = request.writer;
  const isRestricted = appPasswordId !== undefined;
  const sets = isRestricted
    ? [evictableByAppSet(appPasswordId)]
    : Array.from(ownersOf(tables, request.ownerId), evictableSet);
  const { withinHour, lastOfHour, lastOfDay } = versionRank;
  const [replaced, saved] = request.save?.versions.slice(-2) ?? [];
  for (const rank of isRestricted ? [withinHour] : [withinHour, lastOfDay, lastOfHour]) {
    const replacedBeforeMs = rank === lastOfDay ? request.atMs - protectedMs : Infinity;
    for (const set of sets)
      for (const versionId of indexedVersionIds(tables, set, { rank, replacedBeforeMs }))
        yield { ...must(tables.get(versionTable, [versionId]), "an indexed version is there"), versionId };
    // The version that the save replaces is not in the index yet. It is the youngest of its rank.
    if (replaced === undefined || saved === undefined || !isDispensable(replaced)) continue;
    if (isRestricted && replaced.appPasswordId !== appPasswordId) continue;
    if (rank !== lastOfDay && rank === rankOf(replaced, saved)) yield replaced;
  }
}

function memoised<T>(compute: (entryId: number) => T): (entryId: number) => T {
  const known = new Map<number, T>();
  return (entryId) => {
    const value = known.get(entryId) ?? compute(entryId);
    known.set(entryId, value);
    return value;
  };
}

/** The key in `evictingSet` of an account and the limits of its writer. */
export function evictingKey({
  ownerId,
  folderId,
  appPasswordId = 0,
}: Writer & { readonly ownerId: number }): Uint8Array {
  return concatBytes([ownerId, folderId, appPasswordId].map(idKey));
}
