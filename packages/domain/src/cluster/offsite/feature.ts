import { counted, formatBytes, secondMs } from "@holdfast/base";
import { JobKind, JobState } from "@holdfast/proto/offsite/v1/model";
import type { EventOf } from "../../kernel/events.ts";
import {
  clusterChange,
  defineCommand,
  defineController,
  defineEvent,
  unannounced,
  type TimelineInfo,
} from "../../kernel/feature.ts";
import { permittedByGateway } from "../../kernel/resources.ts";
import type { TableReader } from "../../store/tables.ts";
import { decideCancelJob, decideRemoveTarget, decideStartJob } from "./decide-jobs.ts";
import { decideChangeTarget, decideResealTarget } from "./decide-targets.ts";
import { changeJob, onJobEnded, onJobQueued, onTargetRemoved, onTargetSet, withoutLease } from "./evolve.ts";
import { findJob, rulesOfJob } from "./jobs.ts";
import { controllerName, nextStep } from "./schedule.ts";
import type { Settings } from "./targets.ts";

const command = { since: "first", onFullDisk: "allow", access: permittedByGateway } as const;
const event = { ...unannounced, since: "first" } as const;
const wakesGateways = { ...event, changes: () => [{ kind: "offsiteJobs" } as const] };

/** Off-site targets and their jobs (ADR 98). `services/offsite` decides the events that come from a running job. */
export const offsiteFeature = [
  defineCommand("changeOffsiteTarget", {
    ...command,
    identify: ({ settings }) => [settings],
    decide: decideChangeTarget,
  }),
  defineCommand("resealOffsiteTarget", { ...command, identify: ({ name }) => [name], decide: decideResealTarget }),
  defineCommand("removeOffsiteTarget", { ...command, identify: ({ name }) => [name], decide: decideRemoveTarget }),
  defineCommand("startOffsiteJob", { ...command, identify: ({ jobId }) => [jobId], decide: decideStartJob }),
  defineCommand("cancelOffsiteJob", { ...command, identify: ({ jobId }) => [jobId], decide: decideCancelJob }),

  defineEvent("offsiteTargetSet", {
    ...event,
    evolve: onTargetSet,
    describe: ({ target, change }) => `Off-site target ${target?.settings?.name ?? ""} was ${change || "re-encrypted"}`,
    timeline: ({ target, change }) =>
      change === "" || target?.settings === undefined
        ? undefined
        : { kind: "change", detail: describeSettings(target.settings) },
  }),
  defineEvent("offsiteTargetRemoved", {
    ...event,
    evolve: onTargetRemoved,
    describe: ({ name }) => `Off-site target ${name} was removed`,
    timeline: clusterChange,
  }),
  defineEvent("offsiteJobQueued", {
    ...wakesGateways,
    evolve: onJobQueued,
    describe: ({ jobId }, tables) => `${titleOf(tables, jobId)} is waiting for a machine`,
  }),
  defineEvent("offsiteJobClaimed", {
    ...event,
    evolve: (tables, { jobId, machine, leaseId, leaseEndsAtMs }, { atMs }) =>
      changeJob(tables, jobId, ({ attemptCount }) => ({
        state: JobState.RUNNING,
        sinceMs: atMs,
        machine,
        leaseId,
        leaseEndsAtMs,
        attemptCount: attemptCount + 1,
      })),
    describe: ({ jobId, machine }, tables) => `${titleOf(tables, jobId)} started on ${machine}`,
  }),
  defineEvent("offsiteLeaseRenewed", {
    ...event,
    evolve: (tables, { jobId, leaseEndsAtMs, checkpoint }) =>
      changeJob(tables, jobId, (job) => ({ leaseEndsAtMs, checkpoint: checkpoint ?? job.checkpoint })),
    describe: ({ jobId }, tables) => `${titleOf(tables, jobId)} is still running`,
  }),
  defineEvent("offsiteChunksHeld", {
    ...event,
    evolve: (tables, { jobId, hold }) => changeJob(tables, jobId, () => ({ hold })),
    describe: ({ jobId, hold }, tables) =>
      `${titleOf(tables, jobId)} ${hold === undefined ? "has released its chunks" : `holds the chunks from ${hold.firstChunkId}`}`,
  }),
  defineEvent("offsiteJobInterrupted", {
    ...wakesGateways,
    evolve: (tables, { jobId }, { atMs }) =>
      changeJob(tables, jobId, () => ({ ...withoutLease, state: JobState.WAITING, sinceMs: atMs })),
    describe: ({ jobId }, tables) => `${titleOf(tables, jobId)} was interrupted, and will be resumed`,
    timeline: ({ reason }) => ({ kind: "failure", detail: asDetail(reason) }),
  }),
  defineEvent("offsiteJobEnded", {
    ...wakesGateways,
    evolve: onJobEnded,
    describe: ({ jobId, state }, tables) =>
      `${titleOf(tables, jobId)} ${state === JobState.SUCCEEDED ? "finished" : state === JobState.FAILED ? "failed" : "was cancelled"}`,
    timeline: timelineOfEnd,
  }),

  defineController(controllerName, {
    interval: secondMs,
    decide: (tables, { atMs }) => {
      const step = nextStep(tables);
      return { events: step !== undefined && step.dueAtMs <= atMs ? [step.event(atMs)] : [], outcome: {} };
    },
    dueAtMs: (tables) => nextStep(tables)?.dueAtMs ?? Infinity,
  }),
];

/** Returns the subject of a sentence about a job, such as "Off-site backup (usb)". */
function titleOf(tables: TableReader, jobId: string): string {
  const job = findJob(tables, jobId);
  return job === undefined ? "An off-site job" : `Off-site ${rulesOfJob(job.kind).noun} (${job.targetName})`;
}

function describeSettings({ location, endpoint, machine, keepDaily, keepWeekly, keepMonthly }: Settings): string {
  const host = endpoint || machine;
  return `at ${location}${host && ` on ${host}`}, keeping ${keepDaily} daily, ${keepWeekly} weekly and ${keepMonthly} monthly snapshots`;
}

function asDetail(sentences: string): string {
  return sentences.replace(/^(?!Holdfast\b)[A-Z](?=[a-z]|\s)/, (letter) => letter.toLowerCase()).replace(/\.$/, "");
}

function timelineOfEnd(
  { jobId, state, result }: EventOf<"offsiteJobEnded">,
  tables: TableReader,
): TimelineInfo | undefined {
  const kind = findJob(tables, jobId)?.kind;
  // Listings and restores have their own events, which say whose files they concern.
  const isUnremarkable = state === JobState.SUCCEEDED && (kind === JobKind.REFRESH || kind === JobKind.RESTORE);
  if (result === undefined || isUnremarkable || kind === JobKind.BROWSE) return undefined;
  if (state === JobState.FAILED) return { kind: "failure", severity: "warning", detail: asDetail(result.error) };
  if (state === JobState.CANCELLED) return { kind: "change", detail: asDetail(result.error) };
  return kind === JobKind.CONNECT ? undefined : timelineOfResult(result);
}

/** Summarises a job that ran to its end. Missing or damaged data makes it a warning. */
function timelineOfResult(result: NonNullable<EventOf<"offsiteJobEnded">["result"]>): TimelineInfo {
  const missingCount = result.snapshot?.missingChunkCount ?? 0;
  const { problems = [], damagedSnapshotIds = [] } = result.verification ?? {};
  const { deletedSnapshotCount = 0 } = result.pruning ?? {};
  const facts = [
    result.snapshot !== undefined && `uploaded ${formatBytes(result.snapshot.uploadedBytes)}`,
    missingCount > 0 && `could not read ${counted(missingCount, "chunk")}`,
    problems.length > 0 && damagedSnapshotIds.length === 0 && "repaired damaged data",
    damagedSnapshotIds.length > 0 && `could not repair ${counted(damagedSnapshotIds.length, "snapshot")}`,
    deletedSnapshotCount > 0 && `deleted ${counted(deletedSnapshotCount, "old snapshot")}`,
  ];
  const detail = facts.filter((fact) => fact !== false).join(", ");
  return missingCount + problems.length > 0
    ? { kind: "failure", severity: "warning", detail }
    : { kind: "change", severity: "ok", detail };
}
