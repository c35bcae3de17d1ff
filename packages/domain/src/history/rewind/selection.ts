/** Decides which changes a rewind undoes. */
import type { Changer } from "../../kernel/changer.ts";
import { writerIdOf } from "../../kernel/writer-ids.ts";
import type { TableReader } from "../../store/tables.ts";
import { existedAt, momentAt, type Counters, type Moment } from "../../tree/places/moments.ts";
import { filterTest, type FilteredChange } from "./filter.ts";
import { readRewind, termsOf, type Rewind, type Terms } from "./state.ts";

/** The terms of a rewind, with its dates resolved to moments. */
export interface Selection {
  readonly from: Moment;
  readonly to: Moment | undefined;
  readonly started: Counters;
  readonly changer: Terms["changer"];
  /** Set for an undo. It tests whether the filter of the terms selects a change. */
  readonly passesFilter: ((change: FilteredChange) => boolean) | undefined;
  /** The device id under which the rewind makes its own changes. */
  readonly deviceId: number;
  /** Whether some of the changes since `from` are kept. */
  readonly isPartial: boolean;
}

/** One recorded change of an entry. */
export interface Change extends Changer, FilteredChange {
  /** The sequence that `id` belongs to. The creation of a file is the change of its first version. */
  readonly series: "entry" | "version" | "place";
  readonly id: number;
}

/**
 * How a rewind treats a change:
 * - "earlier": The change was made before the date that the rewind goes back to.
 * - "undone": The terms select the change.
 * - "kept": The change is somebody's later work, which must stay.
 * - "own": The rewind made the change itself.
 */
export type Verdict = "earlier" | "undone" | "kept" | "own";

/** Resolves the terms of a rewind. The caller must have checked that `fromMs` is within the history. */
export function selectionOf(tables: TableReader, rewind: Rewind): Selection {
  const { fromMs, toMs, changer, filter } = termsOf(rewind);
  const exact = readRewind(tables, rewind.undoesRewindId)?.started;
  return {
    from: exact === undefined ? momentAt(tables, fromMs) : { dateMs: fromMs, start: exact, end: exact },
    to: toMs === 0 ? undefined : momentAt(tables, toMs),
    started: rewind.started,
    changer,
    passesFilter: filter && filterTest(tables, filter, rewind.started.place),
    deviceId: writerIdOf("rewind", rewind.rewindId),
    isPartial: changer !== undefined || toMs !== 0 || filter !== undefined,
  };
}

/** Returns how a rewind treats a change. This is the only rule that compares a change with the terms. */
export function judgeChange(
  { from, to, started, changer, passesFilter, deviceId }: Selection,
  change: Change,
): Verdict {
  const { series, id, dateMs } = change;
  if (id > started[series]) return change.deviceId === deviceId ? "own" : "kept";
  if (existedAt(from, series, id, dateMs)) return "earlier";
  if (to !== undefined && !existedAt(to, series, id, dateMs)) return "kept";
  const isByChanger =
    changer === undefined ||
    (changer.userId === change.userId && (changer.deviceId ?? change.deviceId) === change.deviceId);
  return isByChanger && passesFilter?.(change) !== false ? "undone" : "kept";
}
