import { isHoldfastError } from "@holdfast/base";
import type { ListFilesAtRiskResponse } from "@holdfast/proto/fleet/v1/fleet";
import { useEffect } from "react";
import { queryClient, useQuery } from "../../lib/query.ts";
import { admin, fleetQueries } from "./admin-client.ts";
import { useClusterStore } from "./frame/cluster-store.ts";
import { fleetFromWire, weaknessesFromWire, type Fleet, type Weakness } from "./model/fleet.ts";
import type { LocalNode } from "./model/local-nodes.ts";

/** Tasks, drills, balancing and join tokens. */
export function useFleet(): Fleet | undefined {
  return usePolled("fleet", 1000, async (signal) => fleetFromWire(await fleetQueries.getFleet({}, { signal })));
}

export function useWeakest(): readonly Weakness[] {
  const load = async (signal: AbortSignal) => weaknessesFromWire(await fleetQueries.getWeakest({}, { signal }));
  return usePolled("weakest", 10_000, load) ?? [];
}

/** The files with the fewest replicas. It asks only while `isWanted`, and forgets the answer afterwards. */
export function useFilesAtRisk(isWanted: boolean): ReturnType<typeof useQuery<ListFilesAtRiskResponse>> {
  return usePollingQuery<ListFilesAtRiskResponse>({
    queryKey: ["admin", "filesAtRisk", isWanted],
    queryFn: ({ signal }) => fleetQueries.listFilesAtRisk({}, { signal }),
    enabled: isWanted,
    refetchInterval: 3000,
  });
}

/** Undefined if the cluster was not started by `npm start`. */
export function useLocalNodes(): readonly LocalNode[] | undefined {
  const answer = usePolled("localNodes", 3000, (signal) => admin.listLocalNodes({}, { signal }));
  return answer?.isAvailable === true ? answer.nodes : undefined;
}

/**
 * Loads something every `intervalMs`. Errors are not shown, because the frame
 * reports a lost connection; only missing permission stops it.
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
 * `useQuery` for what is asked again and again. It rests while the cluster does not answer: such requests hang, and
 * would hold the six connections that a browser opens over HTTP/1.1, which other pages need for their scripts.
 */
export function usePollingQuery<Data>(
  options: Parameters<typeof useQuery<Data>>[0],
): ReturnType<typeof useQuery<Data>> {
  const isStale = useClusterStore((state) => state.isStale);
  useEffect(() => void (isStale && queryClient.cancelQueries({ queryKey: options.queryKey })), [isStale]);
  return useQuery({ ...options, ...(isStale ? { enabled: false } : {}) });
}
