/** Combines the recorded history with the statuses that the page has received, so that charts and texts agree. */
import { create } from "@bufbuild/protobuf";
import { minuteMs, sumOf } from "@holdfast/base";
import { HistorySampleSchema } from "@holdfast/proto/fleet/v1/fleet";
import { plainOf } from "@holdfast/proto/plain";
import type { Cluster } from "../model/cluster.ts";
import { currentAgeMsMax, rangeFor, ranges, type History, type Range, type Sample } from "./history.ts";
import { shortCount } from "./series.ts";

/** How long the automatic range still includes a repair that has ended. */
const repairShownMs = 30 * minuteMs;
/** The automatic range is this much longer than the repair, so that it also shows the time before the failure. */
const rangeFactor = 1.2;
const emptySample = plainOf(HistorySampleSchema, create(HistorySampleSchema));

/** Returns the shortest range, from `shortest` up, that includes the whole of the current or the recent repair. */
export function rangeOfRepair({ repair, observedAtMs }: Cluster, shortest: Range): Range {
  const { beganAtMs, lastResult } = repair;
  const isRecent = lastResult !== undefined && observedAtMs - lastResult.endedAtMs < repairShownMs;
  const fromMs = beganAtMs || (isRecent ? lastResult.beganAtMs : observedAtMs);
  const ageMs = rangeFactor * (observedAtMs - fromMs);
  return ageMs < ranges[shortest].lengthMs ? shortest : rangeFor(ageMs);
}

/** Continues a history with the statuses that are newer than its samples. Its right edge is the last of `recent`. */
export function withLiveEdge(history: History, recent: readonly Cluster[]): History {
  const { current: recorded } = history;
  const latest = recent.at(-1);
  if (recorded === undefined || latest === undefined) return history;
  const samples = [...history.samples];
  const extend = (cluster: Cluster, atMs: number): void => {
    const lastMs = samples.at(-1)?.atMs ?? 0;
    samples.push({ ...withStatus(recorded, cluster), fromMs: atMs - lastMs < currentAgeMsMax ? lastMs : atMs, atMs });
  };
  for (const cluster of recent)
    if (cluster.observedAtMs > (samples.at(-1)?.atMs ?? 0)) extend(cluster, cluster.observedAtMs);
  const toMs = Math.max(history.toMs, samples.at(-1)?.atMs ?? 0);
  extend(latest, toMs);
  const fromMs = toMs - ranges[history.range].lengthMs;
  const current = withStatus(recorded, latest);
  return { ...history, fromMs, toMs, samples: samples.filter(({ atMs }) => atMs > fromMs), current };
}

/** Like `withLiveEdge`, but only for the chunk counts, which it also refines with the statuses within each sample. */
export function withLiveChunks(history: History, recent: readonly Cluster[]): History {
  const samples = history.samples.flatMap((sample) => divide(sample, recent));
  return withLiveEdge({ ...history, samples, current: history.current ?? emptySample }, recent);
}

/** Divides a sample into one part for each status in its period. The worst part keeps the sample's peak. */
function divide(sample: Sample, recent: readonly Cluster[]): readonly Sample[] {
  const inside = recent.filter(({ observedAtMs }) => sample.fromMs < observedAtMs && observedAtMs <= sample.atMs);
  if (inside.length === 0 || sample.atMs - sample.fromMs > currentAgeMsMax) return [sample];
  const parts = inside.map((cluster, position) => ({
    ...withStatus(sample, cluster),
    fromMs: inside[position - 1]?.observedAtMs ?? sample.fromMs,
    atMs: position === inside.length - 1 ? sample.atMs : cluster.observedAtMs,
  }));
  const worst = parts.reduce((left, right) => (shortCount(right) > shortCount(left) ? right : left));
  if (shortCount(worst) >= shortCount(sample) && worst.chunksMissing >= sample.chunksMissing) return parts;
  return parts.map((part) => (part === worst ? { ...sample, fromMs: part.fromMs, atMs: part.atMs } : part));
}

/** Replaces the figures of a sample that the status also has. */
function withStatus(sample: Sample, { chunks, nodes, repair }: Cluster): Sample {
  const live = nodes.filter(({ liveness }) => liveness === "live");
  return {
    ...sample,
    chunksHealthy: chunks.healthy,
    chunksOver: chunks.over,
    chunksUnder: chunks.under,
    chunksMissing: chunks.missing,
    chunksByReplicas: chunks.byReplicas,
    usedBytes: sumOf(nodes, ({ isSilent, usedBytes }) => (isSilent ? 0 : usedBytes)),
    readBytesPerSecond: sumOf(live, (node) => node.readBytesPerSecond),
    writeBytesPerSecond: sumOf(live, (node) => node.writeBytesPerSecond),
    repairLeftBytes: repair.leftBytes,
    repairBytesPerSecond: repair.bytesPerSecond,
    copyBytesPerSecond: sample.copyBytesPerSecond - sample.repairBytesPerSecond + repair.bytesPerSecond,
    nodes: sample.nodes.map((node) => {
      const { usedBytes, chunkCount, readBytesPerSecond, writeBytesPerSecond } =
        live.find(({ nodeId }) => nodeId === node.nodeId) ?? node;
      return { ...node, usedBytes, chunkCount, readBytesPerSecond, writeBytesPerSecond };
    }),
  };
}
