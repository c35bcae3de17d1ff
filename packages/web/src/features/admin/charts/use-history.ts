import { keepPreviousData } from "@tanstack/react-query";
import { problemOf } from "../../../lib/query.ts";
import { fleetQueries } from "../admin-client.ts";
import { usePollingQuery } from "../use-fleet.ts";
import { historyFromWire, ranges, type History, type Range } from "./history.ts";

const pollMs = 5000;
/** The shortest range shows individual samples, so it is polled more often. */
const shortRangePollMs = 2500;
/**
 * Polls the history of a time range. Its samples include the given nodes and any nodes that had problems. When the
 * range changes, the previous history is returned until the new one has loaded.
 */
export function useHistory(
  range: Range,
  nodeIds: readonly number[],
): { readonly history: History | undefined; readonly problem: string } {
  const query = usePollingQuery<History>({
    queryKey: ["admin", "history", range, nodeIds],
    queryFn: async ({ signal }) => {
      const request = { rangeMs: BigInt(ranges[range].lengthMs), nodeIds: [...nodeIds] };
      return historyFromWire(await fleetQueries.getHistory(request, { signal }), range);
    },
    placeholderData: keepPreviousData,
    refetchInterval: range === "5min" ? shortRangePollMs : pollMs,
  });
  return { history: query.data, problem: problemOf(query.error) };
}
