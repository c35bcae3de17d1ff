import type { HistorySample, NodeSample, Spread } from "@holdfast/proto/fleet/v1/fleet";
import { Intent, Liveness } from "@holdfast/proto/model/v1/model";

/**
 * An old sample loses its data about healthy nodes, but keeps the data of up to this many nodes that were unreachable
 * or out of service.
 */
const troubledNodesMax = 20;

/** Returns the first few nodes of a sample for which `isTroubled` is true. */
export function troubledNodes({ nodes }: Pick<HistorySample, "nodes">): NodeSample[] {
  return nodes.filter(isTroubled).slice(0, troubledNodesMax);
}

/** Whether a node was unreachable or out of normal service, for example because it was being drained. */
export function isTroubled({ liveness, intent }: Pick<NodeSample, "liveness" | "intent">): boolean {
  return liveness !== Liveness.LIVE || intent !== Intent.ACTIVE;
}

/**
 * Returns true if no notable event, such as an election or a node failure, happened between two samples. Samples on
 * either side of such an event are kept separate, so that the charts show exactly when the event happened.
 */
export function isSameSituation(left: HistorySample, right: HistorySample): boolean {
  return situationOf(left) === situationOf(right);
}

function situationOf(sample: HistorySample): string {
  const troubled = troubledNodes(sample).map(({ nodeId, liveness, intent }) => [nodeId, liveness, intent]);
  // Chunks are also briefly under-replicated during uploads, so missing replicas indicate a repair only if a node is
  // unreachable or out of service.
  const isRepairing = troubled.length > 0 && sample.chunksUnder > 0n;
  const { term, mastersLive, nodesLive, nodesTotal, mustStay, chunksMissing } = sample;
  return [term, mastersLive, nodesLive, nodesTotal, mustStay, troubled, isRepairing, chunksMissing > 0n].join(" ");
}

/** The fields of a sample that count chunks. */
export type ChunkCounts = Pick<
  HistorySample,
  "chunksHealthy" | "chunksOver" | "chunksUnder" | "chunksMissing" | "chunksByReplicas"
>;

/** Returns the worse counts. They keep both the peak of unreadable chunks and the peak of all chunks at risk. */
export function worstCounts(earlier: ChunkCounts, later: ChunkCounts): ChunkCounts {
  const [kept, other] = compareCounts(earlier, later) > 0n ? [earlier, later] : [later, earlier];
  const { chunksHealthy, chunksOver, chunksUnder, chunksMissing, chunksByReplicas } = kept;
  const excess = BigInt(Math.max(0, Number(other.chunksUnder + other.chunksMissing - chunksUnder - chunksMissing)));
  const healthy = chunksHealthy > excess ? chunksHealthy - excess : 0n;
  return { chunksHealthy: healthy, chunksOver, chunksUnder: chunksUnder + excess, chunksMissing, chunksByReplicas };
}

/** Returns a positive number if the left counts are worse. */
function compareCounts(left: ChunkCounts, right: ChunkCounts): bigint {
  return left.chunksMissing - right.chunksMissing || left.chunksUnder - right.chunksUnder;
}

/**
 * Merges two adjacent samples into one. Rates and medians are averaged, failures are summed, and the higher peak values
 * are kept. To keep the chunk, node and master counts consistent, all of them are taken from the less healthy sample,
 * or from the later sample if both are equally healthy.
 */
export function mergeSamples(earlier: HistorySample, later: HistorySample): HistorySample {
  const laterShare = Number(later.atMs - later.fromMs) / Math.max(1, Number(later.atMs - earlier.fromMs));
  const merger = new ValueMerger(laterShare);
  const isEarlierWorse = (compareCounts(earlier, later) || later.nodesLive - earlier.nodesLive) > 0;
  const [kept, other] = isEarlierWorse ? [earlier, later] : [later, earlier];
  const otherNodes = new Map(other.nodes.map((node) => [node.nodeId, node]));
  const mergeNode = (node: NodeSample): NodeSample => {
    const same = otherNodes.get(node.nodeId);
    if (same?.liveness !== node.liveness) return node;
    return { ...node, ...(isEarlierWorse ? merger.node(node, same) : merger.node(same, node)) };
  };
  const hasFailureCount = earlier.failedRequests !== undefined || later.failedRequests !== undefined;
  return {
    ...kept,
    ...worstCounts(other, kept),
    fromMs: earlier.fromMs,
    atMs: later.atMs,
    usedBytes: later.usedBytes,
    copyBytesPerSecond: merger.bytes(earlier.copyBytesPerSecond, later.copyBytesPerSecond),
    repairBytesPerSecond: merger.bytes(earlier.repairBytesPerSecond, later.repairBytesPerSecond),
    readBytesPerSecond: merger.bytes(earlier.readBytesPerSecond, later.readBytesPerSecond),
    writeBytesPerSecond: merger.bytes(earlier.writeBytesPerSecond, later.writeBytesPerSecond),
    commandsPerSecond: merger.mean(earlier.commandsPerSecond, later.commandsPerSecond),
    latencyTenthMs: merger.spread(earlier.latencyTenthMs, later.latencyTenthMs),
    p99TenthMs: merger.spread(earlier.p99TenthMs, later.p99TenthMs),
    busyPermille: merger.spread(earlier.busyPermille, later.busyPermille),
    failedRequests: hasFailureCount ? (earlier.failedRequests ?? 0n) + (later.failedRequests ?? 0n) : undefined,
    nodes: kept.nodes.map(mergeNode),
  };
}

/** Returns a sample with the same state of the cluster, but without any requests. */
export function withoutActivity(sample: HistorySample): HistorySample {
  const transfers = { readBytesPerSecond: 0n, writeBytesPerSecond: 0n };
  const latencies = { readP95TenthMs: 0, writeP95TenthMs: 0, p99TenthMs: 0, busyPermille: 0 };
  return {
    ...sample,
    ...transfers,
    commandsPerSecond: 0,
    failedRequests: 0n,
    latencyTenthMs: undefined,
    p99TenthMs: undefined,
    busyPermille: sample.busyPermille && { ...sample.busyPermille, median: 0, worst: 0, worstNode: "" },
    nodes: sample.nodes.map((node) => ({ ...node, ...transfers, ...latencies })),
  };
}

/** Returns the maximum of an optional measurement, or undefined if the later sample does not have it. */
function higherOf(earlier: number | undefined, later: number | undefined): number | undefined {
  return later === undefined ? undefined : Math.max(earlier ?? 0, later);
}

/** Combines the values of an earlier and a later sample. Averages are weighted by the time that each sample covers. */
class ValueMerger {
  readonly #laterShare: number;

  constructor(laterShare: number) {
    this.#laterShare = laterShare;
  }

  mean(earlier: number, later: number): number {
    return Math.round(earlier + (later - earlier) * this.#laterShare);
  }

  bytes(earlier: bigint, later: bigint): bigint {
    return earlier === later ? later : BigInt(this.mean(Number(earlier), Number(later)));
  }

  spread(earlier: Spread | undefined, later: Spread | undefined): Spread | undefined {
    if (earlier === undefined || later === undefined) return earlier ?? later;
    return { ...(earlier.worst > later.worst ? earlier : later), median: this.mean(earlier.median, later.median) };
  }

  node(earlier: NodeSample, later: NodeSample): Partial<NodeSample> {
    return {
      usedBytes: later.usedBytes,
      readBytesPerSecond: this.bytes(earlier.readBytesPerSecond, later.readBytesPerSecond),
      writeBytesPerSecond: this.bytes(earlier.writeBytesPerSecond, later.writeBytesPerSecond),
      readP95TenthMs: Math.max(earlier.readP95TenthMs, later.readP95TenthMs),
      writeP95TenthMs: Math.max(earlier.writeP95TenthMs, later.writeP95TenthMs),
      p99TenthMs: higherOf(earlier.p99TenthMs, later.p99TenthMs),
      busyPermille: higherOf(earlier.busyPermille, later.busyPermille),
      isFetching: earlier.isFetching || later.isFetching,
    };
  }
}
