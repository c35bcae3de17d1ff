import type { RaftStatus } from "../api.ts";
import type { RaftView } from "../core/raft-core.ts";
import type { LogIndex } from "../core/types.ts";

/** The part of the status that the core does not know. */
type NodeStatus = Pick<
  RaftStatus,
  "appliedIndex" | "logBytes" | "joinState" | "incarnation" | "transfers" | "incoming" | "election" | "leaseIndex"
>;

/** Builds the status that callers see from the core's view and the node's own fields. */
export function statusOf(view: RaftView, node: NodeStatus): RaftStatus {
  return {
    ...node,
    id: view.id,
    role: view.isLearner && view.role === "follower" ? "learner" : view.role,
    term: view.term,
    leader: view.leader,
    commitIndex: view.commitIndex,
    lastIndex: view.lastIndex,
    firstIndex: view.firstIndex,
    missingEntries: view.missingEntries,
    snapshotIndex: (view.firstIndex - 1) as LogIndex,
    isReadyLeader: view.isReadyLeader,
    voters: view.membership.voters,
    learners: view.membership.learners,
    peers: view.peers.map(({ id, matchIndex, isActive, state }) => ({ id, matchIndex, isActive, state })),
  };
}
