import { create } from "@bufbuild/protobuf";
import { gatewayActor, HoldfastError, minuteMs, must, ok, safeInteger, userActor } from "@holdfast/base";
import { decideKeyDownload } from "@holdfast/domain/accounts";
import {
  backupKeyTable,
  defaultSettings,
  findJob,
  isWritable,
  jobIdOf,
  leasedJob,
  listTargets,
  noSuchJob,
  offsiteJobs,
  readJob,
  readJobIds,
  statusOf,
  targetOfJob,
  verificationDaysOf,
  type JobRow,
} from "@holdfast/domain/cluster";
import { clusterTable, queryError } from "@holdfast/domain/kernel";
import { readerOf, type TableReader } from "@holdfast/domain/store";
import {
  GetOffsiteOrderResponseSchema,
  GetOffsiteJobResponseSchema,
  GetOffsiteStateResponseSchema,
  HandOverKeyResponseSchema,
  HoldChunksRequestSchema,
  HoldChunksResponseSchema,
  LocateChunksRequestSchema,
  OffsiteJobService,
  ReadSnapshotResponseSchema,
  ReleaseBackupKeyResponseSchema,
  type GetOffsiteOrderResponse,
} from "@holdfast/proto/master/v1/offsite";
import { JobKind } from "@holdfast/proto/offsite/v1/model";
import { messageOf, plainOf } from "@holdfast/proto/plain";
import { serve, type ServedService, type ServiceHandlers } from "@holdfast/rpc";
import type { Timers } from "@holdfast/runtime";
import type { FleetObserver } from "../../observed/fleet-observer.ts";
import type { MachineObserver } from "../../observed/machine-observer.ts";
import { openBackup, type BackupSources } from "../backup-service.ts";
import { createPlaceRanker } from "../fleet/rank-places.ts";
import type { JobServiceOptions } from "../job-service.ts";
import { describeTargets } from "./describe-targets.ts";
import { listNeededChunks, locateChunks, summarise } from "./read-chunks.ts";

interface OffsiteJobServiceOptions extends JobServiceOptions {
  readonly backups: BackupSources;
  readonly observer: FleetObserver;
  readonly timers: Timers;
  readonly machines: Pick<MachineObserver, "backupIdentityOf">;
}

type Handlers = ServiceHandlers<typeof OffsiteJobService>;

const backupKeysMax = 32;

/** Creates the service through which gateways run the jobs of off-site targets. */
export function createOffsiteJobService(options: OffsiteJobServiceOptions): ServedService {
  return serve(OffsiteJobService, { ...stateHandlers(options), ...chunkHandlers(options), ...keyHandlers(options) });
}

function keyHandlers({
  store,
  gate,
  submitter,
  machines,
}: OffsiteJobServiceOptions): Pick<Handlers, "releaseBackupKey"> {
  return {
    async releaseBackupKey({ userId }, { signal }) {
      await gate.pass({ atLeastIndex: 0, signal });
      const recipient = readerOf(store).get(backupKeyTable, [])?.recipient ?? "";
      const key = machines.backupIdentityOf(recipient) ?? "";
      await submitter.submit({
        actor: userActor(userId),
        decide: (tables) => decideKeyDownload(tables, safeInteger(userId), key === "" ? undefined : recipient),
      });
      return create(ReleaseBackupKeyResponseSchema, { key });
    },
  };
}

function stateHandlers(
  options: OffsiteJobServiceOptions,
): Pick<Handlers, "getOffsiteState" | "getOffsiteJob" | "getOffsiteOrder" | "handOverKey"> {
  const { store, gate, clock, timers, jobProgress } = options;
  const tables = readerOf(store);
  /** The backup keys that administrators have entered in the last minute, by job id. */
  const backupKeys = new Map<string, string>();
  const withProgress = (job: JobRow) => {
    const report = jobProgress.get(readJob(tables, jobIdOf(offsiteJobs, job.jobId))?.leaseId ?? "")?.of;
    return { ...job, progress: report?.case === "offsite" ? report.value.progress : undefined };
  };
  return {
    async getOffsiteState(_request, { signal }) {
      await gate.pass({ atLeastIndex: 0, signal });
      const { openIds, endedIds } = readJobIds(tables);
      const jobs = [...openIds, ...endedIds].flatMap((jobId) => findJob(tables, jobId) ?? []).map(withProgress);
      const listing = { targets: describeTargets(tables, clock.wallMs()), jobs, defaults: defaultSettings };
      return messageOf(GetOffsiteStateResponseSchema, { listing, storedTargets: listTargets(tables) });
    },
    async getOffsiteJob({ jobId }, { signal }) {
      await gate.pass({ atLeastIndex: 0, signal });
      const job = findJob(tables, jobId);
      if (job === undefined) throw queryError(noSuchJob.error);
      return messageOf(GetOffsiteJobResponseSchema, { ...job, job: withProgress(job) });
    },
    async getOffsiteOrder({ leaseId }, { signal }) {
      await gate.pass({ atLeastIndex: 0, signal });
      const job = requireLease(tables, leaseId);
      return describeOrder(options, job, backupKeys.get(job.jobId));
    },
    async handOverKey({ jobId, backupKey }, { signal }) {
      await gate.pass({ atLeastIndex: 0, signal });
      if (backupKeys.size >= backupKeysMax)
        throw new HoldfastError("tooBusy", "Too many targets are being added. Try again in a minute.");
      backupKeys.set(jobId, backupKey);
      timers.after(minuteMs, () => backupKeys.delete(jobId));
      return create(HandOverKeyResponseSchema);
    },
  };
}

function chunkHandlers(
  options: OffsiteJobServiceOptions,
): Pick<Handlers, "holdChunks" | "readSnapshot" | "locateChunks"> {
  const { store, gate, submitter, observer, backups } = options;
  const tables = readerOf(store);
  const rankPlaces = createPlaceRanker(() => observer.observedNodes());
  return {
    async holdChunks(request, { signal }) {
      const { leaseId, hold } = plainOf(HoldChunksRequestSchema, request);
      await gate.pass({ atLeastIndex: 0, signal });
      await submitter.submit({
        actor: gatewayActor(requireLease(tables, leaseId).machine),
        decide(state) {
          const job = leasedJob(state, leaseId);
          return job.ok
            ? ok({ events: [{ kind: "offsiteChunksHeld", jobId: job.value.jobId, hold }], outcome: {} })
            : job;
        },
      });
      return create(HoldChunksResponseSchema);
    },
    async *readSnapshot({ leaseId }, { signal }) {
      await using backup = await openBackup(backups, signal);
      requireLease(tables, leaseId);
      const snapshot = must(backup.snapshot, "the backup has rows");
      yield await summarise(snapshot, Math.floor(backups.clock.wallMs()));
      for await (const metadata of backup.content) yield create(ReadSnapshotResponseSchema, { metadata });
      yield* listNeededChunks(snapshot);
    },
    async locateChunks(request, { signal }) {
      await gate.pass({ atLeastIndex: 0, signal });
      // Without its lease, a job has no hold. It must not mistake a chunk that was deleted for one that is lost.
      requireLease(tables, request.leaseId);
      return locateChunks(tables, plainOf(LocateChunksRequestSchema, request).chunkIds, rankPlaces);
    },
  };
}

function requireLease(tables: TableReader, leaseId: string): JobRow {
  const job = leasedJob(tables, leaseId);
  if (!job.ok) throw queryError(job.error);
  return job.value;
}

function describeOrder(
  { store, observer }: OffsiteJobServiceOptions,
  job: JobRow,
  backupKey: string | undefined,
): GetOffsiteOrderResponse {
  const tables = readerOf(store);
  const target = must(targetOfJob(tables, job), "a running job has a target");
  const disks = [...observer.observedNodes().keys()].flatMap(
    (nodeId) => observer.lastReport(nodeId)?.details?.disks ?? [],
  );
  const { openIds, endedIds } = readJobIds(tables);
  return messageOf(GetOffsiteOrderResponseSchema, {
    job,
    ownRunIds: [...openIds, ...endedIds].map((jobId) => `${findJob(tables, jobId)?.idFloor}-${jobId}`),
    // A job treats a suspended target like a read-only one, unless an administrator is confirming that target.
    target: job.kind === JobKind.CONNECT ? target : { ...target, isReadOnly: !isWritable(tables, target) },
    clusterId: tables.get(clusterTable, [])?.clusterId,
    recipient: tables.get(backupKeyTable, [])?.recipient,
    backupKey,
    damagedSnapshotIds: statusOf(tables, job.targetName).damagedSnapshotIds,
    knownContents: statusOf(tables, job.targetName).contents,
    dataDisks: disks.map(({ path, fileSystemId }) => ({ path, fileSystemId })),
    coverage: statusOf(tables, job.targetName).verification?.coverage,
    verificationDays: verificationDaysOf(target),
    targetNames: listTargets(tables).map(({ settings }) => settings.name),
  });
}
