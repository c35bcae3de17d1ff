import { create } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import {
  HistorySampleSchema,
  NodeSampleSchema,
  SpreadSchema,
  type HistorySample,
  type NodeSample,
  type Spread,
} from "@holdfast/proto/fleet/v1/fleet";
import type { ChunkHealth, GetClusterStatusResponse } from "@holdfast/proto/master/v1/status";
import { Liveness, type Node } from "@holdfast/proto/model/v1/model";
import type { FleetObserver } from "../observed/fleet-observer.ts";
import { isTroubled, type ChunkCounts } from "./merge-samples.ts";

/** The maximum number of single points of failure that a sample names. */
const mustStayMax = 8;

export interface SampleSources {
  /** The cluster status, as the Admin pages and the command line show it. */
  readonly status: GetClusterStatusResponse;
  readonly machineCount: number;
  /** The names of the machines that are currently single points of failure. */
  readonly mustStay: readonly string[];
  readonly observer: Pick<FleetObserver, "lastReport">;
  readonly copyBytesPerSecond: number;
  /** Calling this function or `failedRequests` resets a counter, so they are called only if the sample can be taken. */
  readonly commandsPerSecond: () => number;
  readonly failedRequests: () => number;
}

/**
 * Returns the current state of the cluster as a sample without timestamps. After an election, this function throws
 * `unavailable` until every node has reported to the new leader or is considered dead. Otherwise, nodes that had not
 * yet reported would appear empty in the sample.
 */
export function takeSample(sources: SampleSources): HistorySample {
  const { status, observer } = sources;
  const { masters } = status;
  if (status.nodes.some(({ isSilent, liveness }) => isSilent && liveness !== Liveness.DEAD))
    throw new HoldfastError("unavailable", "Not all nodes have reported yet.");
  const nodes = status.nodes.map((node) => ({ node, sample: sampleNode(node, observer) }));
  const reporting = status.nodes.filter(({ isSilent }) => !isSilent);
  const live = nodes.filter(({ node }) => node.liveness === Liveness.LIVE);
  const leader = masters.find(({ role }) => role === "leader");
  return create(HistorySampleSchema, {
    ...sampleChunks(status),
    fileCount: status.files?.total ?? 0n,
    copyBytesPerSecond: BigInt(sources.copyBytesPerSecond),
    usedBytes: sum(reporting, (node) => node.usedBytes),
    capacityBytes: sum(reporting, (node) => node.capacityBytes),
    waitingBytes: sum(reporting, (node) => node.waitingBytes),
    readBytesPerSecond: sum(live, ({ node }) => node.readBytesPerSecond),
    writeBytesPerSecond: sum(live, ({ node }) => node.writeBytesPerSecond),
    // A node that served no requests reports a latency of 0, which must not lower the median.
    latencyTenthMs: spreadOf(live, (node) => Math.max(node.readP95TenthMs, node.writeP95TenthMs) || undefined),
    p99TenthMs: spreadOf(live, (node) => node.p99TenthMs || undefined),
    busyPermille: spreadOf(live, (node) => node.busyPermille),
    commandsPerSecond: Math.round(sources.commandsPerSecond()),
    failedRequests: BigInt(sources.failedRequests()),
    leaderId: leader?.masterId ?? 0,
    term: leader?.term ?? 0n,
    mastersLive: masters.filter(({ role }) => role !== "unreachable").length,
    mastersTotal: masters.length,
    machinesTotal: sources.machineCount,
    mustStay: sources.mustStay.slice(0, mustStayMax),
    nodesLive: live.length,
    nodesTotal: nodes.length,
    nodes: nodes.map(({ sample }) => sample),
    hasAllNodes: true,
  });
}

/** Converts the chunk counts of the cluster status to those of a sample. */
export function countsOf(chunks: ChunkHealth): ChunkCounts {
  return {
    chunksHealthy: chunks.healthy,
    chunksUnder: chunks.under,
    chunksOver: chunks.over,
    chunksMissing: chunks.missing,
    chunksByReplicas: chunks.byReplicas,
  };
}

function sampleChunks({ chunks, repair }: GetClusterStatusResponse) {
  return {
    ...(chunks && countsOf(chunks)),
    ...(repair && {
      repairWaiting: repair.waitingChunks,
      repairActive: repair.activeChunks,
      repairLeftBytes: repair.leftBytes,
      repairBytesPerSecond: repair.bytesPerSecond,
    }),
  };
}

function sampleNode(node: Node, observer: SampleSources["observer"]): NodeSample {
  const { nodeId, liveness, intent, usedBytes, chunkCount } = node;
  const identity = { nodeId, liveness, intent, name: isTroubled(node) ? node.name : "" };
  if (liveness !== Liveness.LIVE) return create(NodeSampleSchema, identity);
  const { writeBytesPerSecond, readBytesPerSecond, writeP95TenthMs, readP95TenthMs } = node;
  const details = observer.lastReport(nodeId)?.details;
  return create(NodeSampleSchema, {
    ...identity,
    usedBytes,
    chunkCount,
    writeBytesPerSecond,
    readBytesPerSecond,
    writeP95TenthMs,
    readP95TenthMs,
    p99TenthMs: details?.latency.p99TenthMs,
    busyPermille: details?.latency.busyPermille,
    isFetching: (details?.activeFetchCount ?? 0) > 0,
  });
}

function sum<T>(items: readonly T[], valueOf: (item: T) => bigint): bigint {
  return items.reduce((total, item) => total + valueOf(item), 0n);
}

/** Returns the median and the worst value among the nodes, or undefined if no node has a value. */
function spreadOf(
  nodes: readonly { readonly node: Node; readonly sample: NodeSample }[],
  valueOf: (node: NodeSample) => number | undefined,
): Spread | undefined {
  const ranked = nodes
    .flatMap(({ node, sample }) => {
      const value = valueOf(sample);
      return value === undefined ? [] : [{ name: node.name, value }];
    })
    .sort((left, right) => left.value - right.value);
  const worst = ranked.at(-1);
  const median = ranked[Math.floor((ranked.length - 1) / 2)];
  if (worst === undefined || median === undefined) return undefined;
  return create(SpreadSchema, {
    median: median.value,
    worst: worst.value,
    worstNode: worst.value > 0 ? worst.name : "",
  });
}
