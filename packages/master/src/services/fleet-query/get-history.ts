import { create } from "@bufbuild/protobuf";
import {
  GetHistoryResponseSchema,
  type GetHistoryRequest,
  type GetHistoryResponse,
  type HistorySample,
} from "@holdfast/proto/fleet/v1/fleet";
import { requestInteger } from "../../domain/kernel/request.ts";
import { clockToleranceMs } from "../../history/history.ts";
import { troubledNodes } from "../../history/merge-samples.ts";
import { resolutionFor } from "../../history/sample-store.ts";
import type { FleetRead } from "./fleet-read.ts";

/** A chart ends at the newest sample, which can be this much older than now. */
const chartMarginMs = 15_000;

/**
 * Returns the samples of the last `rangeMs`, narrowed to the requested and the troubled nodes. A range of 0 returns the
 * samples with all their nodes. Errors: `invalidArgument`.
 */
export function getHistory(request: GetHistoryRequest, { history }: FleetRead): GetHistoryResponse {
  const rangeMs = requestInteger(request.rangeMs, "range_ms");
  const { intervalMs } = resolutionFor(rangeMs);
  const nowMs = history.nowMs();
  const rangeStartMs = rangeMs === 0 ? 0 : nowMs - rangeMs - chartMarginMs;
  const afterMs = Math.max(requestInteger(request.afterMs, "after_ms"), rangeStartMs);
  const nodeIds = new Set(request.nodeIds);
  const narrow = (sample: HistorySample): HistorySample => {
    if (rangeMs === 0) return sample;
    const wanted = sample.nodes.filter(({ nodeId }) => nodeIds.has(nodeId));
    return { ...sample, nodes: [...new Set([...wanted, ...troubledNodes(sample)])] };
  };
  // While the clock may be wrong, the store keeps samples that lie in its future. They are not shown.
  const isPast = ({ atMs }: HistorySample): boolean => atMs <= nowMs + clockToleranceMs;
  const newest = history.store.newest();
  return create(GetHistoryResponseSchema, {
    intervalMs,
    nowMs: BigInt(nowMs),
    samples: history.store
      .samples(intervalMs)
      .filter((sample) => sample.atMs > afterMs && isPast(sample))
      .map(narrow),
    newest: rangeMs === 0 || newest === undefined || !isPast(newest) ? undefined : narrow(newest),
  });
}
