import { quorumReached } from "./quorum.ts";
import { servePostponedReads } from "./read-index.ts";
import type { RaftState } from "./state.ts";
import type { LogIndex, PeerId } from "./types.ts";

/**
 * Advances the leader's commit index to the last entry that a quorum has stored. Entries from earlier terms are
 * committed only together with an entry from the current term (§3.6.2, figure 3.7). An entry also waits for every
 * follower that holds a lease. Returns whether the index changed.
 */
export function advanceCommit(state: RaftState): boolean {
  const { log } = state;
  const matchOf = (id: PeerId): number => state.progress.get(id)?.match ?? 0;
  let reached = quorumReached(state.membership, matchOf);
  for (const holder of state.leaseHolders) reached = Math.min(reached, matchOf(holder));
  if (!Number.isFinite(reached) || reached <= log.committed) return false;
  if (log.termAt(reached as LogIndex) !== state.term) return false;
  log.committed = reached as LogIndex;
  servePostponedReads(state);
  return true;
}
