import { fromBinary } from "@bufbuild/protobuf";
import { handledElsewhere, secondMs } from "@holdfast/base";
import { GetOverviewResponseSchema, type GetOverviewResponse } from "@holdfast/proto/machines/v1/machines";
import { create } from "zustand";
import { explainFailure, type Failure } from "../../../lib/failure.ts";
import { after, delay, nowMs, whenIdle } from "../../../lib/time.ts";
import { useChrome } from "../../../ui/chrome-store.ts";
import { overviewQueries } from "../admin-client.ts";
import type { Cluster } from "../model/cluster.ts";
import { snapshotFromWire, type Snapshot } from "../model/snapshot.ts";

interface ClusterState {
  /** The cluster state from the latest response. It is undefined until the first response has arrived. */
  readonly snapshot: Snapshot | undefined;
  /** The latest statuses, oldest first. They give the charts more detail than the recorded samples. */
  readonly recent: readonly Cluster[];
  readonly seenAtMs: number;
  /** True if the last request failed or its response is overdue. */
  readonly isStale: boolean;
  readonly failure: Failure | undefined;
}

const initialState: ClusterState = { snapshot: undefined, recent: [], seenAtMs: 0, isStale: false, failure: undefined };
const overdueAfterMs = 4000;
const recentCountMax = 70;

/** The state of the cluster for the layout, sidebar and top bar. Pages use `useAdmin` instead. */
export const useClusterStore = create<ClusterState>(() => initialState);

let following: AbortController | undefined;
let cancelExpiry: () => void = () => undefined;
/**
 * The response to the request that public/theme.js sent. The promise resolves to undefined if that request failed. In
 * that case, a normal request is sent, and its error is reported.
 */
let earlyAnswer: Promise<GetOverviewResponse | undefined> | undefined;

/**
 * Reads the overview that public/theme.js requested before the scripts had loaded. The response is discarded if it is
 * not used soon.
 */
export function takeEarlyAnswer(): void {
  earlyAnswer = Promise.resolve((window as { earlyOverview?: Promise<Response | undefined> }).earlyOverview)
    .then(async (response) =>
      response?.ok === true
        ? fromBinary(GetOverviewResponseSchema, new Uint8Array(await response.arrayBuffer()))
        : undefined,
    )
    .catch(handledElsewhere);
  const endStart = () => useChrome.setState({ isAdminStarting: false });
  useChrome.setState({ isAdminStarting: true });
  void earlyAnswer.then(() => whenIdle(endStart));
  after(overdueAfterMs, () => {
    earlyAnswer = undefined;
    endStart();
  });
}

/**
 * Starts polling before the layout is rendered, to save time. Polling stops again unless the layout calls
 * `followCluster` soon.
 */
export function prefetchCluster(): void {
  if (following !== undefined) return;
  const stopFollowing = followCluster();
  cancelExpiry = after(overdueAfterMs, stopFollowing);
}

/** Keeps the store up to date while the tab is visible. Returns a function that stops polling and resets the store. */
export function followCluster(): () => void {
  cancelExpiry();
  if (following === undefined) {
    following = new AbortController();
    void follow(following.signal);
  }
  return () => {
    following?.abort();
    following = undefined;
    useClusterStore.setState(initialState);
  };
}

async function follow(signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const { snapshot, failure } = useClusterStore.getState();
    if (failure?.kind === "denied") return;
    if (snapshot !== undefined && document.hidden)
      await new Promise((resolve) => document.addEventListener("visibilitychange", resolve, { once: true, signal }));
    await refresh(signal);
    await delay(intervalMsOf(useClusterStore.getState().snapshot), signal);
  }
}

async function refresh(signal: AbortSignal): Promise<void> {
  const cancel = after(overdueAfterMs, () => useClusterStore.setState({ isStale: true }));
  try {
    const snapshot = await readSnapshot(signal);
    const recent = [...useClusterStore.getState().recent, snapshot.cluster].slice(-recentCountMax);
    if (!signal.aborted)
      useClusterStore.setState({ snapshot, recent, seenAtMs: nowMs(), isStale: false, failure: undefined });
  } catch (thrown) {
    if (!signal.aborted) useClusterStore.setState({ isStale: true, failure: explainFailure(thrown) });
  } finally {
    cancel();
  }
}

async function readSnapshot(signal: AbortSignal): Promise<Snapshot> {
  const early = earlyAnswer;
  earlyAnswer = undefined;
  const overview = (await early) ?? (await overviewQueries.getOverview({ withStatus: true }, { signal }));
  return snapshotFromWire(overview, overview.status);
}

/**
 * Returns the polling interval. The response grows with the number of nodes, so large clusters are polled less often.
 * For example, a cluster of 1,000 nodes is polled every 3 seconds.
 */
function intervalMsOf(snapshot: Snapshot | undefined): number {
  const msPerNode = 3;
  return Math.max(secondMs, msPerNode * (snapshot?.cluster.nodes.length ?? 0));
}
