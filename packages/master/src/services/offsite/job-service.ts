import { create } from "@bufbuild/protobuf";
import { gatewayActor, HoldfastError, minuteMs, must, ok } from "@holdfast/base";
import {
  backupKeyTable,
  decideClaim,
  decideEndJob,
  decideRenew,
  defaultSettings,
  findJob,
  findLeased,
  isWritable,
  leasedJob,
  listTargets,
  noSuchJob,
  readJobIds,
  statusOf,
  targetOfJob,
  verificationDaysOf,
  type JobRow,
} from "@holdfast/domain/cluster";
import { clusterTable, queryError, type DecideResult } from "@holdfast/domain/kernel";
import { readerOf, type TableReader } from "@holdfast/domain/store";
import {
  ClaimJobResponseSchema,
  EndJobRequestSchema,
  EndJobResponseSchema,
  GetOffsiteJobResponseSchema,
  GetOffsiteStateResponseSchema,
  HandOverKeyResponseSchema,
  HoldChunksRequestSchema,
  HoldChunksResponseSchema,
  LocateChunksRequestSchema,
  OffsiteJobService,
  ReadSnapshotResponseSchema,
  RenewLeaseResponseSchema,
  type ClaimJobResponse,
  type JobLease,
} from "@holdfast/proto/master/v1/offsite";
import { JobKind, type JobProgress } from "@holdfast/proto/offsite/v1/model";
import { messageOf, plainOf } from "@holdfast/proto/plain";
import { serve, type ServedService, type ServiceHandlers } from "@holdfast/rpc";
import type { Clock, KeyValueStore, Timers } from "@holdfast/runtime";
import type { ReadGate } from "../../application/read-gate.ts";
import type { Submitter } from "../../application/submission.ts";
import type { FleetObserver } from "../../observed/fleet-observer.ts";
import { openBackup, type BackupSources } from "../backup-service.ts";
import { createPlaceRanker } from "../fleet/rank-places.ts";
import { describeTargets } from "./describe-targets.ts";
import { listNeededChunks, locateChunks, summarise } from "./read-chunks.ts";

interface OffsiteJobServiceOptions {
  readonly backups: BackupSources;
  readonly store: KeyValueStore;
  readonly submitter: Submitter;
  readonly gate: ReadGate;
  readonly observer: FleetObserver;
  /** Leader time. */
  readonly clock: Clock;
  readonly timers: Timers;
}

/** What the leader knows about jobs without the log. */
interface Memory {
  /** The last progress of each running job, by lease id. */
  readonly progress: Map<string, JobProgress | undefined>;
  /** The backup keys that administrators have entered, by job id. */
  readonly backupKeys: Map<string, string>;
}

type Handlers = ServiceHandlers<typeof OffsiteJobService>;

const backupKeysMax = 32;

/** Creates the service through which gateways run the jobs of off-site targets. */
export function createOffsiteJobService(options: OffsiteJobServiceOptions): ServedService {
  const memory: Memory = { progress: new Map(), backupKeys: new Map() };
  return serve(OffsiteJobService, {
    ...stateHandlers(options, memory),
    ...leaseHandlers(options, memory),
    ...chunkHandlers(options),
  });
}

function stateHandlers(
  { store, gate, clock, timers }: OffsiteJobServiceOptions,
  { progress, backupKeys }: Memory,
): Pick<Handlers, "getOffsiteState" | "getOffsiteJob" | "handOverKey"> {
  const tables = readerOf(store);
  const withProgress = (job: JobRow) => ({ ...job, progress: progress.get(job.leaseId) });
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

function leaseHandlers(
  options: OffsiteJobServiceOptions,
  memory: Memory,
): Pick<Handlers, "claimJob" | "renewLease" | "endJob"> {
  const tables = readerOf(options.store);
  return {
    async claimJob(request, { signal }) {
      await commit(
        options,
        signal,
        () => gatewayActor(request.machine),
        (state, context) => decideClaim(state, request, context),
      );
      const job = findLeased(tables, request.leaseId);
      return job === undefined
        ? create(ClaimJobResponseSchema)
        : describeClaim(options, job, memory.backupKeys.get(job.jobId));
    },
    async renewLease(request, { signal }) {
      await commit(
        options,
        signal,
        () => actorOf(tables, request.lease),
        (state, context) => decideRenew(state, request, context),
      );
      memory.progress.set(request.lease?.leaseId ?? "", request.progress);
      for (const leaseId of memory.progress.keys())
        if (findLeased(tables, leaseId) === undefined) memory.progress.delete(leaseId);
      return create(RenewLeaseResponseSchema);
    },
    async endJob(request, { signal }) {
      const plain = plainOf(EndJobRequestSchema, request);
      // The timeline names the administrator who has added a target or started a job.
      const actor = (): string =>
        request.isInterrupted ? actorOf(tables, request.lease) : requireLease(tables, request.lease).actor;
      await commit(options, signal, actor, (state) => decideEndJob(state, plain));
      if (!request.isInterrupted) memory.backupKeys.delete(request.lease?.jobId ?? "");
      return create(EndJobResponseSchema);
    },
  };
}

function chunkHandlers(
  options: OffsiteJobServiceOptions,
): Pick<Handlers, "holdChunks" | "readSnapshot" | "locateChunks"> {
  const { store, gate, observer, backups } = options;
  const tables = readerOf(store);
  const rankPlaces = createPlaceRanker(() => observer.observedNodes());
  return {
    async holdChunks(request, { signal }) {
      const { lease, hold } = plainOf(HoldChunksRequestSchema, request);
      await commit(
        options,
        signal,
        () => actorOf(tables, request.lease),
        (state) => {
          const job = leasedJob(state, lease);
          return job.ok
            ? ok({ events: [{ kind: "offsiteChunksHeld", jobId: job.value.jobId, hold }], outcome: {} })
            : job;
        },
      );
      return create(HoldChunksResponseSchema);
    },
    async *readSnapshot({ lease }, { signal }) {
      await using backup = await openBackup(backups, signal);
      requireLease(tables, lease);
      const snapshot = must(backup.snapshot, "the backup has rows");
      yield await summarise(snapshot, Math.floor(backups.clock.wallMs()));
      for await (const metadata of backup.content) yield create(ReadSnapshotResponseSchema, { metadata });
      yield* listNeededChunks(snapshot);
    },
    async locateChunks(request, { signal }) {
      await gate.pass({ atLeastIndex: 0, signal });
      // Without its lease, a job has no hold. It must not mistake a chunk that was deleted for one that is lost.
      requireLease(tables, request.lease);
      return locateChunks(tables, plainOf(LocateChunksRequestSchema, request).chunkIds, rankPlaces);
    },
  };
}

function requireLease(tables: TableReader, lease: JobLease | undefined): JobRow {
  const job = leasedJob(tables, lease);
  if (!job.ok) throw queryError(job.error);
  return job.value;
}

function actorOf(tables: TableReader, lease: JobLease | undefined): string {
  return gatewayActor(requireLease(tables, lease).machine);
}

/** Commits a decision, or throws its refusal. Most calls change nothing, and are answered from the applied tables. */
async function commit(
  { store, gate, submitter, clock }: OffsiteJobServiceOptions,
  signal: AbortSignal,
  actor: () => string,
  decide: (tables: TableReader, context: { readonly atMs: number }) => DecideResult,
): Promise<void> {
  await gate.pass({ atLeastIndex: 0, signal });
  const expected = decide(readerOf(store), { atMs: Math.floor(clock.wallMs()) });
  if (!expected.ok) throw queryError(expected.error);
  if (expected.value.events.length > 0) await submitter.submit({ actor: actor(), decide });
}

function describeClaim(
  { store, observer }: OffsiteJobServiceOptions,
  job: JobRow,
  backupKey: string | undefined,
): ClaimJobResponse {
  const tables = readerOf(store);
  const target = must(targetOfJob(tables, job), "a running job has a target");
  const disks = [...observer.observedNodes().keys()].flatMap(
    (nodeId) => observer.lastReport(nodeId)?.details?.disks ?? [],
  );
  const { openIds, endedIds } = readJobIds(tables);
  return messageOf(ClaimJobResponseSchema, {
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
