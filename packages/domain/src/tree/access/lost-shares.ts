/**
 * Restoring a backup can lose shares, together with their names in "Shared with me". Sync clients may still hold files
 * under those names, and would upload the files into any later share with the same name. For a period after such a
 * restore, every new share name therefore includes the entry id, so that it cannot match the name of a lost share.
 */
import { dateOf, type EvolveContext } from "../../kernel/evolve-context.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { listOf, nested, record, uint } from "../../store/value-codec.ts";
import { shareHistoryLifetimeMs, type Period } from "./share-history.ts";

/** The number of periods that are kept. Stored rows depend on this value, so it must never change. */
const periodsMax = 100;

/**
 * The periods during which a new share could get the name of a lost share, oldest first. The table has a single row,
 * which the first restore creates.
 */
export const lostSharesTable = defineTable({
  name: "lostShares",
  tag: 0xb0,
  keyParts: [],
  value: record<{ readonly periods: readonly Period[] }>({
    periods: listOf(nested<Period>({ sinceMs: uint, untilMs: uint })),
  }),
});

/** Returns whether a name that was claimed at this leader time could match the name of a lost share. */
export function mayBeLostName(tables: TableReader, claimedAtMs: number): boolean {
  return periodsIn(tables).some(({ sinceMs, untilMs }) => sinceMs <= claimedAtMs && claimedAtMs <= untilMs);
}

/** Returns whether a restore may ever have lost shares. */
export function mayHaveLostShares(tables: TableReader): boolean {
  return periodsIn(tables).length > 0;
}

/**
 * Starts a period during which a new share could get the name of a share that the restore lost. The period lasts for
 * the same time that the name of a removed share stays reserved.
 */
export function beginLostSharesPeriod(tables: Tables, context: EvolveContext): void {
  // During a restore, the leader time is still the time of the backup. The period starts after both that time and the
  // current date, so that recovered shares keep their names.
  const sinceMs = Math.max(context.atMs, dateOf(context)) + 1;
  const periods = [...periodsIn(tables), { sinceMs, untilMs: sinceMs + shareHistoryLifetimeMs }];
  tables.set(lostSharesTable, [], { periods: periods.slice(-periodsMax) });
}

/**
 * Ends the most recent period early, because the restore turned out to have lost nothing. Names that were assigned
 * during the period do not change.
 */
export function endLostSharesPeriod(tables: Tables, { atMs }: EvolveContext): void {
  const periods = periodsIn(tables);
  const last = periods.at(-1);
  if (last === undefined) return;
  tables.set(lostSharesTable, [], { periods: periods.with(-1, { ...last, untilMs: Math.min(last.untilMs, atMs) }) });
}

function periodsIn(tables: TableReader): readonly Period[] {
  return tables.get(lostSharesTable, [])?.periods ?? [];
}
