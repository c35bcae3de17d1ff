import { dayMs, trashDaysMax } from "@holdfast/base";
import type { AdminCommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult } from "../../kernel/decision.ts";
import type { EvolveContext } from "../../kernel/evolve-context.ts";
import { decided, invalid, unchanged } from "../../kernel/refusals.ts";
import { clusterEpoch } from "../../kernel/state.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { record, uint } from "../../store/value-codec.ts";

const daysDefault = 30;

/** How long deleted files stay in their owners' trash (ADR 44). All times are leader time. */
export interface TrashRetention {
  /** The retention period. If it is 0, files are kept until their owner empties the trash. */
  readonly days: number;
  /**
   * The earliest start of a retention period. A file that was trashed before this time counts as trashed at this time.
   */
  readonly sinceMs: number;
  /**
   * The most recent time at which the log recorded the cluster as running with this retention period, or 0 if no such
   * time has been recorded.
   */
  readonly notedAtMs: number;
}

/** The trash retention. The table has at most one row. Its `idFloor` shows whether there has been a recovery since. */
export const trashRetentionTable = defineTable({
  name: "trashRetention",
  tag: 0x1e,
  keyParts: [],
  value: record<TrashRetention & { readonly idFloor: number }>({
    days: uint,
    sinceMs: uint,
    notedAtMs: uint,
    idFloor: uint,
  }),
});

/**
 * Returns the retention that applies at `nowMs`. The retention period restarts after a recovery and after a gap in the
 * cluster's recorded time, because the clock may be wrong in both cases.
 */
export function readTrashRetention(tables: TableReader, nowMs: number): TrashRetention {
  const row = tables.get(trashRetentionTable, []);
  if (row === undefined) return { days: daysDefault, sinceMs: nowMs, notedAtMs: 0 };
  const gapMsMax = Math.min(3, row.days / 10) * dayMs;
  const isUnbroken = nowMs - row.notedAtMs <= gapMsMax && row.idFloor === clusterEpoch(tables);
  return isUnbroken ? row : { days: row.days, sinceMs: nowMs, notedAtMs: 0 };
}

/**
 * Sets how long items stay in the trash. A shortened retention period is counted from the time of the change, so that a
 * typing error does not delete anything immediately. Refuses with `invalidArgument` if the number of days is invalid.
 */
export function decideTrashRetention(
  tables: TableReader,
  { days }: AdminCommandOf<"setTrashRetention">,
  { atMs }: DecideContext,
): DecideResult {
  if (days > trashDaysMax) return invalid(`The trash can keep files for at most ${trashDaysMax} days`);
  const known = readTrashRetention(tables, atMs);
  if (known.days === days) return unchanged;
  const isLonger = known.days > 0 && days > known.days;
  return decided({ kind: "trashRetentionChanged", days, sinceMs: isLonger ? known.sinceMs : atMs });
}

/** Stores the retention, and records that it was in force at the time of the event. */
export function evolveTrashRetention(
  tables: Tables,
  { days, sinceMs }: Pick<TrashRetention, "days" | "sinceMs">,
  { atMs }: EvolveContext,
): void {
  tables.set(trashRetentionTable, [], { days, sinceMs, notedAtMs: atMs, idFloor: clusterEpoch(tables) });
}
