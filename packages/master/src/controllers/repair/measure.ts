import { sumOf } from "@holdfast/base";
import type { ClusterView } from "../replication/cluster-view.ts";
import { remainingMsAt, repairPurposes, type CopyRate } from "../replication/memory.ts";
import type { ReaderPace } from "../replication/reader-pace.ts";
import { ReplicaCounter } from "../replication/replica-counter.ts";
import { explainLimit, isDelayed, type RepairMoment } from "./limit.ts";
import type { RepairNumbers } from "./progress.ts";

type ActiveCopies = ReturnType<ClusterView["memory"]["active"]>;

/** The parts of the leader's view from which the progress is computed. */
interface RepairedCluster extends Pick<ClusterView, "classes" | "memory" | "nodes" | "nowMs"> {
  readonly cluster: Pick<ClusterView["cluster"], "replication">;
}

interface RepairState extends Pick<RepairMoment, "dueInMs" | "bytesPerSecondMax"> {
  readonly stoppedReason: string | undefined;
  /** The number of bytes that have been copied since the current repair began. */
  readonly doneBytes: number;
  readonly pace: Pick<ReaderPace, "shareOf">;
}

/** Calculates the progress of repair for the cluster status. */
export function measureRepair(view: RepairedCluster, state: RepairState): RepairNumbers {
  const { classes, memory, nowMs } = view;
  const active = memory.active(nowMs).filter(({ purpose }) => repairPurposes.includes(purpose));
  const shortCount = sumOf(classes.short, (set) => set.heldCount);
  // When a dead node comes back, copies in progress continue although their chunks no longer lack replicas. The limit
  // keeps these copies from being reported as repair.
  const activeChunks = Math.min(shortCount, new Set(active.map(({ chunkId }) => chunkId)).size);
  const rate = memory.rate(nowMs, repairPurposes);
  const leftBytes = bytesLeftToCopy(view, active);
  const isFinished = leftBytes === 0;
  const isRunning = !isFinished && state.stoppedReason === undefined;
  return {
    waitingChunks: shortCount - activeChunks,
    activeChunks,
    bytesPerSecond: rate.bytesPerSecond,
    // The speed of earlier copies says nothing about a repair that still waits for its delay.
    remainingMs: isDelayed(active.length, state.dueInMs) ? 0 : remainingMsAt(rate, leftBytes),
    leftBytes,
    doneBytes: isFinished ? 0 : state.doneBytes,
    limit: isRunning ? describeLimit(view, active, rate, state) : "",
    stoppedReason: state.stoppedReason ?? "",
  };
}

/** Adds the times to a new measurement, and the result if the repair has just ended. */
export function timeRepair(
  before: RepairNumbers,
  measured: RepairNumbers,
  { doneBytes, atMs }: { readonly doneBytes: number; readonly atMs: number },
): RepairNumbers {
  const { beganAtMs = atMs, copyingSinceMs, lastResult } = before;
  if (measured.leftBytes > 0) {
    const sinceMs = copyingSinceMs ?? (measured.activeChunks > 0 ? atMs : undefined);
    return { ...measured, beganAtMs, copyingSinceMs: sinceMs, lastResult };
  }
  if (copyingSinceMs === undefined || doneBytes === 0) return { ...measured, lastResult };
  const durationMs = Math.max(0, atMs - copyingSinceMs);
  return { ...measured, lastResult: { doneBytes, durationMs, beganAtMs, endedAtMs: atMs } };
}

function bytesLeftToCopy({ classes, nodes, cluster }: RepairedCluster, active: ActiveCopies): number {
  const counter = new ReplicaCounter(nodes, cluster.replication);
  const missingBytes = sumOf(classes.short, (set) => {
    const { wanted, retained } = counter.count(set);
    return set.heldBytes * (wanted - retained);
  });
  const fetchedBytes = sumOf(active, (copy) => copy.fetchedBytes);
  // Report at least one remaining byte until the last replica has been confirmed.
  return Math.max(Math.min(1, missingBytes), missingBytes - fetchedBytes);
}

function describeLimit(
  { nodes }: RepairedCluster,
  active: ActiveCopies,
  rate: CopyRate,
  { dueInMs, bytesPerSecondMax, pace }: RepairState,
): string {
  const names = new Map(nodes.map(({ nodeId, name }) => [nodeId, name]));
  const busyIds = active.flatMap(({ sourceId, targetId }) => [sourceId, targetId]);
  const throttledId = busyIds.find((nodeId) => pace.shareOf([nodeId]) < 1);
  return explainLimit({
    targets: active.map(({ targetId }) => names.get(targetId) ?? ""),
    dueInMs,
    bytesPerSecond: Math.max(rate.bytesPerSecond, rate.expectedBytesPerSecond),
    bytesPerSecondMax,
    yielding: throttledId === undefined ? undefined : names.get(throttledId),
  });
}
