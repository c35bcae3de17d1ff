/** The commands that start and cancel the jobs of off-site targets. */
import { counted, formatBytes } from "@holdfast/base";
import { JobKind, type JobResult } from "@holdfast/proto/offsite/v1/model";
import { followJob, requireSuccess } from "../../admin/offsite-jobs.ts";
import { jobDocument, onlyTargetName, optionalTarget, readTarget, resultDocument } from "../../admin/offsite-view.ts";
import { defineCommand, type CommandContext } from "../../command.ts";
import { exitCodes, ExitSignal, UsageError } from "../../exit-code.ts";
import { openSession } from "../../session.ts";
import { confirm } from "../../terminal.ts";
import { anyText, yesOption } from "../../values.ts";

const noWait = { help: "start the job and exit" } as const;

interface WantedJob {
  readonly name: string | undefined;
  readonly kind: JobKind;
  readonly noWait: boolean;
  readonly snapshotIds?: readonly string[];
}

/** Runs a job and prints its result. Throws its error, or an `ExitSignal` if files are missing or damaged. */
async function runJob(
  { name: named, kind, noWait: isDetached, snapshotIds = [] }: WantedJob,
  context: CommandContext,
): Promise<void> {
  const { output, signal } = context;
  const session = await openSession();
  const name = named ?? (await onlyTargetName(session, signal));
  const { jobId } = await session.offsite.startJob(
    { targetName: name, kind, snapshotIds: [...snapshotIds] },
    { signal },
  );
  if (isDetached) {
    output.document({ jobId });
    return output.note("The job has been started. To see its progress, run: holdfast backup ls");
  }
  const job = await followJob(session, jobId, context);
  const { snapshot, verification } = job.result;
  for (const line of resultLines(job.result)) output.line(line);
  requireSuccess(job);
  const summary = { messageType: "summary", ...jobDocument(job), ...resultDocument(job.result) };
  const damagedCount = verification?.damagedSnapshotIds.length ?? 0;
  if (kind === JobKind.BACKUP && (snapshot?.missingChunkCount ?? 0n) > 0n)
    throw new ExitSignal(
      exitCodes.partial,
      "The snapshot is incomplete, because the cluster cannot read some files. Run `holdfast admin fsck` for details.",
      summary,
    );
  if (damagedCount > 0)
    throw new ExitSignal(
      exitCodes.checksum,
      `${counted(damagedCount, "snapshot")} failed the verification. To list them, run: holdfast backup snapshots ${name}`,
      summary,
    );
  if ((verification?.problems.length ?? 0) > 0)
    throw new ExitSignal(
      exitCodes.checksum,
      `The target had damaged or missing files. Check its disk or service, and then run: holdfast backup verify ${name} --full`,
      summary,
    );
  output.record(summary);
}

function* resultLines({
  snapshot,
  verification,
  pruning,
  lockFailure,
  affectedFiles,
  affectedFileCount,
}: JobResult): Generator<string> {
  if (snapshot !== undefined)
    yield `Created snapshot ${snapshot.snapshotId} with ${counted(Number(snapshot.fileCount), "file")} (${formatBytes(Number(snapshot.fileBytes))}), and uploaded ${formatBytes(Number(snapshot.uploadedBytes))}.`;
  if (verification !== undefined) {
    const { isFull, readBytes, problems, damagedSnapshotIds } = verification;
    const checked = `Verified ${isFull ? "all data" : "the next part of the data"} (${formatBytes(Number(readBytes))})`;
    yield problems.length === 0 ? `${checked}, and found no problems.` : `${checked}, and found these problems:`;
    for (const problem of problems) yield `  ${problem}`;
    if (problems.length > 0 && damagedSnapshotIds.length === 0)
      yield "The damage has been repaired with data from the cluster.";
  }
  if (pruning !== undefined && (snapshot === undefined || pruning.deletedSnapshotCount > 0))
    yield `Deleted ${counted(pruning.deletedSnapshotCount, "snapshot")}, and freed ${formatBytes(Number(pruning.freedBytes))}.`;
  if (lockFailure !== "") yield `warning: The older files that this snapshot needs are not locked. ${lockFailure}`;
  if (pruning?.obstacle) yield `Not pruned: ${pruning.obstacle}`;
  if (affectedFiles.length === 0) return;
  yield "These files cannot be restored from the newest affected snapshot:";
  for (const { ownerName, path, isCurrent, isInTrash } of affectedFiles)
    yield `  ${ownerName}: ${path}${isInTrash ? " (in the trash)" : ""}${isCurrent ? "" : " (an older version)"}`;
  if (affectedFileCount > affectedFiles.length) yield `  and ${Number(affectedFileCount) - affectedFiles.length} more`;
}

export const backupRun = defineCommand({
  name: "backup run",
  summary: "back up the cluster to a target now, and wait until the snapshot is complete",
  details:
    "The backup uploads only what the target lacks. It then verifies the next part of the target, and deletes expired snapshots. The command exits with code 8 if the cluster could not read some files, and with code 9 if it finds damage in the target.",
  arguments: { name: optionalTarget },
  options: { noWait },
  examples: ["holdfast backup run usb"],
  run: (given, context) => runJob({ ...given, kind: JobKind.BACKUP }, context),
});

export const backupVerify = defineCommand({
  name: "backup verify",
  summary: "check a target's snapshots, and repair them from the cluster",
  details:
    "The check finds every missing or truncated file, and reads back the data that was verified longest ago. A repair creates a new snapshot. The command exits with code 9 if it finds damage.",
  arguments: { name: optionalTarget },
  options: { full: { help: "read all data instead of the next part" }, noWait },
  examples: ["holdfast backup verify usb --full"],
  run: (given, context) => runJob({ ...given, kind: given.full ? JobKind.VERIFY_FULL : JobKind.VERIFY }, context),
});

export const backupPrune = defineCommand({
  name: "backup prune",
  summary: "delete expired snapshots from a target, and free up their space",
  details: "Every backup also does this.",
  arguments: { name: optionalTarget },
  options: {
    snapshot: {
      value: anyText("ID"),
      isRepeated: true,
      help: "also delete this snapshot, although it has not expired",
    },
    yes: yesOption,
    noWait,
  },
  examples: ["holdfast backup prune usb", "holdfast backup prune usb --snapshot 3f09c2a41b7e"],
  async run({ snapshot: snapshotIds, yes, ...given }, context) {
    if (snapshotIds.length > 0 && !yes) {
      if (!context.terminal.isInteractive)
        throw new UsageError("Deleting a snapshot cannot be undone. To confirm it, add --yes.");
      await confirm(context.terminal, `Do you want to delete ${counted(snapshotIds.length, "snapshot")} permanently?`);
    }
    await runJob({ ...given, kind: JobKind.PRUNE, snapshotIds }, context);
  },
});

export const backupCancel = defineCommand({
  name: "backup cancel",
  summary: "cancel a target's running and waiting jobs",
  details: "The next backup reuses the data that has been uploaded.",
  arguments: { name: optionalTarget },
  examples: ["holdfast backup cancel usb"],
  async run({ name: named }, { output, signal }) {
    const session = await openSession();
    const name = named ?? (await onlyTargetName(session, signal));
    const jobIds = (await readTarget(session, name, signal)).jobs.map(({ jobId }) => jobId);
    // The newest job is cancelled first, so that it does not start when the job before it ends.
    for (const jobId of jobIds.toReversed()) await session.offsite.cancelJob({ jobId }, { signal });
    output.document({ cancelledJobIds: jobIds });
    output.line(jobIds.length === 0 ? `${name} has no job to cancel.` : `Cancelled ${counted(jobIds.length, "job")}.`);
  },
});
