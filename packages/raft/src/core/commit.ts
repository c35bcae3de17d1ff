import { quorumReached } from "./quorum.ts";
import { servePostponedReads } from "./read-index.ts";
import type { RaftState } from "./state.ts";
import type { LogIndex } from "./types.ts";

/**
 * Advances the leader's commit index to the last entry that a quorum has stored. Entries from earlier terms are
 * committed only together with an entry from the current term (§3.6.2, figure 3.7). Returns whether the index changed.
 */
export function advanceCommit(state: RaftState): boolean {
  const { log } = state;
  const reached = quorumReached(state.membership, (id) => state.progress.get(id)?.match ?? 0);
  if (!Number.isFinite(reached) || reached <= log.committed) return false;
  if (log.termAt(reached as LogIndex) !== state.term) return false;
  log.committed = reached as LogIndex;
  servePostponedReads(state);
  return true;
}
