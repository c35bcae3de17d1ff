/**
 * The clock of the lifecycle rules (ADR 112), which also protects locked and daily versions (ADR 119). While the clock
 * is needed, the leader records the date once an hour. A gap between two records does not count towards any age, so a
 * clock that jumps deletes nothing.
 */
import { hourMs, sumOf, taskActors } from "@holdfast/base";
import { dateOf, type EvolveContext } from "../../kernel/evolve-context.ts";
import { clusterEpoch } from "../../kernel/state.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { listOf, nested, record, remembered, uint } from "../../store/value-codec.ts";
import { isVersioningUsed } from "./bucket-versioning.ts";
import { hasDailyVersions } from "../versions/eviction-index.ts";

const noteEveryMs = hourMs;
/**
 * A longer step between two records is a gap. After a clock has been set back, leader time runs at half speed, so two
 * records are then two hours apart.
 */
const stepMsMax = 2.5 * noteEveryMs;
const gapsMax = 64;

/** A period in which the cluster was switched off, or which the clock skipped. */
interface Gap {
  readonly startMs: number;
  readonly endMs: number;
  /** The time that does not count. It is less than the whole period if several gaps were merged. */
  readonly lengthMs: number;
}

export interface LifecycleClock {
  /** The last recorded date, and the leader time at which it was recorded. */
  readonly dateMs: number;
  readonly notedAtMs: number;
  /** Oldest first. */
  readonly gaps: readonly Gap[];
  /** The `clusterEpoch` at the last record, and the date at which that value was first recorded. */
  readonly idFloor: number;
  readonly recoveredAtMs: number;
}

/** The table has one row while any folder has lifecycle rules, or once `guardsVersions` is true. */
export const lifecycleClockTable = defineTable({
  name: "lifecycleClock",
  tag: 0x8c,
  keyParts: [],
  value: remembered(
    record<LifecycleClock>({
      dateMs: uint,
      notedAtMs: uint,
      gaps: listOf(nested<Gap>({ startMs: uint, endMs: uint, lengthMs: uint })),
      idFloor: uint,
      recoveredAtMs: uint,
    }),
  ),
});

/** Returns the clock, or undefined if it is not running. */
export function readLifecycleClock(tables: TableReader): LifecycleClock | undefined {
  return tables.get(lifecycleClockTable, []);
}

/** Returns whether the clock must run even without lifecycle rules, because there may be locked or daily versions. */
export function guardsVersions(tables: TableReader): boolean {
  return isVersioningUsed(tables) || hasDailyVersions(tables);
}

/** Returns the leader time at which the date must be recorded next, or Infinity if the clock is not needed. */
export function noteDueAtMs(tables: TableReader): number {
  const clock = readLifecycleClock(tables);
  if (clock === undefined) return guardsVersions(tables) ? 0 : Infinity;
  return clock.idFloor === clusterEpoch(tables) ? clock.notedAtMs + noteEveryMs : 0;
}

/** Records the date of a batch, and starts the clock if it is not running. */
export function noteDate(tables: Tables, context: EvolveContext): void {
  const before = readLifecycleClock(tables);
  const dateMs = dateOf(context);
  const idFloor = clusterEpoch(tables);
  tables.set(lifecycleClockTable, [], {
    dateMs,
    notedAtMs: context.atMs,
    gaps: before === undefined ? [] : gapsAt(before, dateMs),
    idFloor,
    recoveredAtMs: before?.idFloor === idFloor ? before.recoveredAtMs : dateMs,
  });
}

/**
 * Records the date of a batch if the clock has been set far back. Files that are stored now get a date that is too
 * early, so the correction of the clock must become a gap, even if it comes before the next hourly record.
 */
export function noteEarlierDate(tables: Tables, context: EvolveContext): void {
  // A restore gives the changes that it replays their original dates.
  if (context.datedAtMs === undefined || context.actor === taskActors.recovery) return;
  if (context.datedAtMs < (readLifecycleClock(tables)?.dateMs ?? 0) - noteEveryMs) noteDate(tables, context);
}

function gapsAt({ gaps, dateMs: startMs }: LifecycleClock, dateMs: number): readonly Gap[] {
  if (dateMs - startMs > stepMsMax)
    return withinLimit([...gaps, { startMs, endMs: dateMs, lengthMs: dateMs - startMs }]);
  // If a clock that was ahead has been corrected, the time that it skipped is still to come.
  return gaps
    .filter((gap) => gap.startMs < dateMs)
    .map((gap) =>
      gap.endMs <= dateMs ? gap : { ...gap, endMs: dateMs, lengthMs: Math.min(gap.lengthMs, dateMs - gap.startMs) },
    );
}

/** Merges the two oldest gaps if there are too many. This can only delay a deletion. */
function withinLimit(gaps: readonly Gap[]): readonly Gap[] {
  const [first, second, ...others] = gaps;
  if (gaps.length <= gapsMax || first === undefined || second === undefined) return gaps;
  const lengthMs = sumOf([first, second], (gap) => gap.lengthMs);
  return [{ startMs: first.startMs, endMs: second.endMs, lengthMs }, ...others];
}

/**
 * Goes back from `dateMs` until the cluster has run for `runningMs`. Returns that date and the gaps since then,
 * including a gap that has not been recorded yet.
 */
export function recentPeriod(
  tables: TableReader,
  dateMs: number,
  runningMs: number,
): { readonly startMs: number; readonly gaps: readonly Gap[] } {
  const clock = readLifecycleClock(tables);
  // The first gap of a full list is left out, because it grows with every merge and might never leave the period.
  const all = clock === undefined ? [] : gapsAt(clock, dateMs).slice(1 - gapsMax);
  const startMs = all.reduceRight(
    (fromMs, gap) => fromMs - (gap.endMs > fromMs ? gap.lengthMs : 0),
    dateMs - runningMs,
  );
  return { startMs, gaps: all.filter((gap) => gap.endMs > startMs) };
}

/** Returns the date at which a period ends if the gaps that interrupt it do not count. */
export function endAfterGaps({ gaps }: Pick<LifecycleClock, "gaps">, startMs: number, plannedEndMs: number): number {
  let endMs = plannedEndMs;
  for (const gap of gaps)
    if (gap.endMs > startMs && gap.startMs < endMs) endMs += Math.min(gap.lengthMs, gap.endMs - startMs);
  return endMs;
}
