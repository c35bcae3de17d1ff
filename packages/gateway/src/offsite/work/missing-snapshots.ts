/** Notices snapshots that somebody else has deleted. The target cannot reveal this, but the masters remember them. */
import { planRetention, type Snapshot } from "@holdfast/offsite";
import type { JobOrder } from "../job-order.ts";
import { findOwn, type OwnHistory } from "./diverged-snapshots.ts";

/** The number of snapshots that the masters store for a target. */
export const listedSnapshotsMax = 200;

/** Returns the ids of the snapshots that have expired under a target's settings. */
export function findExpired(
  snapshots: Parameters<typeof planRetention>[0],
  { keepDaily: daily, keepWeekly: weekly, keepMonthly: monthly }: JobOrder["settings"],
): string[] {
  return planRetention(snapshots, { daily, weekly, monthly }).map(({ id }) => id);
}

/** Returns the ids of this writer's snapshots that an earlier job has seen, and that are gone before they expired. */
export function findMissingSnapshots(
  order: OwnHistory & Pick<JobOrder, "settings">,
  { snapshots, damagedIds }: { readonly snapshots: readonly Snapshot[]; readonly damagedIds: readonly string[] },
): string[] {
  const { knownContents: known, settings, writerId } = order;
  if (known?.writerId !== writerId) return [];
  const presentIds = new Set([...snapshots.map(({ id }) => id), ...damagedIds]);
  const gone = known.snapshots
    .filter(({ snapshotId, isForeign }) => !isForeign && !presentIds.has(snapshotId))
    .map(({ snapshotId: id, createdAtMs, missingChunkCount: unreadableChunkCount }) => ({
      id,
      createdAtMs,
      unreadableChunkCount,
    }));
  // A job that was interrupted may have deleted expired snapshots without reporting it. The masters do not store
  // sequence numbers, so the snapshots are ordered by time here.
  const all = [...findOwn(order, snapshots), ...gone].map((snapshot) => ({ ...snapshot, sequence: 0 }));
  const expiredIds = new Set(findExpired(all, settings));
  return [
    ...gone.map(({ id }) => id).filter((id) => !expiredIds.has(id)),
    ...known.missingSnapshotIds.filter((id) => !presentIds.has(id)),
  ].slice(0, listedSnapshotsMax);
}
