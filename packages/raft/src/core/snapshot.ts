import type { SnapshotMeta } from "./log/entries.ts";
import { membersOf } from "./membership.ts";
import type { SnapshotRequest } from "./messages.ts";
import { becomeFollower } from "./role-change.ts";
import { header, sendAfterPersist, emitEvent, trackMembers, type RaftState } from "./state.ts";
import { nobody, type LogIndex, type PeerId, type Term } from "./types.ts";

/**
 * Handles a received snapshot (§5). Installs it if it is newer, and acknowledges the index up to which the logs agree.
 */
export function onSnapshotRequest(state: RaftState, request: SnapshotRequest): void {
  const isRestored = restore(state, request.snapshot);
  // Missing entries must not be acknowledged. The next append will reveal which entries this log has.
  if (!isRestored && state.log.missing.length > 0) return;
  const index = isRestored ? state.log.lastIndex : state.log.committed;
  sendAfterPersist(state, { ...header(state, request.from), kind: "appendResponse", index });
}

/** Replaces the log with a snapshot. Returns false if the snapshot is not needed or cannot be used. */
function restore(state: RaftState, meta: SnapshotMeta): boolean {
  const { log } = state;
  const hasGaps = log.missing.length > 0;
  // Entries after a gap may have been acknowledged, so the snapshot must cover all of them.
  if (hasGaps ? meta.index < log.lastIndex : meta.index <= log.committed) return false;
  if (state.role !== "follower") {
    becomeFollower(state, (state.term + 1) as Term, nobody);
    return false;
  }
  // Ignore a snapshot that was taken before this node was added, because the snapshot's configuration does not include
  // the node.
  if (!membersOf(meta.membership).includes(state.config.id)) return false;
  if (!hasGaps && log.holds(meta)) {
    log.committed = meta.index;
    return false;
  }
  log.restore(meta);
  state.membership = meta.membership;
  state.membershipHistory = [{ index: meta.index, membership: state.membership }];
  state.activatedIndex = meta.index;
  state.progress.clear();
  trackMembers(state, []);
  emitEvent(state, { kind: "configurationChanged", index: meta.index });
  return true;
}

/** Handles the end of a snapshot transfer. The leader resumes with a probe after the follower's next response. */
export function onSnapshotSent(state: RaftState, sent: { readonly peer: PeerId; readonly isOk: boolean }): void {
  const progress = state.progress.get(sent.peer);
  if (state.role !== "leader" || progress?.state !== "snapshot") return;
  if (!sent.isOk) progress.pendingSnapshot = 0 as LogIndex;
  progress.becomeProbe();
  progress.isPausedForAnswer = true;
}

/** Handles the loss of a message to a peer. Later messages were probably lost too, so the leader returns to probing. */
export function onUnreachable(state: RaftState, peer: PeerId): void {
  const progress = state.progress.get(peer);
  if (state.role === "leader" && progress?.state === "replicate") progress.becomeProbe();
}
