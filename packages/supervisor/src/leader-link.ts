import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { createMetrics, silentLogger } from "@holdfast/observability";
import {
  AnnounceStopRequestSchema,
  AwaitRevocationRequestSchema,
  FetchBackupRequestSchema,
  FetchLabelsRequestSchema,
  type FetchLabelsResponse,
  InviteMachineRequestSchema,
  MachineService,
  PrepareJoinRequestSchema,
  type PrepareJoinResponse,
  ReportRequestSchema,
  type ReportResponse,
  SendDiagnosticsRequestSchema,
} from "@holdfast/proto/machines/v1/machines";
import { createLeaderCaller } from "@holdfast/rpc";
import { createGrpcNetwork } from "@holdfast/rpc/node";
import { createNodeClock, createNodeRandom, createNodeTimers } from "@holdfast/runtime/node";
import { clusterOfAuthority, ClusterTrust } from "@holdfast/trust";

export type MachineReport = Omit<MessageInitShape<typeof ReportRequestSchema>, "secret" | "$typeName">;

/** The position that a machine's recovery records have reached; see `FetchLabelsRequest`. */
export interface RecoveryPosition {
  readonly versionId: number;
  readonly changeNumber?: number | undefined;
}

/** A supervisor's calls to the leading master. Errors: those of `MachineService`, `unavailable`, `cancelled`. */
export interface LeaderLink {
  report(report: MachineReport, signal: AbortSignal): Promise<ReportResponse>;
  prepareJoin(credential: string, signal: AbortSignal): Promise<PrepareJoinResponse>;
  /** Has the leader issue a join token for a new machine. It gives up after a few seconds without a leader. */
  invite(invitation: {
    readonly credential: string;
    readonly tokenSha256: Uint8Array;
    readonly name: string;
  }): Promise<void>;
  /** This method and the next three call the master that responded to the last report. */
  fetchBackup(signal: AbortSignal, isWithoutRows?: boolean): AsyncIterable<Uint8Array>;
  fetchLabels(after: RecoveryPosition, signal: AbortSignal): AsyncIterable<FetchLabelsResponse>;
  sendDiagnostics(pseudonymKey: Uint8Array, files: Uint8Array, signal: AbortSignal): Promise<void>;
  /**
   * Resolves when the leader may have a revocation that is newer than the `recorded` position. The call is cancelled if
   * a different master responds to a report.
   */
  awaitRevocation(
    recorded: { readonly idFloor: number; readonly changeNumber: number },
    signal: AbortSignal,
  ): Promise<void>;
  /** Reports that this machine has stopped its nodes. It gives up after a few seconds. */
  announceStop(): Promise<void>;
  close(): Promise<void>;
}

/**
 * The leader ends each `AwaitRevocation` call within a minute, so a longer wait means that the connection is broken.
 */
const awaitRevocationTimeoutMs = 70_000;
/** Long enough to skip one master that is offline. A machine's stop takes this much longer if there is no leader. */
const announceStopTimeoutMs = 2500;
/** Long enough to try a dead master first, and then find the leader. */
const inviteTimeoutMs = 5000;
const diagnosticsTimeoutMs = 20_000;

/**
 * Connects to the masters. The machine's secret is sent to a master only if its certificate was issued by `authority`,
 * which is a certificate in PEM format.
 */
export function openLeaderLink(authority: string, secret: string, addresses: () => readonly string[]): LeaderLink {
  const ports = { clock: createNodeClock(), timers: createNodeTimers(), random: createNodeRandom() };
  const security = new ClusterTrust(clusterOfAuthority(authority), { authority });
  const network = createGrpcNetwork({ ...ports, logger: silentLogger, metrics: createMetrics(), security });
  const caller = createLeaderCaller({ ...ports, network, addresses, tryTimeoutMs: 2000 });
  // `caller` remembers the leader by its position in `addresses`. When that list changes, as it does after a restore,
  // the position can refer to a different master. The address that responded to the last report is therefore kept here.
  let responding: string | undefined;
  const leaderAddress = (): string => responding ?? caller.leaderAddress();
  let waiting: { readonly address: string; readonly cancel: AbortController } | undefined;
  return {
    async report(report, signal) {
      const request = create(ReportRequestSchema, { ...report, secret });
      const answer = await caller.call(MachineService, (client, options) => client.report(request, options), {
        signal,
      });
      responding = caller.leaderAddress();
      if (waiting?.address !== responding) waiting?.cancel.abort();
      return answer;
    },
    prepareJoin(credential, signal) {
      const request = create(PrepareJoinRequestSchema, { credential });
      return caller.call(MachineService, (client, options) => client.prepareJoin(request, options), { signal });
    },
    async invite({ credential, tokenSha256, name }) {
      const request = create(InviteMachineRequestSchema, { secret, credential, tokenSha256, name });
      await caller.call(MachineService, (client, options) => client.inviteMachine(request, options), {
        timeoutMs: inviteTimeoutMs,
      });
    },
    async *fetchBackup(signal, isWithoutRows = false) {
      const client = network.client(MachineService, leaderAddress());
      const request = create(FetchBackupRequestSchema, { secret, isWithoutRows });
      for await (const { data } of client.fetchBackup(request, { signal })) yield data;
    },
    fetchLabels({ versionId, changeNumber }, signal) {
      const request = create(FetchLabelsRequestSchema, {
        secret,
        afterVersionId: BigInt(versionId),
        afterChangeNumber: changeNumber === undefined ? undefined : BigInt(changeNumber),
      });
      return network.client(MachineService, leaderAddress()).fetchLabels(request, { signal });
    },
    async sendDiagnostics(pseudonymKey, files, signal) {
      const request = create(SendDiagnosticsRequestSchema, { secret, pseudonymKey, files });
      await network
        .client(MachineService, leaderAddress())
        .sendDiagnostics(request, { signal, timeoutMs: diagnosticsTimeoutMs });
    },
    async awaitRevocation({ idFloor, changeNumber }, signal) {
      const recorded = { idFloor: BigInt(idFloor), changeNumber: BigInt(changeNumber) };
      const request = create(AwaitRevocationRequestSchema, { secret, recorded });
      waiting = { address: leaderAddress(), cancel: new AbortController() };
      const options = { signal: AbortSignal.any([signal, waiting.cancel.signal]), timeoutMs: awaitRevocationTimeoutMs };
      await network.client(MachineService, waiting.address).awaitRevocation(request, options);
    },
    async announceStop() {
      const request = create(AnnounceStopRequestSchema, { secret });
      const limits = { timeoutMs: announceStopTimeoutMs };
      await caller.call(MachineService, (client, options) => client.announceStop(request, options), limits);
    },
    close: () => network.close(),
  };
}
