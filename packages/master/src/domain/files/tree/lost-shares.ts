/**
 * A restore can lose shares, together with the names that they had in "Shared with me". Computers may still hold files
 * under those names, and would upload them into any later share of the same name. So for a while after such a restore,
 * every new name includes the id of its entry, which no earlier name can have done for another entry.
 */
import { dateOf, type EvolveContext } from "../../kernel/evolve-context.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { listOf, nested, record, uint } from "../../store/value-codec.ts";
import { shareHistoryLifetimeMs, type Period } from "./share-history.ts";

/** Part of `evolve`: never change it. */
const periodsMax = 100;

/** The periods in which names may belong to lost shares, oldest first. One row; absent before the first such restore. */
export const lostSharesTable = defineTable({
  name: "lostShares",
  tag: 0xb0,
  keyParts: [],
  value: record<{ readonly periods: readonly Period[] }>({
    periods: listOf(nested<Period>({ sinceMs: uint, untilMs: uint })),
  }),
});

/** Whether a name that was claimed at this leader time could be that of a lost share. */
export function mayBeLostName(tables: TableReader, claimedAtMs: number): boolean {
  return periodsIn(tables).some(({ sinceMs, untilMs }) => sinceMs <= claimedAtMs && claimedAtMs <= untilMs);
}

/** Begins a period that lasts as long as the name of an ended share stays reserved. */
export function beginLostSharesPeriod(tables: Tables, context: EvolveContext): void {
  // During a restore, leader time is still that of the backup. Shares that the restore has recovered must keep their names.
  const sinceMs = Math.max(context.atMs, dateOf(context)) + 1;
  const periods = [...periodsIn(tables), { sinceMs, untilMs: sinceMs + shareHistoryLifetimeMs }];
  tables.set(lostSharesTable, [], { periods: periods.slice(-periodsMax) });
}

/** Ends the last period early, because the restore has turned out to be complete. Names that were given in it stay. */
export function endLostSharesPeriod(tables: Tables, { atMs }: EvolveContext): void {
  const periods = periodsIn(tables);
  const last = periods.at(-1);
  if (last === undefined) return;
  tables.set(lostSharesTable, [], { periods: periods.with(-1, { ...last, untilMs: Math.min(last.untilMs, atMs) }) });
}

function periodsIn(tables: TableReader): readonly Period[] {
  return tables.get(lostSharesTable, [])?.periods ?? [];
}
