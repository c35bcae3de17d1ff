/** The leader's own work for off-site targets: creating the jobs that are due, and ending those that are stuck. */
import { controllerActor } from "@holdfast/base";
import { JobKind, JobState } from "@holdfast/proto/offsite/v1/model";
import type { DomainEvent } from "../../kernel/events.ts";
import type { TableReader } from "../../store/tables.ts";
import { backupKeyTable } from "../machines/state.ts";
import { findObstacle, jobEnded, lacksBackupKey, targetOfJob, waitMsMax } from "./decide-jobs.ts";
import { isBlocked, listOpenJobs, type JobRow } from "./jobs.ts";
import { isWritable, listTargets, nextBackupAtMs, nextVerificationAtMs, statusOf, type TargetRow } from "./targets.ts";

/** Something that the leader does at a certain leader time, unless the tables change before that. */
interface Step {
  readonly dueAtMs: number;
  readonly event: (atMs: number) => DomainEvent;
}

/** The name of the controller, which is the actor of scheduled jobs. */
export const controllerName = "offsite";

/** Returns the step that is due first, or undefined if there is none. */
export function nextStep(tables: TableReader): Step | undefined {
  const open = listOpenJobs(tables);
  const steps = [
    ...open.flatMap((job) => stepOfJob(tables, open, job) ?? []),
    ...listTargets(tables).flatMap((target, position) => stepsOfTarget(tables, open, target, position)),
  ];
  return steps.toSorted((left, right) => left.dueAtMs - right.dueAtMs)[0];
}

function stepOfJob(tables: TableReader, open: readonly JobRow[], job: JobRow): Step | undefined {
  const obstacle = findObstacle(tables, job);
  if (obstacle !== undefined)
    return { dueAtMs: 0, event: () => jobEnded(job, JobState.CANCELLED, "cancelled", obstacle) };
  if (job.state === JobState.RUNNING || isBlocked(open, job)) return undefined;
  const machine = targetOfJob(tables, job)?.settings.machine ?? "";
  const error = lacksBackupKey(tables)
    ? "The cluster has no backup key. Start a machine that has a master once with `--new-backup-key`."
    : machine === ""
      ? "No gateway has started the job. Check that a machine with a gateway is online."
      : `${machine} has not started the job. Check that this machine is online and has a gateway.`;
  return { dueAtMs: job.sinceMs + waitMsMax(job), event: () => jobEnded(job, JobState.FAILED, "unavailable", error) };
}

function stepsOfTarget(
  tables: TableReader,
  open: readonly JobRow[],
  target: TargetRow,
  position: number,
): readonly Step[] {
  const targetName = target.settings.name;
  const queue = (jobKind: JobKind, dueAtMs: number): readonly Step[] => {
    if (dueAtMs === Infinity || open.some((job) => job.targetName === targetName && job.kind === jobKind)) return [];
    const job = { targetName, jobKind, actor: controllerActor(controllerName), input: new Uint8Array() };
    return [
      { dueAtMs, event: (atMs) => ({ kind: "offsiteJobQueued", jobId: `${atMs}-${position}-${jobKind}`, ...job }) },
    ];
  };
  // A new backup key gets one job of its own. If that job fails, any later job passes the key on.
  const recipient = tables.get(backupKeyTable, [])?.recipient ?? "";
  const { contents, attemptedRecipient } = statusOf(tables, targetName);
  const isKeyNew = isWritable(tables, target) && ![contents?.recipient, attemptedRecipient].includes(recipient);
  return [
    ...queue(JobKind.BACKUP, nextBackupAtMs(tables, target)),
    ...queue(JobKind.VERIFY, nextVerificationAtMs(tables, target)),
    ...queue(JobKind.REFRESH, isKeyNew ? 0 : Infinity),
  ];
}
