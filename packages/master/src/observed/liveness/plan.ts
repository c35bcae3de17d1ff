/**
 * A node's liveness, based on heartbeats. The value is `unknown` while a new leader waits for the node's first
 * heartbeat.
 */
export type ObservedLiveness = "unknown" | "live" | "suspect" | "dead";

/** What the log and the heartbeats say about one node. */
export interface LivenessInfo {
  readonly nodeId: number;
  readonly name: string;
  /** True if the last liveness event committed for the node was NodeDown rather than NodeUp. */
  readonly isDown: boolean;
  /** The monotonic time of the last report that this leader accepted, if any. */
  readonly lastHeartbeatMs: number | undefined;
  /** The part of the silence since then that the node has announced, and that therefore does not count. */
  readonly restMs?: number | undefined;
  readonly isStreamOpen: boolean;
  /** Set while other machines cannot connect to the node. The node then counts as dead despite its heartbeats. */
  readonly unreachableReason?: string | undefined;
}

/** The reason in a NodeDown event begins with this text if other machines could not connect to the node. */
export const unreachablePrefix = "unreachable: ";

/** How long a node must be silent to count as suspect or dead. */
export interface LivenessLimits {
  readonly suspectAfterMs: number;
  readonly deadAfterMs: number;
}

/** The state on which the liveness of the nodes is judged. */
export interface LivenessView {
  readonly nowMs: number;
  /**
   * The time since which this leader has been able to receive heartbeats. It is reset after an election or a process
   * pause.
   */
  readonly watchingSinceMs: number;
  readonly limits: LivenessLimits;
  readonly nodes: readonly LivenessInfo[];
}

/** The nodes for which NodeDown and NodeUp must be committed. */
export interface LivenessPlan {
  readonly down: readonly { readonly nodeId: number; readonly reason: string }[];
  readonly up: readonly number[];
}

/**
 * Returns how long a node may be silent after an announced pause or an election. It is a little less than usual, so that
 * a node is down within 15 seconds even if its machine froze at rest together with the leader.
 */
function lateLimitMs({ deadAfterMs }: LivenessLimits): number {
  return 0.85 * deadAfterMs;
}

/** The current liveness of a node. */
export function livenessOf(node: LivenessInfo, view: Omit<LivenessView, "nodes">): ObservedLiveness {
  if (node.unreachableReason !== undefined) return "dead";
  const { nowMs, watchingSinceMs, limits } = view;
  const isWithinGrace = nowMs - watchingSinceMs < lateLimitMs(limits);
  if (node.lastHeartbeatMs === undefined) {
    if (node.isDown) return "dead";
    return isWithinGrace ? "unknown" : "dead";
  }
  const ageMs = nowMs - silentSinceMs(node);
  if (ageMs >= (node.restMs ? lateLimitMs(limits) : limits.deadAfterMs))
    return isWithinGrace && !node.isDown ? "suspect" : "dead";
  if (ageMs >= limits.suspectAfterMs || !node.isStreamOpen) return "suspect";
  return "live";
}

/**
 * Returns the nodes whose liveness in the log differs from their observed liveness. A suspect node causes no event, so
 * its replicas still count.
 */
export function planLiveness(view: LivenessView): LivenessPlan {
  const down: { nodeId: number; reason: string }[] = [];
  const up: number[] = [];
  for (const node of view.nodes) {
    const liveness = livenessOf(node, view);
    if (liveness === "dead" && !node.isDown) down.push({ nodeId: node.nodeId, reason: reasonOf(node, view) });
    if (liveness === "live" && node.isDown) up.push(node.nodeId);
  }
  return { down, up };
}

/**
 * Returns how long the plan stays valid if no more reports arrive, which is the time until the first live node becomes
 * suspect. Returns 0 while any node's observed liveness differs from its committed state.
 */
export function livenessLastsMs(view: LivenessView): number {
  let lastsMs = Number.POSITIVE_INFINITY;
  for (const node of view.nodes) {
    if (livenessOf(node, view) !== (node.isDown ? "dead" : "live")) return 0;
    if (!node.isDown) lastsMs = Math.min(lastsMs, silentSinceMs(node) + view.limits.suspectAfterMs - view.nowMs);
  }
  return lastsMs;
}

function silentSinceMs({ lastHeartbeatMs = 0, restMs = 0 }: LivenessInfo): number {
  return lastHeartbeatMs + restMs;
}

function reasonOf(node: LivenessInfo, view: LivenessView): string {
  if (node.unreachableReason !== undefined) return `${unreachablePrefix}${node.unreachableReason}`;
  const roundedSeconds = (ms: number): number => Math.round(ms / 100) / 10;
  const limitSeconds = roundedSeconds(view.limits.deadAfterMs);
  if (node.lastHeartbeatMs === undefined)
    return `no heartbeat since this leader started listening, limit ${roundedSeconds(lateLimitMs(view.limits))} s`;
  const ageSeconds = roundedSeconds(view.nowMs - node.lastHeartbeatMs);
  const stream = node.isStreamOpen ? "its connection is still open" : "its connection was lost";
  return `no heartbeat for ${ageSeconds} s, limit ${limitSeconds} s; ${stream}`;
}
