import { HoldfastError } from "@holdfast/base";
import type { RaftNode } from "@holdfast/raft";

/** Whether this master is the leader. */
export interface Leadership {
  /** It leads, and has applied the first entry of its term. */
  isReady(): boolean;
  term(): number;
  /** host:port of the current leader. Empty when unknown, or when this master leads. */
  leaderAddress(): string;
}

/** The leadership according to Raft. While `isHolding` is true, a leader is not ready. */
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

/** The error of requests that only the leader can answer. */
export function notLeader(leadership: Leadership): HoldfastError {
  const leaderAddress = leadership.leaderAddress();
  const detail = leaderAddress === "" ? {} : { leaderAddress };
  return new HoldfastError("notLeader", "This master does not lead. Nothing was changed; ask the leader.", detail);
}
