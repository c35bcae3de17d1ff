import { timingSafeEqual } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import { HoldfastError, must, toHex } from "@holdfast/base";
import { createMetrics } from "@holdfast/observability";
import { GetOverviewRequestSchema, type GetOverviewResponse } from "@holdfast/proto/machines/v1/machines";
import type { GetClusterStatusResponse } from "@holdfast/proto/master/v1/status";
import { Liveness } from "@holdfast/proto/model/v1/model";
import type { Encryptor } from "../auth/encryptor.ts";
import { tokenSha256 } from "../auth/token.ts";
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
      return textOf(status, overview);
    },
  };
}

const capacityParts = ["file", "replica", "trash", "upload", "deleted", "other", "free"] as const;

/** Renders the metrics. Nodes and machines that are not reporting have no samples for their current usage. */
function textOf(
  { files, chunks, nodes, repair }: GetClusterStatusResponse,
  { machines, tolerance, problems, capacity }: GetOverviewResponse,
): string {
  const metrics = createMetrics();
  const gauge = (
    name: string,
    help: string,
    value: number | bigint | boolean = 0,
    labels: Record<string, string> = {},
  ): void => metrics.gauge({ name: `holdfast_${name}`, help, labels }).set(Number(value));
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
    gauge("cluster_room_bytes", "Free space for files, allowing for replication.", capacity.roomBytes);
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
  return metrics.render();
}
