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

/** "inline": the masters hold the content. "short": some chunk has fewer replicas than wanted. */
export type ReplicaState = "inline" | "healthy" | "short" | UnreadableReason;

/**
 * Describes the replication of a file for its owner, such as "3 replicas, checked 2 hours ago". The last parameter is
 * the singular and plural word for a replica, because the web app says "copies".
 */
export function describeReplicas(
  { chunkCount, replicaCount, wantedReplicaCount, unreadable, verifiedAtMs }: ReplicaCounts,
  nowMs: number,
  [singular, plural]: readonly [string, string] = ["replica", "replicas"],
): { readonly state: ReplicaState; readonly text: string } {
  const reason = unreadableReason(unreadable);
  if (reason === "lost") return { state: reason, text: "Lost: no node has all of it" };
  if (reason === "away") return { state: reason, text: "Unavailable: its nodes are not running" };
  if (chunkCount === 0) return { state: "inline", text: "Stored on the masters" };
  const checked = describeCheck(Number(verifiedAtMs), nowMs);
  if (replicaCount < wantedReplicaCount)
    return { state: "short", text: `Only ${replicaCount} of ${wantedReplicaCount} ${plural}, ${checked}` };
  return { state: "healthy", text: `${replicaCount} ${replicaCount === 1 ? singular : plural}, ${checked}` };
}

/** Describes when replicas were last verified. `verifiedAtMs` is 0 if that is unknown. */
export function describeCheck(verifiedAtMs: number, nowMs: number): string {
  if (verifiedAtMs === 0) return "last check unknown";
  const ageMs = nowMs - verifiedAtMs;
  return ageMs < minuteMs ? "checked just now" : `checked ${spanText(ageMs)} ago`;
}
