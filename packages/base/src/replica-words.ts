import { counted } from "./counted.ts";
import { minuteMs } from "./durations.ts";
import { spanText } from "./span-text.ts";
import { unreadableReason, type UnreadableReason } from "./unreadable.ts";

/** The fields of `holdfast.model.v1.FileReplicas` that say how safe a file is. */
interface ReplicaCounts {
  readonly chunkCount: number;
  readonly replicaCount: number;
  readonly wantedReplicaCount: number;
  readonly unreadable: number;
  readonly verifiedAtMs: bigint;
}

/**
 * The state of a file's replicas. "inline" means that the masters store the content, and "short" means that a chunk has
 * too few replicas.
 */
export type ReplicaState = "inline" | "healthy" | "short" | UnreadableReason;

/** Describes the replication of a file in English, such as "3 replicas, checked 2 hours ago". */
export function describeReplicas(
  { chunkCount, replicaCount, wantedReplicaCount, unreadable, verifiedAtMs }: ReplicaCounts,
  nowMs: number,
): { readonly state: ReplicaState; readonly text: string } {
  const reason = unreadableReason(unreadable);
  if (reason === "lost") return { state: reason, text: "Lost: part of this file has no replica" };
  if (reason === "away") return { state: reason, text: "Unavailable: the nodes that store it are offline" };
  if (reason === "restoring") return { state: reason, text: "Still being restored from a backup" };
  if (chunkCount === 0) return { state: "inline", text: "Stored on the masters" };
  const checked = describeCheck(Number(verifiedAtMs), nowMs);
  if (replicaCount < wantedReplicaCount)
    return { state: "short", text: `Only ${replicaCount} of ${wantedReplicaCount} replicas, ${checked}` };
  return { state: "healthy", text: `${counted(replicaCount, "replica")}, ${checked}` };
}

/** Describes when replicas were last verified. `verifiedAtMs` is 0 if that is unknown. */
export function describeCheck(verifiedAtMs: number, nowMs: number): string {
  if (verifiedAtMs === 0) return "last check unknown";
  const ageMs = nowMs - verifiedAtMs;
  return ageMs < minuteMs ? "checked just now" : `checked ${spanText(ageMs)} ago`;
}
