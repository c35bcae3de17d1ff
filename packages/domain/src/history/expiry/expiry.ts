/**
 * Deletes the checkpoints and former places that have left the window (ADR 108).
 *
 * A clock that jumps ahead must not erase the history. The leader therefore records the date once a day, and the past
 * expires only if these records cover the whole window without a gap. Nothing is recorded while nothing can expire.
 */
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { dateOf, type EvolveContext } from "../../kernel/evolve-context.ts";
import { batchCostMax } from "../../kernel/feature.ts";
import { readCounter } from "../../kernel/state.ts";
import { orderedIds, orderedRemove } from "../../store/ordered-index.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { idKey } from "../../store/time-key.ts";
import { record, uint } from "../../store/value-codec.ts";
import { checkpointTable, expirePastBefore, recordedPastTable, type RecordedPast } from "../../tree/places/moments.ts";
import { pastWindowMs } from "../../tree/past/past.ts";
import { forgetPlace, forgetPlaces, orphanedPlacesSet } from "../../tree/places/places.ts";

/** The date is recorded this many times in each window. */
const notesPerWindow = 30;
/** A gap of more than this fraction of the window may be a jump of the clock. */
const gapFractionMax = 0.1;
/** Deleting a former place changes up to five rows. */
const placesAtOnceMax = batchCostMax / 2;
const orphansAtOnceMax = 10;

interface PastExpiry {
  /** The window at the last `PastTimeNoted`. */
  readonly windowMs: number;
  /** The date since which the time has been recorded without a gap, and the window has not been shortened. */
  readonly sinceMs: number;
  /** The date and the leader time of the last `PastTimeNoted`. */
  readonly notedDateMs: number;
  readonly notedAtMs: number;
  /** All former places up to this id have been deleted. */
  readonly deletedPlaceId: number;
}

/** The progress of the expiry. The table has at most one row. */
const pastExpiryTable = defineTable({
  name: "pastExpiry",
  tag: 0xef,
  keyParts: [],
  value: record<PastExpiry>({
    windowMs: uint,
    sinceMs: uint,
    notedDateMs: uint,
    notedAtMs: uint,
    deletedPlaceId: uint,
  }),
});

function readExpiry(tables: TableReader): PastExpiry {
  return (
    tables.get(pastExpiryTable, []) ?? { windowMs: 0, sinceMs: 0, notedDateMs: 0, notedAtMs: 0, deletedPlaceId: 0 }
  );
}

function coversWindow({ windowMs, sinceMs, notedDateMs }: PastExpiry): boolean {
  return notedDateMs - windowMs >= sinceMs;
}

/**
 * Returns the latest date up to `dateMs` that cannot be the result of a jump of the clock, or 0 if there is none. This
 * is the last recorded date, provided that the records before it cover a whole window.
 */
export function confirmedDateMs(tables: TableReader, dateMs: number): number {
  const expiry = readExpiry(tables);
  return coversWindow(expiry) ? Math.min(dateMs, expiry.notedDateMs) : 0;
}

/** Returns the next step of the upkeep. The names of permanently deleted entries are removed first. */
export function upkeepEvents(tables: TableReader, atMs: number): readonly DomainEvent[] {
  const past = tables.get(recordedPastTable, []);
  if (past === undefined) return [];
  const orphanIds = orderedIds(tables, orphanedPlacesSet, { offset: 0, limit: orphansAtOnceMax });
  const countMax = Math.floor(placesAtOnceMax / orphanIds.length);
  if (orphanIds.length > 0) return orphanIds.map((placeId) => ({ kind: "orphanedPlacesDeleted", placeId, countMax }));
  if (atMs >= noteDueAtMs(tables)) return [{ kind: "pastTimeNoted", windowMs: pastWindowMs(tables) }];
  const placeCount = Math.min(placesAtOnceMax, past.expiredPlaceId - readExpiry(tables).deletedPlaceId);
  const checkpointRowCount = Math.min(placesAtOnceMax, unusedRowCount(past));
  return placeCount + checkpointRowCount === 0 ? [] : [{ kind: "pastExpired", placeCount, checkpointRowCount }];
}

function unusedRowCount({ firstRow, lastRow, firstStoredRow, lastStoredRow }: RecordedPast): number {
  return firstRow - firstStoredRow + lastStoredRow - lastRow;
}

/** Returns the leader time at which the date must be recorded next, or Infinity if nothing can expire. */
export function noteDueAtMs(tables: TableReader): number {
  const past = tables.get(recordedPastTable, []);
  if (past === undefined) return Infinity;
  if (past.firstRow === past.lastRow && past.expiredPlaceId === readCounter(tables, "id:place")) return Infinity;
  return Math.max(past.startMs, readExpiry(tables).notedAtMs) + pastWindowMs(tables) / notesPerWindow;
}

/**
 * Records the date, and lets the oldest part of the past expire. A shortened window is counted from now, so that a
 * typing error deletes nothing immediately.
 */
export function evolvePastTimeNoted(
  tables: Tables,
  { windowMs }: EventOf<"pastTimeNoted">,
  context: EvolveContext,
): void {
  const expiry = readExpiry(tables);
  const dateMs = dateOf(context);
  const gapMs = dateMs - expiry.notedDateMs;
  const isUnbroken = windowMs >= expiry.windowMs && gapMs >= 0 && gapMs <= expiry.windowMs * gapFractionMax;
  const sinceMs = isUnbroken ? expiry.sinceMs : dateMs;
  const noted = { ...expiry, windowMs, sinceMs, notedDateMs: dateMs, notedAtMs: context.atMs };
  tables.set(pastExpiryTable, [], noted);
  if (coversWindow(noted)) expirePastBefore(tables, dateMs - windowMs);
}

/** Deletes the oldest former places, and rows of checkpoints that are no longer used. */
export function evolvePastExpired(tables: Tables, { placeCount, checkpointRowCount }: EventOf<"pastExpired">): void {
  const past = tables.get(recordedPastTable, []);
  if (past === undefined) return;
  const expiry = readExpiry(tables);
  const deletedPlaceId = expiry.deletedPlaceId + placeCount;
  for (let placeId = expiry.deletedPlaceId + 1; placeId <= deletedPlaceId; placeId++) forgetPlace(tables, placeId);
  tables.set(pastExpiryTable, [], { ...expiry, deletedPlaceId });
  let { firstStoredRow, lastStoredRow } = past;
  for (let count = 0; count < checkpointRowCount; count++)
    if (firstStoredRow < past.firstRow) tables.delete(checkpointTable, [firstStoredRow++]);
    // The checkpoint of this very batch may have reused a row since the step was decided.
    else if (lastStoredRow > past.lastRow) tables.delete(checkpointTable, [lastStoredRow--]);
  tables.set(recordedPastTable, [], { ...past, firstStoredRow, lastStoredRow });
}

/** Deletes the next former places of a permanently deleted entry. */
export function evolveOrphanedPlacesDeleted(tables: Tables, event: EventOf<"orphanedPlacesDeleted">): void {
  orderedRemove(tables, orphanedPlacesSet, idKey(event.placeId));
  forgetPlaces(tables, event.placeId, event.countMax);
}
