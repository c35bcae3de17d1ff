import { dayMs, hourMs } from "@holdfast/base";
import { compareSnapshots, type Snapshot, type SnapshotPosition } from "./snapshot.ts";

/** For how many days, weeks and months the last snapshot is kept. Periods are in UTC, and weeks begin on Monday. */
export interface RetentionPolicy {
  readonly daily: number;
  readonly weekly: number;
  readonly monthly: number;
}

/** The policy of a target for which the administrator has chosen none. */
export const defaultRetention: RetentionPolicy = { daily: 7, weekly: 5, monthly: 12 };

/** Keeping a few of the newest snapshots stops a run just after an accident from replacing the one before it. */
const newestKeptMax = 3;
const hourlyKeptMax = 24;

const periodOf: Readonly<Record<keyof RetentionPolicy, (atMs: number) => number>> = {
  daily: (atMs) => Math.floor(atMs / dayMs),
  // 1 January 1970 was a Thursday.
  weekly: (atMs) => Math.floor((atMs / dayMs + 3) / 7),
  monthly: (atMs) => new Date(atMs).getUTCFullYear() * 12 + new Date(atMs).getUTCMonth(),
};

/**
 * Returns the snapshots of one history that have expired, oldest first. The three newest snapshots never expire (fewer
 * if `daily` is lower, but always one), and neither does the newest one without unreadable chunks. Hourly snapshots
 * are kept too, unless `daily` is below 2. Only periods that have a snapshot are counted, and the current time is not
 * used, so neither a long pause nor a clock that jumps ahead expires the older snapshots.
 */
export function planRetention<Candidate extends SnapshotPosition & Pick<Snapshot, "unreadableChunkCount">>(
  snapshots: readonly Candidate[],
  policy: RetentionPolicy,
): readonly Candidate[] {
  const newestFirst = snapshots.toSorted(compareSnapshots).reverse();
  const kept = new Set(newestFirst.slice(0, Math.max(1, Math.min(newestKeptMax, policy.daily))));
  const newestWhole = newestFirst.find(({ unreadableChunkCount }) => unreadableChunkCount === 0);
  if (newestWhole !== undefined) kept.add(newestWhole);
  if (policy.daily >= 2) for (const snapshot of hourlyAmong(newestFirst)) kept.add(snapshot);
  for (const rule of ["daily", "weekly", "monthly"] as const) {
    const periods = new Set<number>();
    for (const snapshot of newestFirst) {
      const period = periodOf[rule](snapshot.createdAtMs);
      if (periods.has(period) || periods.size >= policy[rule]) continue;
      periods.add(period);
      kept.add(snapshot);
    }
  }
  return newestFirst.filter((snapshot) => !kept.has(snapshot)).reverse();
}

/**
 * Returns the first snapshot of each of the last 24 hours that have one, so that no later run can displace it. Only the
 * last two days with a snapshot count, because daily backups would otherwise be kept for 24 days.
 */
function hourlyAmong<Candidate extends SnapshotPosition>(newestFirst: readonly Candidate[]): readonly Candidate[] {
  const days = [...Map.groupBy(newestFirst, ({ createdAtMs }) => periodOf.daily(createdAtMs)).values()];
  const hours = Map.groupBy(days.slice(0, 2).flat(), ({ createdAtMs }) => Math.floor(createdAtMs / hourMs));
  return [...hours.values()].slice(0, hourlyKeptMax).flatMap((hour) => hour.slice(-1));
}
