import { hourMs } from "@holdfast/base";
import type { MachineCondition } from "@holdfast/proto/machines/v1/machines";
import { formatDay, formatDuration, formatTimeOfDay } from "../../../lib/format.ts";
import type { ClusterNode } from "./cluster.ts";
import type { State } from "./snapshot.ts";

/** The names that the Admin pages use for the states of machines and nodes. */
export const stateNames: Readonly<Record<State, string>> = {
  live: "online",
  suspect: "not responding",
  dead: "offline",
  unknown: "unknown",
};

/** The names of the modes that an administrator can put a node into. The protocol calls a node's mode its intent. */
export const modeNames: Readonly<Record<ClusterNode["intent"], string>> = {
  active: "in service",
  draining: "draining",
  drained: "drained",
  maintenance: "maintenance",
  failed: "marked as failed",
  removed: "removed",
};

/** Formats a time as "07:10" if it is within 20 hours of now, and otherwise as "12 Mar, 07:10". */
export function momentText(atMs: number, nowMs: number): string {
  const time = formatTimeOfDay(atMs);
  return Math.abs(nowMs - atMs) < 20 * hourMs ? time : `${formatDay(atMs)}, ${time}`;
}

/**
 * Formats a state with its time, such as "online, seen 0.3 s ago" or "offline since 07:10". If the time is 0, which
 * means unknown, only the state is returned.
 */
export function stateText(
  state: State,
  { heartbeatAgeMs, deadSinceMs }: { readonly heartbeatAgeMs: number; readonly deadSinceMs: number },
  nowMs: number,
): string {
  const name = stateNames[state];
  if (state === "dead" && deadSinceMs > 0) return `${name} since ${momentText(deadSinceMs, nowMs)}`;
  if (state === "dead" || state === "unknown" || heartbeatAgeMs === 0) return name;
  const age = `${(Math.ceil(heartbeatAgeMs / 100) / 10).toFixed(1)} s`;
  return state === "live" ? `${name}, seen ${age} ago` : `${name} for ${age}`;
}

/** Describes how often a machine creates a backup, and when it created the last one. */
export function backupText(condition: MachineCondition, nowMs: number): string {
  const { backupAtMs, backupIntervalMs, backupFailure } = condition;
  if (backupIntervalMs === 0n) return "Automatic backups are turned off.";
  const last = backupAtMs === 0n ? "There is no backup yet." : `Last backup: ${momentText(Number(backupAtMs), nowMs)}.`;
  const failure = backupFailure === "" ? "" : ` The last attempt failed: ${backupFailure}`;
  return `Every ${formatDuration(Number(backupIntervalMs))}. ${last}${failure}`;
}

/** Describes how far a machine's log archive is behind the leader. */
export function archiveText({ archiveLagMs, archiveFailure }: MachineCondition): string {
  if (archiveLagMs === undefined) return "Not known yet.";
  const lag = archiveLagMs === 0n ? "Up to date." : `${formatDuration(Number(archiveLagMs))} behind.`;
  return archiveFailure === "" ? lag : `${lag} The last update failed: ${archiveFailure}`;
}
