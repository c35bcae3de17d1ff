import { ignoreHoldfastError, isHoldfastError, must } from "@holdfast/base";
import { openRepository, type RepositoryOptions } from "@holdfast/offsite";
import { JobKind, JobProgress_Phase } from "@holdfast/proto/offsite/v1/model";
import { interrupted, type JobOrder, type JobOutcome, type JobStatus } from "../job-order.ts";
import { connect, shareKey } from "./connect.ts";
import { findDiverged, findOwn, otherWriterSeenAtMs } from "./diverged-snapshots.ts";
import { ClusterError, type JobContext, type JobPorts } from "./job-context.ts";
import { findMissingSnapshots, listedSnapshotsMax } from "./missing-snapshots.ts";
import { browseSnapshot, restoreFolder } from "./restore/tasks.ts";
import { backUp, describeSnapshot, prune, verify } from "./tasks.ts";

type Task = (context: JobContext, options: RepositoryOptions) => Promise<void>;

const refresh: Task = async ({ repository, recipient, isReadOnly, found }, options) => {
  if (isReadOnly) return;
  await shareKey(options, repository, recipient);
  found.recipient = recipient;
};

/** What each kind of job does once its repository is open. */
const tasks: ReadonlyMap<number, Task> = new Map<number, Task>([
  [JobKind.CONNECT, refresh],
  [JobKind.REFRESH, refresh],
  [JobKind.BACKUP, backUp],
  [JobKind.VERIFY, (context) => verify(context, "portion")],
  [JobKind.VERIFY_FULL, (context) => verify(context, "full")],
  [JobKind.PRUNE, prune],
  [JobKind.RESTORE, restoreFolder],
  [JobKind.BROWSE, browseSnapshot],
]);

/**
 * Runs a job in this process. An error of the target or the cluster becomes part of the outcome, and only a bug is
 * thrown. This is the work behind `OffsiteWorker.run`.
 */
export async function runJob(
  ports: JobPorts,
  order: JobOrder,
  onStatus: (status: JobStatus) => void,
  signal: AbortSignal,
): Promise<JobOutcome> {
  const { job, settings, repositoryKey } = order;
  const result: JobContext["result"] = {};
  using cleanup = new DisposableStack();
  let readContents = async (): Promise<JobOutcome["contents"]> => undefined;
  try {
    const { isOnDataDisk, ...opened } = await ports.openTarget(order);
    cleanup.defer(() => opened.target.close());
    const options = { ...opened, ports, signal, bytesPerSecondMax: settings.bytesPerSecondMax };
    const isConnect = job.kind === JobKind.CONNECT;
    const { repository, isReadOnly } = isConnect
      ? await connect(order, options)
      : { repository: await openRepository(options, { repositoryKey }), isReadOnly: order.isReadOnly };
    const writerId = `${order.clusterId}-${job.idFloor}`;
    // An administrator who prunes a target or adds it again accepts its current contents.
    const missingSnapshotIds =
      isConnect || job.kind === JobKind.PRUNE
        ? []
        : findMissingSnapshots({ ...order, writerId }, await repository.listSnapshots());
    const context = {
      ...ports,
      ...order,
      ...statusReporter(onStatus),
      repository,
      isReadOnly,
      writerId,
      missingSnapshotIds,
      signal,
      result,
      found: {},
    };
    readContents = () => contentsOf(context, isOnDataDisk);
    await must(tasks.get(job.kind), "every kind of job has a task")(context, options);
    const connected = isConnect ? { repositoryKey: repository.key, isReadOnly } : undefined;
    return { result, contents: await readContents(), connected };
  } catch (error) {
    if (!isHoldfastError(error)) throw error;
    if (error instanceof ClusterError || signal.aborted) return interrupted(error.message);
    // The job may have written or deleted snapshots before it failed. Asking a target that is unreachable would only
    // delay the error.
    const contents = error.kind === "unavailable" ? undefined : await readContents().catch(ignoreHoldfastError);
    return { result: { ...result, errorKind: error.kind, error: error.message }, contents };
  }
}

function statusReporter(onStatus: (status: JobStatus) => void): Pick<JobContext, "reportProgress" | "saveCheckpoint"> {
  let status: JobStatus = {
    phase: JobProgress_Phase.OPENING,
    doneBytes: 0,
    totalBytes: undefined,
    checkpoint: undefined,
  };
  return {
    reportProgress: (phase, doneBytes = 0, totalBytes) =>
      onStatus((status = { ...status, phase, doneBytes, totalBytes })),
    saveCheckpoint: (checkpoint) => onStatus((status = { ...status, checkpoint })),
  };
}

async function contentsOf(context: JobContext, isOnDataDisk: boolean): Promise<JobOutcome["contents"]> {
  const { repository, writerId, missingSnapshotIds, found } = context;
  const { snapshots, damagedIds } = await repository.listSnapshots();
  const divergedIds = findDiverged(context, snapshots);
  const own = new Set(findOwn(context, snapshots));
  return {
    snapshots: snapshots
      .slice(-listedSnapshotsMax)
      .toReversed()
      .map((snapshot) =>
        describeSnapshot(snapshot, { isForeign: !own.has(snapshot), isDiverged: divergedIds.includes(snapshot.id) }),
      ),
    snapshotCount: snapshots.length,
    unreadableSnapshotIds: damagedIds.slice(0, listedSnapshotsMax),
    missingSnapshotIds,
    writerId,
    otherWriterSeenAtMs: otherWriterSeenAtMs(context, divergedIds),
    storedBytes: found.storedBytes,
    recipient: found.recipient ?? "",
    isOnDataDisk,
  };
}
