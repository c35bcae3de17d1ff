import type { RaftState } from "./state.ts";

/**
 * Answers the proposals whose log index has been committed. A proposal has succeeded unless another leader's entry has
 * replaced it. If a snapshot covers the index, the outcome is unknown.
 */
export function resolveProposals(state: RaftState): void {
  const { log, openProposals, outbox } = state;
  if (!openProposals.some((proposal) => proposal.index <= log.committed)) return;
  for (const proposal of openProposals) {
    if (proposal.index > log.committed) continue;
    const term = log.termAt(proposal.index);
    const id = { term: proposal.term, index: proposal.index };
    if (term === proposal.term) outbox.replies.push({ ref: proposal.ref, kind: "committed", id });
    else outbox.replies.push({ ref: proposal.ref, kind: term === undefined ? "unknown" : "superseded" });
  }
  state.openProposals = openProposals.filter((proposal) => proposal.index > log.committed);
}

/** Limits how long a former leader waits for the outcome of its proposals. */
export function expireProposals(state: RaftState): void {
  if (state.resolveAtTick === undefined || state.tick < state.resolveAtTick) return;
  state.resolveAtTick = undefined;
  abandonProposals(state);
}

/** Answers all open proposals with `unknown`. */
export function abandonProposals(state: RaftState): void {
  const { replies } = state.outbox;
  for (const proposal of state.openProposals) replies.push({ ref: proposal.ref, kind: "unknown" });
  state.openProposals = [];
}
