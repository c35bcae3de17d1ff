import { dayMs, readTrashRetention, type TrashRetention } from "../../cluster/setup/trash-retention.ts";
import type { Decision } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { batchCostMax } from "../../kernel/feature.ts";
import { orderedPage, orderedPageAfter, orderedRank, type OrderedSet } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd, newestFirstKey } from "../../store/time-key.ts";
import { freedAtOnceMax, purgeEvents, trashCount } from "../changes/purge.ts";
import { childrenSet, entryKind, entryTable, trashSet } from "../tree/entries.ts";
import type { EntryRecord } from "../tree/entry-record.ts";
import { locate } from "../tree/locate.ts";
import { isGone } from "../tree/lookup.ts";
import { versionsOf } from "../tree/versions.ts";

const noteEveryMs = 3_600_000;
/** Entries and versions that are read before other work gets a turn. */
const sliceRowsMax = 200;

/**
 * When an entry will be deleted automatically, in leader time; undefined = never. `trashedAtMs`: its own, or that of the
 * trashed folder above it.
 */
export function expiryOf(
  tables: TableReader,
  entry: EntryRecord,
  trashedAtMs: number,
  retention: TrashRetention,
): number | undefined {
  if (retention.days === 0 || hasPinnedVersion(tables, entry)) return undefined;
  return Math.max(trashedAtMs, retention.sinceMs) + retention.days * dayMs;
}

function hasPinnedVersion(tables: TableReader, entry: EntryRecord): boolean {
  return entry.onlyVersion === undefined && [...versionsOf(tables, entry)].some(({ isKept }) => isKept);
}

/** Once an hour, while something has been in this trash for that long: the event which shows that time really passed. */
export function decideNoteTrashTime(tables: TableReader, ownerId: number, atMs: number): Decision {
  const retention = readTrashRetention(tables, atMs);
  if (retention.days === 0 || atMs < noteDueAtMs(tables, ownerId, retention)) return { events: [], outcome: {} };
  const { days, sinceMs } = retention;
  return { events: [{ kind: "trashTimeNoted", days, sinceMs }], outcome: {} };
}

/** The leader time at which a trash has work that it has not at `nowMs`: a note of the time, or an entry that expires. */
export function trashDueAtMs(tables: TableReader, ownerId: number, nowMs: number): number {
  const retention = readTrashRetention(tables, nowMs);
  if (retention.days === 0) return Infinity;
  const keptMs = retention.days * dayMs;
  const isTooEarly = nowMs - keptMs < retention.sinceMs;
  const youngerCount = orderedRank(tables, trashSet(ownerId), newestFirstKey(nowMs - keptMs, 0));
  const beganAtMs = isTooEarly ? retention.sinceMs : trashedAtMsOf(tables, ownerId, youngerCount - 1);
  return Math.min(beganAtMs + keptMs, noteDueAtMs(tables, ownerId, retention));
}

function noteDueAtMs(tables: TableReader, ownerId: number, { notedAtMs }: TrashRetention): number {
  return Math.max(trashedAtMsOf(tables, ownerId, trashCount(tables, ownerId) - 1), notedAtMs) + noteEveryMs;
}

/** Of the entry at a position of a trash, where the newest comes first. Infinity if there is none. */
function trashedAtMsOf(tables: TableReader, ownerId: number, offset: number): number {
  const [key] = offset < 0 ? [] : orderedPage(tables, trashSet(ownerId), { offset, limit: 1 });
  return (key && tables.get(entryTable, [idAtEnd(key)]))?.trashedAtMs ?? Infinity;
}

/**
 * Yields, in slices that may be empty, the ids for `decideExpireTrash`: the entries of a trash whose time is over, each
 * after the files with pinned versions below it. The tables may change between slices.
 */
export function* findExpired(tables: TableReader, ownerId: number, nowMs: number): Generator<readonly number[]> {
  const retention = readTrashRetention(tables, nowMs);
  const throughMs = nowMs - retention.days * dayMs;
  const slice: number[] = [];
  let rowCount = 0;
  if (retention.days > 0 && retention.sinceMs <= throughMs)
    for (const { entryId, entry } of bottomUp(tables, ownerId, throughMs)) {
      if (entry.trashedAtMs > 0 || hasPinnedVersion(tables, entry)) slice.push(entryId);
      rowCount += Math.max(1, entry.versionCount);
      if (rowCount < sliceRowsMax) continue;
      rowCount = 0;
      yield slice.splice(0);
    }
  yield slice;
}

interface Row {
  readonly entryId: number;
  readonly entry: EntryRecord;
}

/** What was trashed up to a time, each after all that is below it. */
function* bottomUp(tables: TableReader, ownerId: number, throughMs: number): Generator<Row> {
  for (const top of rowsAfter(tables, trashSet(ownerId), newestFirstKey(throughMs, 0))) {
    // The rest is of an emptied trash.
    if (isGone(tables, top.entry)) return;
    const folderIds = top.entry.kind === entryKind.folder ? [top.entryId] : [];
    for (let folderId = folderIds.pop(); folderId !== undefined; folderId = folderIds.pop())
      for (const row of rowsAfter(tables, childrenSet(folderId), new Uint8Array(0))) {
        if (row.entry.childCount > 0) folderIds.push(row.entryId);
        yield row;
      }
    yield top;
  }
}

function* rowsAfter(tables: TableReader, set: OrderedSet, start: Uint8Array): Generator<Row> {
  for (let key: Uint8Array | undefined = start; key !== undefined;) {
    const keys = orderedPageAfter(tables, set, { key, limit: sliceRowsMax });
    for (const entryId of keys.map(idAtEnd)) {
      const entry = tables.get(entryTable, [entryId]);
      if (entry !== undefined) yield { entryId, entry };
    }
    key = keys[sliceRowsMax - 1];
  }
}

/**
 * One batch for a slice of `findExpired`; without events when the slice is done. What has expired is deleted permanently.
 * A file with a pinned version is taken out of its folder first, and stays in the trash by itself.
 */
export function decideExpireTrash(tables: TableReader, entryIds: readonly number[], atMs: number): Decision {
  const retention = readTrashRetention(tables, atMs);
  const events: DomainEvent[] = [];
  let left = batchCostMax;
  for (const entryId of entryIds) {
    const found = locate(tables, entryId);
    if (found?.isInTrash !== true) continue;
    const { entry } = found;
    if (entry.trashedAtMs === 0) events.push({ kind: "entryTrashed", entryId, sourceParentId: entry.parentId });
    else if ((expiryOf(tables, entry, entry.trashedAtMs, retention) ?? Infinity) <= atMs)
      events.push(...purgeEvents(tables, entryId, entry));
    else continue;
    left -= entry.versionCount + freedAtOnceMax;
    if (left <= 0) break;
  }
  return { events, outcome: {} };
}
