import { sendAppend } from "./append-sender.ts";
import { header, knownLeader, send, type RaftState } from "./state.ts";
import { nobody, type PeerId } from "./types.ts";

/** Handles a request to make `to` the leader. */
export function onTransfer(state: RaftState, transfer: { readonly ref: number; readonly to: PeerId }): void {
  const { ref, to } = transfer;
  const { replies } = state.outbox;
  if (state.role === "leader") {
    const refusal = refusalOf(state, to);
    if (refusal !== undefined) {
      replies.push({ ref, kind: "refused", reason: refusal });
      return;
    }
    state.transferRefs.push({ ref, fromLeader: state.leader, sinceTick: state.tick });
    beginTransfer(state, to);
  } else if (state.config.switches.forwardProposals && state.role === "follower" && state.leader !== nobody) {
    state.transferRefs.push({ ref, fromLeader: state.leader, sinceTick: state.tick });
    send(state, { ...header(state, state.leader), kind: "forwardedTransfer", target: to });
  } else {
    replies.push({ ref, kind: "notLeader", leader: knownLeader(state) });
  }
}

/** Handles a transfer request that a follower has forwarded. */
export function onForwardedTransfer(state: RaftState, target: PeerId): void {
  if (state.role === "leader") {
    if (refusalOf(state, target) === undefined) beginTransfer(state, target);
  } else if (state.config.switches.forwardProposals && state.role === "follower" && state.leader !== nobody) {
    send(state, { ...header(state, state.leader), kind: "forwardedTransfer", target });
  }
}

function refusalOf(state: RaftState, to: PeerId): string | undefined {
  const progress = state.progress.get(to);
  if (progress === undefined) return "the target is not a member";
  if (progress.isLearner) return "the target is a learner";
  if (to === state.config.id) return "the target is already the leader";
  return undefined;
}

/**
 * Starts a leadership transfer (§3.10). The leader refuses new proposals, brings the target's log up to date, and then
 * tells the target to start an election. The transfer is aborted if it has not succeeded within an election timeout. A
 * new transfer replaces any transfer in progress.
 */
function beginTransfer(state: RaftState, to: PeerId): void {
  const progress = state.progress.get(to);
  if (progress === undefined || state.transferee === to) return;
  state.electionElapsed = 0;
  state.transferee = to;
  if (progress.match === state.log.lastIndex) sendTimeoutNow(state, to);
  else sendAppend(state, to);
}

/** Tells the target to start an election immediately. The other members vote even though they have an active leader. */
export function sendTimeoutNow(state: RaftState, to: PeerId): void {
  send(state, { ...header(state, to), kind: "timeoutNow" });
}

/** Ends a transfer; this node continues to lead. */
export function abortTransfer(state: RaftState): void {
  state.transferee = nobody;
}

/** Replies to transfer requests once there is a new leader, or the transfer was aborted or has timed out. */
export function resolveTransfers(state: RaftState): void {
  if (state.transferRefs.length === 0) return;
  const limit = state.config.electionTicks + state.config.resolveTicks;
  state.transferRefs = state.transferRefs.filter(({ ref, fromLeader, sinceTick }) => {
    const isDone = state.leader !== nobody && state.leader !== fromLeader;
    const isAborted = state.role === "leader" && state.transferee === nobody;
    if (!isDone && !isAborted && state.tick - sinceTick < limit) return true;
    state.outbox.replies.push({ ref, kind: isDone ? "transferred" : "unknown" });
    return false;
  });
}
