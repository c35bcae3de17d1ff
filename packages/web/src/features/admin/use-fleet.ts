import { isHoldfastError } from "@holdfast/base";
import type { ListFilesAtRiskResponse } from "@holdfast/proto/fleet/v1/fleet";
import { useEffect } from "react";
import { queryClient, useQuery, useRefetchOnChange } from "../../lib/query.ts";
import { admin, fleetQueries } from "./admin-client.ts";
import { useClusterStore } from "./frame/cluster-store.ts";
import { fleetFromWire, weaknessesFromWire, type Fleet, type Weakness } from "./model/fleet.ts";
import { localNodeFromWire, type LocalNode } from "./model/local-nodes.ts";

const pollMs = { fleet: 1000, weakest: 10_000, filesAtRisk: 3000, localNodes: 3000 };

/** Polls the cluster's tasks, drills, balancing and join tokens. */
export function useFleet(): Fleet | undefined {
  return usePolled("fleet", pollMs.fleet, async (signal) => fleetFromWire(await fleetQueries.getFleet({}, { signal })));
}

/**
 * Polls for the disk, node, pair of nodes and zone whose loss would do the most damage. The list is empty until the
 * first response has arrived.
 */
export function useWeakest(): readonly Weakness[] {
  const load = async (signal: AbortSignal) => weaknessesFromWire(await fleetQueries.getWeakest({}, { signal }));
  return usePolled("weakest", pollMs.weakest, load) ?? [];
}

/**
 * Polls for the files with the fewest replicas while `isWanted` is true. The result is discarded when `isWanted`
 * becomes false.
 */
export function useFilesAtRisk(isWanted: boolean): ReturnType<typeof useQuery<ListFilesAtRiskResponse>> {
  const query = usePollingQuery<ListFilesAtRiskResponse>({
    queryKey: ["admin", "filesAtRisk", isWanted],
    queryFn: ({ signal }) => fleetQueries.listFilesAtRisk({}, { signal }),
    enabled: isWanted,
    refetchInterval: pollMs.filesAtRisk,
  });
  // The files are shown beside the number of chunks at risk, so they must change when that number does.
  const underCount = useClusterStore((state) => state.snapshot?.cluster.chunks.under);
  useRefetchOnChange({ isFetching: query.isFetching || !isWanted, refetch: query.refetch }, underCount);
  return query;
}

/** Polls the local nodes. Returns undefined if the cluster was not started by `npm start`. */
export function useLocalNodes(): readonly LocalNode[] | undefined {
  const answer = usePolled("localNodes", pollMs.localNodes, (signal) => admin.listLocalNodes({}, { signal }));
  return answer?.isAvailable === true ? answer.nodes.map(localNodeFromWire) : undefined;
}

/**
 * Loads data every `intervalMs`, until access is denied. Errors are not shown, because the layout already reports a
 * lost connection.
 */
export function usePolled<Data>(
  name: string,
  intervalMs: number,
  load: (signal: AbortSignal) => Promise<Data>,
): Data | undefined {
  return usePollingQuery<Data>({
    queryKey: ["admin", name],
    queryFn: ({ signal }) => load(signal),
    refetchInterval: ({ state }) => !isHoldfastError(state.error, "denied", "unauthenticated") && intervalMs,
  }).data;
}

/**
 * A version of `useQuery` that stops polling while the cluster is not responding. A browser opens only six HTTP/1.1
 * connections to a server, so hanging requests could otherwise prevent other pages from loading their scripts.
 */
export function usePollingQuery<Data>(
  options: Parameters<typeof useQuery<Data>>[0],
): ReturnType<typeof useQuery<Data>> {
  const isStale = useClusterStore((state) => state.isStale);
  useEffect(() => {
    if (isStale) void queryClient.cancelQueries({ queryKey: options.queryKey });
  }, [isStale]);
  return useQuery({ ...options, ...(isStale ? { enabled: false } : {}) });
}
