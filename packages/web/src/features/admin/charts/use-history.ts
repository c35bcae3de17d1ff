import { keepPreviousData } from "@tanstack/react-query";
import { useMemo } from "react";
import { problemOf } from "../../../lib/query.ts";
import { fleetQueries } from "../admin-client.ts";
import { useClusterStore } from "../frame/cluster-store.ts";
import { usePollingQuery } from "../use-fleet.ts";
import { historyFromWire, ranges, type History, type Range } from "./history.ts";
import { withLiveEdge } from "./live.ts";

const pollMs = 5000;
/** The shortest ranges show individual samples, so they are polled more often. */
const shortRangePollMs = 2500;
/**
 * Polls the history of a time range. Its samples include the given nodes and any nodes that had problems. When the
 * range changes, the previous history is returned until the new one has loaded. `combine` adds the live figures.
 */
export function useHistory(
  range: Range,
  nodeIds: readonly number[],
  combine = withLiveEdge,
): { readonly history: History | undefined; readonly problem: string } {
  const query = usePollingQuery<History>({
    queryKey: ["admin", "history", range, nodeIds],
    queryFn: async ({ signal }) => {
      const request = { rangeMs: BigInt(ranges[range].lengthMs), nodeIds: [...nodeIds] };
      return historyFromWire(await fleetQueries.getHistory(request, { signal }), range);
    },
    placeholderData: keepPreviousData,
    refetchInterval: range === "1min" || range === "5min" ? shortRangePollMs : pollMs,
  });
  const recent = useClusterStore((state) => state.recent);
  const history = useMemo(() => query.data && combine(query.data, recent), [query.data, recent, combine]);
  return { history, problem: problemOf(query.error) };
}
