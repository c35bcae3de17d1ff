import type { Entry, EntryId, SnapshotMeta } from "./log/entries.ts";
import type { LogIndex, PeerId, Term } from "./types.ts";

/**
 * The fields that all messages have. The caller must check that the message really came from the peer named in `from`.
 */
export interface Header {
  readonly from: PeerId;
  readonly to: PeerId;
  /**
   * The sender's term, with two exceptions. A pre-vote request, or a response that grants one, carries the term of the
   * planned election. A forwarded request carries 0.
   */
  readonly term: Term;
}

/**
 * The RequestVote message (§3.4). If `isTransfer` is set, the leader itself has requested the election (§3.10), so
 * voters must consider the request even if they are still in contact with the leader.
 */
export interface VoteRequest extends Header {
  readonly kind: "voteRequest";
  readonly isPreVote: boolean;
  /** The candidate's last entry. */
  readonly last: EntryId;
  readonly isTransfer: boolean;
  /**
   * The candidate's commit index, which the voter can use to advance its own (raft-rs `maybe_commit_by_vote`). The term
   * is 0 if it is unknown.
   */
  readonly commit: EntryId;
}

/**
 * The response to a vote request, which is sent once the vote is durable. A candidate's vote for itself is handled in
 * the same way.
 */
export interface VoteResponse extends Header {
  readonly kind: "voteResponse";
  readonly isPreVote: boolean;
  readonly isRejected: boolean;
  /** The voter's commit index, which a refused candidate can use to advance its own. The term is 0 if it is unknown. */
  readonly commit: EntryId;
}

/**
 * The AppendEntries message (§3.5). Its entries follow `previous` without gaps. A message without entries is either a
 * probe or an update of the commit index.
 */
export interface AppendRequest extends Header {
  readonly kind: "appendRequest";
  readonly previous: EntryId;
  readonly entries: readonly Entry[];
  readonly commit: LogIndex;
}

/**
 * The response to an append, sent once the acknowledged entries are durable. If the append was accepted, the logs agree
 * up to `index`. If it was rejected, `index` is the index of the refused `previous` entry, and `hint` is an entry at
 * which the logs may agree.
 */
export interface AppendResponse extends Header {
  readonly kind: "appendResponse";
  readonly index: LogIndex;
  /** An entry at which the logs may agree. It is present if and only if the append was rejected. */
  readonly hint?: EntryId;
  /**
   * The follower's disk has lost entries after `hint`. The leader must send them again and ignore earlier
   * acknowledgements of them.
   */
  readonly hasLost?: true;
}

/**
 * A heartbeat. `commit` identifies a committed entry. If the follower's log contains that entry, the follower advances
 * its commit index to it. If `commit.term` is 0, the leader does not know the entry's term, but knows that the
 * follower's log matches up to `commit.index`.
 */
export interface HeartbeatRequest extends Header {
  readonly kind: "heartbeatRequest";
  readonly commit: EntryId;
  /** Number of the heartbeat round (§6.4); the response repeats it. */
  readonly round: number;
}

export interface HeartbeatResponse extends Header {
  readonly kind: "heartbeatResponse";
  readonly round: number;
}

/**
 * The InstallSnapshot message (§5). When the core outputs this message, the caller must send a snapshot that is at
 * least as new as `snapshot`. When the core receives the message as input, the whole snapshot has arrived.
 */
export interface SnapshotRequest extends Header {
  readonly kind: "snapshotRequest";
  readonly snapshot: SnapshotMeta;
}

/** Tells the target of a leadership transfer to start an election immediately (§3.10). */
export interface TimeoutNow extends Header {
  readonly kind: "timeoutNow";
}

/** A proposal that a follower forwards to the leader. It is sent only if `switches.forwardProposals` is on. */
export interface ForwardedProposal extends Header {
  readonly kind: "forwardedProposal";
  readonly entries: readonly Entry[];
}

/** A request for a leadership transfer that a follower forwards to the leader. */
export interface ForwardedTransfer extends Header {
  readonly kind: "forwardedTransfer";
  readonly target: PeerId;
}

/**
 * A follower's request for a read index, which is sent only if `switches.forwardReads` is on. `request` is a number
 * that the follower chooses to identify the request.
 */
export interface ReadIndexRequest extends Header {
  readonly kind: "readIndexRequest";
  readonly request: number;
}

export interface ReadIndexResponse extends Header {
  readonly kind: "readIndexResponse";
  readonly request: number;
  readonly index: LogIndex;
}

export type Message =
  | VoteRequest
  | VoteResponse
  | AppendRequest
  | AppendResponse
  | HeartbeatRequest
  | HeartbeatResponse
  | SnapshotRequest
  | TimeoutNow
  | ForwardedProposal
  | ForwardedTransfer
  | ReadIndexRequest
  | ReadIndexResponse;
