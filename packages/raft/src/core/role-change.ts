import { assert } from "@holdfast/base";
import { appendOwn } from "./own-log.ts";
import { Progress } from "./progress.ts";
import { dropReads } from "./read-index.ts";
import { drawElectionTimeout, knownLeader, type RaftState } from "./state.ts";
import { nobody, type LogIndex, type PeerId, type Term } from "./types.ts";

/** Becomes a follower of `leader` in `term`; the leader may still be unknown. */
export function becomeFollower(state: RaftState, term: Term, leader: PeerId): void {
  if (state.role === "leader") state.resolveAtTick = state.tick + state.config.resolveTicks;
  reset(state, term);
  state.leader = leader;
  state.role = "follower";
  dropReads(state, knownLeader(state));
}

/** Starts a pre-vote, which changes neither term nor vote (§9.6). */
export function becomePreCandidate(state: RaftState): void {
  assert(state.role !== "leader", "a leader does not campaign");
  state.votes = new Map();
  state.leader = nobody;
  state.role = "preCandidate";
}

/** Starts an election in the next term and votes for itself (§3.4). */
export function becomeCandidate(state: RaftState): void {
  assert(state.role !== "leader", "a leader does not campaign");
  reset(state, (state.term + 1) as Term);
  state.vote = state.config.id;
  state.role = "candidate";
}

/**
 * Becomes the leader and appends an empty entry, because older entries can be committed only together with an entry
 * from the current term (§3.6.2, §6.4).
 */
export function becomeLeader(state: RaftState): void {
  assert(state.role === "candidate", "only a candidate wins");
  reset(state, state.term);
  state.leader = state.config.id;
  state.role = "leader";
  state.resolveAtTick = undefined;
  const own = state.progress.get(state.config.id);
  own?.becomeReplicate();
  if (own !== undefined) own.isActive = true;
  // The end of the log may contain an unapplied membership change, which must be applied before another change begins.
  state.pendingConfigurationIndex = state.log.lastIndex;
  const isAppended = appendOwn(state, [{ kind: "empty" }]);
  assert(isAppended, "an empty entry always fits");
}

/** Clears the state that belongs to one role. The vote is kept unless the term changes. */
function reset(state: RaftState, term: Term): void {
  if (state.term !== term) {
    state.term = term;
    state.vote = nobody;
  }
  state.leader = nobody;
  state.electionElapsed = 0;
  state.heartbeatElapsed = 0;
  state.quorumOverdueTicks = 0;
  drawElectionTimeout(state);
  state.transferee = nobody;
  state.votes = new Map();
  for (const id of state.peerIds) {
    const isLearner = state.progress.get(id)?.isLearner ?? false;
    const next = (state.log.lastIndex + 1) as LogIndex;
    const fresh = new Progress({ next, isLearner, limits: state.config });
    if (id === state.config.id) fresh.match = state.log.lastIndex;
    state.progress.set(id, fresh);
  }
  state.pendingConfigurationIndex = 0 as LogIndex;
  state.uncommittedBytes = 0;
  // Drop the fetches for followers, which belong to the previous role. Keep the fetches for the state machine.
  state.openFetches = state.openFetches.filter((fetch) => fetch.peer === undefined);
}
