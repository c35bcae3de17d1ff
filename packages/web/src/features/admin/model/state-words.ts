import { hourMs } from "@holdfast/base";
import type { MachineCondition } from "@holdfast/proto/machines/v1/machines";
import { formatDay, formatDuration, formatTimeOfDay } from "../../../lib/format.ts";
import type { State } from "./snapshot.ts";

/** "07:10" for the last 20 hours, otherwise "12 Mar, 07:10". */
export function momentText(atMs: number, nowMs: number): string {
  const time = formatTimeOfDay(atMs);
  return Math.abs(nowMs - atMs) < 20 * hourMs ? time : `${formatDay(atMs)}, ${time}`;
}

/**
 * Formats a state with its time, such as "live, 0.3 s" or "dead since 07:10". A time of 0 is unknown and is omitted.
 */
export function stateText(
  state: State,
  { heartbeatAgeMs, deadSinceMs }: { readonly heartbeatAgeMs: number; readonly deadSinceMs: number },
  nowMs: number,
): string {
  if (state === "unknown") return "not heard yet";
  if (state === "dead") return deadSinceMs === 0 ? "dead" : `dead since ${momentText(deadSinceMs, nowMs)}`;
  return heartbeatAgeMs === 0 ? state : `${state}, ${(Math.ceil(heartbeatAgeMs / 100) / 10).toFixed(1)} s`;
}

/** When a machine made its last backup, and how often it makes one. */
export function backupText(condition: MachineCondition, nowMs: number): string {
  const { backupAtMs, backupIntervalMs, backupFailure } = condition;
  if (backupIntervalMs === 0n) return "It keeps none.";
  const last = backupAtMs === 0n ? "none yet" : `the last at ${momentText(Number(backupAtMs), nowMs)}`;
  const failure = backupFailure === "" ? "" : ` The last attempt failed: ${backupFailure}`;
  return `Every ${formatDuration(Number(backupIntervalMs))}, ${last}.${failure}`;
}
