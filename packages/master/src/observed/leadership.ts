import { HoldfastError } from "@holdfast/base";
import type { RaftNode } from "@holdfast/raft";

/** Whether this master is the leader. */
export interface Leadership {
  /** Whether this master leads and has applied the first entry of its term. */
  isReady(): boolean;
  term(): number;
  /** The host:port of the current leader. As in messages, it is empty if the leader is unknown or is this master. */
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

/** Refuses a request that only the leader can answer, unless this master is ready to lead. Errors: `notLeader`. */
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
