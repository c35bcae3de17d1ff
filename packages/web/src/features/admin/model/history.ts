import { GetHistoryResponseSchema, type GetHistoryResponse } from "@holdfast/proto/fleet/v1/fleet";
import { plainOf, type PlainOf } from "@holdfast/proto/plain";

type PlainSample = PlainOf<GetHistoryResponse>["samples"][number];

export type NodeMoment = PlainSample["nodes"][number];

export interface Sample extends Omit<PlainSample, "nodes"> {
  /** Chunks with too few replicas, including those with none. */
  readonly shortCount: number;
  readonly repairCount: number;
  /** By node id. */
  readonly nodes: ReadonlyMap<number, NodeMoment>;
}

const samplesMax = 360;

/** Oldest first. */
export function samplesFromWire(wire: GetHistoryResponse): readonly Sample[] {
  return plainOf(GetHistoryResponseSchema, wire).samples.map((sample) => ({
    ...sample,
    shortCount: sample.chunksUnder + sample.chunksMissing,
    repairCount: sample.repairWaiting + sample.repairActive,
    nodes: new Map(sample.nodes.map((node) => [node.nodeId, node])),
  }));
}

/** Adds new samples and removes the oldest ones. */
export function withSamples(kept: readonly Sample[], fresh: readonly Sample[]): readonly Sample[] {
  const lastAtMs = kept.at(-1)?.atMs ?? -Infinity;
  const news = fresh.filter((sample) => sample.atMs > lastAtMs);
  return news.length === 0 ? kept : [...kept, ...news].slice(-samplesMax);
}
