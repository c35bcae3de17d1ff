import type { Membership } from "./log/entries.ts";
import type { PeerId } from "./types.ts";

export type VoteOutcome = "pending" | "lost" | "won";

/** The current voters and, in a joint configuration, the outgoing voters. A quorum needs a majority of each list. */
export type Voters = Pick<Membership, "voters" | "votersOutgoing">;

/**
 * Returns the highest value that a majority of the voters has reached. It returns Infinity if there are no voters, so
 * that an empty half of a joint configuration has no influence.
 */
export function majorityReached(voters: readonly PeerId[], reachedBy: (id: PeerId) => number): number {
  if (voters.length === 0) return Number.POSITIVE_INFINITY;
  const sorted: number[] = [];
  for (const id of voters) {
    const value = reachedBy(id);
    let place = sorted.length;
    while (place > 0 && (sorted[place - 1] ?? 0) > value) place--;
    sorted.splice(place, 0, value);
  }
  return sorted[sorted.length - majoritySize(voters.length)] ?? 0;
}

/**
 * Returns the highest value that a majority of the voters has reached. In a joint configuration, majorities of both the
 * old and the new voters must have reached it (dissertation §4.3).
 */
export function quorumReached(members: Voters, reachedBy: (id: PeerId) => number): number {
  const incoming = majorityReached(members.voters, reachedBy);
  if (members.votersOutgoing.length === 0) return incoming;
  return Math.min(incoming, majorityReached(members.votersOutgoing, reachedBy));
}

/**
 * Returns the result of a vote. `voteOf` returns undefined for a member that has not voted yet. A vote without voters
 * counts as won, so that an empty half of a joint configuration has no influence.
 */
export function majorityVote(voters: readonly PeerId[], voteOf: (id: PeerId) => boolean | undefined): VoteOutcome {
  if (voters.length === 0) return "won";
  const needed = majoritySize(voters.length);
  let granted = 0;
  let missing = 0;
  for (const id of voters) {
    const vote = voteOf(id);
    if (vote === undefined) missing++;
    else if (vote) granted++;
  }
  if (granted >= needed) return "won";
  return granted + missing >= needed ? "pending" : "lost";
}

/**
 * Returns the result of a vote. In a joint configuration, winning requires a majority of both the old and the new
 * voters. Losing in either group loses the vote.
 */
export function quorumVote(members: Voters, voteOf: (id: PeerId) => boolean | undefined): VoteOutcome {
  const incoming = majorityVote(members.voters, voteOf);
  const outgoing = majorityVote(members.votersOutgoing, voteOf);
  if (incoming === outgoing) return incoming;
  return incoming === "lost" || outgoing === "lost" ? "lost" : "pending";
}

/** Whether a member has a vote, in either half of a joint configuration. */
export function isVoter(members: Voters, id: PeerId): boolean {
  return members.voters.includes(id) || members.votersOutgoing.includes(id);
}

/** All voters of both halves, ascending. */
export function allVoters(members: Voters): readonly PeerId[] {
  const all = new Set([...members.voters, ...members.votersOutgoing]);
  return [...all].sort((left, right) => left - right);
}

function majoritySize(count: number): number {
  return Math.floor(count / 2) + 1;
}
