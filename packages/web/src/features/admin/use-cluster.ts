import type { LoggedEvent } from "@holdfast/proto/master/v1/master";
import { useEffect, useState } from "react";
import { explainFailure, type Failure } from "../../lib/failure.ts";
import { fromConnect, reportSignedOut } from "../../lib/rpc.ts";
import { delay, nowMs } from "../../lib/time.ts";
import { admin } from "./admin-client.ts";
import { clusterFromWire, type Cluster } from "./model/cluster.ts";
import { usePolled } from "./use-fleet.ts";

const eventsShown = 60;

export interface ClusterView {
  readonly cluster: Cluster | undefined;
  readonly seenAtMs: number;
  readonly failure: Failure | undefined;
}

/** Streams the cluster's status while the page is open. Reconnects automatically. */
export function useCluster(): ClusterView {
  const [view, setView] = useState<ClusterView>({
    cluster: undefined,
    seenAtMs: 0,
    failure: undefined,
  });
  useEffect(() => {
    const stopped = new AbortController();
    const onStatus = (cluster: Cluster) => setView({ cluster, seenAtMs: nowMs(), failure: undefined });
    const onFailure = (failure: Failure) => setView((before) => ({ ...before, failure }));
    void follow({ signal: stopped.signal, onStatus, onFailure });
    return () => stopped.abort();
  }, []);
  return view;
}

/** Loads new events about the cluster itself when the log has grown, at most every two seconds. */
export function useEvents(index: number): readonly LoggedEvent[] | undefined {
  return usePolled<{ readonly index: number; readonly events: readonly LoggedEvent[] }>(
    "events",
    2000,
    async (signal, known) => {
      if (known?.index === index) return known;
      const page = { limit: eventsShown, isClusterOnly: true, afterIndex: BigInt(known?.index ?? 0) };
      const { events } = await admin.listEvents(page, { signal });
      const older = known?.events ?? [];
      const newer = events.filter((event) => event.index > (older[0]?.index ?? -1n));
      return { index, events: [...newer, ...older].slice(0, eventsShown) };
    },
  )?.events;
}

async function follow(to: {
  readonly signal: AbortSignal;
  readonly onStatus: (cluster: Cluster) => void;
  readonly onFailure: (failure: Failure) => void;
}): Promise<void> {
  while (!to.signal.aborted) {
    try {
      for await (const { status } of admin.watchStatus({}, { signal: to.signal, timeoutMs: 0 }))
        if (status !== undefined) to.onStatus(clusterFromWire(status));
    } catch (thrown) {
      if (to.signal.aborted) return;
      const error = fromConnect(thrown);
      if (error.kind === "unauthenticated") reportSignedOut();
      to.onFailure(explainFailure(error));
      if (error.kind === "denied") return;
    }
    await delay(1000, to.signal);
  }
}
