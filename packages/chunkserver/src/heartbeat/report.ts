import { create } from "@bufbuild/protobuf";
import { encodeBucketDigests } from "@holdfast/base";
import {
  HeartbeatRequestSchema,
  LatencyReportSchema,
  ListedBucketSchema,
  type HeartbeatRequest,
  type LatencyReport,
  type ProbeResults,
} from "@holdfast/proto/master/v1/nodes";
import { DiskSchema, type Disk } from "@holdfast/proto/model/v1/model";
import type { NodeInfo } from "../identity/node-identity.ts";
import type { LatencySummary } from "../measure/latency-meter.ts";
import type { FetchProgress, WrongSha256 } from "../replicate/replicator.ts";
import type { ScrubProgress } from "../scrub/plan.ts";
import type { DiskStatus, HeldChunk, StoreStatus } from "../store/chunk-store.ts";
import { heldChunkToWire } from "../wire/held-chunk-to-wire.ts";
import type { Deltas } from "./delta-log.ts";

const uint32Max = 2 ** 32 - 1;

/** Values that stay the same until the process ends. */
export interface ReportSender {
  /** A random id that changes whenever the process restarts. */
  readonly incarnation: string;
  readonly name: string;
  readonly address: string;
  readonly ip: string;
  readonly mac: string;
  readonly zone: string;
  readonly rack: string;
  /** Authorises a new node to join. Reports omit it once the node has an id. */
  readonly joinCredential: string;
}

export interface ReportInfo {
  readonly sender: ReportSender;
  readonly node: NodeInfo;
  readonly sequence: number;
  readonly term: number;
  /** Wall clock of this machine. */
  readonly clockMs: number;
  readonly status: StoreStatus;
  readonly deltas: Deltas;
  readonly latency: LatencySummary;
  /** Replicas being fetched from other nodes now. */
  readonly fetches: readonly FetchProgress[];
  readonly wrongSha256: WrongSha256 | undefined;
  readonly drillIds: readonly number[];
  readonly scrub: ScrubProgress;
  readonly finishedCheckIds: readonly string[];
  readonly probeResults?: ProbeResults | undefined;
  /** See `HeartbeatRequest.rest_ms`. */
  readonly restMs: number;
  /** Digests of all 256 buckets, or empty in reports that carry none. */
  readonly digests: readonly number[];
  readonly listed: readonly {
    readonly bucket: number;
    readonly chunks: readonly HeldChunk[];
    readonly hasMore: boolean;
  }[];
}

/** Converts a report to its wire format. */
export function reportToWire(info: ReportInfo): HeartbeatRequest {
  const { sender, node, status, deltas, wrongSha256 } = info;
  return create(HeartbeatRequestSchema, {
    ...sender,
    nodeUuid: node.nodeUuid,
    clusterId: node.clusterId,
    joinCredential: node.nodeId === 0 ? sender.joinCredential : "",
    sequence: BigInt(info.sequence),
    term: BigInt(info.term),
    clockMs: BigInt(Math.floor(info.clockMs)),
    capacityBytes: BigInt(status.capacityBytes),
    usedBytes: BigInt(status.usedBytes),
    freeBytes: BigInt(status.freeBytes),
    chunkCount: BigInt(status.chunkCount),
    diskState: status.diskState,
    isLowOnSpace: status.isLowOnSpace,
    activeWriteCount: status.activeWriteCount,
    activeReadCount: status.activeReadCount,
    bucketDigests: info.digests.length === 0 ? new Uint8Array() : encodeBucketDigests(info.digests),
    added: deltas.added.map(heldChunkToWire),
    stillHeld: deltas.stillHeld.map(heldChunkToWire),
    trimmed: deltas.trimmed.map(heldChunkToWire),
    corrupt: deltas.corrupt.map(heldChunkToWire),
    missing: deltas.missing.map(heldChunkToWire),
    finishedCheckIds: [...info.finishedCheckIds],
    canProbe: true,
    probeResults: info.probeResults,
    restMs: Math.ceil(info.restMs),
    latency: latencyToWire(info.latency),
    activeFetchCount: info.fetches.length,
    fetches: info.fetches.map(({ chunkId, fetchedBytes }) => ({ chunkId: BigInt(chunkId), fetchedBytes })),
    wrongSha256: wrongSha256 && { chunkId: BigInt(wrongSha256.chunkId), foundAtMs: BigInt(wrongSha256.foundAtMs) },
    drillIds: info.drillIds.map((drillId) => BigInt(drillId)),
    disks: status.disks.map(diskToWire),
    scrub: {
      ...info.scrub,
      periodMs: BigInt(Math.floor(info.scrub.periodMs)),
      oldestVerifiedAtMs: BigInt(Math.floor(info.scrub.oldestVerifiedAtMs)),
      requestedAtMs: BigInt(Math.floor(info.scrub.requestedAtMs)),
    },
    listed: info.listed.map(({ bucket, chunks, hasMore }) =>
      create(ListedBucketSchema, { bucket, hasMore, chunks: chunks.map(heldChunkToWire) }),
    ),
  });
}

function diskToWire(disk: DiskStatus): Disk {
  return create(DiskSchema, {
    ...disk,
    sizeBytes: BigInt(disk.sizeBytes),
    capacityBytes: BigInt(disk.capacityBytes),
    usedBytes: BigInt(disk.usedBytes),
    waitingBytes: BigInt(disk.waitingBytes),
    freeBytes: BigInt(disk.freeBytes),
    lostFileCount: BigInt(disk.lostFileCount),
    lostFileAtMs: BigInt(disk.lostFileAtMs),
  });
}

function latencyToWire(latency: LatencySummary): LatencyReport {
  const tenths = (ms: number): number => Math.min(Math.round(ms * 10), uint32Max);
  return create(LatencyReportSchema, {
    writeP50TenthMs: tenths(latency.writeP50Ms),
    writeP95TenthMs: tenths(latency.writeP95Ms),
    readP50TenthMs: tenths(latency.readP50Ms),
    readP95TenthMs: tenths(latency.readP95Ms),
    p99TenthMs: tenths(latency.p99Ms),
    writeBytesPerSecond: BigInt(latency.writeBytesPerSecond),
    readBytesPerSecond: BigInt(latency.readBytesPerSecond),
    busyPermille: Math.round(latency.busyShare * 1000),
  });
}
