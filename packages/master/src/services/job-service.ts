import { create } from "@bufbuild/protobuf";
import { gatewayActor } from "@holdfast/base";
import { jobKinds } from "@holdfast/domain";
import {
  decideClaim,
  decideJobReport,
  leasedWork,
  listAllWork,
  readJobs,
  stateOfWork,
  type KnownWork,
} from "@holdfast/domain/cluster";
import { queryError, type DecideResult } from "@holdfast/domain/kernel";
import { readerOf, type TableReader } from "@holdfast/domain/store";
import {
  ClaimJobResponseSchema,
  JobService,
  ListJobsResponseSchema,
  ReportJobRequestSchema,
  ReportJobResponseSchema,
  ReportPurpose,
  type JobReport,
} from "@holdfast/proto/master/v1/jobs";
import { messageOf, plainOf } from "@holdfast/proto/plain";
import { serve, type ServedService } from "@holdfast/rpc";
import type { Clock, KeyValueStore } from "@holdfast/runtime";
import type { ReadGate } from "../application/read-gate.ts";
import type { Submitter } from "../application/submission.ts";

export interface JobServiceOptions {
  readonly store: KeyValueStore;
  readonly submitter: Submitter;
  readonly gate: ReadGate;
  /** Leader time. */
  readonly clock: Clock;
  /** The last report of each running job, by lease id. Only the leader's memory holds it. */
  readonly jobProgress: Map<string, JobReport | undefined>;
}

/** Creates the service through which gateways claim jobs and keep their leases. */
export function createJobService({ store, submitter, gate, clock, jobProgress }: JobServiceOptions): ServedService {
  const tables = readerOf(store);
  return serve(JobService, {
    async listJobs({ jobId }, { signal }) {
      await gate.pass({ atLeastIndex: 0, signal });
      const jobs = listAllWork(tables, jobKinds)
        .filter((work) => jobId === "" || work.jobId === jobId)
        .map((work) => describeJob(tables, work, jobProgress.get(work.job?.leaseId ?? "")));
      return messageOf(ListJobsResponseSchema, { jobs });
    },
    async claimJob(request) {
      const actor = gatewayActor(request.machine);
      await submitter.submit({ actor, decide: (state) => decideClaim(state, jobKinds, request) });
      return create(ClaimJobResponseSchema);
    },
    async reportJob(request, { signal }) {
      await gate.pass({ atLeastIndex: 0, signal });
      const leased = leasedWork(tables, jobKinds, request.leaseId);
      if (!leased.ok) throw queryError(leased.error);
      const { job, actor: owner } = leased.value;
      const isFinished = request.purpose === ReportPurpose.FINISH;
      if (!isFinished) jobProgress.set(job.leaseId, request.report);
      const leaseIds = new Set(readJobs(tables).map(({ leaseId }) => leaseId));
      for (const leaseId of jobProgress.keys()) if (!leaseIds.has(leaseId)) jobProgress.delete(leaseId);
      const plain = plainOf(ReportJobRequestSchema, request);
      const decide = (state: TableReader, { atMs }: { readonly atMs: number }): DecideResult =>
        decideJobReport(state, jobKinds, plain, atMs);
      // Most heartbeats change nothing, and are answered from the applied tables.
      const expected = decide(tables, { atMs: Math.floor(clock.wallMs()) });
      if (!expected.ok || expected.value.events.length > 0)
        await submitter.submit({ actor: (isFinished ? owner : undefined) ?? gatewayActor(job.machine), decide });
      return create(ReportJobResponseSchema, { isCancelled: job.isCancelled });
    },
  });
}

function describeJob(tables: TableReader, work: KnownWork, progress: JobReport | undefined) {
  const { jobId, rules, subject } = work;
  const job = {
    ...work.job,
    jobId,
    kind: rules.name,
    title: rules.describe(tables, subject),
    state: stateOfWork(work),
    machine: work.job?.machine || work.machine,
    fraction: progress && fractionOf(progress),
    isRetriedAfterCancel: rules.abandon === undefined,
  };
  return { job, progress };
}

function fractionOf({ of }: JobReport): number | undefined {
  if (of.case === "extraction") return of.value.progress?.fraction;
  const progress = of.case === "offsite" ? of.value.progress : undefined;
  return progress?.totalBytes ? Math.min(1, Number(progress.doneBytes) / Number(progress.totalBytes)) : undefined;
}
