import type { HistorySample, NodeSample, Spread } from "@holdfast/proto/fleet/v1/fleet";
import { Intent, Liveness } from "@holdfast/proto/model/v1/model";

/** A sample that has lost its single nodes still lists so many that were not live and active. */
const troubledNodesMax = 20;

/** The nodes that were not live, or not active. */
export function troubledNodes({ nodes }: Pick<HistorySample, "nodes">): NodeSample[] {
  return nodes.filter(isTroubled).slice(0, troubledNodesMax);
}

/** Whether a node was not live, or not active. */
export function isTroubled({ liveness, intent }: Pick<NodeSample, "liveness" | "intent">): boolean {
  return liveness !== Liveness.LIVE || intent !== Intent.ACTIVE;
}

/** Whether nothing happened between two samples whose time a person would want to see, such as a node's death. */
export function isSameSituation(left: HistorySample, right: HistorySample): boolean {
  return situationOf(left) === situationOf(right);
}

function situationOf(sample: HistorySample): string {
  const troubled = troubledNodes(sample).map(({ nodeId, liveness, intent }) => [nodeId, liveness, intent]);
  // Chunks are also short of a replica for a moment during uploads, which is not worth a sample of its own.
  const isRepairing = troubled.length > 0 && sample.chunksUnder > 0n;
  const { term, mastersLive, nodesLive, nodesTotal, mustStay, chunksMissing } = sample;
  return [term, mastersLive, nodesLive, nodesTotal, mustStay, troubled, isRepairing, chunksMissing > 0n].join(" ");
}

/**
 * One sample for the time of two adjacent ones. Rates and medians become means, failures are added, and of worst values
 * the worse one stays. The counts of chunks, nodes and masters are those of one moment: the worse, or else the later.
 */
export function mergeSamples(earlier: HistorySample, later: HistorySample): HistorySample {
  const laterShare = Number(later.atMs - later.fromMs) / Math.max(1, Number(later.atMs - earlier.fromMs));
  const mix = new Mix(laterShare);
  const isEarlierWorse =
    (earlier.chunksMissing - later.chunksMissing ||
      earlier.chunksUnder - later.chunksUnder ||
      later.nodesLive - earlier.nodesLive) > 0;
  const [kept, other] = isEarlierWorse ? [earlier, later] : [later, earlier];
  const otherNodes = new Map(other.nodes.map((node) => [node.nodeId, node]));
  const mergeNode = (node: NodeSample): NodeSample => {
    const same = otherNodes.get(node.nodeId);
    if (same?.liveness !== node.liveness) return node;
    return { ...node, ...(isEarlierWorse ? mix.nodes(node, same) : mix.nodes(same, node)) };
  };
  const isCounted = earlier.failedRequests !== undefined || later.failedRequests !== undefined;
  return {
    ...kept,
    fromMs: earlier.fromMs,
    atMs: later.atMs,
    usedBytes: later.usedBytes,
    copyBytesPerSecond: mix.bytes(earlier.copyBytesPerSecond, later.copyBytesPerSecond),
    repairBytesPerSecond: mix.bytes(earlier.repairBytesPerSecond, later.repairBytesPerSecond),
    readBytesPerSecond: mix.bytes(earlier.readBytesPerSecond, later.readBytesPerSecond),
    writeBytesPerSecond: mix.bytes(earlier.writeBytesPerSecond, later.writeBytesPerSecond),
    commandsPerSecond: mix.mean(earlier.commandsPerSecond, later.commandsPerSecond),
    latencyTenthMs: mix.spread(earlier.latencyTenthMs, later.latencyTenthMs),
    p99TenthMs: mix.spread(earlier.p99TenthMs, later.p99TenthMs),
    busyPermille: mix.spread(earlier.busyPermille, later.busyPermille),
    failedRequests: isCounted ? (earlier.failedRequests ?? 0n) + (later.failedRequests ?? 0n) : undefined,
    nodes: kept.nodes.map(mergeNode),
  };
}

/** Of a value that nodes of earlier versions don't report. */
function higherOf(earlier: number | undefined, later: number | undefined): number | undefined {
  return later === undefined ? undefined : Math.max(earlier ?? 0, later);
}

/** Means of an earlier and a later value, weighted by their times. */
class Mix {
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

  nodes(earlier: NodeSample, later: NodeSample): Partial<NodeSample> {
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
