import { dayMs } from "@holdfast/base";

const kept = { newest: 7, weeks: 5 };

/**
 * Returns the times of the backups to delete. The seven newest backups are kept. The first backup of each week is also
 * kept, for the five most recent weeks in which backups were made.
 */
export function planPruning(timesMs: readonly number[]): readonly number[] {
  const sorted = timesMs.toSorted((left, right) => left - right);
  const weekly = [...Map.groupBy(sorted, (atMs) => Math.floor(atMs / (7 * dayMs))).values()].map(([first]) => first);
  const keptMs = new Set([...sorted.slice(-kept.newest), ...weekly.slice(-kept.weeks)]);
  return sorted.filter((atMs) => !keptMs.has(atMs));
}

/** Whether the backup from `atMs` is still recent enough. With an interval of whole days, the daily maintenance renews it. */
export function isBackupRecent(atMs: number, nowMs: number, intervalMs: number): boolean {
  const startMs = intervalMs % dayMs === 0 ? atMs - (atMs % dayMs) : atMs;
  return atMs <= nowMs && nowMs - startMs < intervalMs;
}

/** Returns the name of a backup's folder, such as "2026-12-25T031500Z". */
export function backupName(atMs: number): string {
  return new Date(atMs).toISOString().replace(/:|\.\d+/g, "");
}

/** Parses a name that `backupName` created. Returns undefined for any other name. */
export function backupTimeMs(name: string): number | undefined {
  const atMs = Date.parse(name.replace(/T(\d\d)(\d\d)/, "T$1:$2:"));
  return Number.isNaN(atMs) || backupName(atMs) !== name ? undefined : atMs;
}
