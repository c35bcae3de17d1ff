import { dayMs, formatBytes } from "@holdfast/base";
import type { AdminCommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import { decided, refuse, unchanged } from "../../kernel/refusals.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";
import { record, uint } from "../../store/value-codec.ts";

/** The values with which administrators have overridden the preset; see `holdfast.fleet.v1.Tuning`. */
export type Tuning = AdminCommandOf<"setTuning">;

/** The current tuning. The table's only row is missing until the tuning changes, so use `readTuning` to read it. */
export const tuningTable = defineTable({
  name: "tuning",
  tag: 0x1f,
  keyParts: [],
  value: record<Tuning>({ repairDelayMs: uint, repairBytesPerSecond: uint, balanceBytesPerSecond: uint }),
});

const delayMsMin = 1000;
const delayMsMax = 30 * dayMs;
const bytesPerSecondMin = 100_000;
const bytesPerSecondMax = 100_000_000_000;

/** Returns the current tuning. A field that is 0 leaves the preset's value in effect. */
export function readTuning(tables: TableReader): Tuning {
  return tables.get(tuningTable, []) ?? { repairDelayMs: 0, repairBytesPerSecond: 0, balanceBytesPerSecond: 0 };
}

/** Replaces the tuning. Errors: `invalidArgument`. */
export function decideTuning(tables: TableReader, wanted: Tuning): DecideResult {
  const { repairDelayMs, repairBytesPerSecond, balanceBytesPerSecond } = wanted;
  const isOutside = (value: number, min: number, max: number): boolean => value !== 0 && (value < min || value > max);
  if (isOutside(repairDelayMs, delayMsMin, delayMsMax))
    return refuse("invalidArgument", "The repair delay must be between 1 second and 30 days.");
  if (
    [repairBytesPerSecond, balanceBytesPerSecond].some((rate) => isOutside(rate, bytesPerSecondMin, bytesPerSecondMax))
  )
    return refuse("invalidArgument", "A rate must be between 100 kB/s and 100 GB/s.");
  const current = readTuning(tables);
  const isSame =
    repairDelayMs === current.repairDelayMs &&
    repairBytesPerSecond === current.repairBytesPerSecond &&
    balanceBytesPerSecond === current.balanceBytesPerSecond;
  if (isSame) return unchanged;
  return decided({ kind: "tuningChanged", repairDelayMs, repairBytesPerSecond, balanceBytesPerSecond });
}

/** Describes a tuning change for the event log. */
export function describeTuning({ repairDelayMs, repairBytesPerSecond, balanceBytesPerSecond }: Tuning): string {
  const parts = [
    repairDelayMs > 0 && `repair waits ${Math.round(repairDelayMs / 1000)} s`,
    repairBytesPerSecond > 0 && `repair copies up to ${formatBytes(repairBytesPerSecond)}/s`,
    balanceBytesPerSecond > 0 && `balancing copies up to ${formatBytes(balanceBytesPerSecond)}/s`,
  ].filter((part) => part !== false);
  return parts.length === 0 ? "Repair and balancing follow the preset" : `From now on ${parts.join(", ")}`;
}
