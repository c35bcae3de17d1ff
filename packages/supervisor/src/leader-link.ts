import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { concatBytes, must } from "@holdfast/base";
import type { ArchiveEnd } from "@holdfast/catalogue/archive";
import { createMetrics, silentLogger } from "@holdfast/observability";
import {
  FetchBaseRequestSchema,
  FetchBaseResponseSchema,
  FetchSegmentRequestSchema,
  FetchSegmentResponseSchema,
  type FetchBaseResponse,
  type FetchSegmentResponse,
} from "@holdfast/proto/machines/v1/archive";
import {
  AnnounceStopRequestSchema,
  AwaitRevocationRequestSchema,
  FetchBackupRequestSchema,
  InviteMachineRequestSchema,
  MachineService,
  PrepareJoinRequestSchema,
  type PrepareJoinResponse,
  ReportRequestSchema,
  type ReportResponse,
  SendDiagnosticsRequestSchema,
} from "@holdfast/proto/machines/v1/machines";
import { messageOf, plainOf, type PlainOf } from "@holdfast/proto/plain";
import { createLeaderCaller } from "@holdfast/rpc";
import { createGrpcNetwork } from "@holdfast/rpc/node";
import { createNodeClock, createNodeRandom, createNodeTimers } from "@holdfast/runtime/node";
import { clusterOfAuthority, ClusterTrust } from "@holdfast/trust";

export type MachineReport = Omit<MessageInitShape<typeof ReportRequestSchema>, "secret" | "$typeName">;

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
  /** The methods for backups, archives and diagnostics call the master that responded to the last report. */
  fetchBackup(signal: AbortSignal): AsyncIterable<Uint8Array>;
  fetchBase(signal: AbortSignal): AsyncIterable<PlainOf<FetchBaseResponse>>;
  /** Returns a whole segment. */
  fetchSegment(after: Partial<ArchiveEnd> | undefined, signal: AbortSignal): Promise<PlainOf<FetchSegmentResponse>>;
  /**
   * Returns a segment from this machine's own master, which saves the transfer. Returns undefined if there is no such
   * master, if it fails, or if it does not apply `atLeastIndex` promptly.
   */
  fetchLocalSegment(
    after: ArchiveEnd,
    atLeastIndex: number,
    signal: AbortSignal,
  ): Promise<PlainOf<FetchSegmentResponse> | undefined>;
  sendDiagnostics(pseudonymKey: Uint8Array, files: Uint8Array, signal: AbortSignal): Promise<void>;
  /**
   * Resolves when the leader may have a revocation that is newer than the `recorded` position. The call is cancelled if
   * a different master responds to a report.
   */
  awaitRevocation(recorded: ArchiveEnd, signal: AbortSignal): Promise<void>;
  /** Reports that this machine has stopped its nodes. It gives up after a few seconds. */
  announceStop(): Promise<void>;
  close(): Promise<void>;
}

/**
 * The leader ends each `AwaitRevocation` call within a minute, so a longer wait means that the connection is broken.
 */
const archiveTimeoutMs = 70_000;
/** Long enough to skip one master that is offline. A machine's stop takes this much longer if there is no leader. */
const announceStopTimeoutMs = 2500;
/** Long enough to try a dead master first, and then find the leader. */
const inviteTimeoutMs = 5000;
const diagnosticsTimeoutMs = 20_000;
/** A revocation can be delayed for this long by a local master that is behind. */
const localSegmentTimeoutMs = 250;

/**
 * Connects to the masters. The machine's secret is sent to a master only if its certificate was issued by `authority`,
 * which is a certificate in PEM format. `localAddress` returns the address of this machine's master, if it has one.
 */
export function openLeaderLink(
  authority: string,
  secret: string,
  addresses: () => readonly string[],
  localAddress?: () => string | undefined,
): LeaderLink {
  const ports = { clock: createNodeClock(), timers: createNodeTimers(), random: createNodeRandom() };
  const security = new ClusterTrust(clusterOfAuthority(authority), { authority });
  const network = createGrpcNetwork({ ...ports, logger: silentLogger, metrics: createMetrics(), security });
  const caller = createLeaderCaller({ ...ports, network, addresses, tryTimeoutMs: 2000 });
  // `caller` remembers the leader by its position in `addresses`. When that list changes, as it does after a restore,
  // the position can refer to a different master. The address that responded to the last report is therefore kept here.
  let responding: string | undefined;
  const leaderAddress = (): string => responding ?? caller.leaderAddress();
  // A call to a leader that has frozen must not keep the archive from following the next leader.
  let leaderChange = new AbortController();
  const whileLeader = (signal: AbortSignal) => AbortSignal.any([signal, leaderChange.signal]);
  const leader = () => network.client(MachineService, leaderAddress());
  return {
    async report(report, signal) {
      const request = create(ReportRequestSchema, { ...report, secret });
      const answer = await caller.call(MachineService, (client, options) => client.report(request, options), {
        signal,
      });
      if (responding !== caller.leaderAddress()) {
        leaderChange.abort();
        leaderChange = new AbortController();
      }
      responding = caller.leaderAddress();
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
    async *fetchBackup(signal) {
      const request = create(FetchBackupRequestSchema, { secret });
      for await (const { data } of leader().fetchBackup(request, { signal })) yield data;
    },
    async *fetchBase(signal) {
      const request = create(FetchBaseRequestSchema, { secret });
      for await (const response of leader().fetchBase(request, { signal: whileLeader(signal) }))
        yield plainOf(FetchBaseResponseSchema, response);
    },
    fetchSegment(after, signal) {
      const request = messageOf(FetchSegmentRequestSchema, { secret, after });
      return joinSegment(leader().fetchSegment(request, { signal: whileLeader(signal), timeoutMs: archiveTimeoutMs }));
    },
    async fetchLocalSegment(after, atLeastIndex, signal) {
      const address = localAddress?.();
      if (address === undefined) return undefined;
      const request = messageOf(FetchSegmentRequestSchema, { secret, after, atLeastIndex });
      const limits = { signal, timeoutMs: localSegmentTimeoutMs };
      // The caller then asks the leader, whose errors are reported.
      return joinSegment(network.client(MachineService, address).fetchSegment(request, limits)).catch(() => undefined);
    },
    async sendDiagnostics(pseudonymKey, files, signal) {
      const request = create(SendDiagnosticsRequestSchema, { secret, pseudonymKey, files });
      await leader().sendDiagnostics(request, { signal, timeoutMs: diagnosticsTimeoutMs });
    },
    async awaitRevocation({ epoch, index }, signal) {
      const recorded = { idFloor: BigInt(epoch), changeNumber: BigInt(index) };
      const request = create(AwaitRevocationRequestSchema, { secret, recorded });
      await leader().awaitRevocation(request, { signal: whileLeader(signal), timeoutMs: archiveTimeoutMs });
    },
    async announceStop() {
      const request = create(AnnounceStopRequestSchema, { secret });
      const limits = { timeoutMs: announceStopTimeoutMs };
      await caller.call(MachineService, (client, options) => client.announceStop(request, options), limits);
    },
    close: () => network.close(),
  };
}

async function joinSegment(stream: AsyncIterable<FetchSegmentResponse>): Promise<PlainOf<FetchSegmentResponse>> {
  const responses: FetchSegmentResponse[] = [];
  for await (const response of stream) responses.push(response);
  const first = plainOf(FetchSegmentResponseSchema, must(responses[0], "the leader sends at least one response"));
  return { ...first, data: concatBytes(responses.map(({ data }) => data)) };
}
