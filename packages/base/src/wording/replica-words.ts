import { describeStripeShape } from "../storage-class.ts";
import { minuteMs } from "../time/durations.ts";
import { unreadableReason, type UnreadableReason } from "../unreadable.ts";
import { counted } from "./counted.ts";
import { spanText } from "./span-text.ts";

/** The fields of `holdfast.model.v1.FileReplicas` that say how safe a file is. */
interface ReplicaCounts {
  readonly chunkCount: number;
  readonly replicaCount: number;
  readonly wantedReplicaCount: number;
  readonly unreadable: number;
  readonly verifiedAtMs: bigint;
  readonly stripeDataCount: number;
  readonly stripeParityCount: number;
}

/**
 * The state of a file's replicas. "inline" means that the masters store the content, and "short" means that a chunk has
 * less redundancy than its storage class promises.
 */
export type ReplicaState = "inline" | "healthy" | "short" | UnreadableReason;

/** Describes the replication of a file in English, such as "3 replicas, checked 2 hours ago". */
export function describeReplicas(
  counts: ReplicaCounts,
  nowMs: number,
): { readonly state: ReplicaState; readonly text: string } {
  const { chunkCount, replicaCount, wantedReplicaCount, unreadable, verifiedAtMs } = counts;
  const reason = unreadableReason(unreadable);
  if (reason === "lost") return { state: reason, text: "Lost: part of this file has no replica" };
  if (reason === "away") return { state: reason, text: "Unavailable: the nodes that store it are offline" };
  if (reason === "restoring") return { state: reason, text: "Still being restored from a backup" };
  if (chunkCount === 0) return { state: "inline", text: "Stored on the masters" };
  const checked = describeCheck(Number(verifiedAtMs), nowMs);
  if (counts.stripeParityCount > 0) {
    const shape = describeStripeShape({ dataCount: counts.stripeDataCount, parityCount: counts.stripeParityCount });
    return replicaCount < wantedReplicaCount
      ? { state: "short", text: `Erasure coded (${shape}) with reduced redundancy, ${checked}` }
      : { state: "healthy", text: `Erasure coded (${shape}), ${checked}` };
  }
  if (replicaCount < wantedReplicaCount)
    return { state: "short", text: `Only ${replicaCount} of ${wantedReplicaCount} replicas, ${checked}` };
  return { state: "healthy", text: `${counted(replicaCount, "replica")}, ${checked}` };
}

/** Says how many more machines can fail, as in "can survive 2 more machine failures". The count must not be negative. */
export function describeFailuresLeft(failuresLeft: number): string {
  return failuresLeft === 0
    ? "cannot survive another machine failure"
    : `can survive ${counted(failuresLeft, "more machine failure")}`;
}

/** Describes when replicas were last verified. `verifiedAtMs` is 0 if that is unknown. */
export function describeCheck(verifiedAtMs: number, nowMs: number): string {
  if (verifiedAtMs === 0) return "last check unknown";
  const ageMs = nowMs - verifiedAtMs;
  return ageMs < minuteMs ? "checked just now" : `checked ${spanText(ageMs)} ago`;
}
