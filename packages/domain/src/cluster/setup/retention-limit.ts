import { retentionDaysMax } from "@holdfast/base";
import type { AdminCommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import type { EventOf } from "../../kernel/events.ts";
import { decided, invalid, unchanged } from "../../kernel/refusals.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { record, uint } from "../../store/value-codec.ts";

/** The limit on Object Lock retention. The table's only row is missing until an administrator changes the limit. */
export const retentionLimitTable = defineTable({
  name: "retentionLimit",
  tag: 0xa8,
  keyParts: [],
  value: record<{ readonly days: number }>({ days: uint }),
});

/** The default limit on Object Lock retention, in days. It allows one full year, even in a leap year. */
const daysDefault = 366;

/** Returns the longest retention that Object Lock accepts, in days. */
export function readRetentionLimitDays(tables: TableReader): number {
  return tables.get(retentionLimitTable, [])?.days ?? daysDefault;
}

/** Sets the longest retention that Object Lock accepts. Errors: `invalidArgument`. */
export function decideRetentionLimit(tables: TableReader, { days }: AdminCommandOf<"setRetentionLimit">): DecideResult {
  if (days < 1 || days > retentionDaysMax)
    return invalid(`The maximum retention must be 1 to ${retentionDaysMax} days`);
  return days === readRetentionLimitDays(tables) ? unchanged : decided({ kind: "retentionLimitChanged", days });
}

/** Stores the limit. */
export function evolveRetentionLimitChanged(tables: Tables, { days }: EventOf<"retentionLimitChanged">): void {
  tables.set(retentionLimitTable, [], { days });
}
