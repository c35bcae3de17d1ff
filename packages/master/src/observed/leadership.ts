import { HoldfastError } from "@holdfast/base";
import type { RaftNode } from "@holdfast/raft";

/** Tells whether this master is the leader and, if it is not, where the leader is. */
export interface Leadership {
  /** Whether this master is the leader and has applied the first entry of its term. */
  isReady(): boolean;
  term(): number;
  /** Returns the leader's address as host:port, or an empty string if the leader is unknown or is this master. */
  leaderAddress(): string;
}

/**
 * Returns a `Leadership` that is based on Raft's status. A leader does not count as ready while `isHolding` returns
 * true.
 */
export function leadershipOf(raft: RaftNode, isHolding: () => boolean = () => false): Leadership {
  return {
    isReady: () => raft.status().isReadyLeader && !isHolding(),
    term: () => raft.status().term,
    leaderAddress: () => {
      const { leader, id } = raft.status();
      return leader === undefined || leader === id ? "" : (raft.addressOf(leader) ?? "");
    },
  };
}

/**
 * Throws `notLeader` unless this master is the leader and is ready. Call this for requests that only the leader can
 * answer.
 */
export function requireLeader(leadership: Leadership): void {
  if (leadership.isReady()) return;
  const leaderAddress = leadership.leaderAddress();
  const detail = leaderAddress === "" ? {} : { leaderAddress };
  throw new HoldfastError(
    "notLeader",
    "This master is not the leader. Nothing was changed. Send the request to the leader.",
    detail,
  );
}
