import { retentionDaysMax } from "@holdfast/base";
import type { AdminCommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import type { EventOf } from "../../kernel/events.ts";
import { decided, invalid, unchanged } from "../../kernel/refusals.ts";
import { counterTable, readCounter } from "../../kernel/state.ts";
import type { TableReader, Tables } from "../../store/tables.ts";

const counter = "objectLock:limitDays";
/** One year, also a leap year. */
const daysDefault = 366;

/** The longest retention that Object Lock accepts, in days. */
export function readRetentionLimitDays(tables: TableReader): number {
  return readCounter(tables, counter) || daysDefault;
}

/** Errors: `invalidArgument`. */
export function decideRetentionLimit(tables: TableReader, { days }: AdminCommandOf<"setRetentionLimit">): DecideResult {
  if (days < 1 || days > retentionDaysMax)
    return invalid(`The maximum retention must be 1 to ${retentionDaysMax} days`);
  return days === readRetentionLimitDays(tables) ? unchanged : decided({ kind: "retentionLimitChanged", days });
}

/** Stores the limit. */
export function evolveRetentionLimitChanged(tables: Tables, { days }: EventOf<"retentionLimitChanged">): void {
  tables.set(counterTable, [counter], { value: days });
}
