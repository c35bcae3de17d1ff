import { create } from "@bufbuild/protobuf";
import { awaitsAdministrator } from "@holdfast/domain/accounts";
import {
  backupKeyTable,
  findLostHolder,
  hasLeft,
  isRestoring,
  listAllMachines,
  listMachines,
  rollbackTable,
} from "@holdfast/domain/cluster";
import { suspensionTable } from "@holdfast/domain/kernel";
import { readerOf, type TableReader } from "@holdfast/domain/store";
import { GetOverviewResponseSchema, OverviewService } from "@holdfast/proto/machines/v1/machines";
import type { RaftNode } from "@holdfast/raft";
import { serve, type ServedService } from "@holdfast/rpc";
import type { Clock, KeyValueStore } from "@holdfast/runtime";
import type { CommitTimes } from "../application/commit-times.ts";
import type { FleetProgress } from "../controllers/fleet-progress.ts";
import type { CopySetSource } from "../indexes/copy-set-index.ts";
import type { FleetObserver } from "../observed/fleet-observer.ts";
import type { MachineObserver } from "../observed/machine-observer.ts";
import type { RestoreObserver } from "../observed/restore-observer.ts";
import type { UnlockObserver } from "../observed/unlock-observer.ts";
import { cached } from "./cached.ts";
import { readRestoreProgress } from "./cluster-restore-service.ts";
import type { ClusterStatus } from "./cluster-status.ts";
import { viewEncryption, withEncryption } from "./encryption/describe-encryption.ts";
import { findAuditProblems } from "./overview/audit-problems.ts";
import { describeCapacity, readStoredBytes, type CapacityInput } from "./overview/capacity.ts";
import { checkDirectory } from "./overview/directory-problems.ts";
import { describeFeatureLevel } from "./overview/feature-level.ts";
import type { OverviewInput } from "./overview/input.ts";
import { groupByMachine } from "./overview/machines.ts";
import { viewOffsite } from "./overview/offsite-problems.ts";
import { findSinglePointsOfFailure } from "./overview/outages.ts";
import { checkOutbound } from "./overview/outbound-problems.ts";
import { findProblems } from "./overview/problems.ts";
import { checkProvider } from "./overview/provider-problems.ts";
import { describeTolerance, outageTexts } from "./overview/tolerance.ts";
import { findWebhookProblems } from "./overview/webhook-problems.ts";

/**
 * How long the storage totals of all accounts are cached. Slightly outdated totals are acceptable, because they are
 * used only for the breakdown of used space and for the file count.
 */
const storedCacheMs = 5000;

interface OverviewOptions {
  readonly clusterStatus: ClusterStatus;
  readonly raft: Pick<RaftNode, "status">;
  readonly store: KeyValueStore;
  readonly copySets: CopySetSource;
  readonly machines: MachineObserver;
  readonly observer: Pick<FleetObserver, "reachability">;
  readonly unlocks: UnlockObserver;
  readonly restores: RestoreObserver;
  readonly fleetProgress: FleetProgress;
  readonly clock: Clock;
  readonly clusterClock: Clock;
}

/** Reads the state from which the overview and the history are computed. Errors from `ClusterStatus` are passed on. */
export async function readOverviewInput(
  options: OverviewOptions,
  signal: AbortSignal,
): Promise<OverviewInput & Pick<CapacityInput, "sets">> {
  const { clusterStatus, raft, store, copySets, clusterClock } = options;
  const status = await clusterStatus(signal);
  const rows = listAllMachines(readerOf(store)).filter((row) => !hasLeft(readerOf(store), row));
  const machines = groupByMachine(status, rows, options.machines).map((each) => withEncryption(readerOf(store), each));
  const sets = await copySets.sets();
  return {
    status,
    machines,
    outboundProblems: [
      ...checkOutbound(readerOf(store), machines),
      ...checkDirectory(readerOf(store), clusterClock.wallMs()),
      ...checkProvider(readerOf(store), clusterClock.wallMs()),
    ],
    encryption: viewEncryption(readerOf(store), options.unlocks),
    voterIds: raft.status().voters,
    reachability: options.observer.reachability,
    sets,
    rollback: readerOf(store).get(rollbackTable, []),
    restore: isRestoring(readerOf(store)) ? readRestoreProgress(readerOf(store), sets, options.restores) : undefined,
    nowMs: clusterClock.wallMs(),
    backupKeyLostWith: findLostBackupKey(readerOf(store), options.machines),
    backupKeyDownloadedAtMs: readerOf(store).get(backupKeyTable, [])?.downloadedAtMs,
    stripingFailure: options.fleetProgress.striping().failureReason,
    work: options.fleetProgress,
    offsite: viewOffsite(readerOf(store), options.clock.wallMs()),
    auditProblems: [...findAuditProblems(readerOf(store), options.clock.wallMs())],
    webhookProblems: findWebhookProblems(readerOf(store), clusterClock.wallMs()),
  };
}

/** Returns the name of the machine with which the backup key was lost, unless another machine may have a copy. */
function findLostBackupKey(tables: TableReader, machines: MachineObserver): string | undefined {
  const isCopied = machines.backupIdentityOf(tables.get(backupKeyTable, [])?.recipient ?? "") !== undefined;
  const isUnknown = listMachines(tables).some(({ machineId }) => machines.livenessOf(machineId) === "unknown");
  return isCopied || isUnknown ? undefined : findLostHolder(tables)?.name;
}

/** Creates the service that returns the cluster overview. Errors from `ClusterStatus` are passed on. */
export function createOverviewService(options: OverviewOptions & { readonly commitTimes: CommitTimes }): ServedService {
  const { raft, store } = options;
  const stored = cached(options.clock, async () => readStoredBytes(readerOf(store)), storedCacheMs);
  const isUnconfirmed = cached(options.clock, async () => awaitsAdministrator(readerOf(store)), storedCacheMs);
  return serve(OverviewService, {
    async getOverview({ withStatus }, { signal }) {
      const view = await readOverviewInput(options, signal);
      const { status, machines } = view;
      const singlePoints = findSinglePointsOfFailure(view);
      const key = readerOf(store).get(backupKeyTable, []);
      const suspension = readerOf(store).get(suspensionTable, []);
      const isSuspended =
        suspension?.reason !== undefined && (await isUnconfirmed(`${suspension.epoch} ${suspension.copyEpoch}`));
      const commits = options.commitTimes.summary(raft.status().term);
      return create(GetOverviewResponseSchema, {
        commitLatency: commits && {
          medianTenthMs: Math.ceil(10 * commits.medianMs),
          worstTenthMs: Math.ceil(10 * commits.worstMs),
        },
        machines: machines.map((machine) => {
          const outage = singlePoints.get(machine);
          return { ...machine, mustStayReason: outage === undefined ? "" : outageTexts[outage] };
        }),
        encryption: view.encryption?.cluster,
        tolerance: describeTolerance(view, singlePoints),
        problems: findProblems(view, isSuspended ? suspension : undefined),
        backupKey: key && { isOnServer: key.holderId !== 0, downloadedAtMs: BigInt(key.downloadedAtMs ?? 0) },
        capacity: describeCapacity({ ...view, stored: await stored() }),
        ...(withStatus ? { status } : {}),
        ...(view.restore === undefined ? {} : { restore: view.restore }),
        featureLevel: describeFeatureLevel(readerOf(store), {
          members: raft.status(),
          masters: status.masters,
          machines: options.machines,
        }),
      });
    },
  });
}
