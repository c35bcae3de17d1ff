import { timingSafeEqual } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import { HoldfastError, must, toHex } from "@holdfast/base";
import { createMetrics, type Metrics } from "@holdfast/observability";
import { GetStorageRequestSchema, type GetStorageResponse } from "@holdfast/proto/fleet/v1/fleet";
import { GetOverviewRequestSchema, type GetOverviewResponse } from "@holdfast/proto/machines/v1/machines";
import { GetOffsiteStateRequestSchema } from "@holdfast/proto/master/v1/offsite";
import type { GetClusterStatusResponse } from "@holdfast/proto/master/v1/status";
import { ListWebhookDestinationsRequestSchema, type ListedDestination } from "@holdfast/proto/master/v1/webhooks";
import { Liveness } from "@holdfast/proto/model/v1/model";
import { JobKind, JobState } from "@holdfast/proto/offsite/v1/model";
import type { ListTargetsResponse } from "@holdfast/proto/offsite/v1/offsite";
import type { Encryptor } from "../auth/secrets/encryptor.ts";
import { tokenSha256 } from "../auth/secrets/token.ts";
import type { Caller } from "../fs/caller.ts";
import type { Masters, RequestScope } from "../fs/ports.ts";
import { requireAdmin } from "./require-admin.ts";

/**
 * Reports the state of the whole cluster to Prometheus. The metrics name machines, so reading them requires a token,
 * which grants no other access.
 */
export interface ClusterMetrics {
  /** Returns the token. It is valid at every gateway until the encryption key changes. Errors: denied, unavailable. */
  token(caller: Caller, scope: RequestScope): Promise<string>;
  /** Returns the metrics in the Prometheus text format. Errors: unauthenticated, unavailable. */
  render(token: string | undefined, scope: RequestScope): Promise<string>;
}

/** Implements `ClusterMetrics` with the leader's status and overview. */
export function createClusterMetrics(masters: Masters, encryptor: Encryptor): ClusterMetrics {
  const tokenOf = async ({ signal }: RequestScope): Promise<string> =>
    `hfm_${toHex(await encryptor.mac("metrics token", [], signal))}`;
  return {
    async token(caller, scope) {
      requireAdmin(caller);
      return tokenOf(scope);
    },
    async render(token, scope) {
      if (!timingSafeEqual(tokenSha256(token ?? ""), tokenSha256(await tokenOf(scope))))
        throw new HoldfastError(
          "unauthenticated",
          "These metrics require a token. Run `holdfast admin metrics-token` to get it.",
        );
      const request = create(GetOverviewRequestSchema, { withStatus: true });
      const overview = await masters.overview.getOverview(request, scope);
      const status = must(overview.status, "the status was requested");
      const offsite = await masters.offsite.getOffsiteState(create(GetOffsiteStateRequestSchema), scope);
      const storage = await masters.fleet.getStorage(create(GetStorageRequestSchema), scope);
      const webhooks = await masters.queries.listWebhookDestinations(
        create(ListWebhookDestinationsRequestSchema),
        scope,
      );
      const metrics = createMetrics();
      addCluster(gaugeIn(metrics), status, overview);
      addStorage(gaugeIn(metrics), storage, status);
      if (offsite.listing !== undefined) addOffsite(gaugeIn(metrics), offsite.listing);
      for (const destination of webhooks.destinations) addWebhook(gaugeIn(metrics), destination);
      return metrics.render();
    },
  };
}

const capacityParts = ["file", "replica", "trash", "upload", "deleted", "other", "free"] as const;

type SetGauge = (
  name: string,
  help: string,
  value?: number | bigint | boolean,
  labels?: Record<string, string>,
) => void;

function gaugeIn(metrics: Metrics): SetGauge {
  return (name, help, value = 0, labels = {}) =>
    metrics.gauge({ name: `holdfast_${name}`, help, labels }).set(Number(value));
}

/** Adds the cluster's metrics. Nodes and machines that are not reporting have no samples for their current usage. */
function addCluster(
  gauge: SetGauge,
  { files, chunks, nodes, repair }: GetClusterStatusResponse,
  { machines, tolerance, problems, capacity }: GetOverviewResponse,
): void {
  gauge(
    "cluster_can_lose_any_machine",
    "1 if the cluster can survive the loss of any one machine.",
    tolerance?.canLoseAny,
  );
  gauge("cluster_files", "Number of files, including the trash.", files?.total);
  gauge("cluster_file_bytes", "Total size of all files, without replication.", files?.bytes);
  for (const state of ["healthy", "under", "over", "missing"] as const)
    gauge("cluster_chunks", "Number of chunks in each replication state.", chunks?.[state], { state });
  for (const { kind, severity, subject } of problems)
    gauge("cluster_problem", "1 for each problem that needs attention.", 1, { kind, severity, subject });
  if (capacity !== undefined)
    for (const part of capacityParts)
      gauge("cluster_disk_bytes", "Disk space of the online nodes, by use.", capacity[`${part}Bytes`], { part });
  if (capacity?.roomBytes !== undefined)
    gauge("cluster_room_bytes", "Free space for files, allowing for replicas or parity.", capacity.roomBytes);
  gauge("cluster_repair_left_bytes", "Size of the replicas that are missing.", repair?.leftBytes);
  for (const { name: node, liveness, isSilent, ...usage } of nodes) {
    if (liveness !== Liveness.UNSPECIFIED)
      gauge("node_up", "0 while a node is offline.", liveness !== Liveness.DEAD, { node });
    if (isSilent) continue;
    gauge("node_chunks", "Replicas on a node.", usage.chunkCount, { node });
    gauge("node_used_bytes", "Size of the replicas on a node.", usage.usedBytes, { node });
    gauge("node_read_bytes_per_second", "Read throughput of a node.", usage.readBytesPerSecond, { node });
    gauge("node_written_bytes_per_second", "Write throughput of a node.", usage.writeBytesPerSecond, { node });
  }
  for (const { name: machine, liveness, condition } of machines) {
    if (liveness !== "unknown") gauge("machine_up", "0 while a machine is offline.", liveness !== "away", { machine });
    if (condition === undefined) continue;
    const { version, diskUsedBytes, diskFreeBytes, backupAtMs } = condition;
    gauge("machine_info", "The version that a machine runs.", 1, { machine, version });
    if (liveness === "live") {
      gauge("machine_disk_used_bytes", "Used space on the disk of a machine's data folder.", diskUsedBytes, {
        machine,
      });
      gauge("machine_disk_free_bytes", "Free space on the disk of a machine's data folder.", diskFreeBytes, {
        machine,
      });
    }
    if (backupAtMs > 0n)
      gauge("machine_backup_timestamp_seconds", "Time of a machine's newest backup.", backupAtMs / 1000n, { machine });
  }
}

/** Adds the metrics of the storage classes. */
function addStorage(
  gauge: SetGauge,
  { storageClass, usages, conversion }: GetStorageResponse,
  { protection }: GetClusterStatusResponse,
): void {
  gauge("cluster_storage_class_info", "The storage class of the cluster.", 1, { class: storageClass });
  gauge(
    "cluster_failures_left",
    "Machines that can still fail before a file becomes unreadable; -1 if one is unreadable.",
    protection?.failuresLeft,
  );
  gauge("cluster_conversion_left_bytes", "File data that awaits conversion to its class.", conversion?.leftBytes);
  gauge("cluster_conversion_paused", "1 while the conversion is paused.", conversion?.isPaused);
  for (const usage of usages) {
    const labels = { class: usage.storageClass };
    const help = "File data of a class, by the form in which it is stored.";
    gauge("class_file_bytes", help, usage.replicatedBytes, { ...labels, form: "replicas" });
    gauge("class_file_bytes", help, usage.stripedBytes, { ...labels, form: "stripes" });
    gauge("class_stored_bytes", "Disk space of a class, including replicas and parity.", usage.storedBytes, labels);
  }
}

/** Adds the metrics of each off-site target. Values that are unknown have no sample. */
function addOffsite(gauge: SetGauge, { targets, jobs }: ListTargetsResponse): void {
  for (const { settings, status, isOverdue } of targets) {
    const target = settings?.name ?? "";
    const known = (name: string, help: string, value: number | bigint | boolean | undefined): void => {
      if (value !== undefined) gauge(name, help, value, { target });
    };
    const { contents, verification } = status ?? {};
    const newest = contents?.snapshots.find(({ isForeign }) => !isForeign);
    const backup = jobs.find(
      (job) => job.targetName === target && job.kind === JobKind.BACKUP && job.state === JobState.RUNNING,
    );
    const { totalBytes, doneBytes = 0n } = backup?.progress ?? {};
    known("offsite_overdue", "1 while a scheduled backup is overdue.", isOverdue);
    known("offsite_failures", "Backups that have failed in a row.", status?.failureCount);
    known("offsite_running", "1 while a backup is running.", backup !== undefined);
    known(
      "offsite_remaining_bytes",
      "Data left in the current step of a running backup.",
      totalBytes && totalBytes - doneBytes,
    );
    known("offsite_snapshots", "Number of snapshots in a target.", contents?.snapshotCount);
    known(
      "offsite_damaged_snapshots",
      "Snapshots that cannot be restored completely.",
      status?.damagedSnapshotIds.length,
    );
    known("offsite_stored_bytes", "Size of the data in a target.", contents?.storedBytes);
    known("offsite_snapshot_timestamp_seconds", "Time of the newest snapshot.", newest && newest.createdAtMs / 1000n);
    known("offsite_uploaded_bytes", "Data that the newest snapshot added.", newest?.uploadedBytes);
    known("offsite_missing_chunks", "Chunks that the newest snapshot lacks.", newest?.missingChunkCount);
    known("offsite_verified_timestamp_seconds", "Time of the last verification.", secondsIfKnown(verification?.atMs));
    known(
      "offsite_oldest_check_timestamp_seconds",
      "Time since which all data has been written or read back.",
      secondsIfKnown(verification?.coverage?.oldestCheckAtMs),
    );
  }
}

/** Adds the metrics of a webhook destination. */
function addWebhook(gauge: SetGauge, { stored, status }: ListedDestination): void {
  const labels = { destination: stored?.name ?? "" };
  gauge("webhook_backlog_events", "Events that are waiting for a destination.", status?.backlogCount, labels);
  gauge("webhook_backlog_limit_events", "The backlog at which new events are dropped.", stored?.backlogMax, labels);
  gauge("webhook_dropped_events", "Events dropped since the warning was last dismissed.", status?.droppedCount, labels);
  gauge("webhook_failing", "1 if the last attempt to deliver an event failed.", Boolean(status?.lastError), labels);
}

/** Converts a time to seconds. A time of 0 is unknown. */
function secondsIfKnown(atMs = 0n): bigint | undefined {
  return atMs === 0n ? undefined : atMs / 1000n;
}
