import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { createMetrics, silentLogger } from "@holdfast/observability";
import {
  FetchBackupRequestSchema,
  FetchLabelsRequestSchema,
  type FetchLabelsResponse,
  MachineService,
  ReportRequestSchema,
  type ReportResponse,
} from "@holdfast/proto/machines/v1/machines";
import { createLeaderCaller } from "@holdfast/rpc";
import { createGrpcNetwork } from "@holdfast/rpc/node";
import { createNodeClock, createNodeRandom, createNodeTimers } from "@holdfast/runtime/node";
import { clusterOfAuthority, ClusterTrust } from "@holdfast/trust";

export type MachineReport = Omit<MessageInitShape<typeof ReportRequestSchema>, "secret" | "$typeName">;

/** Up to where recovery records are current; see `FetchLabelsRequest`. */
export interface RecoveryPosition {
  readonly versionId: number;
  readonly changeNumber?: number | undefined;
}

/** A supervisor's calls to the leading master. Errors: those of `MachineService`, `unavailable`, `cancelled`. */
export interface LeaderLink {
  report(report: MachineReport, signal: AbortSignal): Promise<ReportResponse>;
  /** These two ask the master that answered last. */
  fetchBackup(signal: AbortSignal, isWithoutRows?: boolean): AsyncIterable<Uint8Array>;
  fetchLabels(after: RecoveryPosition, signal: AbortSignal): AsyncIterable<FetchLabelsResponse>;
  close(): Promise<void>;
}

/** `authority`: the certificate of the cluster's authority. The secret is sent only to masters that it vouches for. */
export function openLeaderLink(authority: string, secret: string, addresses: () => readonly string[]): LeaderLink {
  const ports = { clock: createNodeClock(), timers: createNodeTimers(), random: createNodeRandom() };
  const security = new ClusterTrust(clusterOfAuthority(authority), { authority });
  const network = createGrpcNetwork({ ...ports, logger: silentLogger, metrics: createMetrics(), security });
  const caller = createLeaderCaller({ ...ports, network, addresses, tryTimeoutMs: 2000 });
  return {
    report(report, signal) {
      const request = create(ReportRequestSchema, { ...report, secret });
      return caller.call(MachineService, (client, options) => client.report(request, options), { signal });
    },
    async *fetchBackup(signal, isWithoutRows = false) {
      const client = network.client(MachineService, caller.leaderAddress());
      for await (const { data } of client.fetchBackup(create(FetchBackupRequestSchema, { secret, isWithoutRows }), {
        signal,
      }))
        yield data;
    },
    fetchLabels({ versionId, changeNumber }, signal) {
      const request = create(FetchLabelsRequestSchema, {
        secret,
        afterVersionId: BigInt(versionId),
        afterChangeNumber: changeNumber === undefined ? undefined : BigInt(changeNumber),
      });
      return network.client(MachineService, caller.leaderAddress()).fetchLabels(request, { signal });
    },
    close: () => network.close(),
  };
}
