/** What the jobs that back up, verify and prune do with an open repository. */
import { fromBinary } from "@bufbuild/protobuf";
import { HoldfastError, isHoldfastError } from "@holdfast/base";
import type { Snapshot, VerifyReport } from "@holdfast/offsite";
import { JobProgress_Phase, PruneInputSchema, type Snapshot as WireSnapshot } from "@holdfast/proto/offsite/v1/model";
import type { PlainOf } from "@holdfast/proto/plain";
import { nameAffectedFiles } from "./affected-files.ts";
import { findDiverged } from "./diverged-snapshots.ts";
import type { JobContext } from "./job-context.ts";
import { findExpired, listedSnapshotsMax } from "./missing-snapshots.ts";
import { writeSnapshot } from "./write-snapshot.ts";

const listedProblemsMax = 10;

type Depth = "sample" | "full";

/** Converts a snapshot to the form that the masters store. */
export function describeSnapshot(snapshot: Snapshot, writerId: string, isDiverged = false): PlainOf<WireSnapshot> {
  const {
    id: snapshotId,
    createdAtMs,
    fileCount,
    fileBytes,
    uploadedBytes,
    unreadableChunkCount: missingChunkCount,
  } = snapshot;
  return {
    snapshotId,
    createdAtMs,
    fileCount,
    fileBytes,
    uploadedBytes,
    missingChunkCount,
    isForeign: isDiverged || snapshot.writerId !== writerId,
    isDiverged,
  };
}

/** Writes a snapshot, verifies it, and prunes the target. */
export async function backUp(context: JobContext): Promise<void> {
  const snapshot = await addSnapshot(context).catch(async (error: unknown) => {
    // Snapshots that have expired, for example after the retention was lowered, may be what fills the target.
    if (!isHoldfastError(error, "noSpace") || (await pruneSnapshots(context, [])) === 0) throw error;
    return addSnapshot(context);
  });
  const report = await check(context, "sample", [snapshot.id]);
  // A snapshot whose only problem is the chunks that the cluster has lost is incomplete, but the target is intact.
  const isIncomplete = report.lostChunkCount > 0 && report.lostChunkCount <= snapshot.unreadableChunkCount;
  if (isIncomplete && report.problems.length === 1) {
    noteVerification(context, "sample", { ...report, problems: [] }, []);
    await nameAffectedFiles(context, snapshot.id, report);
  } else await repair(context, "sample", report);
  await pruneSnapshots(context, []);
}

/** Verifies all snapshots, and uploads what is missing or damaged. */
export async function verify(context: JobContext, depth: Depth): Promise<void> {
  await repair(context, depth, await check(context, depth, undefined));
}

/** Deletes the snapshots that have expired or that the administrator has chosen, and the data that only they need. */
export async function prune(context: JobContext): Promise<void> {
  const { snapshots, damagedIds } = await context.repository.listSnapshots();
  const allIds = [...snapshots.map(({ id }) => id), ...damagedIds];
  const chosenIds = fromBinary(PruneInputSchema, context.job.input).snapshotIds.flatMap((prefix) => {
    const matches = allIds.filter((id) => id.startsWith(prefix));
    // An earlier attempt may have deleted the snapshot.
    if (matches.length === 0 && context.job.attemptCount > 1) return [];
    if (matches.length === 1 && prefix !== "") return matches;
    throw new HoldfastError(
      "notFound",
      `"${prefix.slice(0, 64)}" does not identify one snapshot. Nothing was deleted.`,
    );
  });
  await pruneSnapshots(context, chosenIds);
}

async function addSnapshot(context: JobContext): Promise<Snapshot> {
  const snapshot = await writeSnapshot(context);
  const { repository, result, writerId, reportProgress } = context;
  result.snapshot = describeSnapshot(snapshot, writerId);
  result.lockFailure = "";
  try {
    await repository.extendLocks(snapshot.id, ({ doneBytes, totalBytes }) =>
      reportProgress(JobProgress_Phase.VERIFYING, doneBytes, totalBytes),
    );
  } catch (error) {
    // The snapshot is complete, so the job continues. Failing it would cause retries, whose snapshots cannot be deleted.
    if (!isHoldfastError(error) || error.kind === "cancelled") throw error;
    result.lockFailure = error.message;
  }
  return snapshot;
}

function check(
  { repository, recipient, isReadOnly, reportProgress }: JobContext,
  depth: Depth,
  snapshotIds: readonly string[] | undefined,
): Promise<VerifyReport> {
  reportProgress(JobProgress_Phase.VERIFYING);
  return repository.verify({
    depth,
    snapshotIds,
    backupRecipient: isReadOnly ? undefined : recipient,
    onProgress: ({ doneBytes, totalBytes }) => reportProgress(JobProgress_Phase.VERIFYING, doneBytes, totalBytes),
  });
}

/**
 * Repairs the damage that a verification has found, by writing a new snapshot. That uploads every lost chunk which the
 * cluster still has, and so repairs the older snapshots too.
 */
async function repair(context: JobContext, depth: Depth, report: VerifyReport): Promise<void> {
  noteVerification(context, depth, report, report.damagedSnapshotIds);
  if (report.damagedSnapshotIds.length === 0) return;
  let remaining = report;
  if (!context.isReadOnly) {
    await addSnapshot(context);
    remaining = await check(context, depth, report.damagedSnapshotIds);
    noteVerification(context, depth, report, remaining.damagedSnapshotIds);
  }
  if (remaining.lostChunkCount === 0) return;
  const { snapshots } = await context.repository.listSnapshots();
  const newest = snapshots.findLast(({ id }) => remaining.damagedSnapshotIds.includes(id));
  if (newest !== undefined) await nameAffectedFiles(context, newest.id, remaining);
}

function noteVerification(
  { result, clock, missingSnapshotIds }: JobContext,
  depth: Depth,
  { readBytes, problems }: VerifyReport,
  damagedIds: readonly string[],
): void {
  const gone = missingSnapshotIds.map(
    (id) => `Snapshot ${id} has disappeared, although this cluster did not delete it.`,
  );
  result.verification = {
    atMs: Math.floor(clock.wallMs()),
    isFull: depth === "full",
    readBytes,
    problems: [...problems, ...gone].slice(0, listedProblemsMax),
    damagedSnapshotIds: [...missingSnapshotIds, ...damagedIds].slice(-listedSnapshotsMax),
  };
}

/** Returns the number of snapshots that were deleted. */
async function pruneSnapshots(context: JobContext, chosenIds: readonly string[]): Promise<number> {
  const { repository, settings, writerId, clock, reportProgress, result, found } = context;
  if (context.missingSnapshotIds.length > 0) {
    const obstacle = "Snapshots have disappeared from the target. Their data is kept until you prune it manually.";
    result.pruning = { atMs: Math.floor(clock.wallMs()), deletedSnapshotCount: 0, freedBytes: 0, obstacle };
    return 0;
  }
  reportProgress(JobProgress_Phase.PRUNING);
  const listed = (await repository.listSnapshots()).snapshots;
  const divergedIds = findDiverged(context, listed);
  const snapshots = listed.filter(({ id }) => !divergedIds.includes(id));
  // A snapshot that is damaged or is about to be deleted must not take the place of an intact one.
  const unusableIds = new Set([
    ...chosenIds,
    ...context.damagedSnapshotIds,
    ...(result.verification?.damagedSnapshotIds ?? []),
  ]);
  const expiredAmong = (candidates: readonly Snapshot[]) => findExpired(candidates, settings, writerId);
  const expiredIds = [
    ...expiredAmong(snapshots.filter(({ id }) => !unusableIds.has(id))),
    ...expiredAmong(snapshots).filter((id) => unusableIds.has(id)),
  ];
  const report = await repository.prune({
    snapshotIds: [...new Set([...chosenIds, ...expiredIds])],
    onProgress: ({ doneBytes, totalBytes }) => reportProgress(JobProgress_Phase.PRUNING, doneBytes, totalBytes),
  });
  found.storedBytes = report.storedBytes;
  result.pruning = {
    atMs: Math.floor(clock.wallMs()),
    deletedSnapshotCount: (result.pruning?.deletedSnapshotCount ?? 0) + report.deletedSnapshotIds.length,
    freedBytes: (result.pruning?.freedBytes ?? 0) + Math.max(0, report.deletedBytes - report.rewrittenBytes),
    obstacle: report.obstacle?.message ?? "",
  };
  return report.deletedSnapshotIds.length;
}
