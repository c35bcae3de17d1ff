/** Computed from heartbeats. `unknown`: a new leader has not heard from the node yet and is still waiting. */
export type ObservedLiveness = "unknown" | "live" | "suspect" | "dead";

export interface LivenessInfo {
  readonly nodeId: number;
  readonly name: string;
  /** The last committed event was NodeDown, not NodeUp. */
  readonly isDown: boolean;
  /** Monotonic time of the last accepted report to this leader; undefined = none. */
  readonly lastHeartbeatMs: number | undefined;
  readonly isStreamOpen: boolean;
}

/** After which silence a node counts as suspect or dead. */
export interface LivenessLimits {
  readonly suspectAfterMs: number;
  readonly deadAfterMs: number;
}

export interface LivenessView {
  readonly nowMs: number;
  /** Since when this leader could receive heartbeats. Reset after an election and after a pause of the process. */
  readonly watchingSinceMs: number;
  readonly limits: LivenessLimits;
  readonly nodes: readonly LivenessInfo[];
}

/** Events to commit. */
export interface LivenessPlan {
  readonly down: readonly { readonly nodeId: number; readonly reason: string }[];
  readonly up: readonly number[];
}

/** The current liveness of a node. */
export function livenessOf(node: LivenessInfo, view: Omit<LivenessView, "nodes">): ObservedLiveness {
  const { nowMs, watchingSinceMs, limits } = view;
  const isWithinGrace = nowMs - watchingSinceMs < limits.deadAfterMs;
  if (node.lastHeartbeatMs === undefined) {
    if (node.isDown) return "dead";
    return isWithinGrace ? "unknown" : "dead";
  }
  const ageMs = nowMs - node.lastHeartbeatMs;
  if (ageMs >= limits.deadAfterMs) return isWithinGrace && !node.isDown ? "suspect" : "dead";
  if (ageMs >= limits.suspectAfterMs || !node.isStreamOpen) return "suspect";
  return "live";
}

/**
 * Nodes whose committed state differs from the observed one. Suspect nodes change nothing; their replicas still count.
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
 * For how many ms nothing has to be looked at if no report comes: until the first live node is suspect. 0 while a node
 * is neither live nor down.
 */
export function livenessLastsMs(view: LivenessView): number {
  let lastsMs = Number.POSITIVE_INFINITY;
  for (const node of view.nodes) {
    if (livenessOf(node, view) !== (node.isDown ? "dead" : "live")) return 0;
    if (!node.isDown)
      lastsMs = Math.min(lastsMs, (node.lastHeartbeatMs ?? 0) + view.limits.suspectAfterMs - view.nowMs);
  }
  return lastsMs;
}

function reasonOf(node: LivenessInfo, view: LivenessView): string {
  const limitSeconds = Math.round(view.limits.deadAfterMs / 100) / 10;
  if (node.lastHeartbeatMs === undefined) return `not heard since this leader began to listen, limit ${limitSeconds} s`;
  const ageSeconds = Math.round((view.nowMs - node.lastHeartbeatMs) / 100) / 10;
  const stream = node.isStreamOpen ? "its stream is silent" : "its stream broke";
  return `no heartbeat for ${ageSeconds} s, limit ${limitSeconds} s; ${stream}`;
}
