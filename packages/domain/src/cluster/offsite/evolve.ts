import { must } from "@holdfast/base";
import { JobKind, JobState } from "@holdfast/proto/offsite/v1/model";
import type { EventOf } from "../../kernel/events.ts";
import type { EvolveContext } from "../../kernel/evolve-context.ts";
import { clusterEpoch } from "../../kernel/state.ts";
import type { Tables } from "../../store/tables.ts";
import { backupKeyTable } from "../machines/state.ts";
import {
  emptyJob,
  findJob,
  isBlocked,
  listOpenJobs,
  offsiteJobListTable,
  offsiteJobTable,
  readJobIds,
  type JobRow,
} from "./jobs.ts";
import {
  changeStatus,
  findTarget,
  listTargets,
  offsiteStatusTable,
  offsiteTargetsTable,
  statusOf,
  type Status,
} from "./targets.ts";

const endedJobsMax = 50;

/** The fields of a job that no machine is running. */
const withoutLease = { leaseId: "", leaseEndsAtMs: 0, hold: undefined } as const;

/** Stores a target, and begins the status of a new one. */
export function onTargetSet(tables: Tables, { target }: EventOf<"offsiteTargetSet">, { atMs }: EvolveContext): void {
  const settings = must(target?.settings, "a stored target has settings");
  const { name } = settings;
  const isNew = findTarget(tables, name) === undefined;
  const others = listTargets(tables).filter((row) => row.settings.name !== name);
  const rows = [...others, { ...must(target, "the event has a target"), settings }];
  tables.set(offsiteTargetsTable, [], {
    rows: rows.toSorted((left, right) => (left.settings.name < right.settings.name ? -1 : 1)),
  });
  if (!isNew) return;
  tables.delete(offsiteStatusTable, [name]);
  changeStatus(tables, name, { addedAtMs: atMs });
}

/** Deletes a target and its status. */
export function onTargetRemoved(tables: Tables, { name }: EventOf<"offsiteTargetRemoved">): void {
  tables.set(offsiteTargetsTable, [], { rows: listTargets(tables).filter(({ settings }) => settings.name !== name) });
  tables.delete(offsiteStatusTable, [name]);
}

/** Stores a new job. */
export function onJobQueued(tables: Tables, event: EventOf<"offsiteJobQueued">, { atMs }: EvolveContext): void {
  const { kind: _kind, jobKind: kind, ...fields } = event;
  const idFloor = clusterEpoch(tables);
  const job = { ...emptyJob, ...fields, kind, state: JobState.WAITING, createdAtMs: atMs, sinceMs: atMs, idFloor };
  tables.set(offsiteJobTable, [job.jobId], { job });
  const { openIds, endedIds } = readJobIds(tables);
  tables.set(offsiteJobListTable, [], {
    openIds: [...openIds, job.jobId],
    endedIds: endedIds.filter((id) => id !== job.jobId),
  });
  if (kind === JobKind.BACKUP) changeStatus(tables, job.targetName, { attemptedAtMs: atMs });
  if (kind === JobKind.REFRESH)
    changeStatus(tables, job.targetName, { attemptedRecipient: tables.get(backupKeyTable, [])?.recipient ?? "" });
}

/** Changes some fields of a job that exists. */
export function changeJob(tables: Tables, jobId: string, change: (job: JobRow) => Partial<JobRow>): void {
  const job = must(findJob(tables, jobId), "an event names a job that exists");
  tables.set(offsiteJobTable, [jobId], { job: { ...job, ...change(job) } });
}

/** Records that a machine has begun an attempt. */
export function noteRunning(tables: Tables, jobId: string, attempt: Pick<JobRow, "machine" | "sinceMs">): void {
  changeJob(tables, jobId, (job) => ({ ...attempt, state: JobState.RUNNING, attemptCount: job.attemptCount + 1 }));
}

/** Records that an attempt was interrupted, which ends its hold on chunks. */
export function noteWaiting(tables: Tables, jobId: string, sinceMs: number): void {
  changeJob(tables, jobId, () => ({ ...withoutLease, state: JobState.WAITING, sinceMs }));
}

/** Stores the result of a job, and what it says about the target. The oldest job that has ended is deleted. */
export function onJobEnded(tables: Tables, event: EventOf<"offsiteJobEnded">, { atMs }: EvolveContext): void {
  const { jobId, state, result } = event;
  const job = must(findJob(tables, jobId), "an event names a job that exists");
  const open = listOpenJobs(tables);
  // The jobs that had to wait for this one get the full time to find a machine.
  for (const other of open)
    if (other.targetName === job.targetName && isBlocked(open, other))
      changeJob(tables, other.jobId, () => ({ sinceMs: atMs }));
  changeJob(tables, jobId, () => ({ ...withoutLease, candidate: undefined, state, sinceMs: atMs, result }));
  const ids = readJobIds(tables);
  const endedIds = [jobId, ...ids.endedIds];
  for (const oldId of endedIds.splice(endedJobsMax)) tables.delete(offsiteJobTable, [oldId]);
  tables.set(offsiteJobListTable, [], { openIds: ids.openIds.filter((id) => id !== jobId), endedIds });
  changeStatus(tables, job.targetName, statusAfter(tables, job.targetName, event, atMs));
  if (event.recordsCheck === true) recordCheck(tables, job, event, atMs);
  if (job.kind !== JobKind.BACKUP) return;
  changeStatus(tables, job.targetName, { attemptedAtMs: atMs });
  if (state === JobState.CANCELLED) return;
  const failureCount = state === JobState.FAILED ? statusOf(tables, job.targetName).failureCount + 1 : 0;
  changeStatus(tables, job.targetName, { failure: result?.error ?? "", failureCount });
}

/** Records whether a job could read its target, so that a target that has vanished does not look intact. */
function recordCheck(
  tables: Tables,
  { kind, targetName }: JobRow,
  { state, result }: EventOf<"offsiteJobEnded">,
  atMs: number,
): void {
  const isVerification = kind === JobKind.VERIFY || kind === JobKind.VERIFY_FULL;
  if (isVerification) changeStatus(tables, targetName, { verificationAttemptedAtMs: atMs });
  if (state === JobState.SUCCEEDED) changeStatus(tables, targetName, { checkFailure: "" });
  if (state === JobState.FAILED && (isVerification || kind === JobKind.REFRESH))
    changeStatus(tables, targetName, { checkFailure: result?.error ?? "" });
}

/** Merges what a job has found out into its target's status. */
function statusAfter(tables: Tables, name: string, event: EventOf<"offsiteJobEnded">, atMs: number): Partial<Status> {
  const before = statusOf(tables, name);
  const { verification, pruning, snapshot, lockFailure = "" } = event.result ?? {};
  const contents = mergeContents(tables, before.contents, event.contents);
  // A partial verification finds known damage again only if that was recorded on the target, which must be writable.
  const isConclusive =
    verification?.isFull === true || (verification?.coverage !== undefined && snapshot !== undefined);
  const knownIds = isConclusive ? [] : before.damagedSnapshotIds;
  const damagedIds = new Set([...knownIds, ...(verification?.damagedSnapshotIds ?? [])]);
  return {
    contents,
    verification: verification ?? before.verification,
    fullVerification: verification?.isFull === true ? verification : before.fullVerification,
    damagedSnapshotIds: [
      ...(contents?.snapshots ?? []).map(({ snapshotId }) => snapshotId).filter((id) => damagedIds.has(id)),
      ...(contents?.unreadableSnapshotIds ?? []),
    ],
    pruning: pruning ?? before.pruning,
    lockFailure: snapshot === undefined ? before.lockFailure : lockFailure,
    backedUpAtMs: snapshot === undefined ? before.backedUpAtMs : atMs,
  };
}

function mergeContents(tables: Tables, known: Status["contents"], reported: Status["contents"]): Status["contents"] {
  if (reported === undefined) return known;
  // A long job may end after a later job has given the target the current backup key.
  const former = known?.recipient ?? "";
  const hasCurrentKey = former === tables.get(backupKeyTable, [])?.recipient;
  return {
    ...reported,
    storedBytes: reported.storedBytes ?? known?.storedBytes,
    recipient: hasCurrentKey ? former : reported.recipient || former,
  };
}
