import { assert, must } from "@holdfast/base";
import { controllerRules, decideStep } from "../features.ts";
import type { TableReader } from "../store/tables.ts";

/** Checks that a controller's deadline is exactly the first moment at which it finds work. Returns the deadline. */
export function checkDeadline(name: string, tables: TableReader): number {
  const rules = must(controllerRules.get(name), "the controller is declared");
  const dueAtMs = rules.dueAtMs === "never" ? Infinity : rules.dueAtMs(tables);
  const hasWork = (atMs: number): boolean => decideStep(tables, rules, { atMs, isDiskLow: false }).events.length > 0;
  assert(
    !hasWork(Math.min(dueAtMs, Number.MAX_SAFE_INTEGER) - 1) || dueAtMs === 0,
    "no work is due before the deadline",
  );
  assert(dueAtMs === Infinity || hasWork(dueAtMs), "there is work at the deadline");
  return dueAtMs;
}
